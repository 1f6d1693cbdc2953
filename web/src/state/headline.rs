//! The state line and its headline. Each source offers a [`Candidate`], and only [`rank`] decides between them.
//!
//! The sources that speak of the run's outcomes are here, too: the latest news, the reader's choice, and the verdict.

use quorumscope_core::history::Player;
use quorumscope_core::ids::Endpoint;
use quorumscope_core::sorting::SharedSort;
use quorumscope_core::view::{
    About, Episode, News, NewsKind, Outcome, Part, PathView, Sentence, StepKind, Topic, Urgency,
    View, sentence,
};

use super::following::{Following, tense};
use super::model::Model;
use super::pace::last_act;
use super::playback::{Playback, READING_MS};
use crate::input::intent::Target;

/// What a candidate speaks of. A later source outranks an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Source {
    /// What the cluster waits for.
    Cluster,
    /// The same for the clients' view.
    Clients,
    /// The same for the keys of etcd, or the files of Chubby.
    Service,
    /// What the reader's last act has led to so far.
    Progress,
    /// The outcome of that act.
    Outcome,
    /// Something that the reader has just selected or requested.
    Chosen,
    /// A picture with a state line of its own.
    Picture,
    /// The state with the subject of a figure first.
    Subject,
    /// A violation, or the end of a search's run.
    Verdict,
    /// The plot of a sweep, behind which the run is out of sight.
    Sweep,
    /// A path that the reader has picked.
    Path,
    /// The title of a lecture, while its scene is set up.
    Title,
    /// The words of a step, in a figure or in Present.
    Step,
    /// What was done before an open question. Any other candidate could give the answer away.
    Question,
}

/// Sentences that one source offers for the state line.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Candidate {
    source: Source,
    sentences: Vec<Sentence>,
    /// Whether they are a whole state line, after which no lower candidate follows.
    is_whole: bool,
    tells_harm: bool,
}

impl Candidate {
    /// A whole state line.
    pub(crate) const fn whole(source: Source, sentences: Vec<Sentence>) -> Self {
        Self {
            source,
            sentences,
            is_whole: true,
            tells_harm: false,
        }
    }

    /// Sentences that stand before those of the lower candidates.
    pub(crate) fn head(source: Source, sentences: impl IntoIterator<Item = Sentence>) -> Self {
        Self {
            source,
            sentences: sentences.into_iter().collect(),
            is_whole: false,
            tells_harm: false,
        }
    }

    /// The state line with the sentence at `place` moved to its head.
    fn promoted(source: Source, state: &[Sentence], place: usize) -> Self {
        let mut sentences = state.to_vec();
        sentences[..=place].rotate_right(1);
        Self::whole(source, sentences)
    }

    pub(crate) const fn with_harm(mut self, tells_harm: bool) -> Self {
        self.tells_harm = tells_harm;
        self
    }
}

/// The state line that has come of some candidates.
pub(crate) struct Ranked {
    /// The headline is the first.
    pub(crate) sentences: Vec<Sentence>,
    /// The source of the headline.
    pub(crate) source: Source,
    pub(crate) tells_harm: bool,
}

/// Puts the candidates in the order of their sources, down to the first one that is a whole state line.
pub(crate) fn rank(candidates: &[Candidate]) -> Ranked {
    let mut ordered: Vec<_> = candidates.iter().collect();
    ordered.shared_sort_by_key(|candidate| candidate.source);
    let mut ranked = Ranked {
        sentences: Vec::new(),
        source: Source::Cluster,
        tells_harm: false,
    };
    for candidate in ordered.into_iter().rev() {
        if ranked.sentences.is_empty() {
            ranked.source = candidate.source;
            ranked.tells_harm = candidate.tells_harm;
        }
        ranked.sentences.extend_from_slice(&candidate.sentences);
        if candidate.is_whole {
            break;
        }
    }
    ranked
}

/// The outcome that the headline shows.
#[derive(Default)]
pub(crate) struct ShownOutcome {
    sentence: Option<Sentence>,
    /// When it appeared, in the reader's time.
    since_ms: f64,
    /// The run, its branch and the number of the reader's acts at that time, and whether the reader had answered.
    acts: (u32, u32, u32, bool),
}

