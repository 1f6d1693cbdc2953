//! The lines of a file, however it was saved, within the limits.

use super::{MAX_BYTES, MAX_LINE_BYTES, MAX_LINES, Problem, ReadError};
use encoding_rs_io::DecodeReaderBytesBuilder;
use flate2::read::MultiGzDecoder;
use std::cell::Cell;
use std::io::{self, BufRead, BufReader, Cursor, Read, Take};
use std::rc::Rc;

type Input<'a> = Box<dyn Read + 'a>;

pub(super) struct Lines<'a> {
    input: BufReader<Take<Input<'a>>>,
    delimiter: u8,
    /// The line that was read last, with its delimiter.
    pub(super) text: Vec<u8>,
    pub(super) number: usize,
    /// Whether the file has ended within a gzip stream, which may have held further events.
    pub(super) is_truncated: Rc<Cell<bool>>,
}

impl<'a> Lines<'a> {
    pub(super) fn new(input: Input<'a>) -> Result<Self, ReadError> {
        let (head, mut input) = peek(input)?;
        let is_truncated = Rc::default();
        if head.starts_with(&[0x1f, 0x8b]) {
            input = Box::new(Inflater {
                decoder: MultiGzDecoder::new(input),
                is_truncated: Rc::clone(&is_truncated),
            });
        }
        // Windows PowerShell writes redirected output as UTF-16, with a byte order mark.
        let text = DecodeReaderBytesBuilder::new().build(input);
        let (head, input) = peek(Box::new(text))?;
        let has_only_returns = head.contains(&b'\r') && !head.contains(&b'\n');
        Ok(Lines {
            input: BufReader::with_capacity(1 << 16, input.take(MAX_BYTES + 1)),
            delimiter: if has_only_returns { b'\r' } else { b'\n' },
            text: Vec::new(),
            number: 0,
            is_truncated,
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

/// Inflates as far as the data goes, because a killed test leaves its gzip stream without an end.
struct Inflater<'a> {
    decoder: MultiGzDecoder<Input<'a>>,
    is_truncated: Rc<Cell<bool>>,
}

impl Read for Inflater<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self.decoder.read(buffer) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
                self.is_truncated.set(true);
                Ok(0)
            }
            result => result,
        }
    }
}
