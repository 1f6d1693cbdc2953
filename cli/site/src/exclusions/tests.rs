//! Each case is a folder. A file that has the word SECRET must stay out of its site, and one with PUBLIC must be in it.

use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::Contents;

/// Builds the subfolder `course` of a folder with these files. Returns the site's text and the remarks, or the error.
fn build(course: &str, files: &[(&str, &str)]) -> Result<(String, String), String> {
    static COUNT: AtomicUsize = AtomicUsize::new(0);
    let number = COUNT.fetch_add(1, Ordering::Relaxed);
    let root = std::env::temp_dir().join(format!("exclusions-{}-{number}", std::process::id()));
    let bytes = |(path, text): &(&str, &str)| ((*path).to_owned(), text.as_bytes().to_vec());
    crate::write(&files.iter().map(bytes).collect(), &root).unwrap();
    let read = |path: &Path| fs::read_to_string(path).map_err(|error| error.to_string());
    let built = Contents::read_all(&root.join(course), &read, &[]).and_then(|contents| {
        let site = contents.build(&read, &|_| Ok(Vec::new()))?;
        let texts = site.values().map(|file| String::from_utf8_lossy(file));
        Ok((texts.collect(), contents.remarks.join("\n")))
    });
    fs::remove_dir_all(root).unwrap();
    built.map_err(|error| format!("{error:#}"))
}

/// Asserts which of the files in `private` and `public` a site has, and returns the remarks. A page links to each file
/// that is no Markdown. Both lists have spaces between their paths, which count from `course`.
#[track_caller]
fn assert_site(course: &str, others: &[(&str, &str)], private: &str, public: &str) -> String {
    let (private, public) = (private.split_whitespace(), public.split_whitespace());
    let paths = private.clone().chain(public.clone());
    let attached = paths.filter(|path| crate::folder::markdown_stem(path).is_none());
    let links: Vec<_> = attached.map(|path| format!("[file](/{path})")).collect();
    let mut files: Vec<_> = private.map(|path| (path, "SECRET".to_owned())).collect();
    for (number, path) in public.clone().enumerate() {
        files.push((path, format!("PUBLIC{number}. {}", links.join(" "))));
    }
    let files: Vec<_> = (files.into_iter())
        .map(|(path, text)| (format!("{course}/{path}"), text))
        .collect();
    let files = files
        .iter()
        .map(|(path, text)| (path.trim_start_matches('/'), &**text));
    let files: Vec<_> = files.chain(others.iter().copied()).collect();
    let (site, remarks) = build(course, &files).unwrap();
    assert!(!site.contains("SECRET"), "{others:?}\n{remarks}");
    for (number, path) in public.enumerate() {
        assert!(
            site.contains(&format!("PUBLIC{number}.")),
            "{path}: {remarks}"
        );
    }
    let wanted = others.iter().any(|(_, text)| text.contains("WANTED"));
    assert_eq!(site.contains("WANTED"), wanted, "{remarks}");
    remarks
}

const MKDOCS: &str = "site_name: X
exclude_docs: |
  # Solutions
  solutions/
  !/solutions/first.md
  *.key.*
  !week/
  /top.md
  \\#1.md
draft_docs: |
  exam.md
  sheet[^1].md
";

#[test]
fn mkdocs_excludes_the_same_files_from_whichever_folder_is_built() {
    let private = "solutions/a.md solutions/a.pdf week/solutions/a.md week/a.key.md a.key.pdf top.md #1.md exam.md week/exam.md sheet2.md templates/a.md .hidden/a.pdf";
    let public =
        "a.md solutions/first.md solutions.md week/top.md week/templates/a.md sheet1.md a.pdf";
    let remarks = assert_site("docs", &[("mkdocs.yml", MKDOCS)], private, public);
    assert!(remarks.contains("mkdocs.yml:12 excludes it"));
    assert!(remarks.contains("a.md:1: warning: `a.key.pdf` is not published, because "));
    let (private, public) = ("docs/exam.md docs/solutions/a.pdf keys/a.md", "docs/a.md");
    assert_site("", &[("mkdocs.yml", MKDOCS)], private, public);
    assert_site("docs/week", &[("mkdocs.yml", MKDOCS)], "exam.md", "top.md");
    assert_site(
        "",
        &[("sub/mkdocs.yaml", MKDOCS)],
        "sub/docs/exam.md",
        "exam.md",
    );
    let beside = [("mkdocs.yml", MKDOCS), ("docs/a.md", "")];
    assert_site("lectures", &beside, "", "exam.md");
}

