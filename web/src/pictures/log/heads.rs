//! The number and the operation at the head of a column of the log.

use quorumscope_core::ids::ServerId;
use quorumscope_core::view::logs::{Holding, entries_at, holding, operation, versions};
use quorumscope_core::view::{EntryKind, EntryView, View};
use quorumscope_core::zab::Pair;
use quorumscope_core::zookeeper::Zxid;
use yew::prelude::*;

use super::sheet::{Column, Heads, LINE, Room, SMALL, Sheet};
use super::words::shortened;
use super::{losses, margin};
use crate::inspector::slots::has_slots;
use crate::svg::lettering::{elide, width, wrap};
use crate::svg::number::num;

/// How much wider than its room a word may be. Until then its letters get narrower.
const SQUEEZE: f64 = 1.2;

/// What a column says once for all servers.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Head {
    pub(super) holding: Holding,
    /// The operation, unless the servers differ in it.
    operation: Option<Operation>,
    pub(super) zxid: Option<Zxid>,
    differs: bool,
    /// The error with which its committed entry was applied.
    pub(super) refusal: Option<&'static str>,
}

/// An entry's operation, in the parts that a narrow column gives up one by one.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Operation {
    text: String,
    value: Option<String>,
    /// The word for a configuration whose members do not fit, because half a list would mislead.
    instead: Option<&'static str>,
}

impl Operation {
    pub(super) fn of(view: &View, server: ServerId, entry: &EntryView) -> Self {
        let is_joint = view.labels.joint(server, entry.index).is_some();
        let instead = if is_joint { "joint" } else { "members" };
        Self {
            text: operation(view, server, entry).to_owned(),
            value: view.labels.entry_value(server, entry.index),
            instead: (entry.kind == EntryKind::Configuration).then_some(instead),
        }
    }

    fn whole(&self) -> String {
        let value = self.value.iter().map(|value| format!(" {value}"));
        value.fold(self.text.clone(), |text, value| text + &value)
    }

    /// As much of it as fits on `most` lines of the width `room`.
    pub(super) fn lines(&self, room: f64, size: f64, most: usize) -> Vec<String> {
        let [plain, tight] = [0.92, SQUEEZE].map(|share| self.fitted(share * room, size, most));
        // Narrow letters are worth it only if they say more.
        let letters = |lines: &[String]| lines.concat().replace([' ', '…'], "").len();
        if letters(&plain) < letters(&tight) {
            tight
        } else {
            plain
        }
    }

    fn fitted(&self, room: f64, size: f64, most: usize) -> Vec<String> {
        let fits = |text: &str| width(text, size) <= room;
        let whole = self.whole();
        // The value stays in one piece, and so does an assignment such as `x = 1`.
        let mut forms = vec![vec![whole.clone()], vec![self.text.replace(" = ", "=")]];
        if let Some(value) = &self.value {
            let short = shortened(&self.text, room - width(value, size) - 0.4 * size, size);
            let beside = short.map(|short| vec![format!("{short} {value}")]);
            let above = shortened(&self.text, room, size);
            let below = above.map(|above| vec![above, elide(value, room, size)]);
            forms.splice(1..1, below.into_iter().chain(beside));
        }
        if let Some((old, new)) = whole.split_once(" → ") {
            forms.push(vec![format!("{old} →"), new.to_owned()]);
        } else if whole.split(' ').all(fits) && whole.split(' ').nth(1) != Some("=") {
            let lines = wrap(&whole, 0.0, room, size);
            forms.push(lines.iter().map(|line| line.trim_end().into()).collect());
        }
        let last = match self.instead {
            Some(word) => fits(word).then(|| word.to_owned()),
            None => shortened(&self.text, room, size),
        };
        let is_usable = |form: &Vec<String>| form.len() <= most && form.iter().all(|own| fits(own));
        let mut forms = forms.into_iter().chain(last.map(|last| vec![last]));
        forms.find(is_usable).unwrap_or_default()
    }
}

impl Head {
    pub(super) fn of(view: &View, index: u64) -> Self {
        let holding = holding(view, index);
        let first = entries_at(view, index).next();
        let shared = first.filter(|_| holding != Holding::Several);
        Self {
            holding,
            operation: shared.map(|(server, entry)| Operation::of(view, server, entry)),
            zxid: match first {
                Some((_, entry)) => entry.zxid,
                None => losses::zxid_at(view, index),
            },
            differs: differs(view, index),
            refusal: refusal(view, index),
        }
    }
}

/// The operation of a column: that of a committed entry, or else of the highest term.
pub(crate) fn of_column(view: &View, index: u64) -> Option<&str> {
    let entries = (view.servers.iter()).filter_map(|own| Some((own.id, own.entry(index)?)));
    let (server, entry) = entries.max_by_key(|(_, entry)| (entry.committed, entry.term))?;
    Some(operation(view, server, entry))
}

/// The error with which the committed entry of a column was applied. After a violation, servers may have applied different entries.
pub(super) fn refusal(view: &View, index: u64) -> Option<&'static str> {
    let mut servers = view.servers.iter().filter(|_| view.violations.is_empty());
    servers.find_map(|server| view.labels.refusal(server.id, index))
}

/// Whether the logs have different entries at a place.
pub(super) fn differs(view: &View, index: u64) -> bool {
    // The records of a small system are each server's own.
    view.protocol.system().is_none() && versions(view, index).len() > 1
}

/// A text round `x` whose letters get narrower if it is wider than `room`.
pub(super) fn squeezed(class: Classes, text: &str, [x, y]: [f64; 2], size: f64, room: f64) -> Html {
    // Bold letters are wider than `width` says.
    let length = (1.1 * width(text, size) > room).then(|| num(room.max(1.0)).to_string());
    html! {
        <text {class} x={num(x).to_string()} y={num(y).to_string()} text-anchor="middle" font-size={num(size).to_string()}
            lengthAdjust={length.as_ref().map(|_| "spacingAndGlyphs")} textLength={length}>{ text }</text>
    }
}

