//! Cuts the bytes of a stream into frames.

use super::stream_finder::{Finder, Step, Stop};
use super::stream_line::{Line, fault};
use super::stream_search::Walk;
use super::wire::{WireError, WireErrorCode as Code};
use alloc::{boxed::Box, format, string::ToString, vec::Vec};
use core::{mem, ptr};

/// Says how the frames of a family end, and what tells them from other bytes.
#[derive(Debug)]
pub struct Framing {
    pub steps: &'static [Step],
    pub line: Option<&'static Line>,
    pub marker: &'static [u8],
    pub marker_offset: i64,
    pub checked_bits: u32,
    pub is_opening: bool,
    pub max_size: u64,
    /// Decodes a frame, and says whether it is the message for unlisted tags.
    pub check: fn(&[u8]) -> Result<bool, WireError>,
}

/// Hears the count and the offset of bytes that are no message, and the reason.
pub type OnSkip<'a> = &'a mut dyn FnMut(i64, i64, &str);

/// The state of the sender after its last byte.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sender {
    #[default]
    Active,
    Paused,
    Ended,
}

/// Memory up to this size is kept for the next frames.
const KEPT_BYTES: usize = 64 << 10;

/// The bytes that no frame has taken. Places count the bytes of the whole stream.
#[derive(Debug, Default)]
pub struct Queue {
    bytes: Vec<u8>,
    start: usize,
    /// The place of the first byte.
    pub offset: i64,
    pub sender: Sender,
}

impl Queue {
    pub fn data(&self) -> &[u8] {
        &self.bytes[self.start..]
    }

    pub fn end(&self) -> i64 {
        self.offset + self.data().len() as i64
    }

    /// The bytes that the queue has between two places.
    pub fn between(&self, start: i64, end: i64) -> &[u8] {
        let end = end.clamp(self.offset, self.end());
        &self.data()
            [(start.clamp(self.offset, end) - self.offset) as usize..(end - self.offset) as usize]
    }

    pub fn pass(&mut self, count: i64) {
        self.start += count as usize;
        self.offset += count;
    }

    /// Moves bytes only if as many were passed, so that the work is linear.
    fn compact(&mut self) {
        if self.start > 0 && self.start >= self.data().len() {
            self.bytes.drain(..mem::take(&mut self.start));
            if self.bytes.capacity() > KEPT_BYTES.max(4 * self.bytes.len()) {
                self.bytes.shrink_to(KEPT_BYTES.max(2 * self.bytes.len()));
            }
        }
    }
}

/// Where a frame is, until the next call of the cutter.
#[derive(Clone, Copy, Debug)]
pub enum Frame {
    /// So many bytes before the start of the queue.
    Passed(usize),
    Copied,
}

type Cut = Result<Option<Frame>, WireError>;

#[derive(Debug, Default)]
pub struct Cutter {
    pub queue: Queue,
    pub max_size: i64,
    /// The family that the finder follows.
    followed: Option<&'static Framing>,
    finder: Finder,
    /// The size of a first frame that was reported already, and is dropped when it is complete.
    refused_size: Option<i64>,
    piece: Piece,
    copied: Vec<u8>,
    walk: Walk,
    /// Reads a copy of the bytes while an opening is awaited, so that a frame of another family stays.
    trial: Option<(&'static Framing, Box<Cutter>)>,
}

/// The bytes of a line since the last delimiter.
#[derive(Debug, Default)]
struct Piece {
    /// No delimiter begins in the queue before this index.
    searched: usize,
    /// The first bytes of a piece that is too large are only counted.
    dropped: i64,
    is_reported: bool,
}

impl Cutter {
    pub fn new(max_size: i64) -> Self {
        Self {
            max_size,
            ..Self::default()
        }
    }

    pub fn push(&mut self, chunk: &[u8]) {
        self.queue.compact();
        self.queue.bytes.extend_from_slice(chunk);
        if !chunk.is_empty() {
            self.queue.sender = Sender::Active;
        }
    }

    pub fn bytes(&self, frame: Frame) -> &[u8] {
        match frame {
            Frame::Passed(size) => &self.queue.bytes[self.queue.start - size..self.queue.start],
            Frame::Copied => &self.copied,
        }
    }

    /// The next frame, if it is complete.
    pub fn cut(&mut self, family: &'static Framing, on_skip: Option<OnSkip<'_>>) -> Cut {
        self.trial = None;
        let cut = match (family.line, on_skip) {
            (Some(line), on_skip) => self.cut_line(family, line, on_skip),
            (None, None) => self.cut_measured(family),
            (None, Some(on_skip)) => {
                let size = self
                    .walk
                    .next_frame(&mut self.queue, family, self.max_size, on_skip);
                Ok(size.map(|size| Frame::Passed(size as usize)))
            }
        };
        if let Ok(None) = cut {
            // An idle connection must not keep a large frame in memory.
            self.queue.compact();
            self.copied.clear();
            self.copied.shrink_to(KEPT_BYTES);
        }
        cut
    }

