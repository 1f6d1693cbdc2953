use super::{RevisionsView, revisions_of};
use crate::history::Player;

fn after(lines: &str) -> RevisionsView {
    let mut player = Player::open("protocol etcd\n").unwrap();
    let start =
        "until leader; client A open S1; client B open S2; until client A idle and client B idle";
    for line in start.split("; ").chain(lines.split("; ")) {
        player.run(line).unwrap();
    }
    revisions_of(player.world())
}

fn versions(view: &RevisionsView, key: &str) -> Vec<(i64, Option<String>)> {
    let key = view.keys.iter().find(|it| it.key == key).unwrap();
    let versions = key.versions.iter();
    versions.map(|it| (it.revision, it.value.clone())).collect()
}

#[test]
fn a_lease_that_expires_deletes_its_keys_in_one_revision() {
    let put = "client A lease grant 1 --id 1f; client A put a 1 --lease 1f; client A put b 2 --lease 1f; until client A idle";
    let before = after(put);
    assert_eq!(before.keys[0].versions[0].lease.as_deref(), Some("1f"));
    assert_eq!(before.leases[0].renewed_by, None);
    assert!(before.leases[0].timer.unwrap().remaining.as_millis() > 500);
    let view = after(&format!("{put}; until not lease 1f"));
    assert_eq!(versions(&view, "a"), [(2, Some("1".into())), (4, None)]);
    assert_eq!(versions(&view, "b"), [(3, Some("2".into())), (4, None)]);
    assert_eq!(view.leases, []);
}

const BEHIND: &str = "client B watch j/ --prefix; until client B idle; client A put j/1 x; until client B events = 1; isolate B; \
    client A put other x; client A put j/2 x; client A put j/3 x; until client A idle";

#[test]
fn a_cursor_tells_received_revisions_from_pending_ones() {
    let view = after(BEHIND);
    let cursor = &view.clients[1].cursors[0];
    assert_eq!((&*cursor.keys, cursor.next), ("j/…", 3));
    assert_eq!((&cursor.received, &cursor.pending), (&vec![2], &vec![4, 5]));
    assert_eq!(
        view.state[0].to_string(),
        "B's watch on j/… has not received revision 4 yet."
    );
}

#[test]
fn a_watch_that_a_compaction_has_ended_is_reported() {
    let view = after(&format!(
        "{BEHIND}; client A compact 5; until client B disconnected; heal all; wait 2s"
    ));
    assert_eq!((view.compacted, &view.clients[1].cursors), (5, &vec![]));
    let note = &view.clients[1].notes[0];
    assert!(
        note.wrong && note.text.starts_with("lost its watch"),
        "{note:?}"
    );
}

#[test]
fn a_long_history_keeps_the_keys_that_changed_last() {
    let puts: Vec<_> = (10..30).map(|it| format!("client A put k{it} x")).collect();
    let view = after(&format!("{}; until client A idle", puts.join("; ")));
    assert_eq!((view.first, view.revision, view.omitted_keys), (10, 21, 13));
    assert_eq!(view.keys[0].key, "k23");
}
