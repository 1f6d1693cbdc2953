//! Reading the things that lines name: servers, durations, paths, texts.
//!
//! A reader whose name begins with `try_` reads its thing if it stands at the cursor; the others
//! need it.

use crate::bandwidth::Bandwidth;
use crate::check::{Monitor, Property};
use crate::digest::Digest;
use crate::ids::{ClientId, MessageId, ServerId};
use crate::script::ast::command::{EndpointRef, ServerRef};
use crate::script::ast::value::{self, Offset, Percent, Span};
use crate::script::limits::{MAX_DATA, MAX_SERVERS, MAX_TEXT, MAX_TIME};
use crate::script::parse::cursor::{Cursor, Parsed, needed};
use crate::script::parse::error::Problem;
use crate::script::parse::expected::Expected;
use crate::script::parse::lexer::Kind;
use crate::script::parse::quantity::refuse_comma;
use crate::spec::Ability;
use crate::time::{Duration, Time};
use crate::zookeeper::{Acl, ErrorCode, Zxid};

impl Cursor<'_> {
    pub(in crate::script) fn try_server(&mut self) -> Parsed<Option<ServerRef>> {
        if let Some(server) = self.try_numbered_server()? {
            return Ok(Some(server.into()));
        }
        // Small systems know no leaders.
        let may_lead = self.names().allows(Ability::Leader);
        Ok((may_lead && self.word("leader")).then_some(ServerRef::Leader))
    }

    /// Reads the name of a server by its number: a client does not know who leads.
    pub(in crate::script) fn try_numbered_server(&mut self) -> Parsed<Option<ServerId>> {
        let last = self.names().servers.unwrap_or(MAX_SERVERS);
        self.read_word(Expected::Server, |word| Ok(numbered(word, last)))
    }

    /// Reads the name of a server that may not be there yet.
    pub(in crate::script) fn new_server(&mut self) -> Parsed<ServerId> {
        self.try_new_server().and_then(needed)
    }

    pub(in crate::script) fn try_new_server(&mut self) -> Parsed<Option<ServerId>> {
        self.read_word(Expected::NewServer, |word| Ok(numbered(word, MAX_SERVERS)))
    }

    pub(in crate::script) fn server(&mut self) -> Parsed<ServerRef> {
        self.try_server().and_then(needed)
    }

    pub(in crate::script) fn try_client(&mut self) -> Parsed<Option<ClientId>> {
        let has_programs = cfg!(feature = "zab") && self.names().allows(Ability::Znodes);
        self.read_word(Expected::Client, |word| {
            let mut letters = word.chars();
            let only = letters.next().filter(|_| letters.as_str().is_empty());
            let program = || ClientId::from_program_name(word).filter(|_| has_programs);
            Ok(only.and_then(ClientId::from_letter).or_else(program))
        })
    }

    pub(in crate::script) fn client(&mut self) -> Parsed<ClientId> {
        self.try_client().and_then(needed)
    }

    pub(in crate::script) fn try_endpoint(&mut self) -> Parsed<Option<EndpointRef>> {
        if let Some(server) = self.try_server()? {
            return Ok(Some(EndpointRef::Server(server)));
        }
        Ok(self.try_client()?.map(EndpointRef::Client))
    }

    pub(in crate::script) fn endpoint(&mut self) -> Parsed<EndpointRef> {
        self.try_endpoint().and_then(needed)
    }

    pub(in crate::script) fn message(&mut self) -> Parsed<MessageId> {
        self.try_message().and_then(needed)
    }

    pub(in crate::script) fn try_message(&mut self) -> Parsed<Option<MessageId>> {
        let message = |word: &str| {
            let digits = word.strip_prefix('m')?;
            let canonical = digits == "0" || digits.starts_with(|c: char| ('1'..='9').contains(&c));
            let number = digits.parse().ok().filter(|_| canonical)?;
            Some(MessageId::new(number))
        };
        self.read_word(Expected::Message, |word| Ok(message(word)))
    }

    pub(in crate::script) fn path(&mut self) -> Parsed<String> {
        self.try_path().and_then(needed)
    }

    /// An access control list: `world:anyone:r,digest:bob:HASH:cdrwa`.
    pub(in crate::script) fn acl(&mut self) -> Parsed<Acl> {
        self.read(Expected::Acl, |kind| {
            Ok(match kind {
                Kind::Word(list) => Acl::parse(list),
                Kind::Text(list) => Acl::parse(list),
                Kind::Symbol(_) => None,
            })
        })
        .and_then(needed)
    }

    pub(in crate::script) fn try_path(&mut self) -> Parsed<Option<String>> {
        let path = |kind: &Kind<'_>| match kind {
            Kind::Word(path) if path.starts_with('/') => Some((*path).to_owned()),
            Kind::Text(path) if path.starts_with('/') => Some(path.clone()),
            _ => None,
        };
        self.read(Expected::Path, |kind| Ok(path(kind)))
    }

    /// Data of a znode: a quoted text, or a bare word of letters, digits and `_ - . :`.
    pub(in crate::script) fn try_data(&mut self) -> Parsed<Option<String>> {
        let plain = |c: char| c.is_alphanumeric() || "_-.:".contains(c);
        self.read(Expected::Data, |kind| {
            let data = match kind {
                Kind::Text(data) => data.clone(),
                Kind::Word(data) if data.chars().all(plain) => (*data).to_owned(),
                Kind::Word(_) | Kind::Symbol(_) => return Ok(None),
            };
            at_most("the data of a znode", &data, MAX_DATA).map(|()| Some(data))
        })
    }

    pub(in crate::script) fn data(&mut self) -> Parsed<String> {
        self.try_data().and_then(needed)
    }

    pub(in crate::script) fn try_text(&mut self) -> Parsed<Option<String>> {
        self.read(Expected::Text, |kind| match kind {
            Kind::Text(text) => at_most("a text", text, MAX_TEXT).map(|()| Some(text.clone())),
            Kind::Word(_) | Kind::Symbol(_) => Ok(None),
        })
    }

    pub(in crate::script) fn text(&mut self) -> Parsed<String> {
        self.try_text().and_then(needed)
    }

    pub(in crate::script) fn try_duration(
        &mut self,
        what: &'static str,
        least: Duration,
        most: Duration,
    ) -> Parsed<Option<Duration>> {
        self.read_quantity(Expected::Duration, |word| {
            let Some(duration) = value::duration(word)? else {
                return Ok(None);
            };
            value::within(what, word, duration, least, most)?;
            Ok(Some(duration))
        })
    }

    pub(in crate::script) fn duration(
        &mut self,
        what: &'static str,
        least: Duration,
        most: Duration,
    ) -> Parsed<Duration> {
        self.try_duration(what, least, most).and_then(needed)
    }

    pub(in crate::script) fn time(&mut self) -> Parsed<Time> {
        let time = self.read_quantity(Expected::Time, |word| {
            let Some(since) = value::duration(word)? else {
                return Ok(None);
            };
            value::within("a time", word, since, Duration::ZERO, MAX_TIME)?;
            Ok(Some(Time::ZERO + since))
        })?;
        needed(time)
    }

    /// Reads a span whose bounds `check` accepts.
    pub(in crate::script) fn span(
        &mut self,
        check: impl FnOnce(&str, Span) -> Result<(), Problem>,
    ) -> Parsed<Span> {
        self.read_quantity(Expected::Span, |word| {
            let Some(span) = value::span(word)? else {
                return Ok(None);
            };
            check(word, span)?;
            Ok(Some(span))
        })
        .and_then(needed)
    }

    pub(in crate::script) fn percent(&mut self) -> Parsed<Percent> {
        self.read_quantity(Expected::Percent, value::percent)
            .and_then(needed)
    }

    pub(in crate::script) fn bandwidth(&mut self) -> Parsed<Bandwidth> {
        self.read_quantity(Expected::Bandwidth, value::bandwidth)
            .and_then(needed)
    }

    pub(in crate::script) fn try_offset(&mut self) -> Parsed<Option<Offset>> {
        self.read_quantity(Expected::Offset, value::offset)
    }

    pub(in crate::script) fn drift(&mut self) -> Parsed<i32> {
        self.read_quantity(Expected::Drift, value::drift)
            .and_then(needed)
    }

    /// Reads a whole number from `least` to `most` that counts `what`, an article before it.
    pub(in crate::script) fn count(
        &mut self,
        what: &'static str,
        least: u64,
        most: u64,
    ) -> Parsed<u64> {
        self.read_word(Expected::Count(what), |word| {
            refuse_comma(word)?;
            value::count(what, word, least, most)
        })
        .and_then(needed)
    }

    /// Reads the version of a configuration as the configuration itself writes it.
    pub(in crate::script) fn configuration_version(&mut self) -> Parsed<Zxid> {
        let what = Expected::Count("a version in hexadecimal digits");
        let version = |word: &str| {
            let is_hex = |byte: u8| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
            let number = u64::from_str_radix(word, 16).ok();
            number.filter(|_| word.bytes().all(is_hex))
        };
        let version = self.read_word(what, |word| Ok(version(word)))?;
        needed(version.map(|number| Zxid::new((number >> 32) as u32, number as u32)))
    }

    pub(in crate::script) fn rule(&mut self) -> Parsed<String> {
        let names = self.names();
        let part_of_name = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
        self.read_word(Expected::Rule, |word| {
            let is_rule = match names.rules() {
                Some(mut rules) => rules.any(|rule| rule == word),
                None => word.chars().all(part_of_name),
            };
            Ok(is_rule.then(|| word.to_owned()))
        })
        .and_then(needed)
    }

    pub(in crate::script) fn invariant(&mut self) -> Parsed<&'static str> {
        let names = self.names();
        self.read_word(Expected::Invariant, |word| {
            // Several protocols may have an invariant of this name. The script's own comes first.
            let named = Monitor::every_property().filter(|(property, _)| property.name == word);
            let known = named.min_by_key(|(_, own)| names.bars(*own));
            let Some((Property { name: what, .. }, own)) = known else {
                return Ok(None);
            };
            let known = own.into();
            if names.bars(known) {
                return Err(Problem::OtherProtocol { what, known });
            }
            Ok(Some(*what))
        })
        .and_then(needed)
    }

    /// Reads the name of an error with which an operation can end.
    pub(in crate::script) fn answer(&mut self) -> Parsed<ErrorCode> {
        let code = |word: &str| ErrorCode::ALL.iter().find(|code| code.name() == word);
        self.read_word(Expected::Answer, |word| Ok(code(word).copied()))
            .and_then(needed)
    }

    pub(in crate::script) fn digest(&mut self) -> Parsed<Digest> {
        let digest = |word: &str| {
            let hex = word.bytes().all(|byte| byte.is_ascii_hexdigit());
            let number = u64::from_str_radix(word, 16).ok();
            number.filter(|_| hex && word.len() == 16).map(Digest)
        };
        self.read_word(Expected::Digest, |word| Ok(digest(word)))
            .and_then(needed)
    }

    /// Reads any bare word where `word` should stand; for what is refused in words of its own.
    pub(in crate::script) fn any_word(&mut self, word: &'static str) -> Parsed<String> {
        self.read_word(Expected::Word(word), |word| Ok(Some(word.to_owned())))
            .and_then(needed)
    }
}

/// The server of S1 to the `last` that a word names.
fn numbered(word: &str, last: u16) -> Option<ServerId> {
    let digits = word.strip_prefix('S')?;
    let number = digits.parse::<u16>().ok()?;
    // One server has one name: not `S01`, not `S+1`.
    let canonical = digits.starts_with(|c: char| ('1'..='9').contains(&c));
    (canonical && number <= last).then(|| ServerId::new(number))
}

fn at_most(what: &'static str, text: &str, limit: usize) -> Result<(), Problem> {
    if text.len() > limit {
        let unit = "bytes";
        return Err(Problem::TooMuch { what, limit, unit });
    }
    Ok(())
}
