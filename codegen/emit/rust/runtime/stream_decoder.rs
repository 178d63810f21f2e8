//! Turns the chunks of a stream into messages.

use super::stream_cutter::{Cutter, Frame, Framing, OnSkip, Sender};
use super::wire::WireError;
use core::{fmt, marker::PhantomData, ptr};

/// A family of messages whose frames have an end.
pub trait Family {
    /// What the family's decoder gives: a message, with its version if frames carry one.
    type Decoded<'a>;

    #[doc(hidden)]
    fn framing() -> &'static Framing;

    #[doc(hidden)]
    fn decode_frame(frame: &[u8]) -> Result<Self::Decoded<'_>, WireError>;

    #[doc(hidden)]
    fn owned(decoded: Self::Decoded<'_>) -> Self::Decoded<'static>;
}

/// Bytes that are no message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Skipped<'a> {
    /// The number of bytes.
    pub count: u64,
    /// The place of the first byte in the stream.
    pub offset: u64,
    /// Why the bytes are no message.
    pub reason: &'a str,
}

/// Turns the chunks of a stream into messages of the family `F`, without any I/O.
pub struct StreamDecoder<F, S = fn(Skipped<'_>)> {
    pub(super) cutter: Cutter,
    on_skip: Option<S>,
    family: PhantomData<fn() -> F>,
}

impl<F: Family> StreamDecoder<F> {
    /// A decoder whose largest frame is the schema's `maxSize`, or 64 MiB.
    pub fn new() -> Self {
        Self {
            cutter: Cutter::new(bounded(F::framing().max_size)),
            on_skip: None,
            family: PhantomData,
        }
    }

    /// Bytes that are no message then give no error. The decoder reports them to `report`, and finds the next frame.
    #[must_use]
    pub fn on_skip<S: FnMut(Skipped<'_>)>(self, report: S) -> StreamDecoder<F, S> {
        StreamDecoder {
            cutter: self.cutter,
            on_skip: Some(report),
            family: PhantomData,
        }
    }
}

impl<F: Family, S: FnMut(Skipped<'_>)> StreamDecoder<F, S> {
    /// Sets the size of the largest frame. A larger one is refused before it is collected.
    #[must_use]
    pub fn max_size(mut self, bytes: usize) -> Self {
        self.cutter.max_size = bounded(bytes as u64);
        self
    }

    /// Copies the next bytes of the stream into the decoder.
    pub fn push(&mut self, chunk: &[u8]) {
        self.cutter.push(chunk);
    }

    /// The next message, or `None` until its frame is complete. The message borrows from the decoder.
    ///
    /// # Errors
    ///
    /// Without [`on_skip`](StreamDecoder::on_skip), a bad frame gives an error. If the end of this frame is known, the next call
    /// goes on after it. Otherwise each later call gives the same error.
    pub fn read(&mut self) -> Result<Option<F::Decoded<'_>>, WireError> {
        self.read_as::<F>()
    }

    /// Like [`read`](Self::read), for a frame of another family.
    ///
    /// # Errors
    ///
    /// If that family is an opening and the next bytes are none, they give an error even with `on_skip`, and stay.
    pub fn read_as<G: Family>(&mut self) -> Result<Option<G::Decoded<'_>>, WireError> {
        self.cut(G::framing())?
            .map(move |frame| G::decode_frame(self.cutter.bytes(frame)))
            .transpose()
    }

    /// Says that the sender has fallen silent. With `on_skip`, reading then gives the messages that damage has held up.
    pub fn pause(&mut self) {
        if self.cutter.queue.sender == Sender::Active {
            self.cutter.queue.sender = Sender::Paused;
        }
    }

    /// Says that the stream has ended. Reading then gives the last messages, and reports an end within a frame.
    pub fn finish(&mut self) {
        self.cutter.queue.sender = Sender::Ended;
    }

    /// The bytes that no message has taken.
    pub fn rest(&self) -> &[u8] {
        self.cutter.queue.data()
    }

    pub(super) fn cut(&mut self, family: &'static Framing) -> Result<Option<Frame>, WireError> {
        let mut report = self.on_skip.as_mut().map(|on_skip| {
            move |count: i64, offset: i64, reason: &str| {
                on_skip(Skipped {
                    count: count as u64,
                    offset: offset as u64,
                    reason,
                })
            }
        });
        let on_skip = report.as_mut().map(|report| report as OnSkip<'_>);
        if family.is_opening && !ptr::eq(family, F::framing()) {
            return self.cutter.cut_opening(family, on_skip);
        }
        self.cutter.cut(family, on_skip)
    }
}

impl<F: Family> Default for StreamDecoder<F> {
    fn default() -> Self {
        Self::new()
    }
}

impl<F, S> fmt::Debug for StreamDecoder<F, S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let queue = &self.cutter.queue;
        f.debug_struct("StreamDecoder")
            .field("offset", &queue.offset)
            .field("rest", &queue.data().len())
            .finish()
    }
}

/// Positions in bits must not overflow, and a frame must fit the memory of a 32-bit machine.
fn bounded(max_size: u64) -> i64 {
    max_size.min((1 << 53) - 1).min(isize::MAX as u64) as i64
}