impl ShownOutcome {
    pub(crate) fn is_being_read(&self, playback: &Playback) -> bool {
        let age = playback.watched_ms() - self.since_ms;
        self.sentence.is_some()
            && playback.playing
            && playback.adapts
            && (0.0..READING_MS).contains(&age)
    }

    /// Returns `news`, with the last outcome in the place of a new one while it is being read. An act or a choice ends the reading.
    pub(crate) fn keep(&mut self, mut news: Option<Candidate>, model: &Model) -> Vec<Candidate> {
        let has_answered = model.player().prediction().is_some();
        let acts = (
            model.number(),
            model.current_branch(),
            model.acts,
            has_answered,
        );
        let is_chosen = news
            .as_ref()
            .is_some_and(|news| news.source >= Source::Chosen);
        let outcome = news.take_if(|news| news.source == Source::Outcome);
        let next = outcome.and_then(|outcome| outcome.sentences.into_iter().next());
        let stays = !is_chosen && acts == self.acts && self.is_being_read(&model.playback);
        if !stays && next != self.sentence {
            *self = Self {
                sentence: next,
                since_ms: model.playback.watched_ms(),
                acts,
            };
        }
        let shown = Candidate::head(Source::Outcome, self.sentence.clone());
        news.into_iter().chain([shown]).collect()
    }
}

/// What the reader has chosen, or else what has come of the last act. `state` is the state line without it.
pub(crate) fn news(
    state: &[Sentence],
    episodes: &[Episode],
    following: &Following,
    selected: Option<&Target>,
    view: &View,
    player: &Player,
) -> Option<Candidate> {
    if let Some(path) = following.path.as_deref().filter(|_| following.is_picked) {
        return Some(of_path(path, state, episodes, following, player));
    }
    if let Some(place) = unsent_request(state, episodes, view) {
        return Some(Candidate::promoted(Source::Chosen, state, place));
    }
    if let Some(target) = selected {
        let place = place_about(state, &target.about(), Urgency::Passing);
        return Some(match place {
            Some(place) => Candidate::promoted(Source::Chosen, state, place),
            None => Candidate::whole(Source::Chosen, state.to_vec()),
        });
    }
    match latest_news(episodes, player).filter(|news| leads(news, state, view)) {
        Some(news) => Some(Candidate::head(Source::Outcome, [plain(news.to_string())])),
        None => after_act(state, episodes, following, player),
    }
}

/// The row of a picked path and its current step, and then the state.
fn of_path(
    path: &PathView,
    state: &[Sentence],
    episodes: &[Episode],
    following: &Following,
    player: &Player,
) -> Candidate {
    let now = player.now();
    let followed = following.row(episodes);
    let step = following
        .step
        .and_then(|step| Some((step + 1, path.steps.get(step)?)));
    let step = step.map(|(number, step)| format!("Step {number}: {}", step.text));
    let last = || path.steps.last().map(|step| step.text.clone());
    let mut first = followed
        .map(|episode| told(episode, Some(path)))
        .or_else(last);
    // The head of the state line otherwise speaks of the present.
    let time = followed
        .map(|episode| episode.row.line.time)
        .or(path.steps.last().map(|step| step.time));
    let tense = tense(path, now).or((time > Some(now)).then_some("Later"));
    let mut state = state.to_vec();
    if let Some(tense) = tense.filter(|_| step.is_none())
        && let Some(first) = &mut first
    {
        *first = format!("{tense}: {first}");
        if let Some(present) = state.first_mut() {
            present.parts.insert(0, Part::Text("Now: ".into()));
        }
    }
    let own = first.into_iter().chain(step).map(plain);
    Candidate::whole(Source::Path, own.chain(state).collect())
}

/// A violation, or else the end of a search's run.
pub(crate) fn verdict(view: &View, model: &Model) -> Option<Candidate> {
    if let Some(latest) = view.violations.last() {
        // Once the reader has acted again, the second line tells what has come of that act.
        let has_acted = model.acts > 0 && last_act(model.player()) >= latest.time;
        let sentences = model.player().violation_headline().into_iter();
        let sentences = sentences.take(if has_acted { 1 } else { 2 });
        return Some(Candidate::head(Source::Verdict, sentences).with_harm(true));
    }
    let account = model.account().filter(|account| account.end == view.time)?;
    let sentences = account.headline.iter().cloned().map(plain);
    Some(Candidate::head(Source::Verdict, sentences).with_harm(account.harm.is_some()))
}

