//! The examination of the course: ten questions, drawn by a number from `course/examination.md`.
//!
//! The page draws and judges them with `static/course/examination.js`. A browser test compares both.

mod hand_in;
mod links;
mod situation;

use std::sync::LazyLock;

pub(crate) use hand_in::wrong_questions;
pub use hand_in::{Answer, HandIn, Situations};
pub(crate) use links::{Link, find_links};
pub(crate) use quorumscope_core::history::TaskMark as Mark;
use quorumscope_site::edition::{self, Edition};
pub use situation::Situation;

/// All questions, each with its figure.
const TEXT: &str = include_str!("../../../../course/examination.md");

/// All editions. The current one is the first.
pub(crate) static EDITIONS: LazyLock<Vec<Edition>> =
    LazyLock::new(|| edition::editions(TEXT, edition::archive()));

/// The id of the edition that has the questions of this text, however they are worded.
pub fn edition(text: &str) -> String {
    edition::edition(text)
}

/// How many questions an examination has.
pub const QUESTIONS: usize = 10;

/// Each question is drawn with a seed from 1 to this one, so a test can try them all.
const SEEDS: u64 = 32;

/// A question of an examination: its place among all questions, and the seed of its figure.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Drawn {
    /// The place, from 0.
    pub question: usize,
    /// The seed.
    pub seed: u64,
}

/// The questions of the examination with this number, in the order of the course.
///
/// The random numbers are those of Park and Miller (`minstd_rand`), which JavaScript calculates without a loss.
pub fn draw(number: u64) -> Vec<Drawn> {
    draw_from(&EDITIONS[0], number)
}

fn draw_from(edition: &Edition, number: u64) -> Vec<Drawn> {
    draw_some(situation::question_count(edition), QUESTIONS, SEEDS, number)
}

