//! Texts with the words of the field in them, which explain themselves: under a pointer, a resting
//! finger and the focus.

use quorumscope_core::script::Protocol;
use quorumscope_core::spec::Ability;
use quorumscope_core::view::{Piece, Reader, is_unambiguous, meaning_of};
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::browser::zoom::window_rect;
use crate::svg::number::num;

/// Room that is kept between an explanation and its word, and the edges of the window, in pixels.
const GAP: f64 = 6.0;

/// What a text is about, which decides whether its words have the glossary's senses.
#[derive(Clone, Copy, Default)]
pub(crate) enum Domain {
    /// The servers and their data, as the glossary describes them.
    #[default]
    Cluster,
    /// A client. Clients hold elections of their own, which have no votes and no log.
    Client,
    /// Anything, because an author wrote the text or an error quotes it.
    Unknown,
}

impl Domain {
    fn explains(self, word: &str, meaning: &str) -> bool {
        match self {
            Self::Cluster => true,
            Self::Client => !is_among(meaning, &["candidate", "election", "leader"]),
            Self::Unknown => is_unambiguous(word),
        }
    }
}

/// Texts that stand together: each word of the field is explained once, where it first stands.
#[derive(Default)]
pub(crate) struct Words {
    reader: Reader,
    /// Whether the texts are part of a button, which takes the focus itself.
    in_button: bool,
    domain: Domain,
}

impl Words {
    /// Texts that are part of a button.
    pub(crate) fn in_button() -> Self {
        Self {
            in_button: true,
            ..Self::default()
        }
    }

    /// The same texts, about something other than the cluster.
    pub(crate) fn about(self, domain: Domain) -> Self {
        Self { domain, ..self }
    }

    /// A text as it is shown. What stands between backticks is code, and not explained.
    pub(crate) fn html(&mut self, text: &str) -> Html {
        let parts = text.split('`').enumerate().map(|(place, part)| {
            if place % 2 == 1 {
                return html! { <code translate="no">{ part }</code> };
            }
            let pieces = self.reader.read(part).into_iter().map(|piece| match piece {
                Piece::Word(word, meaning) if self.domain.explains(word, meaning) => html! {
                    // A term is drawn after its sentence, so one that is used again would show its old word meanwhile.
                    <GlossaryTerm key={word} word={word.to_owned()} {meaning} in_button={self.in_button} />
                },
                Piece::Word(text, _) | Piece::Plain(text) => unbroken(text),
            });
            pieces.collect::<Html>()
        });
        parts.collect()
    }
}

/// A text whose pairs, such as `⟨1, 5⟩`, each stay on one line.
fn unbroken(text: &str) -> Html {
    let pair = text
        .find('⟨')
        .and_then(|start| Some((start, start + text[start..].find('⟩')? + '⟩'.len_utf8())));
    match pair {
        Some((start, end)) => {
            html! { <>{ &text[..start] }<span class="zxid">{ &text[start..end] }</span>{ unbroken(&text[end..]) }</> }
        }
        None => html! { { text } },
    }
}

/// A text whose words are not the glossary's. What stands between backticks is code.
pub(crate) fn coded(text: &str) -> Html {
    let part = |(place, part): (usize, &str)| match place % 2 {
        0 => unbroken(part),
        _ => html! { <code translate="no">{ part }</code> },
    };
    text.split('`').enumerate().map(part).collect()
}

/// One text that stands alone.
pub(crate) fn worded(text: &str) -> Html {
    Words::default().html(text)
}

/// A lesson's text or an error, in which "watch" or "cell" may have its everyday sense.
pub(crate) fn free_text(text: &str) -> Html {
    Words::default().about(Domain::Unknown).html(text)
}

/// Properties of [`Term`].
#[derive(Clone, Properties, PartialEq)]
pub(crate) struct TermProps {
    /// The word, as it stands in its text.
    pub(crate) word: AttrValue,
    /// What it means.
    pub(crate) meaning: AttrValue,
    /// Whether it is part of a button.
    #[prop_or_default]
    pub(crate) in_button: bool,
}

/// Tells all texts in `content` what the servers run. Without this, the texts are about ZooKeeper's service.
pub(crate) fn under(protocol: Protocol, content: Html) -> Html {
    html! { <ContextProvider<Protocol> context={protocol}>{ content }</ContextProvider<Protocol>> }
}

/// Whether a meaning is that of one of the words.
fn is_among(meaning: &str, words: &[&str]) -> bool {
    words.iter().any(|word| meaning_of(word) == Some(meaning))
}

