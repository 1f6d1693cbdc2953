//! The dialog that lists the scripts that come with the page.

use quorumscope_core::script::Protocol;
use yew::prelude::*;

use super::dialog::Modal;
use crate::run::action::Action;
use crate::run::scenarios::{PLAIN, SCENARIOS, Scenario, groups};

/// A cluster without a script.
const NONE: Scenario = Scenario {
    group: "",
    title: PLAIN,
    about: "The servers start, and nothing goes wrong until you do something.",
    file: "",
    protocol: None,
    #[cfg(test)]
    script: "",
};

/// The scripts by group; one click starts. The scripts of the small system that is running come first.
pub fn dialog(current: Option<&'static str>, protocol: Protocol, on: &Callback<Action>) -> Html {
    let system = protocol.system();
    let entry = |scenario: &'static Scenario| {
        let title = scenario.title;
        let onclick = on.reform(move |_: MouseEvent| match title {
            PLAIN => {
                let header = system.map(|system| format!("protocol {system}\n"));
                Action::Load(header.unwrap_or_default().into(), PLAIN)
            }
            _ => Action::Scenario(scenario),
        });
        let current = (current == Some(title)).then_some("true");
        html! { <li key={title}><button type="button" aria-current={current} {onclick}><b>{ title }</b><span>{ scenario.about }</span></button></li> }
    };
    let is_own = |it: &&Scenario| system.is_some() && it.protocol == Some(protocol.name());
    let groups = groups().map(|group| {
        let name = group[0].group;
        html! { <section key={name}><h3>{ name }</h3><ul>{ for group.iter().filter(|it| !is_own(it)).map(entry) }</ul></section> }
    });
    html! {
        <Modal title="Scenarios" on={on.clone()}>
            <ul>{ for std::iter::once(&NONE).chain(SCENARIOS.iter().filter(is_own)).map(entry) }</ul>
            <div class="groups">{ for groups }</div>
        </Modal>
    }
}
