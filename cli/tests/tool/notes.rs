//! Folders of notes that were written for GitHub, Jekyll, Obsidian or Quarto.

use std::fs;
use std::path::{Path, PathBuf};

use crate::course::{FIGURE, chapter, folder, placed};
use crate::own_course::{built, tool};

/// A written site, and what its build has said.
struct Site(PathBuf, String);

impl Site {
    #[track_caller]
    fn new(name: &str, files: &[(&str, &str)], code: i32) -> Self {
        let folder = folder(&format!("notes-{name}"), files);
        Self(folder.join("site"), built(&folder, code))
    }

    #[track_caller]
    fn of_case(name: &str) -> Self {
        let case = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("../tests/data/authors")
            .join(name);
        let files = quorumscope_folder::read_dir(case)
            .unwrap()
            .map(Result::unwrap);
        let files: Vec<_> = files
            .map(|file| (file.file_name(), fs::read_to_string(file.path()).unwrap()))
            .collect();
        let files: Vec<_> = files
            .iter()
            .map(|(name, text)| (name.to_str().unwrap(), &**text))
            .collect();
        Self::new(name, &files, 0)
    }

    fn page(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).unwrap_or_else(|_| panic!("no {name}: {}", self.1))
    }

    /// Asserts that a page has these parts, in this order.
    #[track_caller]
    fn has(&self, name: &str, parts: &[&str]) -> &Self {
        let page = self.page(name);
        parts.iter().fold(&*page, |rest, part| {
            rest.split_once(part)
                .unwrap_or_else(|| panic!("{part} in {rest}"))
                .1
        });
        self
    }

    #[track_caller]
    fn says(&self, parts: &[&str]) -> &Self {
        for part in parts {
            assert!(self.1.contains(part), "{part} in {}", self.1);
        }
        self
    }

    /// Asserts that neither a page nor the search has this text.
    #[track_caller]
    fn lacks(&self, text: &str) {
        for file in quorumscope_site::files_below(&self.0) {
            assert!(!self.page(&file).contains(text), "{text} in {file}");
        }
    }
}

#[test]
fn the_folders_that_lecturers_tried_are_built() {
    Site::of_case("dropped-chapter").has("locks.html", &["<h1>Locks"]);
    Site::of_case("order").has("Lecture 2.html", &["Next: Later"]);
    Site::of_case("dialects")
        .has(
            "notes.html",
            &[
                "\"more.html\">the next note</a>",
                "\"callout note\"><p>Note</p>",
            ],
        )
        .says(&["1-notes.md:13: warning: this `mermaid` block stays code"]);
    Site::of_case("glossary").lacks("<dfn");
    Site::of_case("draft")
        .says(&["2-solutions.md: note: this chapter gets no page, because its front matter says `published: false`"])
        .lacks("solutions.html");
    Site::of_case("no-head")
        .has(
            "rye.html",
            &["1 of 2 · 1 minute<", "<h1>About rye", "Next: About spelt"],
        )
        .lacks("About rye</h2>");
    Site::of_case("language").has("notes.html", &["<html lang=\"de\">"]);
}

#[test]
fn subfolders_are_parts_and_their_paths_lead_to_the_site() {
    let text = "[on](<../week 10/README.md#top>) [home][h] [gone](x.md) ![](img/a.png) <img src=img/a.png>\n\n[h]: ../README.md\n\n```quorumscope\nsrc run.scope\n```";
    let files = [
        ("README.md", "# Baking"),
        ("week 2/3.10-late.markdown", "# Baking"),
        ("week 2/3.9-early.md", text),
        ("week 2/3-first.md", "# Baking"),
        ("week 2/key.md", "---\ndraft: true\n---\nSECRET"),
        ("week 2/_key.md", "SECRET"),
        ("week 2/key.txt", "SECRET"),
        ("week 2/img/a.png", "pixels"),
        ("week 2/run.scope", "servers 3"),
        ("week 10/README.md", "# Top"),
    ];
    Site::new("folders", &files, 0)
        .has(
            "index.html",
            &[
                "<title>Baking",
                "<h3>week 2",
                "3-first",
                "3.9-early",
                "3.10-late",
                ">Top<",
            ],
        )
        .has(
            "week 2-early.html",
            &[
                "week%2010.html#top",
                "index.html\">home</a> gone ",
                "week%202/img/a.png",
                "week%202/img/a.png",
                "servers 3",
            ],
        )
        .has("week 2/img/a.png", &["pixels"])
        .says(&[
            "key.md: note: this chapter gets no page, because its front matter says `draft: true`",
            "early.md:1: warning: this link becomes plain text",
        ])
        .lacks("SECRET");
}

