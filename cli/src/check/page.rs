//! Whether a page of a course holds: all that is wrong with it, at once.

use std::collections::HashMap;
use std::path::Path;

use quorumscope_core::history::Player;
use quorumscope_core::script::nearest;
use quorumscope_site::{self as site, Contents, Source};

use super::changes::Ran;
use super::condition::sentence;
use super::figure::{self, Remarks, Runs};
use super::link::{self, Moments};
use super::number;
use super::question::{self, Judged};
use crate::document::passage::Passage;
use crate::document::{Document, Format, Mistake, chapter, place_of};
use crate::source::{Decoded, MAX_FILE_BYTES};

/// What was found on a page.
pub(super) struct Checked {
    pub(super) mistakes: Vec<Mistake>,
    /// Which figures and questions come from other releases, and may run differently now.
    pub(super) notices: Vec<Mistake>,
    /// Warnings, and which answers are right.
    pub(super) notes: Vec<Mistake>,
    /// How the figures ran, each with its place and its name.
    pub(super) ran: Vec<(usize, String, Ran)>,
}

fn formula_warnings(body: &str) -> impl Iterator<Item = (usize, String)> {
    site::unreadable_formulas(body)
        .into_iter()
        .map(|(at, why)| {
            let why = sentence(&why);
            (
                at,
                format!("warning: this formula stays text. {why} For a dollar sign, write \\$."),
            )
        })
}

/// Checks the page in `file`, alone or as a page of its course.
pub(super) fn check(
    file: &Path,
    text: &str,
    format: Format,
    course: Option<(&Contents, &Source)>,
) -> Checked {
    let (contents, source) = course.unzip();
    let parent = file
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty());
    let folder = contents
        .map(|contents| &*contents.folder)
        .or(parent)
        .unwrap_or(Path::new("."));
    // The first page is built like a chapter, but needs no head. Other files beside the chapters are not built.
    let is_first_page = file
        .file_name()
        .is_some_and(|name| name == site::INTRODUCTION);
    let is_chapter = format == Format::Markdown
        && (course.is_some()
            || chapter::has_own_fields(text)
            || ((is_first_page || site::is_chapter(file)) && is_course(folder)));
    let (mut mistakes, mut warnings) = (Vec::new(), Vec::new());
    // These flaws do not concern a figure.
    let mut flaws = Vec::new();
    let mut from = 0;
    if is_chapter {
        from = chapter::read(text).1;
        let placed = |(at, what)| Mistake::new(at, what);
        if !is_first_page {
            flaws.extend(chapter::read_given(text).1.into_iter().map(placed));
            warnings.extend(chapter::typing_mistakes(text).into_iter().map(placed));
        }
        let in_body = |(at, what)| Mistake::new(from + at, what);
        flaws.extend(
            site::missing_files(&text[from..], folder)
                .into_iter()
                .map(in_body),
        );
        mistakes.extend(
            site::workshop_mistakes(&text[from..])
                .into_iter()
                .map(in_body),
        );
        warnings.extend(formula_warnings(&text[from..]).map(in_body));
    }
    let (document, ignored) = Document::read_with_warnings(&text[from..], from, format);
    warnings.extend(ignored);
    let is_note = source.is_some_and(|source| source.is_note);
    let is_prose = is_note && document.figures.is_empty() && document.questions.is_empty();
    let of_page = if is_prose { &mut flaws } else { &mut mistakes };
    of_page.extend(document.mistakes.iter().cloned());
    of_page.extend(repeated_names(&document, |at| {
        source
            .map_or_else(|| place_of(text, at), |source| source.place(at))
            .0
    }));
    let mut remarks = Remarks {
        warnings,
        ..Remarks::default()
    };
    let run = |figure| figure::run(figure, folder, None, &mut mistakes, &mut remarks);
    let runs: Vec<_> = document.figures.iter().map(run).collect();
    let mut judged = judge_questions(&document, &runs, &mut mistakes);
    let notes = judged.iter().flat_map(|(_, judged)| judged.notes());
    remarks.warnings.extend(command_warnings(&document, &runs));
    remarks.warnings.extend(cancelling_tasks(&document, &runs));
    let mut notes: Vec<_> = remarks.warnings.into_iter().chain(notes).collect();
    let ran = record(&document, &runs, &judged);
    let moments = runs.iter().enumerate().map(|(place, runs)| {
        let own = judged.extract_if(.., |(figure, _)| *figure == place);
        let own = own.map(|(_, judged)| judged.run).collect();
        Some(Moments::new(&runs.as_ref()?.start, own))
    });
    let moments = moments.collect();
    // In prose, `#fn:1` is an anchor and no command.
    let leading = document
        .links
        .iter()
        .filter(|one| is_prose || link::act_of(one).is_none());
    flaws
        .extend(leading.filter_map(|one| link::lead(one, &document, folder, is_chapter, contents)));
    if !is_prose {
        follow_links(&document, moments, is_chapter, &mut mistakes);
    }
    // The site that a note was written for has built it with these flaws, too.
    if is_note {
        flaws.sort();
        flaws.dedup();
        notes.extend(
            flaws
                .into_iter()
                .map(|flaw| Mistake::new(flaw.at, format!("warning: {}", flaw.what))),
        );
    } else {
        mistakes.extend(flaws);
    }
    Checked {
        mistakes,
        notices: remarks.notices,
        notes,
        ran,
    }
}

