//! Writes the operations and conditions of a service.

use std::fmt;

use crate::script::parse::call::CONNECTIVES;
use crate::script::parse::lexer::Quoted;
use crate::sentence::listed;
use crate::spec::{Argument, Call, Position, Type};

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())?;
        for (param, argument) in self.signature.params.iter().zip(&self.arguments) {
            let Some(argument) = argument else {
                continue;
            };
            if param.position == Position::Named {
                write!(f, " {}", param.name)?;
            }
            match argument {
                Argument::Flag => {}
                Argument::Text(text)
                    if matches!(param.kind, Type::Text) && self.needs_quotes(text) =>
                {
                    write!(f, " {}", Quoted(text))?;
                }
                Argument::Text(text) => write!(f, " {text}")?,
                Argument::Integer(number) => write!(f, " {number}")?,
                Argument::Duration(duration) => write!(f, " {duration}")?,
                Argument::Server(server) => write!(f, " {server}")?,
                Argument::Calls(calls) => {
                    calls.iter().try_for_each(|call| write!(f, " ({call})"))?;
                }
            }
        }
        Ok(())
    }
}

impl Call {
    /// What it asks of a client, in words: `acquire /primary with lock-delay 500ms`. Nested calls are left out.
    pub(crate) fn wish(&self) -> String {
        let mut words: Vec<_> = self
            .signature
            .wording
            .split(' ')
            .map(String::from)
            .collect();
        let mut options = Vec::new();
        for (place, param) in self.signature.params.iter().enumerate() {
            let option = param.name.trim_start_matches('-');
            let value = match &self.arguments[place] {
                None | Some(Argument::Calls(_)) => continue,
                Some(Argument::Flag) => {
                    options.push(format!("the option “{option}”"));
                    continue;
                }
                Some(Argument::Text(text)) if param.is_value() || self.needs_quotes(text) => {
                    Quoted(text).to_string()
                }
                Some(Argument::Text(text)) => text.clone(),
                Some(Argument::Integer(number)) => number.to_string(),
                Some(Argument::Duration(duration)) => duration.to_string(),
                Some(Argument::Server(server)) => server.to_string(),
            };
            match words.iter_mut().find(|word| *word == param.name) {
                _ if param.position == Position::Named => options.push(format!("{option} {value}")),
                Some(placeholder) => *placeholder = value,
                None if param.is_value() && place > 0 => words.push(format!("= {value}")),
                None => words.push(value),
            }
        }
        if !options.is_empty() {
            words.push(format!("with {}", listed(&options)));
        }
        words.join(" ")
    }

    /// Whether the text, as a bare word, could be read as something else.
    fn needs_quotes(&self, text: &str) -> bool {
        // In `watch "cancel"`, the bare word could continue the name of another signature.
        let mut signatures = crate::script::Protocol::NAMES
            .iter()
            .flat_map(|(_, protocol)| {
                let spec = protocol.spec();
                [spec.operations, spec.client_conditions, spec.conditions]
                    .into_iter()
                    .flatten()
            });
        text.is_empty()
            || text.starts_with('-')
            || !text
                .chars()
                .all(|c| c.is_ascii_alphanumeric() || "/_-.".contains(c))
            || CONNECTIVES.contains(&text)
            || self.signature.params.iter().any(|it| it.name == text)
            || signatures.any(|it| it.name.split(' ').skip(1).any(|word| word == text))
    }
}
