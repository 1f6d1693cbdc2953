//! Puts the release into the addresses of a page's scripts and styles, so that no browser takes them from its cache of another.

/// The name of this release.
pub const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// The page with `?release=…` after each script, style sheet and module that its head names.
pub fn with_release(html: &str) -> String {
    let (head, body) = html.split_at(html.find("</head>").unwrap_or(0));
    let mut head = head.to_owned();
    for ending in [".js", ".css", ".wasm"] {
        for after in ["\">", "\" as="] {
            head = head.replace(
                &format!("{ending}{after}"),
                &format!("{ending}?release={RELEASE}{after}"),
            );
        }
    }
    head + body
}
