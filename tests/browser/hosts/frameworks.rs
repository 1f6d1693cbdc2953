//! React and Vue. Both assign a property where an element has one, and set an attribute elsewhere.

use super::Course;
use serde_json::json;

/// Loads React without a bundler: its packages are modules of Node.js, each a function of `require`.
const REACT: &str = "
    const modules = {};
    const files = {
        react: 'react/cjs/react.production.js',
        scheduler: 'scheduler/cjs/scheduler.production.js',
        'react-dom': 'react-dom/cjs/react-dom.production.js',
        'react-dom/client': 'react-dom/cjs/react-dom-client.production.js',
    };
    for (const [name, file] of Object.entries(files)) {
        const text = await (await fetch(file)).text();
        const module = { exports: {} };
        new Function('module', 'exports', 'require', text)(module, module.exports, name => modules[name]);
        modules[name] = module.exports;
    }
    const { createElement } = modules.react;
    const root = modules['react-dom/client'].createRoot($('#app'));
    window.draw = properties => root.render(createElement('quorum-scope', properties));
";

const VUE: &str = "
    const app = Vue.createApp({
        data: () => ({ properties: {} }),
        template: '<quorum-scope v-bind=\"properties\"></quorum-scope>',
    });
    app.config.compilerOptions.isCustomElement = name => name === 'quorum-scope';
    const page = app.mount('#app');
    window.draw = properties => page.properties = properties;
";

fn page(libraries: &[&str], head: &str) -> Course {
    let course = Course::new(|site| {
        for library in libraries {
            site.link(library, library);
        }
        let text = format!(
            r#"<!doctype html><html lang="en"><meta charset="utf-8"><title>App</title>
<link rel="icon" href="data:,"><script type="module" src="/quorumscope/quorum-scope.js"></script>
{head}<div id="app"></div>"#
        );
        site.write("app.html", &text);
    });
    course.open("app.html");
    // What is defined already has properties; that is what this is about.
    course.eval("await customElements.whenDefined('quorum-scope')");
    course
}

/// Every setting takes effect when it is assigned, and when it is assigned anew.
#[track_caller]
fn properties_are_settings(course: &Course) {
    course.execute(
        "draw({ show: 'ring', servers: 3, 'election-timeout': '200ms..400ms', height: 300, autoplay: false, caption: 'One' })",
        &[],
    );
    course.see_figures();
    let shown = "[figure.view().servers.length, figure.playing, figure.getAttribute('election-timeout'), figure.hasAttribute('autoplay')]";
    assert_eq!(
        course.figure(shown),
        json!([3, false, "200ms..400ms", false])
    );
    course.execute(
        "draw({ show: 'ring log', servers: 5, height: 420, autoplay: false, caption: 'Two' })",
        &[],
    );
    course.wait_until("$('quorum-scope').view().servers.length === 5");
    course.see("quorum-scope >>> .room-logs");
    course.wait_until("$('quorum-scope >>> .caption').textContent.includes('Two')");
    assert_eq!(
        course.figure("figure.hasAttribute('election-timeout')"),
        false
    );
    let functions = "['run', 'act', 'light', 'view', 'play', 'pause', 'seek', 'advance', 'load'].every(name => typeof figure[name] === 'function')";
    assert_eq!(course.figure(functions), true);
}

#[test]
fn react_sets_a_figure_by_its_properties() {
    let course = page(&["react", "react-dom", "scheduler"], "");
    course.execute(REACT, &[]);
    properties_are_settings(&course);
}

#[test]
fn vue_sets_a_figure_by_its_properties() {
    let head = "<script src=\"vue/dist/vue.global.prod.js\"></script>";
    let course = page(&["vue"], head);
    course.execute(VUE, &[]);
    properties_are_settings(&course);
}

#[test]
fn no_attribute_clashes_with_a_member_of_the_element() {
    let course = page(&[], "");
    let clashes = course.execute(
        "const element = customElements.get('quorum-scope');
         return element.observedAttributes.filter(name => {
             const own = Object.getOwnPropertyDescriptor(element.prototype, name);
             return name in HTMLElement.prototype || typeof own?.set !== 'function';
         });",
        &[],
    );
    assert_eq!(clashes, json!([]));
    let load = course.execute(
        "const element = document.createElement('quorum-scope');
         element.load = 300;
         return [element.getAttribute('load'), typeof element.load];",
        &[],
    );
    assert_eq!(load, json!(["300", "function"]));
}
