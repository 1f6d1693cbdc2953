//! Which rows and how many columns the picture of the logs has in its room.

use super::folding::{self, Headroom};
use super::sheet::Sheet;
use super::{LogGridProps, heads, rows};
use crate::input::intent::Target;

/// The measures of the picture, and the servers of each of its rows.
pub(super) fn arrange(
    props: &LogGridProps,
    width: f64,
    headroom: Option<Headroom>,
) -> (Sheet, Vec<Vec<usize>>) {
    let (view, servers) = (&props.view, rows(&props.view));
    let sheet_of = |rows: usize| {
        let sheet = Sheet::new(width, rows, props.window());
        // The records of a small system differ from server to server.
        let has_heads = crate::FULL && !props.menus && view.protocol.system().is_none();
        if has_heads { sheet.with_heads() } else { sheet }
    };
    let (sheet, single) = (
        sheet_of(servers.len()),
        servers.iter().map(|server| vec![*server]),
    );
    let Some(Headroom(height)) = headroom.filter(|_| crate::FULL) else {
        return (sheet, single.collect());
    };
    let sheet = sheet.enlarged(height);
    if sheet.holds(servers.len(), height) {
        return (sheet.squeezed(servers.len(), height), single.collect());
    }
    // The leader's pointers part the rows only while it is selected. If hovering did, a row would move under the pointer.
    let parts = view
        .leader()
        .is_some_and(|leader| props.selected == Some(Target::Server(leader.id)));
    let groups = folding::groups(&servers, |one, other| {
        let (one, other) = (&view.servers[one], &view.servers[other]);
        folding::look_alike(one, other)
            && (!parts || props.pointers(one.id) == props.pointers(other.id))
    });
    (
        sheet_of(0)
            .enlarged(height)
            .folded()
            .squeezed(groups.len(), height),
        groups,
    )
}

/// How many columns the picture shows. A short log gives its empty columns to heads that need more room.
pub(super) fn columns(props: &LogGridProps, sheet: &Sheet) -> u64 {
    let end = props.end();
    let width = if crate::FULL && !props.menus {
        sheet.usual_width()
    } else {
        sheet.width
    };
    if props.view.protocol.system().is_some() {
        return Sheet::worded_columns(width, end);
    }
    let usual = Sheet::columns(width, end);
    if crate::FULL && sheet.has_heads && end < usual && sheet.words {
        usual.min(sheet.widened(heads::wanted_width(&props.view, sheet), end))
    } else {
        usual
    }
}
