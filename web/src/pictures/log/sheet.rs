//! Where the log's columns and rows lie, in a figure, in the laboratory and on a slide.
//!
//! All lengths that are not pixels count letters, so the picture grows with its text.

use quorumscope_core::view::View;
use quorumscope_core::view::change;
use quorumscope_core::view::logs::{Holding, PINNED, holding, pinned};

use super::heads::Head;
use crate::state::change::Scale;
use crate::state::log_window::{LogWindow, end_of};
use crate::svg::geometry::Size;
use crate::svg::maths;
use crate::svg::number::num;

/// The size of the smaller words against the picture's letters.
pub(super) const SMALL: f64 = 0.88;
/// The height of a line at the head of a column.
pub(super) const LINE: f64 = 1.15;
/// The room for a crown and a name of two letters.
const NAMES: f64 = 3.3;
/// The narrowest column, which has room for a term.
const SQUARE: f64 = 2.2;
/// The same on a slide, whose letters are large.
const SLIDE_SQUARE: f64 = 1.7;
/// The same in the laboratory, and the least number of pixels that a finger needs there.
const PANE_SQUARE: (f64, f64) = (1.8, 25.0);
/// The narrowest column whose operation stands level above it.
const WORDED: f64 = 3.1;
/// The widest column of bookkeeping.
const THIN: f64 = 3.3;
/// The room beside the logs for Zab's two epochs, or on a slide for whatever the step needs there.
const MARGIN: f64 = 7.4;

/// What the picture stands in.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Room {
    /// A figure gives it a width, and the height that it needs.
    Figure(f64),
    Pane(Size),
    /// A slide sizes it for all steps of the lecture.
    Slide(Size, Scale),
}

#[derive(Clone, PartialEq, Debug)]
pub(super) struct Column {
    pub(super) index: u64,
    pub(super) left: f64,
    /// The width of its cells.
    pub(super) width: f64,
    pub(super) head: Head,
}

/// How the operations stand above their columns.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Heads {
    /// On at most so many lines.
    Level(usize),
    /// At an angle, because the columns are too narrow for words.
    Slanted,
}

/// The measures of a picture of the log, in pixels.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Sheet {
    pub(super) room: Room,
    pub(super) columns: Vec<Column>,
    /// The number of indices that its window should have.
    pub(super) count: u64,
    /// Whether some earlier columns, and then a gap, take the place of the window's first ones.
    pub(super) has_pinned: bool,
    /// The first index of the columns that reach to the end of the window.
    pub(super) tail: u64,
    pub(super) heads: Heads,
    pub(super) width: f64,
    /// What the names of the servers take of the width.
    pub(super) names: f64,
    /// Where the columns end at the latest.
    pub(super) right: f64,
    /// What Zab's epochs take at the right edge, and the applied values before them. Each is 0 if it is not shown.
    pub(super) epochs: f64,
    pub(super) applied: f64,
    /// What the heads of the columns take of the height.
    pub(super) top: f64,
    /// The width of a usual column with its gap.
    pub(super) unit: f64,
    /// The height of an entry, and the distance between two rows.
    pub(super) cell: f64,
    pub(super) pitch: f64,
    pub(super) letters: f64,
}

impl Room {
    fn width(self) -> f64 {
        match self {
            Self::Figure(width) => width,
            Self::Pane(size) | Self::Slide(size, _) => size.width,
        }
    }

    fn height(self) -> Option<f64> {
        match self {
            Self::Figure(_) => None,
            Self::Pane(size) | Self::Slide(size, _) => Some(size.height),
        }
    }

    fn scale(self) -> Scale {
        match self {
            Self::Slide(_, scale) => scale,
            _ => Scale::default(),
        }
    }

    fn letters(self, rows: f64) -> f64 {
        let size = match self.height() {
            Some(height) => (self.width() / 44.0).min(height / (3.6 + 1.6 * rows)),
            None => maths::clamp(0.012 * self.width(), 12.0, 16.0),
        };
        maths::clamp(size, 11.0, 18.0).round()
    }

    /// The usual and the greatest width of a column that has an operation.
    fn column(self, has_records: bool) -> (f64, f64) {
        match self {
            Self::Slide(..) if has_records => (4.4, 9.0),
            _ if has_records => (7.0, 9.0),
            Self::Figure(_) => (7.0, 10.0),
            Self::Pane(_) => (6.0, 7.0),
            Self::Slide(..) => (4.6, 8.5),
        }
    }

    /// How many columns the window has, if they share `span` and the log ends at `end`. One of them stays free.
    fn count(self, span: f64, letters: f64, end: u64, has_records: bool) -> u64 {
        let usual = ((span / self.column(has_records).0) as u64).max(3);
        let square = match self {
            Self::Pane(_) => PANE_SQUARE.0.max(PANE_SQUARE.1 / letters),
            _ => SQUARE,
        };
        let most = ((span / square) as u64).max(PINNED + 3);
        match self {
            Self::Slide(..) if has_records || end as f64 * SLIDE_SQUARE > span => {
                end.clamp(1, usual) + 1
            }
            Self::Slide(..) => end.max(3) + 1,
            // A record means nothing without its words, and a figure has no room for slanted ones.
            _ if has_records => usual,
            Self::Figure(_) if end >= most => usual.max(4),
            _ => (end + 1).clamp(usual, most.max(usual)),
        }
    }
}

