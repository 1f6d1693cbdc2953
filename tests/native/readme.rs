//! The README's scripts, as a reader copies them.

use quorumscope_core::check_script;

/// The README's first block of code in a language.
fn block(language: &str) -> &'static str {
    let mut blocks = include_str!("../../README.md").split("```");
    blocks
        .find_map(|block| block.strip_prefix(language))
        .unwrap()
}

#[test]
fn the_script_and_the_run_of_the_animation_hold() {
    check_script(block("scope")).unwrap();
    check_script(&format!("protocol zab{}", block("scope"))).unwrap();
    check_script(include_str!("../data/partition.scope")).unwrap();
}

#[test]
fn the_headless_test_fails_with_the_quoted_error_when_no_majority_survives() {
    let script = block("rust").split('"').nth(1).unwrap();
    check_script(script).unwrap();
    let error = check_script(&script.replace("servers 3", "servers 2")).err();
    let printed = format!("{:?}", error.unwrap());
    assert_eq!(printed.lines().nth(1), Some(block("text").trim()));
}
