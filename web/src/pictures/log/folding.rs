//! Equal logs share a row when the rows of all servers do not fit.
//!
//! The first server of a shared row draws it. Each other server keeps its own row with its entries and their handles, but
//! these are only invisible slices of the cells that are drawn.

use quorumscope_core::ids::ServerId;
use quorumscope_core::view::ServerView;

use crate::svg::lettering::width;

/// The height that the laboratory has for the picture of the logs, in pixels. A figure gives none, and never folds.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Headroom(pub(crate) f64);

/// One of the parts into which the cells of a shared row are cut for the pointer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Slice {
    place: usize,
    count: usize,
}

impl Slice {
    /// The slice of the server at `place`, from 1, in a row of `servers`. The middle of a cell stays with the first server.
    pub(super) fn of(place: usize, servers: usize) -> Self {
        let count = servers | 1;
        let place = if place > count / 2 { place } else { place - 1 };
        Self { place, count }
    }

    /// Its left and its width in a cell of this width.
    pub(super) fn within(self, cell: f64) -> (f64, f64) {
        let wide = cell / self.count as f64;
        (self.place as f64 * wide, wide)
    }
}

/// Whether one row shows both logs truly. An entry's equality includes whether it is committed, applied and on disk.
pub(super) fn look_alike(one: &ServerView, other: &ServerView) -> bool {
    let joint = |server: &ServerView| {
        (
            server.configuration.index,
            server.configuration.outgoing.is_some(),
        )
    };
    (one.up, one.last, one.snapshot, joint(one))
        == (other.up, other.last, other.snapshot, joint(other))
        && one.log == other.log
}

/// Puts each server into the first group whose first server is like it.
pub(super) fn groups(
    servers: &[usize],
    are_alike: impl Fn(usize, usize) -> bool,
) -> Vec<Vec<usize>> {
    let mut groups: Vec<Vec<usize>> = Vec::new();
    for &server in servers {
        match groups.iter_mut().find(|group| are_alike(group[0], server)) {
            Some(group) => group.push(server),
            None => groups.push(vec![server]),
        }
    }
    groups
}

/// The servers at these positions: all names if they fit into `room`, else ranges, else their number.
pub(super) fn names(servers: &[usize], room: f64, letters: f64) -> String {
    let all: Vec<_> = servers
        .iter()
        .map(|server| ServerId::from_position(*server).to_string())
        .collect();
    let all = all.join(" ");
    let ranges = with_ranges(&all);
    let mut fitting = [all, ranges].into_iter();
    fitting
        .find(|text| servers.len() == 1 || width(text, 1.1 * letters) <= room)
        .unwrap_or_else(|| format!("{} logs", servers.len()))
}

/// Writes `S1 S2 S3 S5` as `S1–S3 S5`, and leaves other words alone.
pub(super) fn with_ranges(text: &str) -> String {
    let number = |word: &str| word.strip_prefix('S')?.parse::<u32>().ok();
    let words: Vec<_> = text.split(' ').collect();
    let runs = words.chunk_by(|one, next| {
        number(one)
            .zip(number(next))
            .is_some_and(|(one, next)| one + 1 == next)
    });
    let runs = runs.map(|run| match run {
        [first, _, .., last] => format!("{first}–{last}"),
        _ => run.join(" "),
    });
    runs.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_names_of_a_row_are_as_whole_as_their_room_allows() {
        let servers = [0, 1, 2, 3, 5];
        assert_eq!(names(&servers, 200.0, 12.0), "S1 S2 S3 S4 S6");
        assert_eq!(names(&servers, 80.0, 12.0), "S1–S4 S6");
        assert_eq!(names(&servers, 50.0, 12.0), "5 logs");
    }

    #[test]
    fn no_slice_covers_another_or_the_middle() {
        for servers in 2..=13 {
            let mut places: Vec<_> = (1..servers)
                .map(|place| Slice::of(place, servers).place)
                .collect();
            let count = Slice::of(1, servers).count;
            assert!(
                places
                    .iter()
                    .all(|place| *place < count && *place != count / 2)
            );
            places.dedup();
            assert_eq!(places.len(), servers - 1);
        }
    }
}
