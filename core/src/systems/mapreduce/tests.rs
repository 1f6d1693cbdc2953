use super::picture::board;
use crate::history::Player;

#[test]
fn the_board_shows_which_task_ran_twice() {
    let mut player = Player::open("protocol mapreduce\n").unwrap();
    for line in [
        "disk S5 5s",
        "client A count \"to be or not to be\" --maps 3",
        "until client A idle",
    ] {
        player.run(line).unwrap();
    }
    let tasks = &board(player.world())[0];
    let place = tasks.columns.iter().position(|it| it == "Attempts");
    let attempts = tasks.rows.iter().map(|row| &*row[place.unwrap()].text);
    // S5 gets the third map.
    assert_eq!(attempts.collect::<Vec<_>>(), ["1", "1", "2", "1", "1"]);
}