    /// The next frame, if it is one of this family. Other bytes give an error, and stay.
    pub fn cut_opening(&mut self, family: &'static Framing, on_skip: Option<OnSkip<'_>>) -> Cut {
        let known = self
            .trial
            .take()
            .filter(|(tried, _)| ptr::eq(*tried, family));
        let mut trial =
            known.map_or_else(|| Box::new(Self::new(self.max_size)), |(_, trial)| trial);
        let frame = loop {
            let rest = &self.queue.data()[trial.queue.end() as usize..];
            let (chunk, later) = rest.split_at(rest.len().min(256));
            trial.push(chunk);
            trial.queue.sender = if later.is_empty() {
                self.queue.sender
            } else {
                Sender::Active
            };
            match trial.cut(family, None)? {
                Some(frame) => break trial.bytes(frame),
                None if later.is_empty() => {
                    self.trial = Some((family, trial));
                    return Ok(None);
                }
                None => {}
            }
        };
        (family.check)(frame)?;
        match on_skip {
            Some(on_skip) => self
                .walk
                .pass_opening(&mut self.queue, trial.queue.offset, on_skip),
            None => self.queue.pass(trial.queue.offset),
        }
        (self.copied, self.piece, self.followed, self.refused_size) =
            (frame.to_vec(), Piece::default(), None, None);
        Ok(Some(Frame::Copied))
    }

    fn cut_measured(&mut self, family: &'static Framing) -> Cut {
        if let Some(size) = self.refused_size {
            if size > self.queue.data().len() as i64 {
                return self.incomplete("", size);
            }
            self.queue.pass(size);
            self.refused_size = None;
        }
        if self.queue.data().is_empty() {
            return Ok(None);
        }
        if !self
            .followed
            .is_some_and(|followed| ptr::eq(followed, family))
            || self.finder.max_size != self.max_size
        {
            self.finder.restart(self.max_size);
            self.followed = Some(family);
        }
        match (
            self.finder.run(family.steps, self.queue.data()),
            self.finder.size,
        ) {
            (Stop::Refused(error), size) => {
                self.followed = self.followed.filter(|_| size.is_none());
                self.refused_size = size;
                Err(error)
            }
            (Stop::Done, Some(size)) if size <= self.queue.data().len() as i64 => {
                self.queue.pass(size);
                self.followed = None;
                Ok(Some(Frame::Passed(size as usize)))
            }
            (Stop::Needs(needed), None) => self.incomplete("at least ", needed),
            (_, size) => self.incomplete("", size.unwrap_or(0)),
        }
    }

    fn incomplete(&self, at_least: &str, size: i64) -> Cut {
        if self.queue.sender != Sender::Ended {
            return Ok(None);
        }
        let problem = format!(
            "needs {at_least}{size} bytes, the stream ends after {}",
            self.queue.data().len()
        );
        Err(fault(Code::Truncated, 0, &problem))
    }

    fn cut_line(&mut self, family: &Framing, line: &Line, mut on_skip: Option<OnSkip<'_>>) -> Cut {
        let delimiter_size = line.delimiter().len();
        loop {
            let (
                data,
                Piece {
                    searched, dropped, ..
                },
            ) = (self.queue.data(), &self.piece);
            let (size, result) = match line.find(&data[*searched..]).map(|at| searched + at) {
                Some(0) if *dropped == 0 && !matches!(line, Line::Delimiter(_)) => {
                    self.queue.pass(delimiter_size as i64);
                    continue;
                }
                Some(end) => (end + delimiter_size, self.unescape(line, end)),
                None => match self.await_delimiter(delimiter_size, on_skip.is_some())? {
                    Some(cut_off) => (self.queue.data().len(), Err(cut_off)),
                    None => return Ok(None),
                },
            };
            let piece = mem::take(&mut self.piece);
            self.queue.pass(size as i64);
            if let Some(on_skip) = &mut on_skip {
                let Err(error) = result.and_then(|()| (family.check)(&self.copied)) else {
                    return Ok(Some(Frame::Copied));
                };
                let count = piece.dropped + size as i64;
                on_skip(count, self.queue.offset - count, &error.to_string());
            } else if !piece.is_reported {
                return result.map(|()| Some(Frame::Copied));
            }
        }
    }

    /// No escaping takes more than two bytes for one, so a piece of more than twice the largest frame is too large.
    fn unescape(&mut self, line: &Line, end: usize) -> Result<(), WireError> {
        self.copied.clear();
        if self.piece.dropped == 0 && end as i64 <= 2 * self.max_size {
            line.unescape(&self.queue.data()[..end], &mut self.copied)?;
            if self.copied.len() as i64 <= self.max_size {
                return Ok(());
            }
        }
        Err(self.too_large())
    }

    /// Handles bytes without a delimiter. Gives the reason to skip them, if the stream has ended.
    fn await_delimiter(
        &mut self,
        delimiter_size: usize,
        skips: bool,
    ) -> Result<Option<WireError>, WireError> {
        let piece = &mut self.piece;
        piece.searched = (self.queue.data().len() + 1).saturating_sub(delimiter_size);
        if piece.dropped + piece.searched as i64 > 2 * self.max_size {
            piece.dropped += piece.searched as i64;
            self.queue.pass(mem::take(&mut piece.searched) as i64);
        }
        if piece.dropped > 0 && !piece.is_reported && !skips {
            piece.is_reported = true;
            return Err(self.too_large());
        }
        let count = piece.dropped + self.queue.data().len() as i64;
        if self.queue.sender != Sender::Ended || count == 0 {
            return Ok(None);
        }
        let cut_off = fault(
            Code::Truncated,
            0,
            &format!("needs a delimiter, the stream ends after {count} bytes"),
        );
        if skips {
            return Ok(Some(cut_off));
        }
        Err(cut_off)
    }

    fn too_large(&self) -> WireError {
        fault(
            Code::TooLarge,
            0,
            &format!("has more bytes than maxSize, which is {}", self.max_size),
        )
    }
}
