//! Reads the folder or zip archive that a learning platform exports. Each file becomes a row, unless the only
//! file is the table of a whole class.
//!
//! An archive is read in memory, so nothing in it can write to the disk.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom};
use std::ops::Bound;
use std::path::Path;

use zip::ZipArchive;

use super::examination::find_links;
use super::rows::{Row, Table};
use crate::source::{Decoded, MAX_FILE_BYTES};

/// The size limit of one student's file, in bytes.
const MAX_BYTES: usize = 4 << 20;

/// The most files of one export.
const MAX_FILES: usize = 100_000;

/// Whether a path is a folder, or an archive by its ending.
pub(crate) fn is_export(path: &Path) -> bool {
    path.is_dir()
        || path
            .extension()
            .is_some_and(|ending| ending.eq_ignore_ascii_case("zip"))
}

/// What an export holds.
pub(crate) enum Export {
    /// A row for each file, in the order of their names, below a header.
    Files(Table),
    /// One table, as Google Forms packs it.
    Table(Table),
}

pub(crate) fn read(path: &Path) -> Result<Export, String> {
    let mut reader = Reader {
        rows: Vec::new(),
        first_table: None,
        folders: Vec::new(),
        budget: MAX_FILE_BYTES,
    };
    if path.is_dir() {
        reader.folder(path)
    } else {
        reader.archive(path)
    }?;
    let mut rows = reader.rows;
    if let (Some(table), [_]) = (reader.first_table, &rows[..]) {
        return Ok(Export::Table(table));
    }
    let files = rows.iter().map(|row| row.cells[0].clone());
    let names: BTreeSet<_> = files.chain(reader.folders.iter().cloned()).collect();
    // Moodle makes a folder for each student, so an empty one is a student without a file.
    let empty = reader
        .folders
        .into_iter()
        .filter(|folder| !has_longer(&names, folder));
    rows.extend(empty.map(|folder| Row::of_file(folder, Err("this folder is empty".to_owned()))));
    rows.sort_by(|one, other| one.cells.cmp(&other.cells));
    rows.retain(|row| !is_receipt(row, &names));
    rows.insert(0, Row::of_file("file".to_owned(), Ok(Vec::new())));
    for (line, row) in (1..).zip(&mut rows) {
        row.line = line;
    }
    Ok(Export::Files(Table {
        delimiter: b',',
        rows,
    }))
}

/// Whether a file is only Blackboard's receipt for an upload, whose name begins with that of the receipt.
fn is_receipt(row: &Row, names: &BTreeSet<String>) -> bool {
    let stem = row.cells[0]
        .strip_suffix(".txt")
        .filter(|stem| stem.contains("_attempt_"));
    let has_upload = |stem| has_longer(names, &format!("{stem}_"));
    row.codes.is_empty() && row.error.is_none() && stem.is_some_and(has_upload)
}

/// Whether some name goes on after this prefix.
fn has_longer(names: &BTreeSet<String>, prefix: &str) -> bool {
    let mut later = names.range::<str, _>((Bound::Excluded(prefix), Bound::Unbounded));
    later.next().is_some_and(|name| name.starts_with(prefix))
}

/// Whether a file has the ending of a table.
fn is_spreadsheet(name: &str) -> bool {
    let ending = Path::new(name).extension().unwrap_or_default();
    ["csv", "tsv"]
        .iter()
        .any(|known| ending.eq_ignore_ascii_case(known))
}

struct Reader {
    rows: Vec<Row>,
    /// The first file, if it lists several students.
    first_table: Option<Table>,
    /// The names of the folders, each with its `/`.
    folders: Vec<String>,
    /// How many more bytes may be read. A small archive can hold many large files.
    budget: usize,
}

