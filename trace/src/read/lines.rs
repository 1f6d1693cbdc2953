//! The lines of a file, however it was saved, within the limits.

use super::{MAX_BYTES, MAX_LINE_BYTES, MAX_LINES, Problem, ReadError};
use flate2::read::MultiGzDecoder;
use std::io::{self, BufRead, BufReader, Cursor, Read, Take};

type Input<'a> = Box<dyn Read + 'a>;

pub(super) struct Lines<'a> {
    input: BufReader<Take<Input<'a>>>,
    delimiter: u8,
    /// The line that was read last, with its delimiter.
    pub(super) text: Vec<u8>,
    pub(super) number: usize,
}

impl<'a> Lines<'a> {
    pub(super) fn new(input: Input<'a>) -> Result<Self, ReadError> {
        let (mut head, mut input) = peek(input)?;
        if head.starts_with(&[0x1f, 0x8b]) {
            (head, input) = peek(Box::new(Inflater(MultiGzDecoder::new(input))))?;
        }
        // Windows PowerShell writes redirected output as UTF-16.
        match head[..] {
            [0xff, 0xfe, ..] | [b'{', 0, ..] => input = from_utf16(input, u16::from_le_bytes),
            [0xfe, 0xff, ..] | [0, b'{', ..] => input = from_utf16(input, u16::from_be_bytes),
            _ => {}
        }
        let has_only_returns = head.contains(&b'\r') && !head.contains(&b'\n');
        Ok(Lines {
            input: BufReader::with_capacity(1 << 16, input.take(MAX_BYTES + 1)),
            delimiter: if has_only_returns { b'\r' } else { b'\n' },
            text: Vec::new(),
            number: 0,
        })
    }

    /// Reads the next line; false at the end of the file.
    pub(super) fn advance(&mut self) -> Result<bool, ReadError> {
        self.text.clear();
        let mut line = self.input.by_ref().take(MAX_LINE_BYTES + 1);
        if line.read_until(self.delimiter, &mut self.text)? == 0 {
            return Ok(false);
        }
        self.number += 1;
        if line.limit() == 0 {
            Err(Problem::LongLine.at(self.number))
        } else if self.input.get_ref().limit() == 0 {
            Err(Problem::TooLarge.at(None))
        } else if self.number > MAX_LINES {
            Err(Problem::TooManyLines.at(None))
        } else {
            Ok(true)
        }
    }
}

/// The first bytes of the input, and the whole input again.
fn peek(mut input: Input<'_>) -> io::Result<(Vec<u8>, Input<'_>)> {
    let mut head = Vec::new();
    input.by_ref().take(4096).read_to_end(&mut head)?;
    Ok((head.clone(), Box::new(Cursor::new(head).chain(input))))
}

fn from_utf16(input: Input<'_>, unit: fn([u8; 2]) -> u16) -> Input<'_> {
    Box::new(Utf16 {
        input,
        unit,
        surrogate: None,
        text: Cursor::default(),
    })
}

/// Turns UTF-16 into UTF-8 piece by piece, so that a merge does not hold all of its files.
struct Utf16<'a> {
    input: Input<'a>,
    unit: fn([u8; 2]) -> u16,
    /// The first half of a pair whose second half is in the next piece.
    surrogate: Option<u16>,
    text: Cursor<String>,
}

impl Read for Utf16<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        const PIECE_BYTES: u64 = 1 << 16;
        if self.text.fill_buf()?.is_empty() {
            let (mut piece, mut bytes) = (self.input.by_ref().take(PIECE_BYTES), Vec::new());
            piece.read_to_end(&mut bytes)?;
            let mut units = Vec::from_iter(self.surrogate);
            units.extend(bytes.as_chunks().0.iter().copied().map(self.unit));
            let is_whole = piece.limit() == 0;
            self.surrogate = units.pop_if(|unit| is_whole && (0xd800..0xdc00).contains(unit));
            self.text = Cursor::new(String::from_utf16_lossy(&units));
        }
        self.text.read(buffer)
    }
}

/// Inflates as far as the data goes, because a killed test leaves its gzip stream without an end.
struct Inflater<'a>(MultiGzDecoder<Input<'a>>);

impl Read for Inflater<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self.0.read(buffer) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(0),
            result => result,
        }
    }
}