#[test]
fn a_course_of_an_earlier_release_keeps_its_addresses_and_its_secrets() {
    let (public, private) = (chapter("Open", ""), chapter("SECRET", ""));
    let mut files = vec![
        ("7.1-locks.md", &*public),
        ("7.2-votes.md", &public),
        ("8-votes.md", &public),
        ("keys/1.md", &private),
        ("keys.qmd", "SECRET"),
        ("README.md", "SECRET"),
    ];
    Site::new("flat", &files, 0)
        .has(
            "locks.html",
            &["data-chapter=\".1-locks\"", "href=\"7.2-votes.html\""],
        )
        .has(".1-locks.html", &["href=\"locks.html\""])
        .has("votes.html", &["3 of 3"])
        .says(&["1.md: note: this chapter gets no page", "keys.qmd: note"])
        .lacks("SECRET");
    files.push(("_chapters.txt", "locks\nkeys/"));
    Site::new("flat", &files, 0)
        .has("locks.html", &["Next: SECRET"])
        .lacks("<h1>Open");
}

#[test]
fn a_file_without_a_head_publishes_no_other_file() {
    let public = chapter("Open", "");
    let mut files = vec![
        ("1-open.md", &*public),
        ("extra.md", "More"),
        ("next.md", "---\ndraft: true\n---\nSECRET"),
        ("LICENSE.md", "SECRET"),
        ("solutions/exam.md", "SECRET"),
        ("README.md", "SECRET"),
    ];
    Site::new("joined", &files, 0)
        .has("extra.html", &["More"])
        .lacks("SECRET");
    files[0] = ("_chapters.txt", "extra");
    Site::new("joined", &files, 0).lacks("SECRET");
    files[0] = ("_chapters.txt", "README.md\nextra");
    Site::new("joined", &files, 0).has("index.html", &["SECRET"]);
}

#[test]
fn markdown_beside_html_is_read_or_named() {
    let text = "---\nlayout: page\n---\n<figure>\n</figure>\n*Rye*\n\n<dl>\n<dt>[Oats](a.md)</dt>\n</dl>\n\n**Spelt: **old\n\n<pre>a[0](b)</pre>\n\n***Barley***";
    let site = Site::new("html", &[("a.md", text)], 0);
    site.has("a.html", &["<em>Rye"])
        .says(&[":9: warning: this Markdown", ":12: warning: these `**`"]);
    assert!(!site.1.contains("See also"), "{}", site.1);
}