#[test]
fn mkdocs_inherits_exclusions_and_has_plugins_for_them() {
    let files = [
        (
            "mkdocs.yml",
            "INHERIT: base/one.yml\ndraft_docs: b.md\nx: !!python/name:a.b",
        ),
        (
            "base/one.yml",
            "INHERIT: two.yml\ndraft_docs: a.md\nplugins: [search, exclude-search]",
        ),
        (
            "base/two.yml",
            "x: &x {exclude_docs: c.md}\n<<: *x\nplugins:\n  exclude: {glob: 'k*.md'}",
        ),
    ];
    assert_site("docs", &files, "b.md c.md keys/a.md", "a.md");
}

#[test]
fn mkdocs_excludes_through_a_group_of_plugins_and_from_a_folder_of_settings() {
    let group = "plugins: [{group: {plugins: [{exclude: {glob: b.md}}]}}]";
    assert_site("docs", &[("mkdocs.yml", group)], "b.md", "a.md");
    let settings = [(
        "config/mkdocs.yaml",
        "docs_dir: ../docs\nexclude_docs: keys/**/",
    )];
    assert_site("", &settings, "docs/keys/a.md", "docs/a.md");
}

#[test]
fn jekyll_skips_special_names_and_unpublished_html() {
    let settings = "defaults: [{scope: {path: keys}, values: {published: false}}]";
    let files = [
        ("_config.yml", settings),
        ("links.md", "[b](b.html) [c](keys/c.html) [d](d.html)"),
        ("b.html", "---\npublished: false\n---\nSECRET"),
        ("keys/c.html", "---\ntitle: C\n---\nSECRET"),
        ("d.html", "---\ntitle: D\n---\nWANTED"),
    ];
    assert_site("", &files, "#c.md ~old/c.md c.txt~ old~/c.md", "a.md");
}

#[test]
fn jekyll_excludes_by_pattern_and_by_beginning_unless_it_includes() {
    let settings = "exclude: [\n  \"*-solution.md\", solutions/*,\n  ./exam, keys/, README.md, kept.md\n]\ninclude: [solutions/first.md, open-solution.md, kept.md, _files]";
    assert_site(
        "",
        &[("_config.yml", settings)],
        "1-solution.md week/1-solution.md solutions/a.md solutions/b/c.pdf exam2.md keys/a.md README.md _keys/a.pdf",
        "a.md solutions/first.md week/open-solution.md week/exam.md keys.md kept.md _files/a.pdf",
    );
    assert_site(
        "",
        &[("_config.yaml", "exclude: b.md, c.md")],
        "b.md c.md",
        "a.md",
    );
    assert_site(
        "",
        &[("docs/_config.yml", "exclude: [b.md]")],
        "docs/b.md",
        "b.md",
    );
    let settings = [("_config.yml", "source: site\nexclude: [b.md]")];
    assert_site("", &settings, "site/b.md c.md", "site/a.md");
}

