//! Gives two values two colours. A hue is one of the five colours of terms, counted from 1.

/// The hue of a value that follows `turn` earlier ones. A value that names a colour has that colour.
pub(crate) fn hue_of(value: &[u8], turn: u64) -> u8 {
    match value {
        b"blue" => 1,
        b"red" => 2,
        b"green" => 3,
        b"pink" => 4,
        b"yellow" => 5,
        _ => [1, 5, 3, 4, 2][(turn % 5) as usize],
    }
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
        let wanted = hue_of(value.as_bytes(), self.0.len() as u64);
        let is_free = |hue: &u8| self.0.iter().all(|(_, taken)| taken != hue);
        let hue = std::iter::once(wanted)
            .chain(1..=5)
            .find(is_free)
            .unwrap_or(wanted);
        self.0.push((value.to_owned(), hue));
        hue
    }
}
