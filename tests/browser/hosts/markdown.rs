//! Site generators that make pages of Markdown.

use super::looks::{darken, it_looks_as_everywhere, it_turns_dark_with_its_host};
use super::{
    Course, keys_stay_in_the_figure, the_link_crashes_the_leader, the_long_script_arrives_whole,
};
#[cfg(feature = "hosts")]
use mdbook_driver::MDBook;
use quorumscope_tests::browser::JupyterLab;
use serde_json::json;

#[cfg(feature = "hosts")]
#[test]
fn a_code_block_in_mdbook_is_a_living_figure() {
    let course = Course::new(|site| {
        site.write("book/book.toml", "[book]\ntitle = \"Consensus\"\n");
        site.write("book/theme/head.hbs", &site.recipe("mdBook"));
        let chapters = "- [Start](start.md)\n- [Elections](elections.md)\n- [Long](long.md)\n";
        site.write("book/src/SUMMARY.md", chapters);
        site.write("book/src/start.md", "# Start\n");
        site.write("book/src/elections.md", &site.page());
        site.write("book/src/long.md", &site.blocks("Plain HTML")[1]);
        let book = MDBook::load(site.path("book")).expect("the book is complete");
        book.build().expect("the book can be built");
    });
    course.visit("book/book/elections.html");
    it_looks_as_everywhere(&course, "mdbook");
    // Outside a figure, an arrow turns the page.
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
    the_long_script_arrives_whole(&course, "book/book/long.html");
    course.visit("book/book/elections.html");
    it_turns_dark_with_its_host(&course, "mdbook", || darken(&course));
}

const JEKYLL_LAYOUT: &str = r#"<!doctype html><html lang="en">
<head><meta charset="utf-8"><title>Consensus</title>RECIPE</head>
<body>{{ content }}</body></html>"#;

#[test]
fn a_code_block_in_jekyll_is_a_living_figure_and_a_link_partitions_it() {
    let course = Course::new(|site| {
        let recipe = site.blocks("Jekyll");
        let layout = JEKYLL_LAYOUT.replace("RECIPE", &recipe[0]);
        site.write("_layouts/default.html", &layout);
        let page = format!("---\nlayout: default\n---\n{}\n{}", site.page(), recipe[1]);
        site.write("elections.md", &page);
        site.write("bar.md", &page.replace("%7C", "|"));
        site.program("jekyll", &["build", "--quiet", "--safe"]);
    });
    course.visit("_site/elections.html");
    it_looks_as_everywhere(&course, "jekyll");
    the_link_crashes_the_leader(&course);
    // The recipe warns of this table.
    course.visit("_site/bar.html");
    course.see("body > table");
    course.visit("_site/elections.html");
    course.click("a[data-quorum='partition S1 | S2 S3']");
    for (link, cut) in [("S1-S2", "both"), ("S1-S3", "both"), ("S2-S3", "none")] {
        course.wait_until(&format!(
            "$('quorum-scope >>> [data-link={link}][data-cut={cut}]') !== null"
        ));
    }
}

const MKDOCS: &str = "
site_name: Consensus
site_url: ADDRESS/site/
theme:
  name: material
  font: false
  features: [navigation.instant]
  palette:
    - scheme: default
      toggle: { icon: material/brightness-7, name: Dark }
    - scheme: slate
      toggle: { icon: material/brightness-4, name: Light }
";

#[test]
fn a_code_block_in_mkdocs_material_is_a_living_figure_after_instant_navigation_too() {
    let course = Course::new(|site| {
        let settings = site.recipe("MkDocs Material");
        let begun = MKDOCS.replace("ADDRESS", site.address());
        site.write("mkdocs.yml", &(begun + &settings));
        site.write("docs/index.md", "# Start\n\n[Next](elections.md)\n");
        site.write("docs/elections.md", &site.page());
        site.write("docs/long.md", &site.blocks("Plain HTML")[1]);
        let program = "from mkdocs.__main__ import cli; cli()";
        site.python("mkdocs", "", program, &["build", "--quiet", "--strict"]);
    });
    course.open("site/index.html");
    course.execute("window.same = true", &[]);
    course.click("article a[href*=elections]");
    course.see_figures();
    assert_eq!(course.eval("window.same"), true, "the page was loaded anew");
    it_looks_as_everywhere(&course, "mkdocs-material");
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
    it_turns_dark_with_its_host(&course, "mkdocs-material", || {
        course.click("label[title=Dark]");
    });
    // There and back again.
    course.click("nav a[href$='/site/']");
    course.wait_until("!$('quorum-scope')");
    course.execute("history.back()", &[]);
    course.see_figures();
    the_link_crashes_the_leader(&course);
    the_long_script_arrives_whole(&course, "site/long/index.html");
}

