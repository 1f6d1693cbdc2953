//! Writes a site into a folder, and replaces only the files that an earlier build has left there.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};
use std::{env, fs, io, process};

use quorumscope_gateway::seal::Checksum;
use quorumscope_site::Files;

use super::{Inputs, Kind, Output};
use crate::built_page::LANDMARK;
use crate::print_error;

/// The site's list of what the tool has written. It is published with the site, so it has no name of an unlisted page.
const LIST: &str = "quorum-scope.checksums.txt";

const HEADING: &str = "# `quorumscope course` replaces only the files with these checksums of their names and contents.";

/// In every release, the head of a built page has one of these texts.
const PAGE_MARKS: [&str; 6] = [
    // Chapters, the first page of an own course, the manual and the viewer of traces.
    " · QuorumScope</title>\n    <link rel=\"",
    "<title>QuorumScope</title>\n    <link rel=\"",
    "laboratory</title>\n    <link rel=\"icon\" href=\"icon.svg\">",
    "<title>A living cluster</title>",
    "<title>Consensus, week 3: leader election</title>",
    "<title>This chapter has moved</title>",
];

/// Writes a site, and leaves the folder's other files alone. If one file is refused, none is written.
pub(crate) fn write_site(files: &Files, folder: &Path, inputs: &Inputs) -> Result<(), String> {
    let list = Output::locate(&folder.join(LIST), Kind::New, inputs)?;
    let listed = read_list(&list)?;
    let is_earlier_site = listed.is_none() && is_earlier_site(folder);
    let mut lines = listed.unwrap_or_default();
    let mut outputs = Vec::new();
    let mut outdated = Vec::new();
    let mut unverified = Vec::new();
    let mut refused = Vec::new();
    // The page may come from a folder that is itself a written site.
    for (name, new) in files.iter().filter(|(name, _)| *name != LIST) {
        let path = folder.join(name);
        let old = path.is_file().then(|| fs::read(&path)).transpose();
        let old = old.map_err(|error| format!("{}: {error}", path.display()))?;
        let new_line = line(name, new);
        lines.insert(new_line.clone());
        if old.as_ref() == Some(new) {
            continue;
        }
        outputs.push((Output::locate(&path, Kind::New, inputs)?, new));
        let Some(old) = old.filter(|old| !old.trim_ascii().is_empty()) else {
            continue;
        };
        let old_line = line(name, &old);
        // A build writes no links, and each of its own pages has a mark.
        let may_be_built = || !path.is_symlink() && (is_built(&old) || !is_built_page(name, new));
        if lines.contains(&old_line) {
            outdated.extend((old_line != new_line).then_some(old_line));
        } else if is_earlier_site && may_be_built() {
            lines.insert(old_line.clone());
            outdated.push(old_line);
            unverified.push((name.as_str(), old));
        } else {
            refused.push(path);
        }
    }
    if !refused.is_empty() {
        return Err(refusal(&refused));
    }
    keep_copies(&unverified, folder)?;
    // Until all files are written, the list has both contents of each, so an interrupted build can be repeated.
    write_list(&list, &lines)?;
    for (output, content) in outputs {
        output.replace_with_folders(content)?;
    }
    for line in &outdated {
        lines.remove(line);
    }
    write_list(&list, &lines)
}

/// A file's line in the list.
fn line(name: &str, content: &[u8]) -> String {
    let [name, content] = [name.as_bytes(), content].map(Checksum::of);
    format!("{name} {content}")
}

/// The lines of the list, if the folder has one.
fn read_list(list: &Output) -> Result<Option<BTreeSet<String>>, String> {
    let Some(bytes) = list.read()? else {
        return Ok(None);
    };
    let text = String::from_utf8_lossy(&bytes);
    let mut lines = text.trim_start_matches('\u{feff}').lines();
    if lines.next().is_some_and(|first| first != HEADING) {
        return Err(list.refusal());
    }
    Ok(Some(lines.map(str::to_owned).collect()))
}

fn write_list(list: &Output, lines: &BTreeSet<String>) -> Result<(), String> {
    let mut text = format!("{HEADING}\n");
    for line in lines {
        text.extend([line, "\n"]);
    }
    list.replace_with_folders(text.as_bytes())
}

/// Whether a folder without a list holds a whole site, as `cargo xtask build` and releases up to 0.1.7 write it. Somebody
/// who only hosts figures has our script, but neither the laboratory nor a built first page.
fn is_earlier_site(folder: &Path) -> bool {
    let has_first_page = || fs::read(folder.join("index.html")).is_ok_and(|page| is_built(&page));
    folder.join(LANDMARK).is_file()
        && (folder.join("laboratory.html").is_file() || has_first_page())
}

/// Whether a file of the new site is a page that the tool has made, unlike a script, a style sheet or an author's own file.
fn is_built_page(name: &str, content: &[u8]) -> bool {
    Path::new(name)
        .extension()
        .is_some_and(|ending| ending == "html")
        && is_built(content)
}

fn is_built(page: &[u8]) -> bool {
    let text = String::from_utf8_lossy(page).replace('\r', "");
    PAGE_MARKS.iter().any(|mark| text.contains(mark))
}

fn refusal(files: &[PathBuf]) -> String {
    let mut text = "the site is not written, because it would replace files that are not recognised as unedited files of an earlier build:".to_owned();
    for file in files {
        text.extend(["\n  ", &file.to_string_lossy()]);
    }
    text + "\nMove or delete these files, or choose another folder for the output."
}

/// Copies the files of a site without a list, because nothing shows whether somebody has edited them. Inside the site,
/// the copies would be published.
fn keep_copies(files: &[(&str, Vec<u8>)], site: &Path) -> Result<(), String> {
    if files.is_empty() {
        return Ok(());
    }
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    let seconds = now.unwrap_or_default().as_secs();
    let folder = env::temp_dir().join(format!("quorumscope-site-{seconds}-{}", process::id()));
    let copy = || -> io::Result<()> {
        let mut builder = fs::DirBuilder::new();
        // Other users of the machine must not read a site that is not published yet.
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.recursive(false).create(&folder)?;
        files.iter().try_for_each(|(name, content)| {
            let file = folder.join(name);
            fs::create_dir_all(file.parent().unwrap_or(&folder))?;
            fs::write(file, content)
        })
    };
    copy().map_err(|error| {
        format!(
            "{}: cannot keep a copy of the earlier site: {error}",
            folder.display()
        )
    })?;
    print_error(&format!(
        "note: the earlier site in {} has no checksums, so the tool cannot tell whether you have edited its files. \
         The files that this build replaces are copied to {}",
        site.display(),
        folder.display()
    ));
    Ok(())
}
