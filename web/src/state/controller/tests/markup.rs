//! Reads what the components draw of a page, and presses the controls whose handles say what they do.

use quorumscope_core::ids::ServerId;
use scraper::{ElementRef, Html, Selector};

use super::page::Page;
use crate::app::still::drawn;
use crate::input::intent::{Intent, Target};
use crate::state::action::Action;
use crate::state::desk::Refusal;
use crate::svg::geometry::Size;

/// The room that each picture gets.
const ROOM: Size = Size {
    width: 900.0,
    height: 500.0,
};

/// A server by its name, such as `S3`.
#[track_caller]
pub(super) fn server_id(name: &str) -> ServerId {
    ServerId::new(name.trim_start_matches('S').parse().expect(name))
}

impl Page {
    /// The elements of a CSS selector. Each component is in its initial state, so folded menus stay folded.
    #[track_caller]
    pub(super) fn all(&self, selector: &str) -> Vec<ElementRef<'_>> {
        let draw = || drawn(self.screen.draw(&self.model, &self.host), ROOM);
        let document = self.document.get_or_init(|| Html::parse_fragment(&draw()));
        let selector = Selector::parse(selector).expect(selector);
        document.select(&selector).collect()
    }

    #[track_caller]
    pub(super) fn has(&self, selector: &str) -> bool {
        !self.all(selector).is_empty()
    }

    #[track_caller]
    fn first(&self, selector: &str) -> ElementRef<'_> {
        let Some(element) = self.all(selector).first().copied() else {
            panic!("the page has no {selector}");
        };
        element
    }

    #[track_caller]
    pub(super) fn texts(&self, selector: &str) -> Vec<String> {
        let elements = self.all(selector).into_iter();
        elements.map(|element| element.text().collect()).collect()
    }

    /// The text of the first element of a selector.
    #[track_caller]
    pub(super) fn text(&self, selector: &str) -> String {
        self.first(selector).text().collect()
    }

    /// An attribute of the first element of a selector.
    #[track_caller]
    pub(super) fn attribute(&self, selector: &str, name: &str) -> Option<String> {
        self.first(selector).attr(name).map(str::to_owned)
    }

    /// Checks that the page has an element now.
    #[track_caller]
    pub(super) fn see(&self, selector: &str) {
        self.first(selector);
    }

    /// Checks that the first element of a selector contains these words now.
    #[track_caller]
    pub(super) fn reads(&self, selector: &str, words: &str) {
        let text = self.text(selector);
        assert!(text.contains(words), "{selector} lacks “{words}”: {text}");
    }

    /// Sends the action that a drawn control's handle names. Any other control needs [`Page::act`].
    #[track_caller]
    pub(super) fn click(&mut self, selector: &str) {
        let (element, shown) = (self.first(selector), &self.screen.snapshot);
        assert!(element.attr("disabled").is_none(), "{selector} is disabled");
        let run = |lines: &[String]| match lines {
            [line] => Action::Intent(Intent::Run(line.clone())),
            _ => Action::Try(lines.to_vec()),
        };
        let select = |target| Action::Intent(Intent::Select(target));
        let act = (shown.acts.iter()).find(|act| Some(act.handle) == element.attr("data-act"));
        let action = if let Some(act) = act.filter(|_| element.attr("data-request").is_none()) {
            run(act.lines.as_ref().expect("the act is possible"))
        } else if let Some(line) = element.attr("data-command").map(str::to_owned) {
            match element.attr("aria-disabled").and(element.attr("title")) {
                Some(text) => Action::Refuse(Refusal {
                    line,
                    text: text.to_owned(),
                }),
                None => run(&[line]),
            }
        } else if let Some(sides) = element.attr("data-split") {
            run(&shown
                .sides
                .usual
                .iter()
                .find(|usual| usual.sides == sides)
                .unwrap()
                .lines)
        } else if let Some(line) = element.attr("data-try") {
            Action::Try(line.lines().map(str::to_owned).collect())
        } else if let Some(name) = element.attr("data-server") {
            select(Target::Server(server_id(name)))
        } else if let Some((name, index)) = element
            .attr("data-entry")
            .and_then(|own| own.split_once(':'))
        {
            let (server, index) = (server_id(name), index.parse().unwrap());
            select(Target::Entry { server, index })
        } else {
            panic!("no handle says what {selector} does");
        };
        self.act(action);
    }
}
