//! The runs in which one question of an assignment is asked: its own, and those of other seeds that suit it.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use quorumscope_core::view::Scope;
use quorumscope_site::Variant;

use super::questions::Extracted;
use crate::check::Trial;
use crate::document::question::Choice;

/// So many seeds are tried for each that is wanted. With five servers, one in five elects the same leader.
const ATTEMPTS: u64 = 8;

/// `None` is the seed of the question's script.
type Seed = Option<u64>;

pub(super) struct Runs {
    /// The lines of the question with its figure, without a seed.
    pub(super) block: String,
    /// See [`Extracted::is_built_in`].
    pub(super) is_built_in: bool,
    /// The behaviour under which the question runs, if an earlier release has asked it.
    behaviour: Option<u32>,
    /// The seeds that students get, the question's own first. They repeat if there are fewer than wanted.
    seeds: Vec<Seed>,
    /// The same if the answer were allowed to vary. Links from before a `varies` was added have these.
    any_answer: Vec<Seed>,
    /// The highest seed that is tried.
    limit: u64,
    trials: RefCell<BTreeMap<Seed, Option<Rc<Trial>>>>,
}

impl Runs {
    /// Runs a question with its own seed, and with the first other seeds that suit it.
    pub(super) fn find(
        question: &Extracted,
        wanted: usize,
        behaviour: Option<u32>,
    ) -> Result<Self, String> {
        let block = if wanted > 1 {
            without_digest(&question.exercise.block)
        } else {
            question.exercise.block.clone()
        };
        let own = run(&block, question.seed, behaviour).map_err(|why| {
            format!(
                "{}: this question cannot be handed in. {why}",
                question.place
            )
        })?;
        let own = Rc::new(own);
        let mut runs = Self {
            block,
            is_built_in: question.is_built_in,
            behaviour,
            seeds: vec![question.seed],
            any_answer: vec![question.seed],
            limit: if why_one_seed(&own).is_some() {
                0
            } else {
                ATTEMPTS * wanted as u64
            },
            trials: RefCell::new([(question.seed, Some(own.clone()))].into()),
        };
        for seed in (1..=runs.limit).filter(|seed| *seed != own.start.header().seed) {
            if runs.seeds.len() == wanted {
                break;
            }
            // Captions name the leader.
            let Some(trial) = run(&runs.block, Some(seed), behaviour)
                .ok()
                .filter(|trial| roles(trial) == roles(&own))
            else {
                continue;
            };
            if runs.any_answer.len() < wanted {
                runs.any_answer.push(Some(seed));
            }
            if question.may_vary || trial.right == own.right {
                runs.seeds.push(Some(seed));
                runs.trials
                    .get_mut()
                    .insert(Some(seed), Some(Rc::new(trial)));
            }
        }
        Ok(runs)
    }

    /// The question under a seed, unless it fails there.
    pub(super) fn trial(&self, seed: Seed) -> Option<Rc<Trial>> {
        let mut trials = self.trials.borrow_mut();
        trials
            .entry(seed)
            .or_insert_with(|| run(&self.block, seed, self.behaviour).ok().map(Rc::new))
            .clone()
    }

    pub(super) fn own(&self) -> Rc<Trial> {
        self.trial(self.seeds[0]).expect("`find` has run it")
    }

    /// The run of a variant, counted from 0.
    pub(super) fn variant(&self, variant: usize) -> Variant {
        let seed = self.seeds[variant % self.seeds.len()];
        let right = self.trial(seed).expect("`find` has run it").right.clone();
        Variant { seed, right }
    }

    /// Whether a page has asked a variant under this seed, or could have if another release has built it.
    pub(super) fn may_have_asked(
        &self,
        variant: usize,
        seed: Seed,
        is_other_release: bool,
    ) -> bool {
        let is_listed = |seeds: &Vec<Seed>| seeds[variant % seeds.len()] == seed;
        let is_tried = seed == self.seeds[0] || seed.is_some_and(|seed| seed <= self.limit);
        is_listed(&self.seeds) || is_listed(&self.any_answer) || is_other_release && is_tried
    }

    /// How many runs have each key.
    fn keys(&self) -> BTreeMap<Vec<usize>, usize> {
        let mut keys = BTreeMap::new();
        for variant in 0..self.seeds.len() {
            *keys.entry(self.variant(variant).right).or_default() += 1;
        }
        keys
    }

    /// The right choices, if all runs have the same.
    pub(super) fn fixed_key(&self) -> Option<Vec<usize>> {
        let mut keys = self.keys().into_keys();
        keys.next().filter(|_| keys.next().is_none())
    }

    /// The texts of some choices, in quotation marks.
    pub(super) fn quote(&self, choices: &[usize]) -> String {
        let own = self.own();
        let texts = choices
            .iter()
            .map(|choice| format!("“{}”", own.question.choices[*choice].text.text()));
        texts.collect::<Vec<_>>().join(" and ")
    }

    /// What the author should know.
    pub(super) fn notes(&self, wanted: usize) -> Vec<String> {
        let (mut notes, count, keys) = (Vec::new(), self.seeds.len(), self.keys());
        if count < wanted {
            let why = if let Some(why) = why_one_seed(&self.own()) {
                why
            } else if self.any_answer.len() > count {
                "it has another answer, fails or starts with other roles under most other seeds"
            } else {
                "it fails or starts with other roles under most other seeds"
            };
            notes.push(format!(
                "this question has only {count} of {wanted} different runs, because {why}"
            ));
        }
        if keys.len() > 1 {
            let keys = keys
                .iter()
                .map(|(key, runs)| format!("{} in {runs}", self.quote(key)));
            notes.push(format!(
                "the right answer varies with the seed: {} of {count} runs. The field `varies` in its page's front matter says which \
                 figures may do so, such as `varies: none`",
                keys.collect::<Vec<_>>().join(", ")
            ));
        }
        notes
    }
}

fn run(block: &str, seed: Seed, behaviour: Option<u32>) -> Result<Trial, String> {
    let line = seed.map(|seed| format!("seed {seed}\n"));
    Trial::of(&(line.unwrap_or_default() + block), behaviour)
}

/// Why nothing could show that a question still works under another seed.
fn why_one_seed(Trial { question, .. }: &Trial) -> Option<&'static str> {
    if question.is_task && question.runs.is_empty() {
        return Some("the task has no `run` lines that would show it to be solvable in others");
    }
    let is_marked = question.choices.iter().any(Choice::is_marked);
    is_marked.then_some("its marks `right` and `wrong` may not fit another run")
}

/// A block from Share ends with the digest of its own run, which no other seed can match.
fn without_digest(block: &str) -> String {
    let lines = block.lines().map(|line| match line.split_once(" digest ") {
        Some((end, _)) if end.trim_start().starts_with("end ") => end,
        _ => line,
    });
    lines.flat_map(|line| [line, "\n"]).collect()
}

/// Which servers lead, follow or are down when the reader comes in.
fn roles(trial: &Trial) -> Vec<String> {
    let servers = trial.start.view(&Scope::default()).servers;
    servers
        .iter()
        .map(|server| server.role.to_string())
        .collect()
}