/// Draws `count` of `all` questions, each with a seed from 1 to `seeds`. Stored links depend on this, so it never changes.
pub(crate) fn draw_some(all: usize, count: usize, seeds: u64, number: u64) -> Vec<Drawn> {
    const FACTOR: u64 = 48_271;
    const MODULUS: u64 = 2_147_483_647;
    let mut state = number % MODULUS;
    let mut below = |limit: u64| {
        state = state * FACTOR % MODULUS;
        state % limit
    };
    let mut left: Vec<_> = (0..all).collect();
    let drawn = (0..count).map(|_| Drawn {
        question: left.remove(below(left.len() as u64) as usize),
        seed: 1 + below(seeds),
    });
    let mut drawn: Vec<_> = drawn.collect();
    drawn.sort_unstable();
    drawn
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;
    use quorumscope_core::script::link::encode;
    use quorumscope_core::time::Duration;
    use quorumscope_core::view::Scope;

    /// A question with the first of the seeds that can be drawn.
    fn situations(
        edition: &Edition,
        question: usize,
        seeds: u64,
    ) -> impl Iterator<Item = (Drawn, Situation)> {
        let drawn = (1..=seeds).map(move |seed| Drawn { question, seed });
        drawn.map(|drawn| (drawn, Situation::of(edition, drawn)))
    }

    fn is_task(edition: &Edition, question: usize) -> bool {
        situation::document(edition, 1).questions[question]
            .0
            .is_task
    }

    /// The key as the simulator has it now. Every question must have exactly one right choice.
    fn simulated_key(edition: &Edition, seeds: u64) -> Vec<String> {
        let digit = |(drawn, situation): (Drawn, Situation)| {
            let choices = situation.right();
            let right: Vec<_> = (0..choices.len()).filter(|at| choices[*at]).collect();
            assert_eq!(right.len(), 1, "{drawn:?} {choices:?}");
            right[0].to_string()
        };
        let digits = |question| {
            if is_task(edition, question) {
                String::new()
            } else {
                situations(edition, question, seeds).map(digit).collect()
            }
        };
        (0..situation::question_count(edition))
            .map(digits)
            .collect()
    }

    #[test]
    fn the_current_edition_is_archived_with_the_choices_that_the_simulator_finds_right() {
        let mut current = EDITIONS[0].clone();
        let is_archiving = std::env::var_os("ARCHIVE_EDITION").is_some();
        let seeds = if is_archiving {
            SEEDS
        } else {
            sample::size(1, SEEDS)
        };
        let key = simulated_key(&current, seeds);
        let mut questions = current.key.iter().zip(&key);
        if key.len() == current.key.len()
            && questions.all(|(archived, found)| archived.starts_with(found))
        {
            return;
        }
        assert!(
            is_archiving,
            "The questions of course/examination.md, or their right choices, have changed. That makes a new edition. \
             Leave the entries of course/examination.json as they are, because students' links need them. \
             Append the new edition with `ARCHIVE_EDITION=1 cargo test -p quorumscope --lib is_archived`."
        );
        if !current.key.is_empty() {
            current.id = edition::checksum(&(current.id + &key.concat()));
        }
        let mut archive = edition::archive();
        archive.push(Edition { key, ..current });
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../course/examination.json");
        std::fs::write(path, serde_json::to_string_pretty(&archive).unwrap() + "\n").unwrap();
    }

    #[test]
    fn archived_editions_never_change() {
        let checksum = |it: &Edition| edition::checksum(&(it.text() + &it.key.join(",")));
        let archive = edition::archive();
        let found: Vec<_> = archive
            .iter()
            .map(|it| format!("{} {}", it.id, checksum(it)))
            .collect();
        assert_eq!(
            found,
            ["3d3f709c 2a945f4b", "660b88af f32c461c"],
            "Restore any changed or removed entry of course/examination.json. Append a new edition to this list."
        );
    }

    #[test]
    fn only_a_change_that_can_move_a_score_makes_a_new_edition() {
        let text = edition::archive()[0].text();
        for (old, new, is_new) in [
            ("Ten questions wait", "There are ten questions", false),
            ("caption \"", "caption \"Look. ", false),
            ("ask \"", "ask \"Think. ", false),
            ("choice \"", "choice \"A \\\"guess\\\" if because ", false),
            ("because \"", "because \"Well. ", false),
            ("height 420", "height 500\n# a comment", false),
            ("\n", "\r\n", false),
            ("if S2 leader", "if S3 leader", true),
            ("= \"20\" on S3", "= \"30\" on S3", true),
            ("servers 7", "servers 9", true),
            ("run restart S5", "run restart S4", true),
            ("start until S4 crashed", "start 1s", true),
        ] {
            assert!(text.contains(old), "{old}");
            assert_eq!(
                edition(&text.replace(old, new)) != edition(&text),
                is_new,
                "{new}"
            );
        }
    }

    #[test]
    fn links_of_two_editions_are_judged_each_by_its_own_questions_and_key() {
        let text = edition::archive()[0]
            .text()
            .replace("servers 3", "servers 3\nset latency 9ms..12ms");
        let (shorter, _) = text.rsplit_once("\n## ").unwrap();
        let mut editions = edition::editions(shorter, edition::archive());
        let solve = |drawn| {
            let situation = Situation::of(&editions[0], drawn);
            let choice = situation.right().iter().position(|right| *right);
            choice
                .map(Answer::Choice)
                .or_else(|| situation.solution().map(Answer::Acts))
        };
        let class = include_str!("../../../../tests/released/ac2cf1b/examination/class.txt");
        let old = HandIn::read(&find_links(class)[0].code, &editions).unwrap();
        let new = HandIn {
            edition: editions[0].id.clone(),
            answers: draw_from(&editions[0], old.number)
                .into_iter()
                .map(solve)
                .collect(),
            ..old.clone()
        };
        assert_ne!(new.answers, old.answers);
        let mut known = Situations::new();
        for hand_in in [&new, &old] {
            assert_eq!(
                hand_in.marks(&editions, &mut known),
                [Mark::Right; QUESTIONS]
            );
        }
        // The key decides, whatever the simulator finds.
        editions[1].key[0] = "4".repeat(32);
        assert_eq!(wrong_questions(&old.marks(&editions, &mut known)), [1]);
    }

    /// The first question asks which timer runs out first, so the arcs of its figure have to tell the answer.
    #[test]
    fn the_server_with_the_shortest_timer_is_elected() {
        for (drawn, situation) in situations(&EDITIONS[0], 0, sample::size(4, SEEDS)) {
            let servers = situation.start().view(&Scope::default()).servers;
            let timers = servers[1..]
                .iter()
                .map(|server| server.timer.unwrap().remaining);
            let shortest = timers.enumerate().min_by_key(|(_, left)| *left).unwrap();
            assert!(situation.right()[shortest.0], "{drawn:?}");
        }
    }

    #[test]
    fn a_task_is_solved_by_its_solution_and_not_by_doing_nothing() {
        assert_tasks_need_their_solutions(sample::size(1, 4));
    }

    #[test]
    #[ignore = "a long search: cargo xtask test --all"]
    fn under_every_seed_a_task_is_solved_only_by_its_solution() {
        assert_tasks_need_their_solutions(SEEDS);
    }

    fn assert_tasks_need_their_solutions(seeds: u64) {
        for edition in EDITIONS.iter() {
            let tasks = (0..situation::question_count(edition))
                .filter(|question| is_task(edition, *question));
            for (drawn, situation) in
                tasks.flat_map(|question| situations(edition, question, seeds))
            {
                let solution = situation.solution().unwrap();
                let mut idle = situation.start().clone();
                idle.advance(Duration::from_secs(20));
                assert!(
                    !situation.is_right(&Answer::Acts(idle.script())),
                    "{drawn:?}"
                );
                assert!(
                    situation.is_right(&Answer::Acts(solution.clone())),
                    "{drawn:?}"
                );
                // The same acts in another run are no solution of this one.
                let other = Drawn {
                    seed: drawn.seed % SEEDS + 1,
                    ..drawn
                };
                assert!(!Situation::of(edition, other).is_right(&Answer::Acts(solution)));
            }
        }
    }

    #[test]
    fn a_number_always_draws_the_same_ten_questions() {
        let questions = |number| -> Vec<_> {
            draw_from(&edition::archive()[0], number)
                .iter()
                .map(|drawn| (drawn.question, drawn.seed))
                .collect()
        };
        assert_eq!(
            questions(1),
            [
                (1, 4),
                (4, 4),
                (6, 30),
                (8, 3),
                (9, 32),
                (10, 26),
                (11, 19),
                (12, 16),
                (14, 14),
                (16, 16)
            ]
        );
        assert_eq!(
            questions(4711),
            [
                (0, 8),
                (1, 19),
                (4, 3),
                (7, 14),
                (9, 25),
                (10, 20),
                (12, 32),
                (13, 19),
                (15, 1),
                (16, 31)
            ]
        );
    }
    #[test]
    fn a_link_is_found_in_its_line_and_says_what_is_wrong_with_it() {
        let hand_in = HandIn {
            edition: edition(TEXT),
            behaviour: quorumscope_core::history::BEHAVIOUR,
            number: 4711,
            name: "Ada".to_owned(),
            answers: vec![Some(Answer::Choice(0)); QUESTIONS],
        };
        let link = |hand_in: &HandIn| {
            let code = encode(&serde_json::to_string(hand_in).unwrap());
            format!("https://example.org/examination.html#hand-in={code}")
        };
        let line = format!("\u{a0}Ada\u{a0}{}, late", link(&hand_in));
        let found = HandIn::find(&line).unwrap();
        assert_eq!(
            found,
            Ok((hand_in.clone(), "\u{a0}Ada\u{a0} , late".to_owned()))
        );
        assert_eq!(HandIn::find("name,link"), None);
        let wrong = |line: &str| HandIn::find(line).unwrap().unwrap_err();
        let whole = link(&hand_in);
        assert!(wrong(&whole[..whole.len() - 5]).contains("cut off"));
        let edition = "0".to_owned();
        let old = HandIn { edition, ..hand_in };
        assert!(wrong(&link(&old)).contains("another release"));
    }
}
