//! The element's script and styles in one file. A page that embeds a figure waits for one response instead of ten,
//! and no host can block the styles separately.
//!
//! There are three versions, which differ in where the other files are (the module `files`): beside the
//! script, inside it, or in a module of their own that a bundler takes along.

use crate::{colours, glue};
use anyhow::{Context, Result};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::path::Path;
use xtask::shell::root;

/// The modules of the element's script, each after those that it uses. `decode` and `files` come before them all.
const MODULES: [&str; 16] = [
    "settings",
    "typography",
    "keys",
    "events",
    "unknown",
    "sheet",
    "content",
    "theme",
    "rest",
    "sight",
    "still",
    "element",
    "links",
    "questions",
    "blocks",
    "main",
];

/// The file that a page loads as a module. The others have to lie beside it.
pub(crate) const SCRIPT: &str = "quorum-scope.js";
/// The file that holds all others, for `<script src>`.
pub(crate) const SINGLE: &str = "quorum-scope.single.js";

/// The styles of what a figure shows only behind its first picture.
pub(crate) const PANELS: &str = "quorum-scope.panels.css";

/// The WebAssembly and the script that instantiates it.
pub(crate) struct Compiled<'a> {
    pub(crate) wasm: &'a [u8],
    pub(crate) script: &'a str,
}

/// Writes the script that looks for the other files beside itself.
pub(crate) fn write_script(folder: &Path) -> Result<()> {
    fs::write(folder.join(SCRIPT), bundle("files")?)?;
    fs::write(folder.join(PANELS), styles(PANELS)?)?;
    Ok(())
}

/// Writes the script that holds everything.
pub(crate) fn write_single(
    folder: &Path,
    compiled: &Compiled<'_>,
    level: Compression,
) -> Result<()> {
    let inside = inside(compiled, level)?;
    let element = bundle("files.inside")?;
    let script = format!(
        "(() => {{\nconst all = {inside};\nconst inside = async () => all;\n{element}}})();\n"
    );
    fs::write(folder.join(SINGLE), script)?;
    Ok(())
}

/// Writes the two modules of the package for npm: the element, and all that it needs once a page holds one.
pub(crate) fn write_modules(folder: &Path, compiled: &Compiled<'_>) -> Result<()> {
    let inside = inside(compiled, Compression::best())?;
    fs::write(
        folder.join("inside.js"),
        format!("export default {inside};\n"),
    )?;
    let element = bundle("files.inside")?;
    // Frameworks that render pages on a server import the package there, too, where there is no document.
    let script = format!(
        "const inside = async () => (await import(\"./inside.js\")).default;\nif (globalThis.document) {{\n{element}\n}}\n"
    );
    fs::write(folder.join("element.js"), script)?;
    Ok(())
}

/// An expression for all that the element's script needs beside itself.
fn inside(compiled: &Compiled<'_>, level: Compression) -> Result<String> {
    let mut packed = GzEncoder::new(Vec::new(), level);
    packed.write_all(compiled.wasm)?;
    let wasm = BASE64_STANDARD.encode(packed.finish()?);
    let module = glue::as_value(compiled.script)?;
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(root().join("scenarios"))? {
        let path = entry?.path();
        if path.extension().is_some_and(|it| it == "scope")
            && let Some(name) = path.file_name()
        {
            let name = format!("scenarios/{}", name.display());
            files.insert(name, fs::read_to_string(&path)?);
        }
    }
    files.insert(PANELS.to_owned(), styles(PANELS)?);
    let files = serde_json::to_string(&files)?;
    Ok(format!(
        "{{ module: {module},\nwasm: \"{wasm}\",\nfiles: {files} }}"
    ))
}

/// The modules in one, with one version of `files`.
fn bundle(files: &str) -> Result<String> {
    let folder = root().join("static");
    let sheet = serde_json::to_string(&styles("quorum-scope.css")?)?;
    let mut script = format!("const $style = {{ STYLE: {sheet} }};\n");
    for name in ["decode", files].iter().chain(&MODULES) {
        let file = folder.join(format!("element/{name}.js"));
        let text = fs::read_to_string(&file).with_context(|| file.display().to_string())?;
        // The versions of a module go by the name of the first.
        let name = name.split('.').next().unwrap_or(name);
        script.extend(["const $", name, " = "]);
        script += &glue::value_of(&with_values(&text), &[]);
        script += ";\n";
    }
    Ok(glue::without_comments(&script))
}

/// The text of a module that takes what it imports out of the values of other modules.
fn with_values(module: &str) -> String {
    let lines = module.lines().map(|line| {
        let import = line.strip_prefix("import ");
        let import = import.and_then(|line| line.strip_suffix(".js\";"));
        match import.and_then(|import| import.split_once(" from \"./")) {
            Some((names, from)) => format!("const {names} = ${from};"),
            None => line.to_owned(),
        }
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// A style sheet of `static/` with the files that it imports in the places of its imports.
pub(crate) fn styles(sheet: &str) -> Result<String> {
    let folder = root().join("static");
    let mut whole = String::new();
    for line in fs::read_to_string(folder.join(sheet))?.lines() {
        let part = line
            .strip_prefix("@import \"")
            .and_then(|line| line.strip_suffix("\";"));
        match part {
            Some(part) => whole += &fs::read_to_string(folder.join(part))?,
            None => whole += line,
        }
        whole.push('\n');
    }
    colours::lower_css(&without_style_comments(&whole)).with_context(|| sheet.to_owned())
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
    use super::{MODULES, with_values, without_style_comments};
    use crate::glue::value_of;
    use std::fs;
    use xtask::shell::root;

    #[test]
    fn styles_lose_their_comments_and_nothing_else() {
        let styles = "/* of\n   all */\na {\n  color: red; /* so */\n\n  margin: 0 1px;\n}\n";
        let code = "a {\ncolor: red;\nmargin: 0 1px;\n}";
        assert_eq!(without_style_comments(styles), code);
    }

    #[test]
    fn a_module_keeps_its_names_to_itself() {
        let module = "import { a } from \"./one.js\";\nconst own = 1;\nexport async function b() {}\nexport const c = a;";
        let value = "(() => {\nconst { a } = $one;\nconst own = 1;\nasync function b() {}\nconst c = a;\nreturn { b, c };\n})()";
        assert_eq!(value_of(&with_values(module), &[]), value);
    }

    #[test]
    fn no_module_of_the_element_is_forgotten() {
        for entry in fs::read_dir(root().join("static/element")).unwrap() {
            let file = entry.unwrap().file_name();
            let name = file.to_str().unwrap().strip_suffix(".js").unwrap();
            assert!(
                name == "decode" || name.starts_with("files") || MODULES.contains(&name),
                "{name}"
            );
        }
    }
}