/// The warnings that a reader would get from the commands of links and questions.
fn command_warnings(document: &Document, runs: &[Option<Runs>]) -> Vec<Mistake> {
    let links = document.links.iter().filter_map(|one| {
        let act = link::act_of(one)?;
        Some((
            document.figure_for(one.at, Some(act.name.text()))?,
            vec![act.line],
        ))
    });
    let questions = document.questions.iter().filter_map(|(asked, own)| {
        let named = asked.figure.as_ref().map(Passage::text);
        Some((
            own.or_else(|| document.figure_for(asked.at, named))?,
            asked.runs.clone(),
        ))
    });
    let mut warnings = Vec::new();
    for (figure, lines) in links.chain(questions) {
        let Some(runs) = &runs[figure] else { continue };
        let mut run = runs.start.clone();
        for line in lines {
            let known = run.located_warnings().to_vec();
            let had_left = !run.skipped_steps().is_empty();
            // A line that cannot run is reported where links and questions are judged.
            let _ = run.run(line.text());
            if !had_left {
                warnings.extend(cancelled(&run, line.start(), &format!("`{}`", line.text())));
            }
            let new = run
                .located_warnings()
                .iter()
                .filter(|it| it.line == 0 && !known.contains(it));
            warnings
                .extend(new.map(|it| Mistake::new(line.start(), format!("warning: {}", it.value))));
        }
    }
    warnings
}

/// A warning for each task without a solution whose figure starts before its script has given all its commands.
fn cancelling_tasks(document: &Document, runs: &[Option<Runs>]) -> Vec<Mistake> {
    let tasks = document.questions.iter();
    let tasks = tasks.filter(|(asked, _)| asked.is_task && asked.runs.is_empty());
    let warnings = tasks.filter_map(|(task, own)| {
        let named = task.figure.as_ref().map(Passage::text);
        let figure = own.or_else(|| document.figure_for(task.at, named))?;
        let mut run = runs[figure].as_ref()?.start.clone();
        run.fork(String::new()).ok()?;
        cancelled(&run, task.at, "the reader's first action")
    });
    warnings.collect()
}

/// The warning that `act` has cancelled lines of the figure's script, if it has.
fn cancelled(run: &Player, at: usize, act: &str) -> Option<Mistake> {
    let skipped = run.skipped_steps();
    let more = match skipped.len() {
        0 => return None,
        1 => String::new(),
        2 => " and the line after it".to_owned(),
        count => format!(" and the {} lines after it", count - 1),
    };
    let what = format!(
        "warning: {act} cancels `{}`{more}, because the figure starts before its script has finished. \
         Choose a later `start`, or give the commands in `run` lines.",
        skipped[0]
    );
    Some(Mistake::new(at, what))
}

