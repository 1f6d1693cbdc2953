//! The page as a whole: the files, the choice among them, and what stands there before any is open.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlSelectElement};
use yew::prelude::*;

use crate::files::{Job, Loaded, Outcome, Source, is_trace, summary};
use crate::run::Run;
use crate::verdict::problem;
use crate::viewer::Viewer;

const GUIDE: &str = "manual/your-own-raft.html";

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) samples: Vec<File>,
}

/// A run that was checked. It is read again when it is chosen.
pub(crate) struct Entry {
    source: Source,
    outcome: Outcome,
}

pub(crate) enum Action {
    Check(Vec<(String, File)>),
    /// Checks the same files again, merged or each alone.
    Merge(bool),
    Listed(Vec<Entry>),
    Choose(usize),
    Progress(String),
    Show(Box<Loaded>),
    Fail,
    Close,
}

#[derive(Default)]
enum Screen {
    #[default]
    Welcome,
    Refusal(&'static str),
    Busy(String),
    Unreadable(String),
    Run(Rc<Run>),
}

#[derive(Default)]
pub(crate) struct App {
    files: Vec<(String, File)>,
    merges: bool,
    entries: Vec<Entry>,
    chosen: usize,
    screen: Screen,
    ticket: Rc<()>,
}

impl Component for App {
    type Message = Action;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self::default()
    }

    fn update(&mut self, context: &Context<Self>, action: Action) -> bool {
        let link = context.link().clone();
        match action {
            Action::Check(mut files) => {
                *self = Self::default();
                files.retain(|(path, _)| is_trace(path));
                files.sort_by(|left, right| left.0.cmp(&right.0));
                if files.is_empty() {
                    self.screen = Screen::Refusal(
                        "This folder has no file that ends in .jsonl or .jsonl.gz.",
                    );
                } else {
                    self.files = files;
                    self.check(context, false);
                }
            }
            Action::Merge(merges) => self.check(context, merges),
            Action::Choose(place) => {
                self.chosen = place;
                let (job, source) = (self.begin(context), self.entries[place].source.clone());
                spawn_local(async move {
                    let loaded = job.load(&source.title, &source).await;
                    if job.is_wanted() {
                        link.send_message(Action::Show(loaded.into()));
                    }
                });
            }
            Action::Listed(entries) => self.entries = entries,
            Action::Progress(text) => self.screen = Screen::Busy(text),
            Action::Show(loaded) => {
                self.screen = match *loaded {
                    Ok(run) => Screen::Run(Rc::new(run)),
                    Err(error) => Screen::Unreadable(error.to_string()),
                };
            }
            Action::Fail => {
                *self = Self::default();
                self.screen = Screen::Refusal(
                    "The browser cannot list what you dropped. Use “Open a folder”.",
                );
            }
            Action::Close => *self = Self::default(),
        }
        true
    }

    fn view(&self, context: &Context<Self>) -> Html {
        let main = match &self.screen {
            Screen::Welcome => welcome(context, None),
            Screen::Refusal(reason) => welcome(context, Some(reason)),
            Screen::Run(run) => html! { <Viewer run={run.clone()} /> },
            Screen::Busy(text) => html! {
                <main class="prose" data-state="busy"><h1>{ "Checking…" }</h1><p>{ text }</p></main>
            },
            Screen::Unreadable(error) => self.unreadable(context, error),
        };
        html! {
            <>
                <header>
                    <a class="brand" href="index.html">{ "Quorum" }<b>{ "Scope" }</b></a>
                    <button class="start" data-act="close" title="Show the instructions and samples"
                        onclick={context.link().callback(|_| Action::Close)}>{ "Your own Raft" }</button>
                    if !self.entries.is_empty() {
                        { self.chooser(context) }
                    }
                    <span class="private">{ "Your files stay in this browser." }</span>
                    <label class="open">{ "Open files" }<input class="unseen" type="file" multiple=true data-open="files" /></label>
                    <label class="open">{ "Open a folder" }<input class="unseen" type="file" webkitdirectory=true data-open="folder" /></label>
                </header>
                { main }
            </>
        }
    }
}

impl App {
    /// Ends the job that is under way, and begins another.
    fn begin(&mut self, context: &Context<Self>) -> Job {
        (self.ticket, self.screen) = (Rc::new(()), Screen::Busy(String::new()));
        Job {
            ticket: Rc::downgrade(&self.ticket),
            progress: context.link().callback(Action::Progress),
        }
    }

    fn check(&mut self, context: &Context<Self>, merges: bool) {
        (self.merges, self.entries, self.chosen) = (merges, Vec::new(), 0);
        let sources = Source::group(&self.files, merges);
        spawn_local(check_all(
            self.begin(context),
            sources,
            context.link().clone(),
        ));
    }

    /// Whether the chosen file lacks lines that another file may have.
    fn shows_part(&self) -> bool {
        !self.merges && self.entries[self.chosen].outcome == Outcome::Part
    }

