//! The scripts that come with the page.

use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::HtmlElement;
use yew::Callback;
use yew::platform::spawn_local;

use super::action::Action;
use super::model::Notice;
use super::pane::Pane;

/// A script that comes with the page.
#[derive(PartialEq, Eq, Debug)]
pub struct Scenario {
    /// The question that it answers, with the others of its group.
    pub group: &'static str,
    /// Its title.
    pub title: &'static str,
    /// What it shows, in a sentence.
    pub about: &'static str,
    /// The name of its file, without the ending.
    pub file: &'static str,
    /// The protocol that its header names, if it names one.
    pub protocol: Option<&'static str>,
    /// The picture that it shows beside the ring.
    pub(crate) pane: Option<Pane>,
    /// How many times slower than real time it plays, unless the speed adapts.
    pub(crate) slowdown: Option<u16>,
    /// The script.
    #[cfg(test)]
    pub script: &'static str,
}

impl Scenario {
    /// Asks the element for the script, and has it run.
    pub fn fetch(&'static self, host: &HtmlElement, on: Callback<Action>) {
        let text = text(host.clone(), format!("scenarios/{}.scope", self.file));
        spawn_local(async move {
            on.emit(match text.await {
                Ok(script) => {
                    Action::Load(script.as_string().unwrap_or_default().into(), self.title)
                }
                Err(error) => Action::Notify(Notice {
                    title: format!("The scenario “{}” cannot be fetched.", self.title),
                    errors: vec![js_sys::Object::from(error).to_string().into()],
                }),
            });
        });
    }
}

/// The text of a file that comes with the element, which knows where it is.
async fn text(host: HtmlElement, file: String) -> Result<JsValue, JsValue> {
    let read: Function = Reflect::get(&host, &"file".into())?.dyn_into()?;
    let text: Promise = read.call1(&host, &file.into())?.dyn_into()?;
    JsFuture::from(text).await
}

/// The title of a cluster to which nothing is done: what the page opens with.
pub const PLAIN: &str = "A healthy cluster";

/// All, in the order in which they are offered.
pub const SCENARIOS: &[Scenario] = &include!(concat!(env!("OUT_DIR"), "/scenarios.rs"));

/// All, group by group.
pub fn groups() -> impl Iterator<Item = &'static [Scenario]> {
    SCENARIOS.chunk_by(|one, next| one.group == next.group)
}

/// The one that follows that with this title.
pub fn after(title: &str) -> Option<&'static Scenario> {
    let place = SCENARIOS.iter().position(|it| it.title == title)?;
    SCENARIOS.get(place + 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorumscope_core::history::{Player, Stop};
    use quorumscope_core::time::{Duration, Time};

    #[test]
    fn every_scenario_begins_with_its_words_and_ends_with_a_sentence() {
        for scenario in SCENARIOS {
            let mut player = Player::open(scenario.script).unwrap();
            player.set_up();
            player.advance(Duration::ZERO);
            assert_eq!(player.lesson().unwrap().part, 1, "{}", scenario.file);
            assert!(player.notes().next().unwrap().is_title, "{}", scenario.file);
            while player.now() < Time::from_millis(20_000) {
                let stop = player.advance(Duration::from_millis(200)).stop;
                let (done, steps) = player.progress();
                if done == steps {
                    break;
                }
                assert!(stop != Some(Stop::Waits) || player.go_on());
            }
            let end = player.lesson().unwrap();
            assert_eq!(end.part, end.parts, "{}", scenario.file);
            assert!(player.waiting().is_none(), "{}", scenario.file);
        }
    }

    #[test]
    fn each_scenario_leads_to_the_next() {
        let titles = SCENARIOS.iter().map(|scenario| scenario.title);
        let next = SCENARIOS.iter().filter_map(|it| after(it.title));
        assert!(next.map(|next| next.title).eq(titles.skip(1)));
        assert_eq!(after(PLAIN), None);
        assert_eq!(groups().map(<[_]>::len).sum::<usize>(), SCENARIOS.len());
    }

    #[test]
    fn titles_tell_scenarios_apart() {
        let mut titles: Vec<_> = SCENARIOS.iter().map(|scenario| scenario.title).collect();
        titles.push(PLAIN);
        titles.sort_unstable();
        let all = titles.len();
        titles.dedup();
        assert_eq!(titles.len(), all);
    }
}