/// How the figures ran.
fn record(
    document: &Document,
    runs: &[Option<Runs>],
    judged: &[(usize, Judged)],
) -> Vec<(usize, String, Ran)> {
    let figures = document.figures.iter().zip(runs).enumerate();
    let ran = figures.filter_map(|(place, (figure, runs))| {
        let name = figure.setting("id").map(|id| id.text().to_owned());
        let name = name.unwrap_or_else(|| format!("fig-{}", place + 1));
        let own = judged.iter().filter(|(figure, _)| *figure == place);
        let answers = own.map(|(_, judged)| judged.right.clone()).collect();
        let Runs { end, source, .. } = runs.as_ref()?;
        Some((figure.at, name, Ran::of(source, end, answers)))
    });
    ran.collect()
}

/// Whether a folder lists chapters, or has a page with a chapter's head.
fn is_course(folder: &Path) -> bool {
    let files = site::chapter_files(folder).unwrap_or_default();
    let mut pages = files
        .iter()
        .filter_map(|file| Decoded::from_path(file, MAX_FILE_BYTES).ok());
    folder.join(site::LIST).exists() || pages.any(|page| chapter::has_own_fields(&page.text))
}

/// Links and questions find the first of two elements with the same name only.
fn repeated_names(document: &Document, line_of: impl Fn(usize) -> usize) -> Vec<Mistake> {
    let mut first: HashMap<&str, usize> = HashMap::new();
    let mut repeated = Vec::new();
    for name in &document.names {
        if let Some(at) = first.insert(name.text(), name.start()) {
            first.insert(name.text(), at);
            let line = line_of(at);
            let what = format!(
                "The id `{}` is taken: line {line} has it, too. Choose another one.",
                name.text()
            );
            repeated.push(Mistake::new(name.start(), what));
        }
    }
    repeated
}

/// Says what figure is not there, and which was probably meant.
fn no_figure(name: &Passage, document: &Document) -> Mistake {
    let known = document
        .figures
        .iter()
        .filter_map(|figure| Some(figure.setting("id")?.text().to_owned()));
    let what = match nearest(name.text(), known) {
        Some(meant) => format!(
            "There is no figure `{}` on this page. Did you mean `{meant}`?",
            name.text()
        ),
        None if document.figures.is_empty() => "There is no figure on this page.".to_owned(),
        None => format!(
            "There is no figure `{0}` on this page. Give it the setting `id {0}`.",
            name.text()
        ),
    };
    Mistake::new(name.start(), what)
}

/// The questions that have a right answer, each with the place of its figure.
fn judge_questions(
    document: &Document,
    runs: &[Option<Runs>],
    mistakes: &mut Vec<Mistake>,
) -> Vec<(usize, Judged)> {
    let mut judged = Vec::new();
    for (asked, own) in &document.questions {
        let named = asked.figure.as_ref();
        let figure = own.or_else(|| document.figure_for(asked.at, named.map(Passage::text)));
        if figure.is_none() {
            let nowhere = Passage::new("", asked.at);
            mistakes.push(no_figure(named.unwrap_or(&nowhere), document));
        }
        let run = figure.and_then(|figure| runs[figure].as_ref());
        let one = question::judge(asked, run.map(|runs| &runs.start), mistakes);
        judged.extend(figure.zip(one));
    }
    judged
}

fn follow_links(
    document: &Document,
    mut moments: Vec<Option<Moments>>,
    is_chapter: bool,
    mistakes: &mut Vec<Mistake>,
) {
    for one in &document.links {
        let Some(act) = link::act_of(one) else {
            continue;
        };
        let figure = document.figure_for(one.at, Some(act.name.text()));
        let number = figure.filter(|_| is_chapter).map(|_| &act.line);
        if let Some(wrong) = number.and_then(number::read) {
            mistakes.extend(wrong);
            continue;
        }
        match figure.map(|figure| &mut moments[figure]) {
            Some(Some(moments)) => mistakes.extend(moments.carry_out(&act.line)),
            Some(None) => mistakes.extend(link::misread(&act.line)),
            None => mistakes.push(no_figure(&act.name, document)),
        }
    }
}
