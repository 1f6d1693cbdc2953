//! The pages and what lies beside them: everything that is not compiled.

use crate::{element, package, stills};
use anyhow::{Context, Result};
use quorumscope_site::{RELEASE, with_release};
use std::fs;
use std::path::Path;
use xtask::shell::root;

/// What a built page allows itself: files of its own host, WebAssembly, and the images that it makes of slides.
const POLICY: &str =
    "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; img-src 'self' data:";

/// Tells a script from the browser's cache which release the host has now; see `static/element/release.js`.
const RELEASE_FILE: &str = "quorum-scope.release.txt";

/// The folders of `static/` whose files lie side by side in the built page. The other folders go into scripts.
const COPIED: [&str; 3] = ["pages", "course", "live"];

/// Scripts that pages load without `type="module"`, because browsers load no modules from a disk.
const CLASSIC_SCRIPTS: [&str; 8] = [
    "disk.js",
    "first-page.js",
    "forward.js",
    "frame.js",
    "numbers.js",
    "progress.js",
    "route.js",
    "search.js",
];

/// The style sheets that pages link to.
const SHEETS: [&str; 6] = [
    "pages/site.css",
    "course/map.css",
    "course/chapter.css",
    "course/examination.css",
    "course/notes.css",
    "trace/trace.css",
];

/// Puts the pages, the scenarios and whatever else is in `static/` into a new folder, and the still pictures of
/// the chapters if it `draws`.
pub(crate) fn lay_out(folder: &Path, draws: bool) -> Result<()> {
    if folder.exists() {
        fs::remove_dir_all(folder)
            .with_context(|| format!("{} cannot be emptied", folder.display()))?;
    }
    copy_all(folder)?;
    add_course(folder, draws)?;
    rewrite_pages(&folder.join("manual"), with_policy)?;
    rewrite_pages(folder, with_policy)
}

fn rewrite_pages(folder: &Path, rewrite: impl Fn(&str) -> String) -> Result<()> {
    for entry in quorumscope_folder::read_dir(folder)? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|extension| extension == "html")
        {
            fs::write(&path, rewrite(&fs::read_to_string(&path)?))?;
        }
    }
    Ok(())
}

/// Adds what Trunk does not know of to the folder in which it builds: all but the page that it has made.
pub(crate) fn complete(folder: &Path) -> Result<()> {
    let page = folder.join("index.html");
    let mut made = fs::read_to_string(&page)?;
    let reload = take_reload_script(&mut made).unwrap_or_default();
    copy_all(folder)?;
    fs::write(page, with_release(&made))?;
    add_course(folder, false)?;
    // Trunk reloads only its own page after a build, so every page gets its script.
    let with_reload = |html: &str| html.replacen("</body>", &format!("{reload}</body>"), 1);
    rewrite_pages(&folder.join("manual"), with_reload)?;
    rewrite_pages(folder, with_reload)
}

/// Removes the script that `trunk serve` has added to a page. `trunk build` adds none.
fn take_reload_script(html: &mut String) -> Option<String> {
    const END: &str = "</script>";
    let socket = html.find(".well-known/trunk/ws")?;
    let start = html[..socket].rfind("<script")?;
    let end = socket + html[socket..].find(END)? + END.len();
    Some(html.drain(start..end).collect())
}

/// Writes the chapters beside the first page, and their map into it. Only a build that `draws` waits for new pictures.
fn add_course(folder: &Path, draws: bool) -> Result<()> {
    let index = fs::read_to_string(folder.join("index.html"))?;
    let index = index.replace(
        "<!-- manual -->",
        "<a href=\"manual/index.html\">Manual</a>",
    );
    let draw = if draws { stills::draw } else { stills::cached };
    let files = quorumscope_site::build(&root().join("course"), &index, &draw)?;
    quorumscope_site::write(&files, folder)
}

fn copy_all(folder: &Path) -> Result<()> {
    for source in COPIED {
        copy(&root().join("static").join(source), folder, &[])?;
    }
    crate::element::mark_as_utf8(&folder.join("quorum-scope.loader.js"))?;
    rewrite_pages(folder, with_release)?;
    fs::write(folder.join(RELEASE_FILE), RELEASE)?;
    package::copy_licences(folder)?;
    let mut manual = quorumscope_site::manual(&root().join("docs"))?;
    manual.insert(
        "manual.css".into(),
        element::styles("css/manual.css")?.into(),
    );
    quorumscope_site::write(&manual, &folder.join("manual"))?;
    for sheet in SHEETS {
        let name = Path::new(sheet).file_name().unwrap_or_default();
        fs::write(folder.join(name), element::styles(sheet)?)?;
    }
    // The top-level names of a classic script are global, unless a function encloses them.
    for script in CLASSIC_SCRIPTS.map(|name| folder.join(name)) {
        let code = fs::read_to_string(&script)?;
        fs::write(script, format!("(() => {{ {code}\n}})();\n"))?;
    }
    copy(
        &root().join("scenarios"),
        &folder.join("scenarios"),
        &["README.md"],
    )
}

/// The page with its policy, which counts for what stands after it.
fn with_policy(html: &str) -> String {
    let policy =
        format!("<head>\n    <meta http-equiv=\"Content-Security-Policy\" content=\"{POLICY}\">");
    html.replacen("<head>", &policy, 1)
}

/// Copies a folder with all that is in it, but for some names.
pub(crate) fn copy(from: &Path, to: &Path, without: &[&str]) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in quorumscope_folder::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if without.iter().any(|name| entry.file_name() == *name) {
            continue;
        }
        if entry.file_type()?.is_dir() {
            copy(&entry.path(), &target, &[])?;
        } else {
            fs::copy(entry.path(), &target)
                .with_context(|| format!("cannot copy {}", entry.path().display()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::with_policy;
    use xtask::shell::root;

    #[test]
    fn the_policy_comes_first() {
        let built = with_policy("<head>\n<script src=\"a.js\"></script>\n</head>\n");
        assert!(built.find("Content-Security-Policy").unwrap() < built.find("a.js").unwrap());
    }

    /// The policy would forbid it, and the page would not work.
    #[test]
    fn no_page_holds_a_script_or_a_style() {
        let folders = super::COPIED.map(|folder| root().join("static").join(folder));
        for entry in folders
            .iter()
            .flat_map(|folder| quorumscope_folder::read_dir(folder).unwrap())
        {
            let path = entry.unwrap().path();
            if path
                .extension()
                .is_some_and(|extension| extension == "html")
            {
                let html = std::fs::read_to_string(&path).unwrap();
                for forbidden in [
                    "<script>",
                    "<script type=\"module\">",
                    "<style",
                    " style=\"",
                ] {
                    assert!(
                        !html.contains(forbidden),
                        "{forbidden} in {}",
                        path.display()
                    );
                }
            }
        }
    }
}
