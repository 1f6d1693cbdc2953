//! Finds an author's mistake in a question beside a figure, before any reader has answered it.

use quorumscope_core::history::{Rehearsal, RunError};

use super::Model;

impl Model {
    /// Tries a question on a copy of the figure's start. `conditions` are those of its choices, and `lines` lead to
    /// its verdict.
    pub(crate) fn try_question(
        &self,
        conditions: &[String],
        lines: &[String],
    ) -> Result<(), String> {
        let mut goals = Vec::new();
        for (number, condition) in (1..).zip(conditions) {
            if condition.is_empty() {
                return Err(format!(
                    "Choice {number} does not say when it is right. Put `right`, `wrong`, or `if` and a condition after its text."
                ));
            }
            let goal = self.goal(condition);
            goals.push(goal.map_err(|why| {
                format!("The condition of choice {number} cannot be read: {why}")
            })?);
        }
        if goals.len() < 2 {
            return Err("A question needs at least two choices.".to_owned());
        }
        let mut run = self.origin.clone();
        let mut rehearsal = Rehearsal::new(&run);
        for line in lines {
            rehearsal.run(&mut run, line).map_err(|error| match error {
                RunError::Line(error) => format!("`{line}` cannot be read: {}", error.problem),
                error => format!("`{line}` fails: {error}"),
            })?;
        }
        if goals.iter().any(|goal| run.holds(&goal.awaited())) {
            Ok(())
        } else {
            Err("None of its choices is right.".to_owned())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_mistake_is_named_with_its_place() {
        let mut model = Model::open("servers 3", &[]);
        model.begin_at("until leader");
        let tried = |conditions: &str, line: &str| {
            let conditions: Vec<_> = conditions.split(';').map(str::to_owned).collect();
            model.try_question(&conditions, &[line.to_owned()])
        };
        assert_eq!(tried("false;no leader", "crash leader"), Ok(()));
        for (conditions, line, mistake) in [
            ("true;", "", "Choice 2 does not say"),
            ("leeder;true", "", "The condition of choice 1"),
            ("true", "", "A question needs"),
            ("true;false", "crush S1", "`crush S1` cannot be read"),
            ("true;false", "until no leader", "`until no leader` fails"),
            ("false;no leader", "", "None of"),
        ] {
            let found = tried(conditions, line).unwrap_err();
            assert!(found.starts_with(mistake), "{found}");
        }
    }
}
