//! Reads the operations and conditions of a service from their signatures.

use super::cursor::{Cursor, Parsed, needed};
use super::error::{Found, Problem, Unexpected};
use super::expected::Expected;
use super::lexer::Kind;
use crate::script::limits::{MAX_BRACKETS, MAX_DATA, MAX_TIME};
use crate::spec::{Argument, Call, Mistake, Param, Position, Signature, Type};
use crate::time::Duration;

/// The words that may follow a condition. As an optional text, they need quotes.
pub(in crate::script) const CONNECTIVES: [&str; 5] = ["and", "or", "for", "within", "choice"];

/// A call of one of the signatures, if one begins here.
pub(super) fn call(c: &mut Cursor<'_>, table: &'static [Signature]) -> Parsed<Option<Call>> {
    nested_call(c, table, 0)
}

fn nested_call(
    c: &mut Cursor<'_>,
    table: &'static [Signature],
    depth: usize,
) -> Parsed<Option<Call>> {
    let Some(signature) = signature(c, table)? else {
        return Ok(None);
    };
    let params = signature.params;
    let mut arguments = vec![None; params.len()];
    for (place, param) in params.iter().enumerate() {
        if param.position == Position::Named {
            continue;
        }
        options(c, params, &mut arguments, depth)?;
        let ends = c
            .first_word()
            .is_some_and(|word| CONNECTIVES.contains(&word));
        if param.position == Position::Required {
            arguments[place] = Some(needed(argument(c, param, depth)?)?);
        } else if !ends {
            arguments[place] = argument(c, param, depth)?;
        }
    }
    options(c, params, &mut arguments, depth)?;
    let call = Call {
        signature,
        arguments,
    };
    match (signature.check)(&call) {
        Ok(()) => Ok(Some(call)),
        Err(mistake) => match &mistake.found {
            Some(word) => c.refuse_word(word, problem(&mistake)),
            // The cause is the word here, such as a mistyped option, and the cursor knows what could replace it.
            None if c.first_word().is_some() => c.unexpected(),
            None => c.refuse_here(problem(&mistake)),
        },
    }
}

fn problem(mistake: &Mistake) -> Problem {
    Problem::Unexpected(Unexpected {
        expected: vec![mistake.expected.to_owned()],
        found: mistake.found.clone().map(Found::Word),
        suggestion: mistake.suggestion.map(str::to_owned),
    })
}

/// Reads the longest name that stands here, word by word.
fn signature(
    c: &mut Cursor<'_>,
    table: &'static [Signature],
) -> Parsed<Option<&'static Signature>> {
    let word_of = |signature: &Signature, place| signature.name.split(' ').nth(place);
    let mut candidates: Vec<_> = table.iter().collect();
    let mut read = 0;
    while let Some(word) = candidates
        .iter()
        .find_map(|it| word_of(it, read).filter(|word| c.word(word)))
    {
        candidates.retain(|it| word_of(it, read) == Some(word));
        read += 1;
    }
    if read == 0 {
        return Ok(None);
    }
    needed(
        candidates
            .into_iter()
            .find(|it| word_of(it, read).is_none()),
    )
    .map(Some)
}

/// Reads the options that stand here, each at most once.
fn options(
    c: &mut Cursor<'_>,
    params: &[Param],
    arguments: &mut [Option<Argument>],
    depth: usize,
) -> Parsed<()> {
    while let Some((param, slot)) = params.iter().zip(&mut *arguments).find(|(param, slot)| {
        param.position == Position::Named && slot.is_none() && c.word(param.name)
    }) {
        if param.name.starts_with('-') && !matches!(param.kind, Type::Flag) {
            c.unlisted(|c| c.word("="));
        }
        *slot = Some(needed(argument(c, param, depth)?)?);
    }
    Ok(())
}

fn argument(c: &mut Cursor<'_>, param: &Param, depth: usize) -> Parsed<Option<Argument>> {
    let takes_word = !matches!(param.kind, Type::Flag | Type::Text | Type::Calls(_));
    // In place of an optional argument, a quoted text may be meant for the next one.
    if takes_word && param.position != Position::Optional {
        c.unquoted(|c| needed(bare_argument(c, param, depth)?))
            .map(Some)
    } else {
        bare_argument(c, param, depth)
    }
}

fn bare_argument(c: &mut Cursor<'_>, param: &Param, depth: usize) -> Parsed<Option<Argument>> {
    Ok(match param.kind {
        Type::Flag => Some(Argument::Flag),
        Type::Text => text(c, param)?.map(Argument::Text),
        Type::Integer => c
            .read_word(Expected::Count("a whole number"), integer)?
            .map(Argument::Integer),
        Type::Duration => c
            .try_duration("a duration", Duration::ZERO, MAX_TIME)?
            .map(Argument::Duration),
        Type::Server => c.try_numbered_server()?.map(Argument::Server),
        Type::Choice(words) => words
            .iter()
            .find(|word| c.word(word))
            .map(|word| Argument::Text((*word).to_owned())),
        Type::Calls(table) => {
            let mut calls = Vec::new();
            while c.word("(") {
                if depth == MAX_BRACKETS {
                    return c.refuse_last(Problem::TooMuch {
                        what: "an operation",
                        limit: MAX_BRACKETS,
                        unit: "nested brackets",
                    });
                }
                calls.push(needed(nested_call(c, table(), depth + 1)?)?);
                c.need_word(")")?;
            }
            Some(Argument::Calls(calls))
        }
    })
}

