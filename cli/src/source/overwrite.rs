//! Keeps a command's output from replacing its input.

use std::fs;
use std::path::Path;

/// Refuses an `output` that is the script `input`. The error names the `content` that needs another file.
pub(crate) fn check_output(
    input: &str,
    output: Option<&Path>,
    content: &str,
) -> Result<(), String> {
    match output.filter(|output| is_same_file(input, output)) {
        Some(output) => Err(format!(
            "{}: this is the script. Choose another file for the {content}",
            output.display()
        )),
        None => Ok(()),
    }
}

/// Whether `output` is the regular file that `input` names, also through a link or as the standard input.
#[cfg(unix)]
pub(crate) fn is_same_file(input: &str, output: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;

    let identity = |path: &Path| {
        let file = fs::metadata(path).ok().filter(fs::Metadata::is_file)?;
        Some((file.dev(), file.ino()))
    };
    let input = identity(Path::new(if input == "-" { "/dev/stdin" } else { input }));
    input.is_some() && input == identity(output)
}

/// Whether `output` is the file that `input` names, also through a symbolic link.
#[cfg(not(unix))]
pub(crate) fn is_same_file(input: &str, output: &Path) -> bool {
    let input = fs::canonicalize(input).ok();
    input.is_some() && input == fs::canonicalize(output).ok()
}