#[test]
fn a_code_block_in_sphinx_is_a_living_figure() {
    let course = Course::new(|site| {
        let settings = site.recipe("Sphinx");
        site.write(
            "source/conf.py",
            &format!("project = \"Consensus\"\n{settings}"),
        );
        site.write(
            "source/index.md",
            "# Start\n\n```{toctree}\nelections\nlong\n```\n",
        );
        site.write("source/elections.md", &site.page());
        let long = &site.blocks("Plain HTML")[1];
        site.write("source/long.md", &format!("# Long\n\n{long}"));
        let program = "import sys; from sphinx.cmd.build import main; sys.exit(main())";
        // A warning is a failure: the recipe promises that there is none.
        let arguments = ["-q", "-W", "--keep-going", "source", "site"];
        site.python("sphinx", "", program, &arguments);
    });
    course.visit("site/elections.html");
    it_looks_as_everywhere(&course, "sphinx");
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
    the_long_script_arrives_whole(&course, "site/long.html");
}

#[test]
fn a_code_block_in_jupyter_book_is_a_living_figure() {
    let course = Course::new(|site| {
        let settings = site.recipe("Jupyter Book 1");
        site.write("book/_config.yml", &format!("title: Consensus\n{settings}"));
        let contents = "format: jb-book\nroot: index\nchapters:\n  - file: elections\n";
        site.write("book/_toc.yml", contents);
        site.write("book/index.md", "# Start\n");
        site.write("book/elections.md", &site.page());
        let program = "from jupyter_book.cli.main import main; main()";
        site.python("jupyter-book", "", program, &["build", "--quiet", "book"]);
    });
    course.visit("book/_build/html/elections.html");
    it_looks_as_everywhere(&course, "jupyter-book");
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
    course.visit("book/_build/html/elections.html");
    it_turns_dark_with_its_host(&course, "jupyter-book", || darken(&course));
}

#[test]
fn a_code_block_in_vitepress_is_a_living_figure_and_the_text_after_it_stays() {
    let course = Course::new(|site| {
        site.write(".vitepress/config.mjs", &site.recipe("VitePress"));
        site.write("index.md", "# Start\n\n[Next](elections.md)\n");
        site.write(
            "elections.md",
            &(site.page() + "\n[Last paragraph](index.md)\n"),
        );
        site.link("", "node_modules");
        site.node(
            "vitepress/bin/vitepress.js",
            &["build", "--base", "/site/", "--outDir", "site"],
        );
    });
    course.visit("site/elections.html");
    course.wait_until("$('#app').__vue_app__ !== undefined");
    assert!(course.text("main").contains("Last paragraph"));
    it_looks_as_everywhere(&course, "vitepress");
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
    course.click("main p:last-child a");
    course.wait_until("!$('quorum-scope')");
    course.click("main a[href*=elections]");
    course.see_figures();
    assert_eq!(course.eval("$$('quorum-scope').length"), 1);
    it_turns_dark_with_its_host(&course, "vitepress", || darken(&course));
}

const DOCUSAURUS: &str = r#"export default {
  title: "Consensus",
  url: "https://course.example",
  baseUrl: "/build/",
  plugins: [["@docusaurus/plugin-content-docs", { routeBasePath: "/" }]],
  themes: ["@docusaurus/theme-classic"],
  themeConfig: { colorMode: { respectPrefersColorScheme: true } },
  RECIPE
};"#;