fn integer(word: &str) -> Result<Option<i64>, Problem> {
    use std::num::IntErrorKind::{NegOverflow, PosOverflow};
    match word.parse::<i64>() {
        Err(error) if matches!(error.kind(), PosOverflow | NegOverflow) => {
            Err(Problem::OutOfRange {
                what: "a number",
                found: word.to_owned(),
                least: i64::MIN.to_string(),
                most: i64::MAX.to_string(),
            })
        }
        number => Ok(number.ok()),
    }
}

fn text(c: &mut Cursor<'_>, param: &Param) -> Parsed<Option<String>> {
    let name = if param.position == Position::Named {
        "a value"
    } else {
        param.name
    };
    // A mistyped option must not pass for a key.
    let is_option = |word: &str| word.starts_with('-') && word.parse::<i64>().is_err();
    c.read(Expected::Count(name), |kind| {
        let text = match kind {
            Kind::Text(text) => text,
            // Lines are pasted from shells, which take single quotes off. A text with spaces needs double quotes here.
            Kind::Word(word) if word.starts_with('\'') => word[1..]
                .strip_suffix('\'')
                .ok_or_else(|| problem(&Mistake::at(word, "a text in double quotes")))?,
            Kind::Word(word) if !is_option(word) => *word,
            Kind::Word(_) | Kind::Symbol(_) => return Ok(None),
        };
        if text.len() > MAX_DATA {
            return Err(Problem::TooMuch {
                what: "an argument",
                limit: MAX_DATA,
                unit: "bytes",
            });
        }
        Ok(Some(text.to_owned()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::script::Names;

    const KEY: Param = Param::required("KEY", Type::Text);
    static TABLE: &[Signature] = &[
        Signature::new(
            "get",
            &[
                KEY,
                Param::optional("END", Type::Text),
                Param::flag("--prefix"),
                Param::option("--rev", Type::Integer),
                Param::option("on", Type::Server),
            ],
            "",
            "",
        ),
        Signature::new(
            "lease grant",
            &[Param::required("TTL", Type::Duration)],
            "",
            "",
        ),
        Signature::new("lease list", &[], "", ""),
        Signature::new(
            "is",
            &[KEY, Param::required("SIGN", Type::Choice(&["=", "<"]))],
            "",
            "",
        ),
        Signature::new(
            "txn",
            &[Param::option("then", Type::Calls(|| TABLE))],
            "",
            "",
        ),
    ];

    fn parse(line: &str) -> Result<Call, String> {
        Cursor::read_line(line, 1, &Names::default(), |c| needed(call(c, TABLE)?))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn a_call_is_printed_in_one_form_that_reads_back() {
        for (typed, printed) in [
            ("get --rev=3 a --prefix", "get a --prefix --rev 3"),
            ("get \"a\" b on S2", "get a b on S2"),
            ("lease grant 2000ms", "lease grant 2s"),
            (
                "txn then (is a<)(txn then (get /a))",
                "txn then (is a <) (txn then (get /a))",
            ),
        ] {
            assert_eq!(parse(typed).unwrap().to_string(), printed);
            assert_eq!(parse(typed), parse(printed));
        }
    }

    #[test]
    fn any_text_survives_printing() {
        for text in [
            "", "on", "and", "--prefix", "a b", "/a)", "#", "a=b", "a->b", "\n", "é", "a:(b",
        ] {
            let call = parse(&format!("txn then (get {text:?} {text:?})")).unwrap();
            assert_eq!(call.calls("then")[0].text("END"), Some(text));
            assert_eq!(parse(&call.to_string()), Ok(call));
        }
    }

    #[test]
    fn an_error_says_what_was_expected() {
        for (line, error) in [
            ("get a --prefx", "did you mean \"--prefix\"?"),
            ("get", "KEY, found the end"),
            ("get a --rev x", "column 13: expected a whole number"),
            ("get a --rev 1 --rev 2", "column 15"),
            ("get a --rev 99999999999999999999", "a number must be from"),
            ("lease", "expected \"grant\" or \"list\""),
            (&"txn then (".repeat(1_000), "nested brackets"),
        ] {
            let found = parse(line).unwrap_err();
            assert!(found.contains(error), "{found}");
        }
    }

    #[test]
    fn the_usage_follows_from_the_parameters() {
        assert_eq!(
            TABLE[0].usage(),
            "get KEY [END] [--prefix] [--rev NUMBER] [on SERVER]"
        );
    }
}