/// Whether the glossary's sense of a word is the protocol's. Systems without a leader use even "commit" in another sense.
fn is_meant(protocol: Protocol, meaning: &str) -> bool {
    let is_among = |words: &[&str]| is_among(meaning, words);
    if is_among(&["proposal"]) {
        protocol.has(Ability::Epochs)
    } else if is_among(&["container", "ephemeral", "sequential", "sync", "version"]) {
        protocol.has(Ability::Znodes)
    } else if is_among(&[
        "acknowledgement",
        "commit",
        "election",
        "learner",
        "term",
        "vote",
        "watch",
    ]) {
        protocol.has(Ability::Leader) && !protocol.has(Ability::Slots)
    } else {
        protocol.has(Ability::Leader)
    }
}

/// A word of the glossary, or plain text where the protocol uses the word in another sense.
#[function_component]
fn GlossaryTerm(props: &TermProps) -> Html {
    if use_context::<Protocol>().is_some_and(|protocol| !is_meant(protocol, &props.meaning)) {
        return html! { { &props.word } };
    }
    html! { <Term ..props.clone() /> }
}

/// A word that explains itself.
#[function_component]
pub(crate) fn Term(props: &TermProps) -> Html {
    let is_open = use_state_eq(|| false);
    let tip = use_node_ref();
    use_effect_with(*is_open, {
        let tip = tip.clone();
        move |_| {
            if let Some(tip) = tip.cast::<HtmlElement>() {
                place(&tip);
            }
        }
    });
    let show = |shows: bool| {
        let is_open = is_open.clone();
        Callback::from(move |()| is_open.set(shows))
    };
    let (open, close) = (show(true), show(false));
    let onkeydown = {
        let is_open = is_open.clone();
        move |event: KeyboardEvent| {
            if event.key() == "Escape" && *is_open {
                event.prevent_default();
                is_open.set(false);
            }
        }
    };
    html! {
        <dfn tabindex={(!props.in_button).then_some("0")} {onkeydown}
            onpointerenter={open.reform(|_: PointerEvent| ())} onpointerleave={close.reform(|_: PointerEvent| ())}
            onfocus={open.reform(|_: FocusEvent| ())} onblur={close.reform(|_: FocusEvent| ())}>
            { &props.word }
            // In this holder, the explanation opens without turning a translated sentence back into English.
            <bdi>
                if *is_open {
                    <span class="meaning" role="tooltip" ref={tip}>{ &props.meaning }</span>
                }
            </bdi>
        </dfn>
    }
}

/// Puts an explanation above its word, or below where there is no room, within the window.
fn place(tip: &HtmlElement) {
    let Some(word) = tip.parent_element() else {
        return;
    };
    // What it is placed against differs between browsers, so its own place tells.
    let (word, own) = (window_rect(&word), window_rect(tip));
    let window = crate::browser::frames::window();
    let width = window.inner_width().ok().and_then(|width| width.as_f64());
    let most = width.unwrap_or(own.right()) - own.width() - GAP;
    let left = word.left().min(most).max(GAP);
    let above = word.top() - own.height() - GAP;
    let top = if above < GAP {
        word.bottom() + GAP
    } else {
        above
    };
    // A part of the page may be magnified, and with it the lengths that are written there.
    let zoom = own.width() / f64::from(tip.offset_width()).max(1.0);
    let length = |pixels: f64| format!("{}px", num(pixels / zoom));
    let style = tip.style();
    // These are valid values of these properties.
    let _ = style.set_property("left", &length(left - own.left()));
    let _ = style.set_property("top", &length(top - own.top()));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_explained_only_in_the_sense_of_its_protocol() {
        for (protocol, explained, plain) in [
            ("zab", "proposes acknowledged ephemeral", ""),
            ("raft", "acknowledged ephemeral", "proposes"),
            ("etcd", "acknowledged watch lease", "version proposes"),
            (
                "chubby",
                "jeopardy lease",
                "proposes acknowledged ephemeral",
            ),
            ("2pc", "", "commit log"),
        ] {
            let protocol = Protocol::of_name(protocol).unwrap();
            let is_explained = |word| is_meant(protocol, meaning_of(word).unwrap());
            assert!(explained.split_whitespace().all(is_explained), "{protocol}");
            assert!(!plain.split_whitespace().any(is_explained), "{protocol}");
        }
    }
}
