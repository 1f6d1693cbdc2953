//! The element's script and styles in one file. A page that embeds a figure waits for one response instead of ten,
//! and no host can block the styles separately.
//!
//! There are three versions, which differ in where the other files are (the module `files`): beside the
//! script, inside it, or in a module of their own that a bundler takes along.

use crate::gzip;
use anyhow::{Context, Result};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use flate2::Compression;
use quorumscope_site::RELEASE;
use serde_json::json;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use xtask::shell::{root, run, target};
use xtask::tools::{ESBUILD, FULL, ZIP};

/// The file that a page loads as a module. The others have to lie beside it.
pub(crate) const SCRIPT: &str = "quorum-scope.js";
/// The file that holds all others, for `<script src>`.
const SINGLE: &str = "quorum-scope.single.js";

/// The single file travels alone, so it says where its licences are.
const NOTICE: &str = "--banner:js=/*! QuorumScope, MIT OR Apache-2.0. It includes other software, such as imbl under MPL-2.0 \
    (https://github.com/jneem/imbl). Pass THIRD-PARTY-NOTICES.txt on with it. */";

/// The styles that a figure needs and a question does not.
const PANELS: &str = "css/quorum-scope.panels.css";

/// The modules that make slides. They stay out of the bundle, because few readers ask for them.
const ON_REQUEST: [&str; 2] = ["slides.js", "zip.js"];
/// The package carries no such comment.
const ZIP_LICENCE: &str =
    "/*! client-zip, copyright David Junger. MIT licence: see THIRD-PARTY-NOTICES.txt */";

/// Writes the element as native ES modules, which needs no esbuild.
pub(crate) fn write_unbundled(folder: &Path, modules: &[&str]) -> Result<()> {
    let sources = folder.join("element");
    copy_sources(folder, &sources, "../", modules)?;
    fs::write(folder.join(SCRIPT), "import \"./element/main.js\";\n")?;
    // A browser must not take some of the modules from its cache of an earlier release.
    let modules =
        quorumscope_folder::read_dir(sources)?.map(|entry| entry.map(|entry| entry.path()));
    for module in modules.chain([Ok(folder.join(SCRIPT))]) {
        let module = module?;
        let mut code = String::new();
        for line in fs::read_to_string(&module)?.lines() {
            match line
                .strip_suffix(".js\";")
                .filter(|_| line.starts_with("import "))
            {
                Some(import) => code.extend([import, ".js?release=", RELEASE, "\";\n"]),
                None => code.extend([line, "\n"]),
            }
        }
        fs::write(module, code)?;
    }
    Ok(())
}

/// Writes the script that looks for the other files beside itself.
pub(crate) fn write_bundle(folder: &Path, modules: &[&str]) -> Result<()> {
    let sources = target().join("element");
    copy_sources(folder, &sources, "./", modules)?;
    fs::create_dir_all(folder.join("element"))?;
    for module in ON_REQUEST {
        fs::copy(sources.join(module), folder.join("element").join(module))?;
    }
    bundle(
        &sources.join("main.js"),
        &folder.join(SCRIPT),
        &["--format=esm"],
    )
}

/// Writes the single file into `folder`, and the two modules of the npm package into `npm`.
pub(crate) fn write_self_contained(folder: &Path, npm: &Path) -> Result<()> {
    let sources = target().join("element");
    copy_sources(folder, &sources, "./", &[FULL])?;
    fs::rename(sources.join("files.inside.js"), sources.join("files.js"))?;
    fs::copy(folder.join(format!("{FULL}.js")), sources.join("glue.js"))?;
    fs::write(sources.join("inside.js"), inside(folder)?)?;
    let main = sources.join("main.js");
    bundle(&main, &folder.join(SINGLE), &["--minify", NOTICE])?;
    mark_as_utf8(&folder.join(SINGLE))?;
    bundle(
        &sources.join("inside.js"),
        &npm.join("inside.js"),
        &["--format=esm"],
    )?;
    // Frameworks that render pages on a server import the package there, too, where there is no document.
    let options = [
        "--external:./inside.js",
        "--banner:js=if (globalThis.document) {",
        "--footer:js=}",
    ];
    bundle(&main, &npm.join("element.js"), &options)
}