#[test]
fn the_syntax_of_each_site_is_shown_and_ordinary_text_stays() {
    let github = [
        (
            "## An end\n[a](#An-End) [b](b.md#Two%20words)",
            "#an-end\">a</a> <a href=\"b.html#two-words",
        ),
        (
            "At https://example.org/a_b_c.",
            "href=\"https://example.org/a_b_c\"",
        ),
        (r"A$\mbox{or}$B", "<mtext>or"),
        ("- [x] done", "checked"),
        (
            r"\(x\) and \(see below\) \[1\]",
            "<mi>x</mi></math> and (see below) [1]",
        ),
        ("$$\na\n- b\n$$", "<mi>b</mi></math>"),
        ("```math\nc\n```", "<mi>c</mi></math>"),
        (
            "[[1]](b.md) [[1, 2]] `[[b]] {{ x }}` a == b == c",
            "\"b.html\">[1]</a> [[1, 2]] <code>[[b]] {{ x }}</code> a == b == c",
        ),
    ];
    let jekyll = [
        (
            "---\nlayout: page\n---\n* SECRET\n{:toc}\n\nSo $$n$$ is{: .red} odd",
            "So <math><mi>n</mi></math> is odd",
        ),
        (
            "![]({{ site.baseurl }}/img/a.png) ![]({{ '/img/a.png' | relative_url }})",
            "\"img/a.png\" alt=\"\" /> <img src=\"img/a.png\"",
        ),
        (
            "[one]({% link b.md %}) [two](/base/b/)",
            "\"b.html\">one</a> <a href=\"b.html\">two",
        ),
        (
            "{% comment %}SECRET{% endcomment %}{% raw %}{{ x }}{% endraw %}",
            "<p>{{ x }}</p>",
        ),
        (
            "{% highlight c %}\n*p*\n{% endhighlight %}",
            "language-c\">*p*",
        ),
    ];
    let obsidian = [
        (
            "![[a.png|200]]",
            "src=\"img/a.png\" alt=\"\" style=\"width: 200px\"",
        ),
        ("[[B#Two words]]", "b.html#two-words\">B › Two words"),
        ("|a|\n|-|\n|[[b\\|cell]]|", "\"b.html\">cell</a></td>"),
        (
            "> [!faq]- Why *so*?\n> Because.",
            "<summary>Why <em>so</em>?</summary>",
        ),
        (
            "==hot==%%SECRET%%\nnext ^abc",
            "<mark>hot</mark><br />\nnext <span id=\"abc\">",
        ),
    ];
    let quarto = [
        (
            "Text\n\n# One {.unnumbered}\n\n# 2. Two\n[up](#two)",
            "<h2 id=\"one\">One</h2>",
        ),
        (
            "::: {.callout-tip}\n## A < B\n*Hot*\n:::",
            "tip\"><p>A &lt; B</p>\n<p><em>Hot</em></p>\n<!----></div>",
        ),
        (
            "![Map](img/a.png){width=50%} [small]{.smallcaps}",
            "width: 50%\"></span> small",
        ),
    ];
    for (file, cases) in [
        ("a.md", &github[..]),
        ("a.md", &jekyll),
        ("a.md", &obsidian),
        ("a.qmd", &quarto),
    ] {
        let (written, shown): (Vec<_>, Vec<_>) = cases.iter().copied().unzip();
        let site = Site::new(
            "syntax",
            &[
                (file, &written.join("\n\n")),
                ("b.md", "## Two words"),
                ("img/a.png", ""),
            ],
            0,
        );
        site.has("a.html", &shown).lacks("SECRET");
        assert!(!site.1.contains("warning"), "{}", site.1);
    }
}

#[test]
fn all_that_stays_raw_is_named_with_its_line_in_the_file() {
    let text = "$$\nx\n$$\n{% include a.html %}\n{{< var b >}}\n[[Nowhere]]\nSee @fig-a.\n![](gone.png)\n```{r}\n#| echo: false\nSECRET\n```\n{% for a in b %}{% for c in a %}{% endfor %}SECRET{% endfor %}\n{% include n.html note='Aside' %}";
    Site::new("raw", &[("a.qmd", text)], 0)
        .has("a.html", &[">Aside</small>"])
        .says(&[
            ":13: warning: this loop",
            ":14: warning: this include",
            ":4: warning: this template tag",
            "also line 5.",
            ":6: warning: this wiki link",
            ":7: warning: this citation",
            ":8:1: warning: There is no file",
            ":9: warning: this cell",
        ])
        .lacks("SECRET");
    let wrong = format!("$$\nx\n$$\n{}", FIGURE.replace("servers", "severs"));
    Site::new("raw", &[("a.md", &wrong)], 1).says(&["a.md:8:1: "]);
}

#[test]
fn the_settings_of_another_site_choose_and_order_its_pages() {
    let files = [
        (
            "_config.yml",
            "collections:\n  talks:\n    output: true\nexclude: [keys]",
        ),
        (
            "_quarto.yml",
            "book:\n  chapters:\n    - z.qmd\n    - y.qmd",
        ),
        ("y.qmd", ""),
        ("z.qmd", ""),
        ("_talks/a.md", "---\nnav_order: 10\n---"),
        ("_talks/b.md", "---\nnav_order: 9\n---"),
        ("keys/a.md", "SECRET"),
        ("_drafts/a.md", "SECRET"),
    ];
    Site::new("settings", &files, 0)
        .has(
            "index.html",
            &["<h3>", "z.html", "y.html", "talks-b.html", "talks-a.html"],
        )
        .lacks("SECRET");
}