/// The latest acts, and when the explanations will appear.
pub(crate) fn before_answer(player: &Player) -> Candidate {
    let prompt = "The explanations appear once you have answered.".to_owned();
    let texts = player.recap().into_iter().chain([prompt]);
    let sentences = texts.map(|text| Sentence::of_system(Urgency::Calm, vec![Part::Text(text)]));
    Candidate::whole(Source::Question, sentences.collect())
}

/// Whether an outcome matters more than the state. It gives way to a violation, and to the reason why every election fails.
fn leads(news: &News, state: &[Sentence], view: &View) -> bool {
    let is_stuck = state
        .first()
        .is_some_and(|first| first.urgency == Urgency::Stuck);
    view.violations.is_empty() && !(is_stuck && news.kind == NewsKind::NoLeader)
}

/// The outcome of the last act, unless something has happened to a client since.
fn latest_news<'a>(episodes: &'a [Episode], player: &Player) -> Option<&'a News> {
    let act = episodes.iter().rposition(|episode| episode.is_asked);
    let since = (last_act(player), act.unwrap_or(0));
    let places = episodes.iter().enumerate();
    let all = places
        .filter_map(|(place, episode)| episode.news().filter(|news| (news.time, place) >= since));
    let is_fate = |news: &&News| matches!(news.kind, NewsKind::Committed | NewsKind::Lost);
    let is_aftermath = |news: &&News| matches!(news.kind, NewsKind::Deleted | NewsKind::Repaired);
    // The repairs around a write's fate are routine, and the fate is the lesson.
    let has_fate = all.clone().any(|news| is_fate(&news));
    let latest = all
        .filter(|news| !(has_fate && is_aftermath(news)))
        .max_by_key(|news| (news.time, is_fate(news)))?;
    let is_overtaken = episodes.iter().any(|episode| {
        let line = &episode.row.line;
        matches!(line.who, Some(Endpoint::Client(_)))
            && episode.answered.unwrap_or(line.time) > latest.time
    });
    (!is_overtaken).then_some(latest)
}

/// The answer to the reader's last request, or what the last act has led to so far.
fn after_act(
    state: &[Sentence],
    episodes: &[Episode],
    following: &Following,
    player: &Player,
) -> Option<Candidate> {
    let act = episodes.iter().rfind(|episode| episode.undo.is_some())?;
    let (about, path) = (&act.row.line.about, following.path.as_deref());
    let latest = episodes.last().unwrap_or(act);
    let (time, steps) = (
        latest.row.line.time,
        path.map_or(&[][..], |path| &path.steps),
    );
    // The answer to the reader's request is the news until something happens that is not on its path.
    let is_on_path = steps.iter().any(|step| step.time >= time);
    let answer = following
        .row(episodes)
        .filter(|episode| is_on_path || *episode == latest);
    let promoted = |least| {
        let place = place_about(state, about, least)?;
        Some(Candidate::promoted(Source::Progress, state, place))
    };
    if state
        .first()
        .is_some_and(|first| first.urgency <= Urgency::Deciding)
    {
        return promoted(Urgency::Deciding);
    }
    if let Some(answer) = answer.filter(|episode| episode.outcome != Some(Outcome::Pending)) {
        return Some(Candidate::head(
            Source::Outcome,
            [plain(told(answer, path))],
        ));
    }
    promoted(Urgency::Notable).or_else(|| {
        // A request has its row at the time of its call, so its commit is newer than every row.
        let newer = steps
            .iter()
            .filter(|step| answer.is_some() && time < step.time && step.time <= player.now());
        let step = newer.max_by_key(|step| step.time);
        // The state line has told a later commit, and the headline does not go back behind it.
        let row = || (!player.has_committed_since(time)).then(|| told(latest, None));
        let text = step.map(|step| step.text.clone()).or_else(row)?;
        Some(Candidate::head(Source::Progress, [plain(text)]))
    })
}

