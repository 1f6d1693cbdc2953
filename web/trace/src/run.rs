//! A checked trace in which one can seek. A moment is the place of an event in the trace, and includes that event.

use std::rc::Rc;

use quorumscope_trace::{
    Body, EventKind, Explanation, Finding, Line, Message, Report, Role, Stall, Step, Stuck, Trace,
};
use yew::Properties;

use crate::infer::{Known, Standing, learn};

/// The number of events between two checkpoints.
const STRIDE: usize = 1024;

pub(crate) struct Run {
    pub(crate) trace: Trace,
    pub(crate) report: Report,
    /// For each server, the moments at which its lane changes.
    pub(crate) lanes: Vec<Vec<(usize, Standing)>>,
    /// The moments at which a server becomes a candidate.
    pub(crate) elections: Vec<usize>,
    pub(crate) crashes: Vec<usize>,
    checkpoints: Vec<Vec<Known>>,
}

/// A run equals only itself, so a component need not read a whole trace to see that its properties are unchanged.
impl PartialEq for Run {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Run {
    pub(crate) fn new(trace: Trace, report: Report) -> Self {
        Self {
            lanes: vec![vec![(0, Standing::default())]; trace.servers.len()],
            checkpoints: vec![vec![Known::default(); trace.servers.len()]],
            elections: Vec::new(),
            crashes: Vec::new(),
            trace,
            report,
        }
    }

    /// Adds a checkpoint, and says whether more are needed before one can seek.
    pub(crate) fn prepare(&mut self) -> bool {
        let done = self.checkpoints.len() - 1;
        let mut servers = self.checkpoints[done].clone();
        let end = self.trace.events.len().min((done + 1) * STRIDE);
        for moment in done * STRIDE..end {
            let event = &self.trace.events[moment];
            let server = self.trace.actor(event);
            let before = servers[server].standing;
            learn(&mut servers, self, event);
            let after = servers[server].standing;
            if after.on_lane() != before.on_lane() {
                self.lanes[server].push((moment, after.on_lane()));
            }
            if after != before {
                self.crashes.extend(after.is_down.then_some(moment));
                self.elections
                    .extend((after.role == Some(Role::Candidate)).then_some(moment));
            }
        }
        self.checkpoints.push(servers);
        end < self.trace.events.len()
    }

    pub(crate) fn servers_at(&self, moment: usize) -> Vec<Known> {
        let mut servers = self.checkpoints[moment / STRIDE].clone();
        for event in &self.trace.events[moment - moment % STRIDE..=moment] {
            learn(&mut servers, self, event);
        }
        servers
    }

    pub(crate) fn bad_line(&self) -> Option<Line> {
        self.report.findings.first().map(|finding| finding.line)
    }

    pub(crate) fn last_moment(&self) -> usize {
        self.trace.events.len().saturating_sub(1)
    }

    pub(crate) fn moment_of(&self, line: Line) -> usize {
        self.trace.event_at(line).min(self.last_moment())
    }

    /// The message that leaves or arrives at a moment.
    pub(crate) fn message(&self, moment: usize) -> Option<&Message> {
        match self.trace.events[moment].kind {
            EventKind::Send(place) | EventKind::Receive(place) => Some(&self.trace.messages[place]),
            _ => None,
        }
    }

    /// The request that a message answers, or else the message itself.
    pub(crate) fn request<'a>(&'a self, message: &'a Message) -> &'a Message {
        match message.body {
            Body::Reply { request, .. } => &self.trace.messages[request],
            _ => message,
        }
    }

    /// All that the checker explains, in the order of the page's tabs.
    pub(crate) fn topics(&self) -> impl Iterator<Item = Topic<'_>> {
        let report = &self.report;
        // The longest waits include the tester's faults, and would distract from a stuck end.
        let stalls = report.stalls.iter().filter(|_| report.stuck.is_none());
        (report.findings.iter().map(Topic::Finding))
            .chain(report.stuck.iter().map(Topic::Stuck))
            .chain(report.hint.iter().map(Topic::Hint))
            .chain(stalls.map(Topic::Stall))
    }
}

#[derive(Clone, Copy)]
pub(crate) enum Topic<'a> {
    Finding(&'a Finding),
    Stuck(&'a Stuck),
    Hint(&'a Explanation),
    Stall(&'a Stall),
}

impl<'a> Topic<'a> {
    pub(crate) fn explanation(self) -> &'a Explanation {
        match self {
            Self::Finding(Finding { explanation, .. })
            | Self::Stuck(Stuck { explanation, .. })
            | Self::Hint(explanation)
            | Self::Stall(Stall { explanation, .. }) => explanation,
        }
    }

    /// The first and last line, if the topic is a stretch of time.
    pub(crate) fn stretch(self) -> Option<[Line; 2]> {
        match self {
            Self::Stuck(Stuck { from, to, .. }) | Self::Stall(Stall { from, to, .. }) => {
                Some([*from, *to])
            }
            Self::Finding(_) | Self::Hint(_) => None,
        }
    }
}

/// What the reader looks at.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Scene {
    pub(crate) run: Rc<Run>,
    pub(crate) moment: usize,
    /// A place in [`Run::topics`].
    pub(crate) topic: usize,
    /// Whether only the topic's steps are shown.
    pub(crate) is_folded: bool,
}

impl Scene {
    /// A topic at its last step, or the start of the run if it has no steps.
    pub(crate) fn of_topic(run: Rc<Run>, topic: usize) -> Self {
        let scene = Self {
            run,
            topic,
            moment: 0,
            is_folded: false,
        };
        let last = scene.step_moments().pop();
        Self {
            moment: last.unwrap_or(0),
            is_folded: last.is_some(),
            ..scene
        }
    }

    pub(crate) fn topic(&self) -> Option<Topic<'_>> {
        self.run.topics().nth(self.topic)
    }

    pub(crate) fn line(&self) -> Line {
        self.run.trace.events[self.moment].line
    }

    pub(crate) fn steps(&self) -> &[Step] {
        self.topic().map_or(&[], |topic| &topic.explanation().steps)
    }

    pub(crate) fn step_moments(&self) -> Vec<usize> {
        self.steps()
            .iter()
            .map(|step| self.run.moment_of(step.line))
            .collect()
    }

    pub(crate) fn step_at(&self, moment: usize) -> Option<usize> {
        self.steps()
            .iter()
            .rposition(|step| step.line == self.run.trace.events[moment].line)
    }

    /// The words for a moment: those of the topic if it is a step.
    pub(crate) fn words(&self, moment: usize) -> Step {
        match self.step_at(moment) {
            Some(step) => self.steps()[step].clone(),
            None => self.run.trace.describe(self.run.trace.events[moment].line),
        }
    }

    /// The class that colours a moment that stands out.
    pub(crate) fn tone(&self, moment: usize) -> &'static str {
        if self.run.bad_line() == Some(self.run.trace.events[moment].line) {
            "loud k-fault"
        } else {
            "loud k-step"
        }
    }

    /// So many moments around the present. They turn like pages that overlap, so that not every step moves them.
    pub(crate) fn window(&self, length: usize) -> Vec<usize> {
        let (margin, all) = (length / 4, self.run.trace.events.len());
        let page = self.moment - self.moment % (length - 2 * margin);
        let first = page.saturating_sub(margin).min(all.saturating_sub(length));
        (first..all).take(length).collect()
    }
}
