//! The checker's words about a run, and the way from a rule into the course.

use quorumscope_trace::{Rule, StallKind};
use yew::prelude::*;

use crate::app::link;
use crate::run::{Run, Scene, Topic};

/// The section of the course whose figure is about a rule, and the link's text. Not every figure shows the harm.
pub(crate) fn figure(rule: Rule) -> (&'static str, &'static str) {
    let harm = |address| (address, "See what this rule prevents ›");
    let work = |address| (address, "See this rule at work ›");
    match rule {
        Rule::ElectionSafety | Rule::OneVotePerTerm => {
            harm("rules.html#1-a-server-stores-its-vote-on-disk")
        }
        Rule::VoteUpToDate | Rule::LeaderCompleteness => {
            harm("rules.html#2-a-server-refuses-a-candidate-that-is-behind")
        }
        Rule::AcknowledgedStays => (
            "rules.html#3-a-follower-confirms-only-entries-on-its-disk",
            "See the harm that a lost entry does ›",
        ),
        Rule::ElectedByMajority | Rule::QuorumCommits | Rule::StateMachineSafety => {
            harm("rules.html#7-a-quorum-is-more-than-half-of-the-servers")
        }
        Rule::CommitOwnTerm => harm("crashes.html#even-three-copies-can-be-lost"),
        Rule::TermNeverFalls => work("crashes.html#three-things-on-the-disk"),
        Rule::StaleTermRefused => work("majorities.html#a-cluster-in-two-parts"),
        Rule::ConsistencyCheck | Rule::LogMatching => {
            work("writes.html#inside-the-leader-nextindex-and-matchindex")
        }
    }
}

/// The name of each of [`Run::topics`].
pub(crate) fn topic_names(run: &Run) -> impl Iterator<Item = String> {
    run.topics().enumerate().map(|(place, topic)| match topic {
        Topic::Finding(_) if place == 0 => "Proof".into(),
        Topic::Finding(finding) => format!("Also {}", finding.rule.name()),
        Topic::Stuck(_) => "Where it is stuck".into(),
        Topic::Hint(_) => "Hint".into(),
        Topic::Stall(stall) => match stall.kind {
            StallKind::NoLeader => "Longest wait for a leader".into(),
            StallKind::NoCommit => "Longest wait for a commit".into(),
        },
    })
}

/// An error of a file. Its indented lines are code that the reader copies.
pub(crate) fn problem(error: &str) -> Html {
    html! {
        for line in error.lines().filter(|line| !line.trim().is_empty()) {
            if line.starts_with(char::is_whitespace) {
                <pre translate="no">{ line.trim_start() }</pre>
            } else {
                <p>{ line }</p>
            }
        }
    }
}

pub(crate) fn verdict(scene: &Scene) -> Html {
    let trace = &scene.run.trace;
    let explanation = scene.topic().map(Topic::explanation);
    let headline = explanation.map(|explanation| explanation.headline.as_str());
    let advice = explanation.map(|explanation| html! { <>{ &explanation.advice }{ " " }<cite>{ explanation.source }</cite></> });
    let mut clean = trace.clean_verdict() + ".";
    clean[..1].make_ascii_uppercase();
    let (rule, heading, body) = match scene.topic() {
        Some(Topic::Finding(finding)) => {
            let (rule, (address, invitation)) = (finding.rule, figure(finding.rule));
            let body = html! {
                <>
                    <p>{ advice }</p>
                    <p class="rule"><code translate="no">{ rule.name() }</code>{ " " }{ rule.statement() }{ " " }{ link(address, invitation) }</p>
                </>
            };
            (rule.name(), html! { <h1>{ headline }</h1> }, body)
        }
        Some(Topic::Stuck(_)) => (
            "",
            html! { <h1 data-stuck="">{ headline }{ " " }<small>{ &clean }</small></h1> },
            html! { <p>{ advice }</p> },
        ),
        _ => (
            "",
            html! { <h1>{ &clean }{ " " }<small>{ "That does not prove your Raft correct." }</small></h1> },
            html! { <p><b>{ headline }</b>{ " " }{ advice }</p> },
        ),
    };
    html! {
        <div class="verdict" data-rule={rule}>
            { heading }
            { body }
            if let Some(damage) = &trace.damage {
                <p class="rule">{ format!("The rest of the file cannot be read. {damage}") }</p>
            }
            for omission in trace.omissions() {
                <p class="rule">{ omission }</p>
            }
        </div>
    }
}
