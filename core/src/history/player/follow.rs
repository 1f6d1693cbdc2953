//! Following a run that happens in another process, such as `quorumscope serve`.
//!
//! A command may still arrive for any time after the latest news. So only [`Player::follow`] moves the end of a
//! followed branch, and its reader can go no further than that end.

use super::{Player, RunError};
use crate::history::branch::Moved;
use crate::script::{Step, parse_line_with};
use crate::time::Time;

impl Player {
    /// Appends lines of a recording (`at TIME COMMAND`) to the branch, and lets time pass there until `now`.
    /// A reader who looks at the past stays there. After an error, the lines before the wrong one have been run.
    ///
    /// From the first call on, [`Self::advance`] and [`Self::step`] stop at the end of the branch.
    pub fn follow(&mut self, lines: &str, now: Time) -> Result<(), RunError> {
        self.follows = true;
        for line in lines.lines() {
            let names = Self::names(&self.branch().frontier.cursor.world);
            // The other steps of a script change nothing in the cluster.
            if let Some(Step::Command { at, command }) = parse_line_with(line, 1, &names)? {
                self.extend(at.unwrap_or(Time::ZERO));
                self.branch_mut().act(&command)?;
            }
        }
        self.extend(now);
        Ok(())
    }

    /// Keeps the reader at this instant while [`Self::follow`] moves the end of the branch on.
    pub fn stay(&mut self) {
        if self.is_live() {
            self.enter(self.branch().frontier.cursor.clone());
        }
    }

    fn extend(&mut self, until: Time) {
        if until >= self.end() {
            while matches!(self.branch_mut().go_on(until), Moved::On | Moved::Violation) {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Duration;

    const LINES: &str = "at 400ms crash S1\nat 400ms crash S2\nat 900ms restart S1\n";

    #[test]
    fn a_followed_run_is_the_run_of_its_recording_whatever_its_reader_does() {
        let end = Time::from_millis(2_000);
        let mut whole = Player::open(LINES).unwrap();
        whole.advance(end.since(Time::ZERO));

        let mut follower = Player::open("").unwrap();
        follower.follow("", Time::from_millis(300)).unwrap();
        follower.advance(Duration::from_secs(5));
        assert!(!follower.step() && !follower.next_turn());
        assert_eq!(follower.end(), Time::from_millis(300));

        follower.stay();
        follower.follow(LINES, end).unwrap();
        assert_eq!(follower.now(), Time::from_millis(300));
        follower.advance(Duration::from_secs(5));
        assert!(follower.is_live());
        assert_eq!(follower.branches().len(), 1);
        assert_eq!(follower.script(), whole.script());
    }
}
