//! Writes pictures as SVG, PNG or PDF. The last two use the font inside the program, so they look the same everywhere.

use std::collections::BTreeSet;
use std::path::Path;

use krilla::Document;
use krilla::geom::Size;
use krilla::page::PageSettings;
use krilla_svg::{SurfaceExt, SvgSettings};
use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::{Group, Node, Options, Tree, WriteOptions};

use crate::output::{Inputs, Kind, Output};
use crate::print_line;

/// The pixels of a PNG for each pixel of the picture. A figure then fills a slide of 1920 pixels.
const SCALE: f32 = 3.0;

/// Writes the pictures in the format of the file's ending. Several become the pages of a PDF, or files numbered from 0.
pub(super) fn write(svgs: &[String], file: &Path, inputs: &Inputs) -> Result<(), String> {
    let ending = file.extension().unwrap_or_default().to_string_lossy();
    let contents = match &*ending.to_lowercase() {
        "pdf" => vec![pdf(&trees(svgs)?)?],
        "png" => trees(svgs)?.iter().map(png).collect::<Result<_, _>>()?,
        other => {
            if other != "svg" {
                eprintln!(
                    "{}: warning: this file gets SVG. For another format, end its name in .png or .pdf.",
                    file.display()
                );
            }
            svgs.iter().map(|svg| svg.clone().into_bytes()).collect()
        }
    };
    let mut outputs = Vec::new();
    for (number, content) in contents.iter().enumerate() {
        let mut path = file.to_owned();
        if contents.len() > 1 {
            path.set_file_name(format!(
                "{}-{number}",
                file.file_stem().unwrap_or_default().display()
            ));
            path.add_extension(&*ending);
        }
        outputs.push(Output::claim_for(content, &path, Kind::Picture, inputs)?);
    }
    for (output, bytes) in outputs.iter().zip(&contents) {
        output.write(bytes)?;
        if contents.len() > 1 {
            print_line(&output.path().display().to_string());
        }
    }
    Ok(())
}

/// Sets the text of each picture, and warns of the letters that the font lacks.
fn trees(svgs: &[String]) -> Result<Vec<Tree>, String> {
    let mut options = Options::default();
    let fonts = options.fontdb_mut();
    for font in [
        dejavu::sans::regular(),
        dejavu::sans::bold(),
        dejavu::sans_mono::regular(),
    ] {
        fonts.load_font_data(font.to_vec());
    }
    fonts.set_sans_serif_family("DejaVu Sans");
    fonts.set_monospace_family("DejaVu Sans Mono");
    let trees = svgs.iter().map(|svg| Tree::from_str(svg, &options));
    let trees = trees
        .collect::<Result<Vec<_>, _>>()
        .map_err(|error| format!("The picture cannot be converted: {error}."))?;
    let mut missing = BTreeSet::new();
    for tree in &trees {
        find_missing(tree.root(), &mut missing);
    }
    if !missing.is_empty() {
        let letters: String = missing.into_iter().collect();
        eprintln!(
            "warning: the built-in font lacks {letters}, so the picture shows boxes there. An SVG uses the fonts of its viewer."
        );
    }
    Ok(trees)
}

fn find_missing(group: &Group, missing: &mut BTreeSet<String>) {
    for node in group.children() {
        match node {
            Node::Group(group) => find_missing(group, missing),
            Node::Text(text) => {
                let glyphs = text
                    .layouted()
                    .iter()
                    .flat_map(|span| &span.positioned_glyphs);
                missing.extend(
                    glyphs
                        .filter(|glyph| glyph.id.0 == 0)
                        .map(|glyph| glyph.text.clone()),
                );
            }
            _ => {}
        }
    }
}

fn png(tree: &Tree) -> Result<Vec<u8>, String> {
    let size = tree.size().to_int_size().scale_by(SCALE);
    let pixmap = size.and_then(|size| Pixmap::new(size.width(), size.height()));
    let mut pixmap = pixmap.ok_or("The picture is too large for a PNG.")?;
    resvg::render(
        tree,
        Transform::from_scale(SCALE, SCALE),
        &mut pixmap.as_mut(),
    );
    pixmap.encode_png().map_err(|error| error.to_string())
}

fn pdf(trees: &[Tree]) -> Result<Vec<u8>, String> {
    const FAILED: &str = "The picture cannot be converted to PDF.";
    let mut document = Document::new();
    for tree in trees {
        // Writing a tree turns its text into outlines. As text, the halo of a label would be drawn over its letters.
        let outlines = tree.to_string(&WriteOptions::default());
        let tree = Tree::from_str(&outlines, &Options::default()).map_err(|_| FAILED)?;
        let size = Size::from_wh(tree.size().width(), tree.size().height()).ok_or(FAILED)?;
        let mut page = document.start_page_with(PageSettings::new(size));
        page.surface()
            .draw_svg(&tree, size, SvgSettings::default())
            .ok_or(FAILED)?;
    }
    document
        .finish()
        .map_err(|error| format!("{FAILED} {error:?}"))
}
