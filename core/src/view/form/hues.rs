//! Gives two values two colours. A hue is one of the five colours of terms, counted from 1.

use crate::sim::World;
use crate::sim::values::Values;

/// The order in which values take the hues.
const ORDER: [u8; 5] = [1, 5, 3, 4, 2];

/// A value that names a colour has that colour.
fn named_hue(value: &[u8]) -> Option<u8> {
    Some(match value {
        b"blue" => 1,
        b"red" => 2,
        b"green" => 3,
        b"pink" => 4,
        b"yellow" => 5,
        _ => return None,
    })
}

/// The hue of a value that follows `turn` earlier ones.
fn hue_of(value: &[u8], turn: usize) -> u8 {
    named_hue(value).unwrap_or(ORDER[turn % ORDER.len()])
}

/// The hue that a value has throughout a run, under any key and in any version. It differs from the hues of the four
/// values that the run's commands have named before it.
pub(crate) fn hue_in(world: &World, value: &[u8]) -> u8 {
    let key = Values::key(value);
    let mut recent = [0; ORDER.len() - 1];
    for known in world.past.values.keys() {
        let free = ORDER.into_iter().find(|hue| !recent.contains(hue));
        let hue = (named_hue(known).or(free)).expect("there are more hues than recent values");
        if known == key {
            return hue;
        }
        recent.rotate_left(1);
        recent[ORDER.len() - 2] = hue;
    }
    // A recipe or a load has made the value up. With this sum, numbers that count up still differ from their neighbours.
    hue_of(key, key.iter().copied().map(usize::from).sum())
}

/// The hues of the values in one picture. The first five values all differ.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Hues(Vec<(String, u8)>);

impl Hues {
    /// The hue of a value, which it keeps from now on.
    pub fn of(&mut self, value: &str) -> u8 {
        if let Some((_, hue)) = self.0.iter().find(|(known, _)| known == value) {
            return *hue;
        }
        let wanted = hue_of(value.as_bytes(), self.0.len());
        let is_free = |hue: &u8| self.0.iter().all(|(_, taken)| taken != hue);
        let hue = std::iter::once(wanted)
            .chain(1..=5)
            .find(is_free)
            .unwrap_or(wanted);
        self.0.push((value.to_owned(), hue));
        hue
    }
}
