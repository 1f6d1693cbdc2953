//! The Copy buttons where the browser has no Clipboard API or refuses it.

use crate::page::Page;

/// A page on plain http has no `navigator.clipboard`.
const MISSING: &str = "delete Navigator.prototype.clipboard";
/// A frame of another origin without `allow="clipboard-write"` gets this rejection.
const REFUSED: &str =
    "navigator.clipboard.writeText = () => Promise.reject(new DOMException('', 'NotAllowedError'))";

#[test]
fn copy_works_without_the_clipboard_api() {
    for restriction in [MISSING, REFUSED] {
        let page = Page::still();
        page.execute(
            "window.board = navigator.clipboard; await board.writeText('')",
            &[],
        );
        page.execute(restriction, &[]);
        page.open_console();
        page.click(".console .copy");
        page.wait_until("await board.readText() === $('quorum-scope').script");
        page.push("Share");
        page.push("Copy link");
        page.wait_until("await board.readText() === $('quorum-scope').link");
        page.wait_until("focused().textContent === 'Copied'");
    }
}

#[test]
fn copy_says_so_when_the_browser_forbids_it() {
    let page = Page::still();
    page.execute(MISSING, &[]);
    page.execute("document.execCommand = () => false", &[]);
    page.open_console();
    page.click(".console .copy");
    assert!(page.text(".notice").contains("does not let this page copy"));
    page.push("Share");
    page.push("Copy link");
    page.wait_until("$('[data-way=Link] .copy').textContent.startsWith('Not copied')");
}
