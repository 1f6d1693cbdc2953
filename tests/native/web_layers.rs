//! Imports between the folders of `web/src` point one way.

use std::fs;
use std::path::Path;

use crate::architecture::sources;

/// A folder may import those of its own layer and of the layers before it. The files beside `lib.rs` import no folder.
const WEB_LAYERS: &[&[&str]] = &[
    &["browser"],
    &["input"],
    &["svg"],
    &["menus", "inspector"],
    &["state"],
    &["widgets"],
    &["pictures"],
    &["panels"],
    &["dialogs"],
    &["app"],
];

/// What leads to Yew or to the browser.
const BROWSER: [&str; 6] = [
    "yew",
    "web_sys",
    "js_sys",
    "wasm_bindgen",
    "gloo",
    "crate::browser",
];

/// The only such imports in `state`, none of them in the controller. A snapshot has Yew's `AttrValue`,
/// which needs no browser. `browser/fake.rs` stands in for the date and the storage.
const ALLOWED: [(&str, &str); 5] = [
    ("snapshot.rs", "use yew::AttrValue;"),
    ("library/mod.rs", "use crate::browser::{Date, Math};"),
    ("library/mod.rs", "use crate::browser::storage::Store;"),
    ("library/refused.rs", "use crate::browser::storage::Store;"),
    (
        "library/limits.rs",
        "use crate::browser::storage::{Refusal, Store};",
    ),
];

#[test]
fn the_controller_and_its_state_import_neither_yew_nor_the_browser() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/src");
    let files = sources(&root.join("state"));
    assert!(files.contains(&root.join("state/controller/mod.rs")));
    let mut found = Vec::new();
    for file in &files {
        let name = file.strip_prefix(root.join("state")).unwrap();
        let text = fs::read_to_string(file).unwrap();
        for (number, line) in (1..).zip(text.lines().map(str::trim)) {
            let is_exempt = line.starts_with("//")
                || ALLOWED
                    .iter()
                    .any(|(own, import)| name == Path::new(own) && line == *import);
            if !is_exempt && BROWSER.iter().any(|word| line.contains(word)) {
                found.push(format!("{}:{number}: {line}", file.display()));
            }
        }
    }
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}

#[test]
fn a_folder_of_the_page_imports_only_the_folders_below_it() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/src");
    let layer = |name: &str| WEB_LAYERS.iter().position(|layer| layer.contains(&name));
    let mut found = Vec::new();
    for file in sources(&root) {
        let top = file.strip_prefix(&root).unwrap().iter().next().unwrap();
        let top = top.to_str().unwrap();
        assert!(
            layer(top).is_some() || root.join(top).is_file(),
            "add `{top}` to WEB_LAYERS"
        );
        // Any other name is a group or a re-export of `lib.rs`, and could hide a cycle.
        let is_allowed = |path: &str| {
            let name = path.split([':', ';', ' ']).next().unwrap();
            let is_constant = name.starts_with("FULL") || name.starts_with("ALL_SYSTEMS");
            match layer(name) {
                Some(imported) => Some(imported) <= layer(top),
                None => is_constant || root.join(format!("{name}.rs")).is_file(),
            }
        };
        let text = fs::read_to_string(&file).unwrap();
        let code = text.lines().take_while(|line| *line != "mod tests {");
        for (number, line) in (1..).zip(code.map(str::trim)) {
            if !line.starts_with("//") && !line.split("crate::").skip(1).all(is_allowed) {
                found.push(format!("{}:{number}: {line}", file.display()));
            }
        }
    }
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}