/// The line of the indices, or under Zab of the zxids, with the operations.
pub(super) fn heads(view: &View, sheet: &Sheet) -> Html {
    let (size, has_zxids) = (SMALL * sheet.letters, view.protocol.traits().zxids);
    let y = sheet.top - 0.7 * sheet.letters;
    let name = |column: &Column| {
        let is_used = view.servers.iter().any(|own| own.last >= column.index);
        let has_index = !has_zxids && (is_used || !matches!(sheet.room, Room::Slide(..)));
        let zxid = column.head.zxid.map(|zxid| Pair(zxid).to_string());
        zxid.or_else(|| has_index.then(|| column.index.to_string()))
    };
    // If the columns are too narrow, only every second or third shows its number.
    let crowding = |own: &Column| Some(width(&name(own)?, size) / (SQUEEZE * own.width));
    let stride = sheet.columns.iter().filter_map(crowding);
    let stride = stride.fold(1.0, f64::max).ceil();
    let head = |column: &Column| {
        let (name, x) = (name(column)?, column.left + column.width / 2.0);
        let class = classes!(column.head.differs.then_some("differs"));
        let is_named = column.index.is_multiple_of(stride as u64);
        Some(html! {
            <g key={column.index} role="columnheader" data-column={column.index.to_string()} data-zxid={column.head.zxid.map(|_| name.clone())}>
                { for is_named.then(|| squeezed(class, &name, [x, y], size, stride * column.width)) }
                { operation_above(view, column, sheet) }
            </g>
        })
    };
    let title = match view.servers.iter().any(has_slots) {
        true => "slot",
        false if has_zxids => "zxid",
        false => "index",
    };
    html! {
        <g class="indices" role="row">
            <g class="title" role="columnheader"><text y={num(y).to_string()} font-size={num(size).to_string()}>{ title }</text></g>
            <>{ for sheet.columns.iter().filter_map(head) }</>
            if crate::FULL {
                { margin::heads(sheet) }
            }
        </g>
    }
}

fn operation_above(view: &View, column: &Column, sheet: &Sheet) -> Html {
    let (head, size) = (&column.head, SMALL * sheet.letters);
    let conflict = Operation {
        text: "conflict".to_owned(),
        value: None,
        instead: None,
    };
    let Some(operation) = head
        .operation
        .as_ref()
        .or(head.differs.then_some(&conflict))
    else {
        return Html::default();
    };
    let class = classes!(
        "object",
        head.operation.is_none().then_some("differs"),
        (head.holding == Holding::Bookkeeping).then_some("minor"),
        super::marks::is_unchanged(view, column.index).then_some("quiet"),
    );
    let drawn = match sheet.heads {
        Heads::Level(most) => {
            let room = column.width - 0.2 * size;
            let lines = operation.lines(room, size, most);
            let first = sheet.top - (0.7 + lines.len() as f64 * LINE) * sheet.letters;
            let line = |(place, text): (u32, &String)| {
                let y = first + f64::from(place) * LINE * sheet.letters;
                let at = [column.left + column.width / 2.0, y];
                html! { <>{ squeezed(class.clone(), text, at, size, room) }{ " " }</> }
            };
            (0..).zip(&lines).map(line).collect()
        }
        Heads::Slanted if crate::FULL => {
            let x = column.left + 0.4 * column.width;
            let y = sheet.top - 1.8 * sheet.letters;
            let reach = (y - 0.3 * size).min(sheet.width + 0.5 * size - x);
            let room = std::f64::consts::SQRT_2 * reach;
            html! {
                <text {class} font-size={num(size).to_string()} transform={format!("translate({} {})rotate(-45)", num(x), num(y))}>
                    { operation.fitted(room, size, 1).concat() }
                </text>
            }
        }
        Heads::Slanted => Html::default(),
    };
    let refusal = head.refusal.filter(|_| head.operation.is_some());
    let title = match refusal {
        Some(error) => format!(
            "{} is committed, but failed with {error}",
            operation.whole()
        ),
        None if head.operation.is_none() => "The logs differ here".to_owned(),
        None => operation.whole(),
    };
    html! { <g data-refused={refusal}>{ " " }<title>{ title }</title>{ " " }{ drawn }</g> }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str, value: Option<&str>, room: f64, most: usize) -> Vec<String> {
        let operation = Operation {
            text: text.to_owned(),
            value: value.map(str::to_owned),
            instead: text.starts_with('S').then_some("members"),
        };
        operation.lines(room, 10.0, most)
    }

    #[test]
    fn an_operation_keeps_its_value_before_its_verb() {
        let set = |room, most| lines("set /app", Some("\"2\""), room, most);
        assert_eq!(set(80.0, 2), ["set /app \"2\""]);
        assert_eq!(set(40.0, 2), ["set /app", "\"2\""]);
        assert_eq!(set(40.0, 1), ["/app \"2\""]);
        assert_eq!(set(20.0, 1), ["/app"]);
    }

    #[test]
    fn an_assignment_stays_on_one_line() {
        assert_eq!(lines("x = 12", None, 25.0, 2), ["x=12"]);
    }

    #[test]
    fn members_are_listed_whole_or_not_at_all() {
        let members = "S1 S2 S3 learner S4";
        assert_eq!(lines(members, None, 52.0, 2), ["S1 S2 S3", "learner S4"]);
        assert_eq!(lines(members, None, 52.0, 1), ["members"]);
    }
}