#[test]
fn all_mistakes_that_stop_a_build_come_at_once() {
    let files = [
        ("a.md", &*placed("A", "needs: x1, x2\ncover: x3", "")),
        ("b.md", "---\nminutes: x4\n---"),
        ("c.md", "---\nhand-in: x5\n---"),
        ("d.md", "---\nhand-in: x6\n---"),
        ("_chapters.txt", "x7\na\nb\nc\nd"),
        ("_routes.txt", "r | R | x8\ns | S | x9"),
    ];
    let site = Site::new("mistakes", &files, 2);
    for number in 1..=9 {
        site.says(&[&format!("`x{number}`")]);
    }
}

#[test]
fn the_glossary_explains_only_its_own_senses_and_can_be_switched() {
    let text =
        format!("It is O(log N) in terms of hops. The <dfn>log</dfn> has a zxid.\n\n{FIGURE}");
    let files = [
        ("a.md", &*chapter("A", &text)),
        ("b.md", &placed("B", "glossary: false", &text)),
        ("c.md", "---\nglossary: true\n---\nA znode"),
    ];
    Site::new("senses", &files, 0)
        .has(
            "a.html",
            &["O(log N) in terms of hops.", "\">log</dfn>", "zxid</dfn>"],
        )
        .has("b.html", &["The <dfn>log</dfn> has a zxid."])
        .has("c.html", &["znode</dfn>"]);
}

const NOTES: [(&str, &str); 5] = [
    ("README.md", "# Systems"),
    ("week1/1-clocks.md", "# Lamport\n\n![](clocks.png)"),
    ("week1/clocks.png", "pixels"),
    ("week2/1-elections.md", "# Elections"),
    ("week2/_solutions.md", "SECRET"),
];

/// The text for `_chapters.txt` that a command has printed.
fn printed_list(said: &str) -> String {
    let lines = said.split_inclusive('\n');
    lines.filter(|line| line.trim().starts_with("- ")).collect()
}

#[test]
fn the_guides_notes_are_listed_and_keep_their_pages_beside_its_homework() {
    let guide = include_str!("../../../docs/teaching/notes.md");
    let block = |start| {
        guide
            .split_once(start)
            .unwrap()
            .1
            .split_once("```")
            .unwrap()
            .0
    };
    let site = Site::new("guide", &NOTES, 0);
    let list = block("…\n").replace("notes/", "lectures/") + "The site is in";
    assert!(site.1.replace('\\', "/").contains(&list), "{}", site.1);
    let files = [&NOTES[..], &[("homework.md", block("```markdown\n"))]].concat();
    Site::new("guide", &files, 0)
        .has("homework.html", &["data-questions=\"1\""])
        .has("week1-clocks.html", &["Lamport"])
        .lacks("SECRET");
}

#[test]
fn homework_that_hides_notes_gets_a_warning_and_the_printed_list_brings_them_back() {
    let homework = placed("Sheet", "hand-in: true\nfrom: [elections#three]", "");
    let mut files = NOTES.to_vec();
    files.extend([
        ("homework.md", &*homework),
        ("week2/next.md", "---\ndraft: true\n---\nSECRET"),
        ("week2/keys.md", "SECRET"),
        ("_config.yml", "exclude: [week2/keys.md]"),
    ]);
    let site = Site::new("homework", &files, 0);
    site.says(&["homework.md:1: warning: 3 files, such as week1/1-clocks.md, get no page"])
        .has("homework.html", &["Sheet"])
        .lacks("Lamport");
    let list = printed_list(&site.1);
    files.push(("_chapters.txt", &list));
    Site::new("homework", &files, 0)
        .has("index.html", &["Systems", "Sheet", "Lamport", "Elections"])
        .lacks("SECRET");
    let files = [("homework.md", &*homework), ("README.md", "SECRET")];
    Site::new("homework", &files, 0).lacks("SECRET");
}

