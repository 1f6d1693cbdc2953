//! What the served script has said and found, for a reader who watches the page and not the terminal.

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Report {
    /// The script's latest sentence.
    pub(crate) said: String,
    /// The first failure. Later ones often only follow from it.
    pub(crate) failure: Option<String>,
    pub(crate) has_ended: bool,
}

impl Report {
    /// A failed step is quoted with the sentence before it, because that says in plain words what was expected.
    pub(crate) fn fail(&mut self, line: Option<u32>, text: &str) {
        self.failure
            .get_or_insert_with(|| match (line, &*self.said) {
                (None, _) => text.to_owned(),
                (Some(line), "") => format!("Line {line} failed {text}"),
                (Some(line), said) => format!("Line {line} failed. The script had said: “{said}”"),
            });
    }
}