/// The place of the sentence about the reader's latest request, while its entry waits for a heartbeat.
fn unsent_request(state: &[Sentence], episodes: &[Episode], view: &View) -> Option<usize> {
    let act = episodes.iter().rfind(|episode| episode.undo.is_some())?;
    act.direct_write()
        .filter(|_| view.labels.has_unsent_write())?;
    let (_, last) = act.row.line.about.entries?;
    let names_it = |part: &Part| part.about().entries == Some((last, last));
    state
        .iter()
        .position(|said| said.parts.iter().any(names_it))
}

/// The place of the first sentence that is about the same things, and urgent enough.
fn place_about(state: &[Sentence], about: &About, least: Urgency) -> Option<usize> {
    let names_it = |part: &Part| {
        let own = part.about();
        own.endpoints
            .iter()
            .any(|endpoint| about.endpoints.contains(endpoint))
            || own.znode.is_some() && own.znode == about.znode
    };
    state
        .iter()
        .position(|said| said.urgency <= least && said.parts.iter().any(names_it))
}

/// A row of the story with its warning, and with the watch that it has fired.
fn told(episode: &Episode, path: Option<&PathView>) -> String {
    let line = &episode.row.line;
    let mut steps = path.into_iter().flat_map(|path| &path.steps);
    // The row may tell that watch event itself.
    let notification = steps.find(|step| match step.kind {
        StepKind::Notification(client) => {
            episode.request().is_some() || line.who != Some(client.into())
        }
        _ => false,
    });
    let warning = match episode.outcome {
        Some(Outcome::Stale) if episode.row.exact.is_none() => Some("This answer is stale."),
        Some(Outcome::Violation) => Some("This answer is wrong."),
        Some(Outcome::Unknown) => episode
            .effect
            .as_deref()
            .or(episode.is_write.then_some("The outcome is in doubt.")),
        _ => None,
    };
    let text = sentence(&line.text);
    match warning.or(notification.map(|step| step.text.as_str())) {
        Some(more) => format!("{text} {more}"),
        None => text,
    }
}

fn plain(text: String) -> Sentence {
    Sentence {
        topic: Topic::Client,
        urgency: Urgency::Calm,
        parts: vec![Part::Text(text)],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_fate_of_a_write_leads_before_the_deletion_and_the_victory_of_its_instant() {
        for protocol in ["raft", "zab"] {
            let mut player = Player::open(&format!("protocol {protocol}\nseed 5")).unwrap();
            let lines = "wait 1s; request leader; crash leader; wait 1s; restart all; wait 1s";
            for line in lines.split("; ") {
                player.run(line).unwrap();
                let view = player.view(&quorumscope_core::view::Scope::default());
                let episodes = player.episodes(&view, 100);
                if line == "wait 1s" && player.commands_done() > 0 {
                    let news = latest_news(&episodes, &player).unwrap();
                    assert_eq!(news.kind, NewsKind::Lost, "{protocol}: {news}");
                }
            }
        }
    }

    #[test]
    fn an_outcome_from_before_a_question_does_not_outlast_the_answer() {
        let script = "ask \"Safe?\" choice \"Yes\" right choice \"No\" wrong\nwait 1s";
        let (mut model, mut shown) = (Model::open(script, &[]), ShownOutcome::default());
        model.meet(None);
        let victory = [plain("S3 becomes leader of term 2.".to_owned())];
        let before = shown.keep(
            Some(Candidate::head(Source::Outcome, victory.clone())),
            &model,
        );
        assert_eq!(rank(&before).sentences, victory);
        model.answer(0);
        assert!(model.playback.playing && model.playback.adapts);
        assert_eq!(rank(&shown.keep(None, &model)).sentences, []);
    }

    #[test]
    fn the_sources_decide_the_state_line_in_whichever_order_they_are_offered() {
        let said = |text: &str| vec![plain(text.to_owned())];
        let mut candidates = [
            Candidate::whole(Source::Cluster, said("cluster")),
            Candidate::head(Source::Outcome, said("outcome")),
            Candidate::whole(Source::Picture, said("picture")),
            Candidate::head(Source::Verdict, said("verdict")).with_harm(true),
            Candidate::head(Source::Title, None),
        ];
        for _ in 0..candidates.len() {
            candidates.rotate_left(1);
            let ranked = rank(&candidates);
            assert_eq!(
                ranked.sentences,
                [said("verdict"), said("picture")].concat()
            );
            assert_eq!(ranked.source, Source::Verdict);
            assert!(ranked.tells_harm);
        }
    }
}