/// The width of a column against that of a usual one.
const fn weight(holding: Holding) -> f64 {
    match holding {
        Holding::Bookkeeping => 0.6,
        Holding::Nothing | Holding::Operation => 1.0,
        Holding::Several => 1.4,
    }
}

/// The widths of columns that share `span`, and that of a usual one.
fn widths(holdings: &[Holding], span: f64, widest: f64) -> (Vec<f64>, f64) {
    let count = holdings.len().max(1) as f64;
    let weights: f64 = holdings.iter().copied().map(weight).sum();
    let thin = (holdings.iter()).filter(|own| **own == Holding::Bookkeeping);
    let thin = thin.count() as f64;
    let wide = weights - thin * weight(Holding::Bookkeeping);
    // The room that thin columns do not need goes to the others.
    let spared = (span - thin * THIN) / wide.max(1.0);
    let unit = (span / weights.max(1.0)).max(spared).min(widest);
    if unit < WORDED {
        return (vec![span / count; holdings.len()], span / count);
    }
    let width = |holding: &Holding| match holding {
        Holding::Bookkeeping => (unit * weight(*holding)).min(THIN),
        _ => unit * weight(*holding),
    };
    (holdings.iter().map(width).collect(), unit)
}

/// The room beside the logs, and what Zab's epochs and the applied values take of it.
fn margin(view: &View, room: Room, letters: f64) -> [f64; 3] {
    let step = change::of(view).filter(|change| change.is_step);
    let has_epochs = crate::FULL && view.protocol.traits().zxids;
    let shows_epochs = has_epochs && step.is_none_or(|step| step.is_about_recovery);
    let keys = view.labels.applied_keys();
    let applied = (3.8 * keys as f64).min(room.width() / letters / 4.0);
    let only = |is_shown: bool, width: f64| if is_shown { width } else { 0.0 };
    let epochs = only(shows_epochs, MARGIN);
    match room {
        Room::Figure(_) => [only(has_epochs, MARGIN), epochs, 0.0],
        // A long log needs only the room into which its last slanted operation reaches.
        Room::Pane(size) if keys == 0 && end_of(view) as f64 * WORDED * letters > size.width => {
            [only(has_epochs, MARGIN) + 1.5, epochs, 0.0]
        }
        // The room for the first value is there before the first request, so that no column moves.
        Room::Pane(_) => {
            let applied = only(view.protocol.system().is_none(), applied.max(4.4));
            let shown = only(keys > 0, applied);
            [only(has_epochs, MARGIN) + applied, epochs, shown]
        }
        Room::Slide(_, scale) => {
            let has_repairs = scale.holdings.contains(&Holding::Several);
            let is_used = has_epochs || scale.keys > 0 || has_repairs;
            // The whole log matters more than anything beside it.
            let spare = room.width() / letters - NAMES - scale.end as f64 * SQUARE;
            let is_too_long = spare + scale.end as f64 * (SQUARE - SLIDE_SQUARE) < 0.0;
            let has_room = spare >= MARGIN || is_too_long || has_epochs;
            let whole = only(
                is_used && has_room && view.protocol.system().is_none(),
                MARGIN,
            );
            let mut pairs = view.labels.applied_values().windows(2);
            let are_news = step.is_none_or(|step| step.majority.is_some())
                || pairs.any(|pair| pair[0].1 != pair[1].1);
            let is_free = are_news && !shows_epochs && !super::losses::has_any(view);
            [whole, epochs, only(keys > 0 && is_free, whole)]
        }
    }
}