impl Reader {
    fn folder(&mut self, root: &Path) -> Result<(), String> {
        let mut folders = vec![root.to_owned()];
        while let Some(folder) = folders.pop() {
            let entries =
                fs::read_dir(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
            for entry in entries.flatten() {
                let path = entry.path();
                let name = path
                    .strip_prefix(root)
                    .unwrap_or(&path)
                    .to_string_lossy()
                    .replace('\\', "/");
                // A link may lead in a circle, and a pipe would block.
                match entry.file_type() {
                    _ if is_litter(&name) => {}
                    Ok(kind) if kind.is_dir() => {
                        self.folders.push(name + "/");
                        folders.push(path);
                    }
                    _ if !path.is_file() => {
                        self.add(name, Err::<File, _>("it is no regular file".to_owned()))?;
                    }
                    _ => self.add(name, File::open(&path).map_err(|error| error.to_string()))?,
                }
            }
        }
        Ok(())
    }

    fn archive(&mut self, path: &Path) -> Result<(), String> {
        let file = File::open(path).map_err(|error| error.to_string())?;
        let mut archive = ZipArchive::new(std::io::BufReader::new(file))
            .map_err(|error| format!("this archive cannot be read: {error}"))?;
        let hidden =
            count_entries(path, archive.central_directory_start()).saturating_sub(archive.len());
        if hidden > 0 {
            let reason = "the archive has later files of the same names. Export it again, with a name for each";
            self.add(
                format!("files with a repeated name ({hidden})"),
                Err::<File, _>(reason.to_owned()),
            )?;
        }
        for index in 0..archive.len() {
            let name = archive
                .name_for_index(index)
                .and_then(Result::ok)
                .map_or_else(
                    || format!("file {}", index + 1),
                    |name| name.replace('\\', "/"),
                );
            if is_litter(&name) {
                continue;
            }
            if name.ends_with('/') {
                self.folders.push(name);
            } else {
                self.add(
                    name,
                    archive.by_index(index).map_err(|error| error.to_string()),
                )?;
            }
        }
        Ok(())
    }

    fn add(&mut self, name: String, file: Result<impl Read, String>) -> Result<(), String> {
        if self.rows.len() == MAX_FILES {
            return Err(format!("an export has at most {MAX_FILES} files"));
        }
        let codes = file.and_then(|file| {
            if self.budget == 0 {
                return Err(format!(
                    "the files before it have used up the limit of {} MiB",
                    MAX_FILE_BYTES >> 20
                ));
            }
            let mut file = file.take(u64::MAX);
            let decoded = Decoded::from_reader(
                &mut file,
                if is_spreadsheet(&name) {
                    self.budget
                } else {
                    MAX_BYTES
                },
            );
            self.budget = self
                .budget
                .saturating_sub((u64::MAX - file.limit()) as usize);
            let text = decoded.map_err(|error| error.to_string())?.text;
            let links = find_links(&text);
            if !links.is_empty() && (self.rows.is_empty() || is_spreadsheet(&name)) {
                let table = Table::parse(&text);
                let students =
                    table.rows.len() - table.detect_header().map_or(0, |index| index + 1);
                let is_class = is_spreadsheet(&name) && students > 1;
                let has_several = table
                    .rows
                    .iter()
                    .filter(|row| !row.codes.is_empty())
                    .count()
                    > 1;
                // A file in a folder of its own is one student's.
                if self.rows.is_empty()
                    && (is_spreadsheet(&name) || has_several && !name.contains('/'))
                {
                    self.first_table = Some(table);
                }
                if is_class {
                    return Err(
                        "it is a table of several students. Give this file alone to `grade`"
                            .to_owned(),
                    );
                }
            }
            Ok(links.into_iter().map(|link| link.code).collect())
        });
        self.rows.push(Row::of_file(name, codes));
        Ok(())
    }
}

/// The number of entries in the directory of an archive. The library shows only the last one of each name.
fn count_entries(path: &Path, start: u64) -> usize {
    /// Where a header has the lengths of its name, extra field and comment, and where it ends (APPNOTE 4.3.12).
    const LENGTHS: [usize; 3] = [28, 30, 32];
    const HEADER: usize = 46;
    let Ok(mut file) = File::open(path) else {
        return 0;
    };
    let (mut at, mut count, mut header) = (start, 0, [0; HEADER]);
    while file
        .seek(SeekFrom::Start(at))
        .and_then(|_| file.read_exact(&mut header))
        .is_ok()
        && header.starts_with(b"PK\x01\x02")
    {
        let lengths = LENGTHS.map(|at| u64::from(u16::from_le_bytes([header[at], header[at + 1]])));
        at += HEADER as u64 + lengths.iter().sum::<u64>();
        count += 1;
    }
    count
}

/// Whether an operating system has added a file by itself.
fn is_litter(name: &str) -> bool {
    let is_added = |part: &str| {
        ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"].contains(&part)
            || part.starts_with("._")
    };
    name.split('/').any(is_added)
}