    fn unreadable(&self, context: &Context<Self>, error: &str) -> Html {
        html! {
            <main class="prose" data-state="unreadable">
                if self.shows_part() && self.files.len() > 1 {
                    <h1>{ "Did each process write its own file?" }</h1>
                    <p>{ "This page can merge the files of a folder into one run. It orders their lines by the messages, so the clocks need not agree." }</p>
                    <button class="offer" data-act="merge" onclick={context.link().callback(|_| Action::Merge(true))}>
                        { format!("Merge the {} files", self.files.len()) }
                    </button>
                    <h2>{ &self.entries[self.chosen].source.title }{ " cannot be checked alone." }</h2>
                } else if self.merges {
                    <h1>{ "These files cannot be checked as one run." }</h1>
                } else {
                    <h1>{ "This file cannot be checked." }</h1>
                    if self.shows_part() {
                        <p>{ "If each process wrote its own file, open all files of the run together." }</p>
                    }
                }
                <div class="problem" role="alert">{ problem(error) }</div>
                <p>
                    { "This says nothing about your Raft. See " }{ link(GUIDE, "the guide") }
                    { " and " }{ link("manual/raft-traces.html", "the format of a trace") }{ "." }
                </p>
            </main>
        }
    }

    fn chooser(&self, context: &Context<Self>) -> Html {
        let outcomes: Vec<_> = self.entries.iter().map(|entry| &entry.outcome).collect();
        let may_merge = outcomes.len() > 1 && outcomes.iter().any(|outcome| outcome.is_unchecked());
        let onchange = context.link().callback(|event: Event| {
            Action::Choose(
                event
                    .target_unchecked_into::<HtmlSelectElement>()
                    .selected_index() as usize,
            )
        });
        html! {
            <div class="chooser">
                <select aria-label="Trace" data-files="" {onchange}>
                    for (place, entry) in self.entries.iter().enumerate() {
                        <option selected={place == self.chosen}>{ format!("{} ({})", entry.source.title, entry.outcome.words()) }</option>
                    }
                </select>
                if self.entries.len() > 1 {
                    <b role="status" data-summary="">{ summary(&outcomes) }</b>
                }
                if self.merges {
                    <button data-act="separate" onclick={context.link().callback(|_| Action::Merge(false))}>{ "Undo merge" }</button>
                } else if may_merge && !self.shows_part() {
                    <button data-act="merge" title="Read the files of a folder as one run, with a file from each process"
                        onclick={context.link().callback(|_| Action::Merge(true))}>{ "Merge" }</button>
                }
            </div>
        }
    }
}

/// Checks each run, and keeps only the run that will be shown.
async fn check_all(job: Job, sources: Vec<Source>, page: html::Scope<App>) {
    let (mut entries, mut first, count) = (Vec::new(), None, sources.len());
    for source in sources {
        let name = format!("run {} of {count}, {}", entries.len() + 1, source.title);
        let loaded = job.load(&name, &source).await;
        if !job.is_wanted() {
            return;
        }
        let outcome = Outcome::of(&loaded);
        first = first
            .into_iter()
            .chain([loaded])
            .min_by_key(|loaded| Outcome::of(loaded).rank());
        entries.push(Entry { source, outcome });
    }
    entries.sort_by_key(|entry| entry.outcome.rank());
    if let Some(first) = first {
        page.send_message_batch(vec![Action::Listed(entries), Action::Show(first.into())]);
    }
}

/// A link that opens another tab, because leaving the page would close the reader's files.
pub(crate) fn link(href: &'static str, text: &str) -> Html {
    html! { <a {href} target="_blank">{ text }</a> }
}

fn welcome(context: &Context<App>, refusal: Option<&str>) -> Html {
    let samples = context
        .props()
        .samples
        .iter()
        .enumerate()
        .map(|(place, sample)| {
            let files = vec![(sample.name(), sample.clone())];
            let onclick = context
                .link()
                .callback(move |_| Action::Check(files.clone()));
            html! { <button data-sample={place.to_string()} {onclick}>{ sample.name() }</button> }
        });
    html! {
        <main class="prose" data-state="empty">
            <h1>{ "See your own Raft, at the first rule that it breaks" }</h1>
            <p>{ "A trace is a file of the messages that your servers send. This page checks it against the rules of the Raft paper." }</p>
            if let Some(refusal) = refusal {
                <p class="problem" role="alert">{ refusal }</p>
            }
            <ol>
                <li>
                    <b>{ "Add the tracer. " }</b>{ "For MIT's lab, hook " }<a href="rafttrace.go" download="rafttrace.go">{ "rafttrace.go" }</a>
                    { " into the RPC layer. In another language, print a line of JSON when a message leaves or arrives. " }
                    { link(GUIDE, "The guide") }{ " shows both." }
                </li>
                <li><b>{ "Run your tests, " }</b>{ "also those that pass. Each run writes a trace." }</li>
                <li><b>{ "Drop the traces or their folder on this page. " }</b>{ "It reads .jsonl and .jsonl.gz, can merge the files of several processes, and uploads nothing." }</li>
            </ol>
            <h2>{ "Or try a sample from our simulator" }</h2>
            <div class="samples">{ for samples }</div>
        </main>
    }
}
