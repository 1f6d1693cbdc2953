//! Where the log's columns and rows lie.

use quorumscope_core::view::logs::PINNED;

use crate::state::log_window::LogWindow;
use crate::svg::geometry::Size;
use crate::svg::maths;

/// Columns that have room for an operation in words: the widest that holds the whole log is taken.
const WORDED: [f64; 3] = [140.0, 118.0, 100.0];
/// The same where the picture itself is narrow.
const WORDED_NARROW: f64 = 76.0;
/// The narrowest column: the number of a term.
const BARE: f64 = 27.0;
/// Below this width a long log is shown by its terms alone.
const NARROW: f64 = 560.0;
/// Up to this width letters keep their size; beyond it they grow.
const PLAIN: f64 = 1_000.0;
/// The laboratory's squares have this size with their gap, unless fewer or more columns than these would fit.
const SQUARE: f64 = 28.0;
const COLUMNS: (f64, f64) = (13.0, 23.0);
/// From so many rows on, rows are lower.
const MANY: usize = 8;

/// The measures of a picture of the log, in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Sheet {
    /// The indices that it shows.
    pub(crate) window: LogWindow,
    /// The whole width.
    pub(crate) width: f64,
    /// What the names of the servers take of it.
    pub(crate) head: f64,
    /// What the heads of the columns take of the height.
    pub(crate) top: f64,
    /// The height of an entry.
    pub(crate) cell: f64,
    /// From the top of a row to that of the next.
    pub(crate) pitch: f64,
    /// The size of letters.
    pub(crate) letters: f64,
    /// Whether there is room for operations in words.
    pub(crate) words: bool,
    /// Whether entries are squares, and an operation is written once, at the head of its column.
    pub(crate) is_grid: bool,
    /// The first of some earlier indices that take the place of the window's first columns. A gap follows them.
    pub(crate) pinned: Option<u64>,
    /// From the left of a column to that of the next.
    column: f64,
}

/// How much larger everything is in a picture of this width.
fn scale(width: f64) -> f64 {
    maths::clamp(width / PLAIN, 1.0, 1.35)
}

/// How many columns of a log that ends at `end` fit into a picture of this width.
#[cfg(not(target_family = "wasm"))]
pub(crate) fn columns_of(width: f64, end: u64) -> u64 {
    Sheet::columns(width, end)
}

/// Where there is room, entries begin below the lanes of the space-time diagram.
fn head(width: f64) -> f64 {
    let head = if width >= NARROW { 40.0 } else { 30.0 };
    head * scale(width)
}

impl Sheet {
    /// A picture of this width with so many rows.
    pub(crate) fn new(width: f64, rows: usize, window: LogWindow) -> Self {
        let scale = scale(width);
        let low = if rows >= MANY { 0.84 } else { 1.0 };
        let column = (width - head(width)) / window.count as f64;
        Self {
            window,
            width,
            head: head(width),
            top: 18.0 * scale,
            cell: 21.0 * scale * low,
            pitch: 25.0 * scale * low,
            letters: (12.0 * scale * low.sqrt()).round(),
            words: column >= 0.8 * WORDED_NARROW,
            is_grid: false,
            pinned: None,
            column,
        }
    }

    /// The laboratory's grid in its room, and the number of columns that fit. No measure depends on the entries.
    pub(crate) fn grid(
        room: Size,
        rows: usize,
        window: LogWindow,
        pinned: Option<u64>,
    ) -> (Self, u64) {
        // The names take about two columns, and the last slanted head reaches over one more.
        let column = maths::clamp(
            SQUARE,
            room.width / (COLUMNS.1 + 3.0),
            room.width / (COLUMNS.0 + 3.0),
        );
        let letters = (0.44 * column).max(11.0).round();
        let (head, rows) = (3.9 * letters, rows.max(1) as f64);
        // The slanted heads give way before the rows get too thin for their numbers.
        let slant = (room.height - 1.5 * letters - rows * 1.25 * letters).min(5.2 * letters);
        let top = 1.5 * letters + if slant < 2.5 * letters { 0.0 } else { slant };
        let pitch = ((room.height - top) / rows).min(column).max(letters);
        let sheet = Self {
            window,
            width: room.width,
            head,
            top,
            cell: 0.9 * pitch,
            pitch,
            letters,
            words: false,
            is_grid: true,
            pinned,
            column,
        };
        (
            sheet,
            (((room.width - head) / column - 0.5) as u64).max(PINNED + 3),
        )
    }