#[test]
fn a_chapter_that_is_written_into_notes_says_which_pages_it_takes_away() {
    let files = [&NOTES[..], &[("solutions.md", "42")]].concat();
    let folder = folder("notes-written-out", &files);
    built(&folder, 0);
    let (said, _) = tool(&folder, "chapter writes --output lectures");
    Site(folder.join("site"), built(&folder, 0)).says(&[
        "writes.md:1: warning: 3 files",
        "week1-clocks.html, which no longer belongs to the site",
        "solutions.md:1: warning: this file does not have a chapter's front matter, but it is published",
    ]);
    fs::write(folder.join("lectures/_chapters.txt"), printed_list(&said)).unwrap();
    let said = built(&folder, 0);
    assert!(
        said.contains("  week1-clocks.html  ") && !said.contains("warning"),
        "{said}"
    );
}

#[test]
fn pages_follow_the_nav_of_mkdocs_across_their_folders() {
    let nav = "format: !!python/name:a.b\nextra: {nav: [a.md]}\nnav:\n  # - a.md\n  - One: z/b.md\n  - More:\n    - './y.md'\n    - Three: z/a.md\n  - https://example.org/\n";
    for (settings, docs_dir, prefix) in [
        ("mkdocs.yml", "", "docs/"),
        ("mkdocs.yml", "", ""),
        ("mkdocs.yaml", "docs_dir: ./text/", "text/"),
        ("../mkdocs.yml", "docs_dir: lectures", ""),
    ] {
        let paths = ["z/b.md", "y.md", "z/a.md", "a.md"].map(|path| format!("{prefix}{path}"));
        let texts = ["# One", "# Two", "# Three", "# Unlisted"];
        let mut files: Vec<_> = paths.iter().map(String::as_str).zip(texts).collect();
        let yaml = format!("{nav}{docs_dir}");
        files.push((settings, &yaml));
        Site::new("mkdocs", &files, 0).has("search-index.js", &["One", "Two", "Three", "Unlisted"]);
    }
    Site::new("mkdocs", &[("a.md", ""), ("mkdocs.yml", "a: b\nnav: ]")], 2)
        .says(&["mkdocs.yml:2: this is not valid YAML"]);
}

#[test]
fn a_rebuild_removes_the_pages_and_files_that_are_now_excluded() {
    let files = [
        ("week1.md", "[Key](solutions/key.pdf)"),
        ("solutions/sheet1.md", "SECRET"),
        ("solutions/key.pdf", "SECRET"),
    ];
    let folder = folder("notes-excluded-later", &files);
    Site(folder.join("site"), built(&folder, 0)).has("solutions/key.pdf", &["SECRET"]);
    fs::write(
        folder.join("lectures/mkdocs.yml"),
        "exclude_docs: solutions/",
    )
    .unwrap();
    Site(folder.join("site"), built(&folder, 0))
        .says(&["solutions-sheet1.html, which no longer belongs to the site"])
        .has("week1.html", &["<p>Key</p>"])
        .lacks("SECRET");
}

#[test]
fn a_number_with_an_underscore_gives_a_plain_address_beside_the_released_one() {
    let sheet = "---\nhand-in: true\nfrom: [elections#three]\n---";
    let files = [
        ("01_elections.md", "# Mine"),
        ("02_sheet.md", sheet),
        ("03_logs.md", "# Numbered"),
        ("logs/index.md", "# Folder"),
        ("08_queues.md", "# Queues\n\n## Order"),
        (
            "links.md",
            "[a](_queues.html#order) [b](queues.html) [c](08_queues.md)",
        ),
    ];
    let site = Site::new("underscore", &files, 0);
    for page in ["queues.html", "sheet.html", "elections.html"] {
        assert_eq!(site.page(page), site.page(&format!("_{page}")));
    }
    // Progress and hand-ins are stored under the released names.
    site.has("queues.html", &["data-chapter=\"_queues\""])
        .has("sheet.html", &["data-assignment=\"_sheet\""])
        .has("logs.html", &["<h1>Folder"])
        .has("_logs.html", &["<h1>Numbered"])
        .has(
            "links.html",
            &[
                "\"queues.html#order\">a",
                "\"queues.html\">b",
                "\"queues.html\">c",
            ],
        );
}
