//! The checker's words about a run, and the way from a rule into the course.

use quorumscope_trace::{Rule, StallKind};
use yew::prelude::*;

use crate::app::link;
use crate::run::{Run, Scene};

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
            "See the harm of a lost entry, whatever lost it ›",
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
    let findings = run
        .report
        .findings
        .iter()
        .enumerate()
        .map(|(place, finding)| match place {
            0 => "Proof".to_owned(),
            _ => format!("Also {}", finding.rule.name()),
        });
    let hint = run.report.hint.iter().map(|_| "Repeated refusals");
    let stalls = run.report.stalls.iter().map(|stall| match stall.kind {
        StallKind::NoLeader => "Longest wait for a leader",
        StallKind::NoCommit => "Longest wait for a commit",
    });
    findings.chain(hint.chain(stalls).map(String::from))
}

pub(crate) fn verdict(scene: &Scene) -> Html {
    let run = &scene.run;
    let topic = run.topics().nth(scene.topic);
    let advice =
        topic.map(|topic| html! { <>{ &topic.advice }{ " " }<cite>{ topic.source }</cite></> });
    let Some(finding) = run.report.findings.get(scene.topic) else {
        return html! {
            <div class="verdict" data-rule="">
                <h1>{ "No rule is broken in this trace. " }<small>{ "That does not prove your Raft correct." }</small></h1>
                if let Some(topic) = topic {
                    <p><b>{ &topic.headline }</b>{ " " }{ advice }</p>
                }
                if run.trace.messages.is_empty() && run.trace.servers.len() > 1 {
                    <p class="problem">{ "The trace has no messages. Is the tracer called when a server sends one?" }</p>
                }
                if run.trace.is_cut_off {
                    <p>{ "The last event is cut off, and was left out." }</p>
                }
            </div>
        };
    };
    let (address, invitation) = figure(finding.rule);
    html! {
        <div class="verdict" data-rule={finding.rule.name()}>
            <h1>{ &finding.explanation.headline }</h1>
            <p>{ advice }</p>
            <p class="rule"><code>{ finding.rule.name() }</code>{ " " }{ finding.rule.statement() }{ " " }{ link(address, invitation) }</p>
            if let Some(damage) = &run.trace.damage {
                <p class="rule">{ format!("The rest of the file cannot be read. {damage}") }</p>
            }
        </div>
    }
}