#[test]
fn jekyll_withholds_unpublished_pages_future_posts_and_collections_without_output() {
    let settings = "collections:
  talks: {output: true}
  labs: {output: true}
  keys:
defaults:
  - {scope: {path: week/open}, values: {published: true}}
  - {scope: {path: week}, values: {published: false}}
  - {scope: {path: '*/keys'}, values: {published: no}}
  - {scope: {path: '', type: labs}, values: {published: false}}";
    let files = [
        ("_config.yml", settings),
        ("week/own.md", "---\npublished: true\n---\nWANTED"),
        (
            "_talks/later.md",
            "---\ndate: 2999-01-01 10:00\n---\nSECRET",
        ),
        ("off.md", "---\npublished: off\n---\nSECRET"),
    ];
    assert_site(
        "",
        &files,
        "week/a.md x/keys/a.md _labs/a.md _keys/a.md _keys/a.pdf _drafts/a.md _posts/2999-01-01-a.md",
        "a.md week/open/a.md _talks/a.md _talks/a.pdf _posts/2001-01-01-b.md",
    );
    assert_site(
        "",
        &[("_config.yml", "future: true")],
        "",
        "_posts/2999-01-01-a.md",
    );
}

#[test]
fn quarto_renders_only_its_targets_and_no_drafts() {
    let settings = "project:
  render: ['*.qmd', a.md, '!solutions.qmd', '!keys/', '!./top.qmd']
  resources: ['!*.csv']
website: {drafts: [next.qmd]}
metadata-files: [more.yml]";
    let files = [
        ("_quarto.yml", settings),
        ("more.yml", "website:\n  drafts:\n    - week/next.qmd"),
        ("later/_metadata.yml", "draft: true"),
        ("later/own.qmd", "---\ndraft: false\n---\nWANTED"),
    ];
    assert_site(
        "",
        &files,
        "solutions.qmd week/solutions.qmd keys/a.qmd keys/a.pdf top.qmd b.md week/a.md marks.csv next.qmd week/next.qmd later/b/c.qmd",
        "a.md week/top.qmd a.pdf",
    );
    let book = "project: {type: book}\nbook:\n  chapters:\n    - part: p.qmd\n      chapters: [./a.qmd]\n  appendices: [z.qmd]";
    assert_site(
        "",
        &[("_quarto.yml", book)],
        "b.qmd",
        "p.qmd a.qmd z.qmd a.pdf",
    );
}

#[test]
fn quarto_renders_no_readme_and_its_resources_do_not_choose_pages() {
    let settings = [("_quarto.yml", "project: {resources: ['!*.qmd']}")];
    assert_site(
        "",
        &settings,
        "README.md week/README.qmd",
        "a.qmd week/a.md",
    );
}

#[test]
fn every_profile_of_quarto_excludes_but_only_the_default_adds() {
    for profile in [
        "default: student",
        "group: [student, staff]",
        "group: [[student, staff]]",
    ] {
        let settings = format!("project: {{render: [a.qmd, c.qmd]}}\nprofile:\n  {profile}");
        let files = [
            ("_quarto.yml", &*settings),
            ("_quarto-student.yml", "project: {render: [b.qmd]}"),
            ("_quarto-staff.yml", "project: {render: [keys.qmd]}"),
            ("_quarto-web.yml", "project: {render: ['!c.qmd']}"),
        ];
        assert_site("", &files, "keys.qmd c.qmd", "a.qmd b.qmd");
    }
}

#[test]
fn git_mdbook_and_obsidian_keep_their_private_pages() {
    let ignored = [(".gitignore", "Icon[\nkeys/\n*.png\n/build")];
    assert_site("notes", &ignored, "keys/a.md", "a.md a.png");
    assert_site("build", &ignored, "", "a.md");
    let summary = "- [A](./a.md)\n<!-- - [B](b.md) -->";
    let book = [
        ("book.toml", "[book]\nsrc = \"text\""),
        ("text/SUMMARY.md", summary),
    ];
    assert_site("", &book, "text/b.md c.md", "text/a.md");
    let vault = [
        (
            ".obsidian/publish.json",
            "{\n\t\"excluded\": [\"week/[keys]\"]\n}",
        ),
        ("week/[keys]/own.md", "---\npublish: true\n---\nWANTED"),
    ];
    assert_site("", &vault, "week/[keys]/a.md", "a.md");
}

