//! Most figures about ZooKeeper run its service on Raft. What they teach must also hold under Zab.

use std::fs;
use std::path::Path;

use quorumscope_cli::document::passage::Passage;
use quorumscope_cli::document::question::Question;
use quorumscope_cli::document::{Document, Figure, Format, chapter};

use crate::process::{command, joined};
use crate::sample;

/// A question with its figure, as one block.
fn block(figure: &Figure, question: &Question) -> String {
    let line = |word: &str, value: &Passage| format!("{word} {}", value.text());
    let mut lines = vec!["show ring".to_owned()];
    lines.extend(figure.setting("start").map(|start| line("start", start)));
    lines.push("ask \"Which?\"".to_owned());
    for (index, choice) in question.choices.iter().enumerate() {
        let condition = choice.condition.as_ref().unwrap();
        lines.push(line(&format!("choice \"{index}\" if"), condition));
    }
    lines.extend(question.runs.iter().map(|run| line("run", run)));
    lines.extend(question.until.iter().map(|until| line("until", until)));
    format!("{}\n\n{}", lines.join("\n"), figure.script.text().trim())
}

/// The same block under Zab, with Zab's default timeouts.
fn under_zab(block: &str) -> String {
    const OF_RAFT: [&str; 3] = ["set check-quorum", "set election-timeout", "timeout S1"];
    let lines = block
        .lines()
        .filter(|line| !OF_RAFT.iter().any(|start| line.starts_with(start)));
    let lines = lines.map(|line| {
        if ["until leader", "until S1 committed 1 and caught up"].contains(&line) {
            return "until S1 serving and S2 serving and S3 leader".to_owned();
        }
        let before = std::iter::once("").chain(line.split(' '));
        let words = before.zip(line.split(' ')).map(|words| match words {
            // Zab has no no-op.
            ("committed", count) => (count.parse::<u64>().unwrap() - 1).to_string(),
            (_, "committed") => "applied".to_owned(),
            (_, "AppendEntries") => "PROPOSAL".to_owned(),
            (_, word) => word.to_owned(),
        });
        let line = words.collect::<Vec<_>>().join(" ");
        // The figures elect S1 and Zab elects S3, so these two swap their names.
        let parts = line.split("S1").map(|part| part.replace("S3", "S1"));
        parts.collect::<Vec<_>>().join("S3")
    });
    lines
        .collect::<Vec<_>>()
        .join("\n")
        .replacen("\n\n", "\n\nprotocol zab\n", 1)
}

/// The right choices of a block, or the complaint of `check`.
fn answer(block: &str) -> Result<String, String> {
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("under-zab.md");
    fs::write(&file, format!("```quorumscope\n{block}\n```\n")).unwrap();
    let (said, code) = joined(command("check").arg(file));
    let right = said
        .lines()
        .find_map(|line| Some(line.split_once(": the right answer is ")?.1.to_owned()));
    right.filter(|_| code == Some(0)).ok_or(said)
}

/// Whether a question asks about the clients or znodes of a Raft cluster that has all its rules.
fn is_about_zookeeper(figure: &Figure, question: &Question) -> bool {
    let mut conditions = question.choices.iter().flat_map(|choice| &choice.condition);
    let mut lines = figure.script.text().lines();
    conditions.any(|condition| {
        ["client ", "znode ", "file-server "]
            .iter()
            .any(|word| condition.text().contains(word))
    }) && !lines.any(|line| line.starts_with("protocol ") || line.starts_with("off "))
}

/// The beginnings of the questions that need a linearizable read or an election timer, or whose answer depends on a
/// leader that goes on without a majority.
const OF_RAFT: [&str; 5] = [
    "A has no answer yet. B asks for a linearizable read.",
    "Now B asks for a linearizable read.",
    "A asks for a linearizable read of the cart.",
    "S1 was the leader. It sent a new entry, create /order, to S2 only.",
    "The new leader has changed /seats from 1 to 0.",
];

#[test]
fn a_question_about_zookeeper_has_the_same_answer_under_zab_unless_its_caption_names_raft() {
    let course = Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("course");
    let (mut same, mut refuted) = (0, Vec::new());
    for (page, file) in sample::every(4, &quorumscope_site::addresses(&course).unwrap()) {
        let text = fs::read_to_string(file).unwrap();
        if text.contains("\npart: Consensus with Raft\n") {
            continue;
        }
        let head = chapter::read(&text).1;
        let document = Document::read(&text[head..], head, Format::Markdown);
        for (question, own) in &document.questions {
            let name = question.figure.as_ref().map(Passage::text);
            let index = own.or_else(|| document.figure_for(question.at, name));
            let figure = &document.figures[index.unwrap()];
            if !is_about_zookeeper(figure, question) {
                continue;
            }
            let block = block(figure, question);
            let (raft, zab) = (answer(&block).unwrap(), answer(&under_zab(&block)));
            let caption = figure.setting("caption").map_or("", Passage::text);
            if zab.as_ref() == Ok(&raft) {
                same += 1;
            } else if !(caption.contains("Raft")
                && OF_RAFT
                    .iter()
                    .any(|start| question.text.text().starts_with(start)))
            {
                let asked = question.text.text();
                refuted.push(format!("{page}: {asked} Raft: {raft}. Zab: {zab:?}"));
            }
        }
    }
    assert!(refuted.is_empty(), "{refuted:#?}");
    assert!(
        same >= sample::size(3, 30),
        "only {same} questions have run under both protocols"
    );
}