impl Sheet {
    /// Measures a picture with so many rows.
    pub(super) fn new(view: &View, room: Room, rows: usize, window: LogWindow) -> Self {
        let (scale, width) = (room.scale(), room.width());
        let rows = rows.max(scale.servers).max(1) as f64;
        let letters = room.letters(rows);
        let names = NAMES + if rows > 9.0 { 0.6 } else { 0.0 };
        let [margin, epochs, applied] = margin(view, room, letters);
        let span = (width / letters - names - margin).max(SQUARE);
        let (end, has_records) = (end_of(view), view.protocol.system().is_some());
        let count = room.count(span, letters, end.max(scale.end), has_records);

        let first_pinned = pinned(view).filter(|_| window.count > PINNED + 2);
        let tail = window.first + first_pinned.map_or(0, |_| PINNED + 1);
        let pinned = first_pinned.map_or(0..0, |first| first..first + PINNED);
        // The window keeps a column free for a leader's pointer, which a slide does not show.
        let last = window.last() - u64::from(matches!(room, Room::Slide(..)));
        let indices: Vec<_> = pinned.chain(tail..=last).collect();
        let held = |index: &u64| {
            let later = scale.holdings.get(*index as usize - 1).copied();
            holding(view, *index).max(later.unwrap_or_default())
        };
        let holdings: Vec<_> = indices.iter().map(held).collect();
        let gap = first_pinned.map_or(0.0, |_| SQUARE);
        let (usual, widest) = room.column(has_records);
        // While the first entries come, the columns keep their width.
        let widest = match room {
            Room::Slide(..) => widest,
            _ => widest.min(span / (span / usual).floor().max(3.0)),
        };
        let (widths, unit) = widths(&holdings, span - gap, widest);

        let (heads, top) = heads(room, letters, rows, unit, has_records);
        let pitch = match room.height() {
            Some(height) => {
                let highest = if matches!(room, Room::Pane(_)) {
                    6.0
                } else {
                    4.0
                };
                maths::clamp((height - top) / rows, letters + 1.0, highest * letters)
            }
            None if rows >= 8.0 => 1.55 * letters,
            None => 1.85 * letters,
        };
        let mut left = names * letters;
        let column = |(index, width): (u64, f64)| {
            left += if index == tail { gap * letters } else { 0.0 };
            let own = left;
            left += width * letters;
            Column {
                index,
                left: own,
                width: (width - 0.25) * letters,
                head: Head::of(view, index),
            }
        };
        Self {
            room,
            columns: indices.into_iter().zip(widths).map(column).collect(),
            count,
            has_pinned: first_pinned.is_some(),
            tail,
            heads,
            width,
            names: names * letters,
            right: width - margin * letters,
            epochs: epochs * letters,
            applied: applied * letters,
            top,
            unit: unit * letters,
            cell: pitch - (0.25 * letters).min(0.13 * pitch),
            pitch,
            letters,
        }
    }

    pub(super) fn column(&self, index: u64) -> Option<&Column> {
        self.columns.iter().find(|column| column.index == index)
    }

    pub(super) fn shows(&self, index: u64) -> bool {
        self.column(index).is_some()
    }

    /// The height of a picture with so many rows, which is also the top of the next one.
    pub(super) fn height(&self, rows: usize) -> f64 {
        self.top + rows as f64 * self.pitch
    }

    /// The middle of a row, where letters stand.
    pub(super) fn middle(&self) -> String {
        num(self.cell / 2.0).to_string()
    }

    /// The left of the first column from `index` on, or else the end of the last one.
    pub(super) fn left(&self, index: u64) -> f64 {
        let later = self.columns.iter().find(|column| column.index >= index);
        let end = (self.columns.last()).map(|last| last.left + last.width + 0.25 * self.letters);
        (later.map(|column| column.left).or(end)).unwrap_or(self.names)
    }

    /// Left and width of the entries from `first` to `last`, as far as they have columns.
    pub(super) fn span(&self, first: u64, last: u64) -> Option<(f64, f64)> {
        let mut inside = (self.columns.iter()).filter(|own| (first..=last).contains(&own.index));
        let start = inside.next()?;
        let end = inside.next_back().unwrap_or(start);
        Some((start.left, end.left + end.width - start.left))
    }
}

/// How the operations stand above columns of the width `unit`, and the height that they take with the indices.
fn heads(room: Room, letters: f64, rows: f64, unit: f64, has_records: bool) -> (Heads, f64) {
    let spare = room.height().map_or(0.0, |height| height / letters - 1.5);
    let slant = (spare - 1.25 * rows).min(5.2);
    let lines = match spare - 1.5 * rows {
        _ if has_records => 0,
        _ if unit < WORDED && slant >= 2.5 => return (Heads::Slanted, (1.5 + slant) * letters),
        left if left >= 2.0 * LINE => 2,
        _ => 1,
    };
    (Heads::Level(lines), (1.4 + lines as f64 * LINE) * letters)
}

#[cfg(test)]
mod tests {
    use super::*;
    use Holding::{Bookkeeping, Nothing, Operation, Several};

    #[test]
    fn bookkeeping_is_thin_and_a_conflict_is_wide() {
        let (widths, unit) = widths(&[Bookkeeping, Operation, Several, Nothing], 30.0, 7.0);
        assert_eq!(widths, [THIN, unit, 1.4 * unit, unit]);
    }

    #[test]
    fn columns_never_take_more_than_their_span() {
        for count in 1..30 {
            for thin in 0..=count {
                let mut holdings = vec![Bookkeeping; thin];
                holdings.resize(count, Operation);
                let (widths, _) = widths(&holdings, 36.0, 7.0);
                let sum: f64 = widths.iter().sum();
                assert!(sum < 36.01, "{thin} of {count}: {widths:?}");
            }
        }
    }

    #[test]
    fn a_figure_shows_a_whole_log_while_it_fits_and_then_its_end_in_words() {
        let counts = [2, 11, 40].map(|end| Room::Figure(360.0).count(27.0, 12.0, end, false));
        assert_eq!(counts, [3, 12, 4]);
    }
}