    /// The same with rows that move together until they fit into `height`, as long as their letters fit.
    pub(crate) fn squeezed(self, rows: usize, height: f64) -> Self {
        let room = (height - self.top) / rows.max(1) as f64;
        let pitch = room.max(self.letters + 3.0).min(self.pitch);
        Self {
            cell: self.cell * pitch / self.pitch,
            pitch,
            ..self
        }
    }

    /// The first index of the columns that reach to the end of the window.
    pub(crate) fn tail(&self) -> u64 {
        self.window.first + self.pinned.map_or(0, |_| PINNED + 1)
    }

    /// The indices that have a column.
    pub(crate) fn indices(&self) -> impl Iterator<Item = u64> {
        let pinned = self.pinned.map_or(0..0, |first| first..first + PINNED);
        pinned.chain(self.tail()..=self.window.last())
    }

    pub(crate) fn shows(&self, index: u64) -> bool {
        self.indices().any(|shown| shown == index)
    }

    /// How many columns fit into a picture of this width. A short log gets wide columns, so that there
    /// is room for words.
    pub(crate) fn columns(width: f64, end: u64) -> u64 {
        let room = width - head(width);
        let fit = |least: f64| ((room / least) as u64).max(2);
        if width >= NARROW {
            let widths = WORDED.map(|least| fit(least * scale(width)));
            let whole = widths.into_iter().find(|columns| end < *columns);
            return whole.unwrap_or(widths[WORDED.len() - 1]);
        }
        let worded = fit(WORDED_NARROW);
        if end < worded { worded } else { fit(BARE) }
    }

    /// The same for a small system, whose records mean nothing without their words.
    pub(crate) fn worded_columns(width: f64, end: u64) -> u64 {
        Self::columns(width, if width >= NARROW { end } else { 0 })
    }

    /// How many columns fit that have room for a whole record.
    pub(crate) fn wide_columns(&self) -> u64 {
        (((self.width - self.head) / WORDED[1]) as u64).max(3)
    }

    /// The height of a picture with so many rows.
    pub(crate) fn height(&self, rows: usize) -> f64 {
        self.top + rows as f64 * self.pitch
    }

    /// From the left of a column to that of the next.
    pub(crate) const fn column(&self) -> f64 {
        self.column
    }

    /// The left of the column of an index, which may lie outside the window or in the gap.
    pub(crate) fn left(&self, index: u64) -> f64 {
        let place = match self.pinned {
            Some(first) if index < self.tail() => index.min(first + PINNED) as f64 - first as f64,
            _ => index as f64 - self.window.first as f64,
        };
        self.head + place * self.column
    }

    /// The width of an entry.
    pub(crate) fn entry(&self) -> f64 {
        if self.is_grid {
            return 0.9 * self.column;
        }
        self.column() - if self.words { 3.0 } else { 2.0 }
    }

    /// Left and width of the entries from `first` to `last`, as far as they are in the window.
    pub(crate) fn span(&self, first: u64, last: u64) -> Option<(f64, f64)> {
        let (first, last) = (
            first.max(self.pinned.unwrap_or(self.window.first)),
            last.min(self.window.last()),
        );
        (first <= last).then(|| {
            let left = self.left(first);
            (left, self.left(last) + self.entry() - left)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_log_has_room_for_words_even_on_a_phone() {
        let words = |width: f64, end: u64| {
            let window = LogWindow {
                count: Sheet::columns(width, end),
                ..LogWindow::default()
            };
            Sheet::new(width, 5, window).words
        };
        assert!(words(360.0, 2));
        assert!(!words(360.0, 9));
        assert!(words(700.0, 99));
    }

    #[test]
    fn a_short_log_says_more_of_each_entry() {
        let columns = [0, 4, 5, 6, 99].map(|end| Sheet::columns(860.0, end));
        assert!(columns.is_sorted(), "{columns:?}");
        assert!(columns[1] > 4 && columns[1] < columns[4], "{columns:?}");
    }

    #[test]
    fn a_span_ends_where_the_window_does() {
        let window = LogWindow {
            first: 5,
            count: 10,
            follow: true,
        };
        let sheet = Sheet::new(630.0, 5, window);
        assert_eq!(sheet.span(1, 4), None);
        assert_eq!(sheet.span(1, 5).map(|(left, _)| left), Some(sheet.head));
        let (left, width) = sheet.span(14, 99).unwrap();
        assert!(left + width <= sheet.width);
    }
}