#[test]
fn settings_that_exclude_no_page_do_not_stop_the_build() {
    for settings in [
        ("conf.py", "exclude_patterns = ['_build', 'Thumbs.db']"),
        ("hugo.toml", "[[module.mounts]]\nsource = 'files'"),
        ("_config.yml", "title:\tSystems"),
        ("conf.py", "exclude_patterns = [\n  '_build',\n]  # Output"),
        (
            "_config.yml",
            "exclude_patterns  : [_build, \"**.ipynb_checkpoints\"]\nonly_build_toc_files : false # Off",
        ),
    ] {
        assert_site("", &[settings], "", "a.md");
    }
}

#[test]
fn an_exclusion_that_is_not_read_stops_the_build_under_each_name_of_its_file() {
    for settings in [
        ("hugo.yml", "ignoreFiles: [b.md]"),
        ("config.toml", "ignorefiles = ['b.md']"),
        ("hugo.json", "{\"ignoreFiles\": [\"b.md\"]}"),
        ("config/_default/module.toml", "includeFiles = 'a.md'"),
        ("hugo.toml", "files = ['! b.md']\n[[module.mounts]]"),
        ("docusaurus.config.mjs", "exclude: ['b.md'],"),
        ("quartz.config.yaml", "- source: community/explicit-publish"),
        (".vitepress/config/index.ts", "srcExclude: ['b.md'],"),
        ("conf.py", "include_patterns = ['a.md']"),
        ("conf.py", "exclude_patterns = ['_build'] + keys"),
        ("conf.py", "exclude_patterns = keys\nother = []"),
        ("conf.py", "exclude_patterns = [\n  '_build',\n  'b.md',\n]"),
        ("mkdocs.yml", "plugins: [{meta: {meta_file: meta.yml}}]"),
    ] {
        let said = build("", &[settings, ("a.md", "")]).expect_err(settings.1);
        assert!(
            said.contains(":1: ") && said.contains("not supported"),
            "{said}"
        );
    }
}

#[test]
fn a_private_page_stays_private_as_a_first_page_a_chapter_or_a_part() {
    let head = "---\ntitle: SECRET\npart: One\nminutes: 1\nquestion: Why?\n";
    let (chapter, draft) = (format!("{head}---"), format!("{head}draft: true\n---"));
    let files = [
        ("_config.yml", "exclude: [b.md]"),
        ("b.md", &chapter),
        ("c.md", &draft),
        ("index.md", "---\npublished: false\n---\nSECRET"),
    ];
    assert_site("", &files, "", "a.md");
    let files = [
        ("week/index.md", "---\ntitle: SECRET\ndraft: true\n---"),
        ("hugo.md", "+++\ndraft = true\n+++\nSECRET"),
        ("late.qmd", "\n---\ndraft: true\n---\nSECRET"),
    ];
    assert_site("", &files, "", "week/a.md");
}

#[test]
fn a_list_publishes_an_excluded_page_only_by_its_name() {
    let files = [
        ("_config.yml", "exclude: [week/b.md, c.md, index.md]"),
        ("_chapters.txt", "week/\nc.md"),
    ];
    let remarks = assert_site("", &files, "week/b.md index.md", "week/a.md c.md");
    assert!(
        remarks.contains("c.md:1: warning: this page is published"),
        "{remarks}"
    );
}

#[test]
fn an_excluded_file_is_reached_neither_through_html_nor_as_a_script() {
    let mut files = vec![
        ("_config.yml", "exclude: [keys]"),
        ("keys/a.html", "<img src='../only.svg'>"),
        ("only.svg", "SECRET"),
        ("open.html", "<a href='keys/a.pdf'>"),
        ("keys/a.pdf", "SECRET"),
        (
            "b.md",
            "[open](open.html) <iframe src='keys/a.html'></iframe> [WANTED](keys/a.pdf)",
        ),
    ];
    assert_site("", &files, "", "a.md");
    files.extend([
        ("keys/a.scope", "servers 3"),
        ("c.md", "\n```quorumscope\nsrc keys/a.scope\n```"),
    ]);
    let error = build("", &files).unwrap_err();
    assert!(
        error.contains("c.md:2: the script `keys/a.scope`"),
        "{error}"
    );
}