/// Copies the element's modules, and adds the zip library, and `built.js` with the constants that only the build knows.
/// `base` leads from the script that a browser runs to the other files, which are in `folder`.
fn copy_sources(folder: &Path, to: &Path, base: &str, modules: &[&str]) -> Result<()> {
    crate::pages::copy(&root().join("static/element"), to, &[])?;
    let library = fs::read_to_string(root().join(ZIP).join("index.js"))?;
    fs::write(to.join("zip.js"), format!("{ZIP_LICENCE}\n{library}"))?;
    let constants = [
        ("BASE", json!(base)),
        ("RELEASE", json!(RELEASE)),
        ("MODULES", json!(modules)),
        ("SCENARIOS", json!(scenarios()?.keys().collect::<Vec<_>>())),
        ("HAS_GZIP", json!(gzip::path(folder, FULL).exists())),
        ("STYLE", json!(styles("css/quorum-scope.css")?)),
        ("PANEL_STYLE", json!(styles(PANELS)?)),
    ];
    let lines = constants.map(|(name, value)| format!("export const {name} = {value};\n"));
    fs::write(to.join("built.js"), lines.concat())?;
    Ok(())
}

/// The source of `inside.js`, which holds the full module and the scenarios.
fn inside(folder: &Path) -> Result<String> {
    let path = gzip::path(folder, FULL);
    let packed = if path.exists() {
        fs::read(path)?
    } else {
        gzip::compress(&fs::read(path.with_extension(""))?, Compression::fast())?
    };
    let wasm = BASE64_STANDARD.encode(packed);
    let files: BTreeMap<_, _> = (scenarios()?.into_iter())
        .map(|(name, script)| (format!("scenarios/{name}.scope"), script))
        .collect();
    Ok(format!(
        "export * as module from \"./glue.js\";\nexport const wasm = \"{wasm}\";\nexport const files = {};\n",
        json!(files)
    ))
}

/// The script of each scenario, by its name.
fn scenarios() -> Result<BTreeMap<String, String>> {
    let mut scripts = BTreeMap::new();
    for entry in quorumscope_folder::read_dir(root().join("scenarios"))? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|extension| extension == "scope")
            && let Some(name) = path.file_stem()
        {
            scripts.insert(name.display().to_string(), fs::read_to_string(&path)?);
        }
    }
    Ok(scripts)
}

/// Puts a byte order mark before a plain script. Without that mark, a browser reads the script in the charset of the host page.
pub(crate) fn mark_as_utf8(script: &Path) -> Result<()> {
    let code = fs::read_to_string(script)?;
    Ok(fs::write(script, format!("\u{feff}{code}"))?)
}

fn bundle(entry: &Path, output: &Path, options: &[&str]) -> Result<()> {
    let mut esbuild = ESBUILD.command();
    esbuild.current_dir(entry.with_file_name("")).arg(entry);
    esbuild.arg("--bundle").args(options);
    run(esbuild.arg(format!("--outfile={}", output.display())))
}

/// A style sheet of `static/` with the files that it imports in the places of its imports.
pub(crate) fn styles(sheet: &str) -> Result<String> {
    let path = root().join("static").join(sheet);
    let mut whole = String::new();
    for line in fs::read_to_string(&path)?.lines() {
        let part = line
            .strip_prefix("@import \"")
            .and_then(|line| line.strip_suffix("\";"));
        match part {
            Some(part) => whole += &fs::read_to_string(path.with_file_name(part))?,
            None => whole += line,
        }
        whole.push('\n');
    }
    quorumscope_site::lower_css(&without_style_comments(&whole)).with_context(|| sheet.to_owned())
}

/// The styles without their comments and the spaces at the beginning of their lines.
fn without_style_comments(styles: &str) -> String {
    let mut code = String::with_capacity(styles.len());
    let mut rest = styles;
    while let Some((before, after)) = rest.split_once("/*") {
        code.push_str(before);
        rest = after.split_once("*/").map_or("", |(_, after)| after);
    }
    code.push_str(rest);
    let lines = code.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::without_style_comments;

    #[test]
    fn styles_lose_their_comments_and_nothing_else() {
        let styles = "/* of\n   all */\na {\n  color: red; /* so */\n\n  margin: 0 1px;\n}\n";
        let code = "a {\ncolor: red;\nmargin: 0 1px;\n}";
        assert_eq!(without_style_comments(styles), code);
    }
}
