//! That a figure looks the same in every host, and as light or dark as its host.

use super::Course;
use quorumscope_tests::browser::{Scheme, Screen};
use serde_json::{Value, json};

/// A page without any styles, which every site gets.
pub(super) const PLAIN: &str = r#"<!doctype html><html lang="en"><meta charset="utf-8"><title>Plain</title>
<link rel="icon" href="data:,"><script type="module" src="/quorumscope/quorum-scope.js"></script>
"#;

/// Puts a copy of the figure into the plain page, in a frame, and gives back how their styles differ.
const COMPARE: &str = "
    const figure = $('quorum-scope');
    const width = '600px';
    figure.style.setProperty('width', width);
    const frame = document.createElement('iframe');
    frame.src = '/plain.html';
    frame.style.cssText = 'position: fixed; inset: 0; width: 700px; height: 700px; border: 0; opacity: 0';
    document.body.append(frame);
    await new Promise(done => frame.onload = done);
    const plain = frame.contentDocument.importNode(figure, true);
    plain.removeAttribute('data-ready');
    plain.style.setProperty('width', width);
    plain.theme = figure.shadowRoot.querySelector('.scope').dataset.theme;
    frame.contentDocument.body.append(plain);
    await plain.ready;
    const all = one => [...one.shadowRoot.querySelectorAll('.run, .run *'), ...one.querySelectorAll('[slot=caption]')];
    const name = one => `${one.localName}.${one.getAttribute('class') ?? ''}`;
    const differences = () => {
        const [here, there] = [all(figure), all(plain)];
        if (here.length !== there.length) return [[here.length, there.length, 'elements']];
        return here.flatMap((one, place) => {
            const [mine, its] = [getComputedStyle(one), getComputedStyle(there[place])];
            // Custom properties pass into every shadow root, and do nothing there.
            return [...mine]
                .filter(property => !property.startsWith('--'))
                .filter(property => mine.getPropertyValue(property) !== its.getPropertyValue(property))
                .map(property => [name(one), property, mine.getPropertyValue(property), its.getPropertyValue(property)]);
        });
    };
    // What fades or is laid out anew has come to rest after a moment.
    let found = differences();
    for (let turn = 0; turn < 20 && found.length > 0; turn++) {
        await new Promise(done => setTimeout(done, 100));
        found = differences();
    }
    frame.remove();
    figure.style.removeProperty('width');
    return found.slice(0, 20);
";

/// The styles of a host do not change the figure, and those of the figure stay in it. Leaves a picture
/// of the light page.
#[track_caller]
pub(super) fn it_looks_as_everywhere(course: &Course, name: &str) {
    assert_eq!(
        course.execute(COMPARE, &[]),
        json!([]),
        "styles of the host"
    );
    let leaked = "[document.adoptedStyleSheets.length, $$('style').filter(one => one.textContent.includes('--quorum')).length]";
    assert_eq!(course.eval(leaked), json!([0, 0]));
    course.screenshot(&format!("host-{name}-light"));
}

/// What the figure is painted for.
fn scheme(course: &Course) -> Value {
    course.eval("$('quorum-scope >>> .scope').dataset.theme")
}

/// Where the host turns dark, the figure does. Leaves a picture of it.
#[track_caller]
pub(super) fn it_turns_dark_with_its_host(course: &Course, name: &str, turn: impl FnOnce()) {
    assert_eq!(scheme(course), "light");
    turn();
    course.wait_until("$('quorum-scope >>> .scope').dataset.theme === 'dark'");
    // Themes fade from one to the other.
    course.wait_for_transitions();
    course.screenshot(&format!("host-{name}-dark"));
}

/// Turns the reader's machine dark, which many hosts follow.
pub(super) fn darken(course: &Course) {
    course.show_on(Screen::DESKTOP, Scheme::Dark);
}
