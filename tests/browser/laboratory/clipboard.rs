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

/// Pastes a text into a field as a person does, so that the field's limits apply.
fn paste(page: &Page, field: &str, text: &str) {
    page.click(field);
    page.execute(
        "await navigator.clipboard.writeText(arguments[0])",
        &[text.into()],
    );
    page.press("Control+v");
    page.next_frame();
}

#[test]
fn pasted_logs_fill_cells_and_rows_or_are_refused() {
    let page = Page::still();
    page.pick("more-menu", "Edit the logs");
    let cells = "$$('form.given input').map(cell => cell.value).filter(Boolean).join()";
    paste(&page, "[data-cell='0:3']", "1 1:x=−3 2");
    page.see("[data-cell='0:5']:focus");
    paste(&page, "[data-cell='1:3']", "1\t1:x=-3\n1");
    assert_eq!(page.eval(cells), "1,1:x=-3,2,1,1:x=-3,1");
    page.see("form.given [type=submit]:enabled");
    paste(&page, "[data-cell='1:0']", &"7\n".repeat(20));
    assert!(
        page.text("form.given .refusal")
            .contains("Nothing was pasted")
    );
    paste(&page, "[data-cell='0:0']", "100007");
    assert_eq!(page.eval(cells), "100007,1,1:x=-3,2,1,1:x=-3,1");
    page.see("form.given [type=submit]:disabled");
}

#[test]
fn a_field_neither_shortens_a_pasted_line_nor_joins_lines() {
    let page = Page::still();
    page.open_console();
    paste(&page, ".prompt input", &"x".repeat(5_000));
    assert_eq!(page.eval("$('.prompt input').value.length"), 5_000);

    page.push("Settings");
    let seed = "$('dialog [name=seed]')";
    let before = page.eval(&format!("{seed}.value"));
    paste(&page, "dialog [name=seed]", "7\n8");
    assert_eq!(page.eval(&format!("{seed}.value")), before);
    page.wait_until(&format!("{seed}.validationMessage.includes('one line')"));
    page.press("7");
    page.wait_until(&format!("{seed}.validity.valid"));
}
