//! Reads messages from [`std::io::Read`].

extern crate std;

use super::stream_cutter::{Frame, Framing, Sender};
use super::stream_decoder::{Family, Skipped, StreamDecoder};
use super::wire::{WireError, WireErrorCode as Code};
use alloc::{boxed::Box, vec};
use core::fmt;
use std::io::{self, ErrorKind, Read};

/// The most bytes that one call asks of the source.
const CHUNK_BYTES: usize = 16 << 10;

/// Reads messages of the family `F` from a socket, a file or a port. It has a buffer of its own.
///
/// As an iterator it gives messages that own their data, and ends after an error that every later call would repeat.
pub struct MessageReader<R, F, S = fn(Skipped<'_>)> {
    source: R,
    decoder: StreamDecoder<F, S>,
    chunk: Box<[u8]>,
    /// The last error of the iterator, and how far the decoder had come.
    last_fault: Option<(i64, WireError)>,
}

impl<F: Family, S: FnMut(Skipped<'_>)> StreamDecoder<F, S> {
    /// A reader that feeds this decoder from `source`.
    pub fn reader<R: Read>(self, source: R) -> MessageReader<R, F, S> {
        MessageReader {
            source,
            decoder: self,
            chunk: vec![0; CHUNK_BYTES].into(),
            last_fault: None,
        }
    }
}

impl<R: Read, F: Family, S: FnMut(Skipped<'_>)> MessageReader<R, F, S> {
    /// The next message, or `None` if the source ends between frames. The message borrows from the reader.
    ///
    /// # Errors
    ///
    /// After an error of the source, such as a timeout, the next call goes on, and no byte is lost. An error of the
    /// [decoder](StreamDecoder::read) has the kind `InvalidData`, or `UnexpectedEof` if the source ends within a frame.
    /// `io::Error::downcast` gives its [`WireError`].
    pub fn read(&mut self) -> io::Result<Option<F::Decoded<'_>>> {
        self.read_as::<F>()
    }

    /// Like [`read`](Self::read), for a frame of another family.
    ///
    /// # Errors
    ///
    /// If that family is an opening and the next bytes are none, they give an error even with `on_skip`, and stay.
    pub fn read_as<G: Family>(&mut self) -> io::Result<Option<G::Decoded<'_>>> {
        let decoded = self
            .cut(G::framing())?
            .map(move |frame| G::decode_frame(self.decoder.cutter.bytes(frame)));
        decoded
            .transpose()
            .map_err(|error| io::Error::new(ErrorKind::InvalidData, error))
    }

    /// Says that the sender has fallen silent. With `on_skip`, reading then gives the messages that damage has held up.
    pub fn pause(&mut self) {
        self.decoder.pause();
    }

    /// The bytes that were read from the source, and that no message has taken.
    pub fn rest(&self) -> &[u8] {
        self.decoder.rest()
    }

    /// The source.
    pub fn get_ref(&self) -> &R {
        &self.source
    }

    /// The source, for example to write an answer to it.
    pub fn get_mut(&mut self) -> &mut R {
        &mut self.source
    }

    /// The source, and the decoder with the bytes that no message has taken.
    pub fn into_parts(self) -> (R, StreamDecoder<F, S>) {
        (self.source, self.decoder)
    }

    fn cut(&mut self, family: &'static Framing) -> io::Result<Option<Frame>> {
        loop {
            let cut = self.decoder.cut(family);
            let sender = &mut self.decoder.cutter.queue.sender;
            if *sender == Sender::Ended && !matches!(cut, Ok(Some(_))) {
                // A file can grow, so the next call asks the source again.
                *sender = Sender::Active;
                return cut.map_err(|error| match error.code() {
                    Code::Truncated => io::Error::new(ErrorKind::UnexpectedEof, error),
                    _ => io::Error::new(ErrorKind::InvalidData, error),
                });
            }
            if let Some(frame) =
                cut.map_err(|error| io::Error::new(ErrorKind::InvalidData, error))?
            {
                return Ok(Some(frame));
            }
            match self.source.read(&mut self.chunk) {
                Ok(0) => self.decoder.finish(),
                Ok(count) => self.decoder.push(&self.chunk[..count]),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
    }
}

impl<R: Read, F: Family, S: FnMut(Skipped<'_>)> Iterator for MessageReader<R, F, S> {
    type Item = io::Result<F::Decoded<'static>>;

    fn next(&mut self) -> Option<Self::Item> {
        let item = self.read().transpose()?.map(F::owned);
        if let Some(fault) = item
            .as_ref()
            .err()
            .and_then(|error| error.get_ref()?.downcast_ref::<WireError>())
        {
            let fault = Some((self.decoder.cutter.queue.offset, fault.clone()));
            if self.last_fault == fault {
                return None;
            }
            self.last_fault = fault;
        }
        Some(item)
    }
}

impl<R: fmt::Debug, F, S> fmt::Debug for MessageReader<R, F, S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MessageReader")
            .field("source", &self.source)
            .field("decoder", &self.decoder)
            .finish()
    }
}