#[test]
fn text_that_its_generator_may_hide_is_left_out() {
    let quarto = "::: {.content-visible when-profile=\"staff\"}\n::: {.callout-tip}\n```\n:::\n```\nSECRET\n:::\nSECRET\n:::\n\n\
        ::: {.content-hidden when-format=\"pdf\"}\nWANTED\n:::\n\n[SECRET [1] SECRET]{.content-hidden}\n\n\
        ```{.python .content-hidden}\nSECRET\n```\n\n::: {.content-hidden when-format=\"html\"}\nSECRET";
    assert_site("", &[("b.qmd", quarto)], "", "a.md");
    let liquid = "{% if site.keys %}{% if a %}{% endif %}SECRET{% endif %}WANTED{% unless b %}SECRET{% endunless %}";
    assert_site("", &[("b.md", liquid)], "", "a.md");
}

#[test]
fn an_exclusion_that_is_not_understood_stops_the_build_at_its_place() {
    let laughs = (1..9).fold("a0: &a0 [x]".to_owned(), |text, level| {
        format!(
            "{text}, a{level}: &a{level} [{}]",
            format!("*a{},", level - 1).repeat(9)
        )
    });
    for (file, text, error) in [
        ("mkdocs.yml", "nav: ]", "not valid YAML"),
        ("mkdocs.yml", "exclude_docs: [b.md]", "must be a text"),
        ("mkdocs.yml", "exclude_docs: !ENV [KEYS, b.md]", "`!ENV`"),
        ("mkdocs.yml", "draft_docs: 'b.md  # key'", "a comment"),
        ("mkdocs.yml", "draft_docs: 'b[.md'", "not a pattern"),
        ("mkdocs.yml", "INHERIT: gone.yml", "gone.yml"),
        ("mkdocs.yml", "INHERIT: mkdocs.yml", "inherits from itself"),
        (
            "mkdocs.yml",
            "plugins: [{exclude: {regex: [b]}}]",
            "`regex`",
        ),
        (
            "mkdocs.yml",
            "plugins: [encryptcontent]",
            "`encryptcontent`",
        ),
        ("mkdocs.yml", &format!("b: {{{laughs}}}"), "too large"),
        ("_config.yml", "exclude: [*.md]", "not valid YAML"),
        ("_config.yml", "exclude: {b: c}", "must be a text"),
        (
            "_config.yml",
            "exclude: ['keys\\b.md']",
            "`\\` in a pattern",
        ),
        (
            "_config.yml",
            "defaults: [{values: {published: later}}]",
            "true or false",
        ),
        ("_config.yml", "exclude_patterns: [keys]", "not supported"),
        ("_config.toml", "exclude = ['b.md']", "not supported"),
        (
            "_quarto.yml",
            "project: {render: [!b.qmd ]}",
            "quotation marks",
        ),
        (
            "_quarto.yml",
            "project: {render: ['!{b,c}.qmd']}",
            "`{` in a pattern",
        ),
        ("_quarto.yml", "metadata-files: [gone.yml]", ""),
        (
            "_quarto-web.yml",
            "project: {render: [a.md]}",
            "not the default",
        ),
        (
            ".vitepress/config.mts",
            "srcExclude: ['b.md'],",
            "`srcExclude`",
        ),
    ] {
        let text = format!("title: A\n{text}");
        let mut files = vec![("_quarto.yml", ""), (file, &text), ("week/a.md", "")];
        for list in [None, Some(("_chapters.txt", "week/"))] {
            files.extend(list);
            let said = build("", &files).expect_err(&text);
            assert!(
                said.contains(&format!("{file}:2: ")) && said.contains(error),
                "{said}"
            );
        }
        files.push(("_chapters.txt", "week/a.md"));
        assert!(build("", &files).unwrap().1.contains(error));
    }
}
