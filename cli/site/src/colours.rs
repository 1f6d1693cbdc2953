//! Rewrites `light-dark()`, which browsers from before 2024 lack.
//!
//! `tokens.css` and `site.css` set one of `--if-light` and `--if-dark` to `initial` and leave the other empty.
//! So exactly one of `var(--if-light, A) var(--if-dark, B)` yields its colour.

use anyhow::{Context, Result};

/// Rewrites every `light-dark(A, B)` in a style sheet without comments.
pub fn lower_css(css: &str) -> Result<String> {
    lower(css, "")
}

/// Rewrites the colours in the attributes of a still picture, and leaves its text alone.
pub(crate) fn lower_svg(svg: &str) -> String {
    lower(svg, "=\"").expect("pictures hold only hexadecimal colours")
}

fn lower(text: &str, prefix: &str) -> Result<String> {
    let opening = format!("{prefix}light-dark(");
    let mut pieces = text.split(&opening);
    let mut lowered = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let (light, rest) = piece
            .split_once(',')
            .filter(|(light, _)| !light.contains(['(', ')']))
            .with_context(|| {
                format!("light-dark({piece:.40}: write the first colour as #rrggbb")
            })?;
        lowered.extend([prefix, "var(--if-light,", light, ") var(--if-dark,", rest]);
    }
    Ok(lowered)
}

#[cfg(test)]
mod tests {
    use super::{lower_css, lower_svg};

    #[test]
    fn colours_are_rewritten_and_the_text_of_a_picture_is_not() {
        assert_eq!(
            lower_svg("<text fill=\"light-dark(#000,#fff)\">light-dark(a)</text>"),
            "<text fill=\"var(--if-light,#000) var(--if-dark,#fff)\">light-dark(a)</text>"
        );
        assert!(lower_css("color: light-dark(rgb(0, 0, 0), #fff)").is_err());
    }
}