#[test]
fn a_code_block_in_docusaurus_is_one_living_figure_on_every_visit() {
    let course = Course::new(|site| {
        let settings = DOCUSAURUS.replace("RECIPE", &site.recipe("Docusaurus"));
        site.write("docusaurus.config.js", &settings);
        site.write("package.json", "{}");
        site.write("docs/index.md", "# Start\n\n[Next](elections.md)\n");
        site.write("docs/elections.md", &(site.page() + "\n[Back](index.md)\n"));
        site.link("", "node_modules");
        site.node(
            "@docusaurus/core/bin/docusaurus.mjs",
            &["build", "--no-minify"],
        );
    });
    course.visit("build/elections/");
    assert_eq!(course.eval("$$('quorum-scope').length"), 1);
    // React logs an error if the page has changed before its hydration.
    let mut errors = course.errors();
    errors.retain(|error| !error.contains("favicon"));
    assert!(errors.is_empty(), "{errors:#?}");
    it_looks_as_everywhere(&course, "docusaurus");
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
    course.click(".markdown p:last-child a");
    course.wait_until("!$('quorum-scope')");
    course.click(".markdown a[href*=elections]");
    course.see_figures();
    it_turns_dark_with_its_host(&course, "docusaurus", || darken(&course));
    assert_eq!(course.eval("$$('quorum-scope').length"), 1);
    the_link_crashes_the_leader(&course);
}

#[test]
fn a_code_block_in_an_exported_notebook_is_a_living_figure() {
    let course = Course::new(|site| {
        let recipe = site.blocks("Jupyter notebooks");
        for (name, text) in [
            ("elections", &site.page()),
            ("long", &site.blocks("Plain HTML")[1]),
        ] {
            let cells = [text, &recipe[0]]
                .map(|source| json!({ "cell_type": "markdown", "metadata": {}, "source": source }));
            let notebook =
                json!({ "nbformat": 4, "nbformat_minor": 4, "metadata": {}, "cells": cells });
            site.write(&format!("{name}.ipynb"), &notebook.to_string());
        }
        let mut arguments: Vec<_> = recipe[1].split_whitespace().skip(2).collect();
        // The page would otherwise load these two libraries from the internet.
        arguments.extend([
            "long.ipynb",
            "--HTMLExporter.require_js_url=data:,",
            "--HTMLExporter.mathjax_url=data:,",
        ]);
        // The templates lie with the packages, where Jupyter does not look for them.
        let program = "import os; os.environ['JUPYTER_PATH'] = os.environ['PYTHONPATH'] + '/share/jupyter'; \
                       from nbconvert.nbconvertapp import main; main()";
        site.python("nbconvert", "", program, &arguments);
    });
    course.visit("elections.html");
    it_looks_as_everywhere(&course, "nbconvert");
    keys_stay_in_the_figure(&course);
    the_link_crashes_the_leader(&course);
    the_long_script_arrives_whole(&course, "long.html");
}

#[test]
fn an_html_cell_in_jupyterlab_is_a_living_figure_each_time_it_runs() {
    let course = Course::new(|site| {
        let cell = json!({
            "cell_type": "code", "metadata": {}, "execution_count": null, "outputs": [],
            "source": site.recipe("JupyterLab"),
        });
        let notebook = json!({
            "nbformat": 4, "nbformat_minor": 4, "cells": [cell],
            "metadata": { "kernelspec": { "name": "python3", "display_name": "Python 3" } },
        });
        site.write("elections.ipynb", &notebook.to_string());
    });
    let lab = JupyterLab::start(&course.path(""));
    // The whole cell fits, so no click has to wait for scrolling.
    course.resize(1280, 1200);
    course.open(&lab.address_of("elections.ipynb"));
    course.wait_until("$('#jp-main-statusbar')?.textContent.includes('(ipykernel) | Idle')");
    course.wait_until("!$('#jupyterlab-splash')");
    for count in 1..=2 {
        course.click(".jp-CodeCell .cm-content");
        course.press("Control+Enter");
        course.wait_until(&format!(
            "$('.jp-InputPrompt').textContent === '[{count}]:'"
        ));
        course.see_figures();
        assert_eq!(course.eval("$$('quorum-scope').length"), 1);
        the_link_crashes_the_leader(&course);
    }
    // An open editor would log an error when its server stops.
    course.eval(
        "void addEventListener('beforeunload', event => event.stopImmediatePropagation(), true)",
    );
    course.open("about:blank");
    // The notebook has another origin than the built folder, so the loader's first attempt is refused.
    let mut errors = course.errors();
    errors.retain(|error| {
        error.contains("quorum") && !error.contains("CORS") && !error.contains("ERR_FAILED")
    });
    assert!(errors.is_empty(), "{errors:#?}");
}
