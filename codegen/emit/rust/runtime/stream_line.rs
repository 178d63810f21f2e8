//! Escapes frames for a line that marks their ends, and takes the escaping off.

// No schema needs all of it.
#![allow(dead_code)]

use super::wire::{WireError, WireErrorCode as Code};
use alloc::vec::Vec;

/// Says what stands between frames.
#[derive(Debug)]
pub enum Line {
    Slip,
    /// Writers also escape these bytes.
    Hdlc(&'static [u8]),
    Cobs,
    Delimiter(&'static [u8]),
}

impl Line {
    pub fn delimiter(&self) -> &'static [u8] {
        match self {
            Self::Slip => &[0xc0],
            Self::Hdlc(_) => &[0x7e],
            Self::Cobs => &[0],
            Self::Delimiter(bytes) => bytes,
        }
    }

    /// The index of the first delimiter.
    pub fn find(&self, bytes: &[u8]) -> Option<usize> {
        match self.delimiter() {
            [only] => bytes.iter().position(|byte| byte == only),
            several => bytes
                .windows(several.len())
                .position(|window| window == several),
        }
    }

    /// Appends the frame that the bytes between two delimiters carry.
    pub fn unescape(&self, piece: &[u8], frame: &mut Vec<u8>) -> Result<(), WireError> {
        let mut rest = piece;
        while !rest.is_empty() {
            let at = piece.len() - rest.len();
            let (byte, taken) = match (self, rest) {
                (Self::Cobs, _) => {
                    let size = usize::from(rest[0]);
                    frame.extend(rest.get(1..size).ok_or_else(|| {
                        fault(Code::Truncated, at, "ends within a block of COBS")
                    })?);
                    ((size < 0xff && size < rest.len()).then_some(0), size)
                }
                (Self::Slip, [0xdb]) | (Self::Hdlc(_), [0x7d]) => {
                    return Err(fault(Code::Truncated, at, "ends within an escape"));
                }
                (Self::Hdlc(_), [0x7d, byte, ..]) => (Some(byte ^ 0x20), 2),
                (Self::Slip, [0xdb, 0xdc, ..]) => (Some(0xc0), 2),
                (Self::Slip, [0xdb, 0xdd, ..]) => (Some(0xdb), 2),
                (Self::Slip, [0xdb, byte, ..]) => {
                    let problem =
                        alloc::format!("has the escape db {byte:02x}, expected db dc or db dd");
                    return Err(fault(Code::OutOfRange, at, &problem));
                }
                _ => (Some(rest[0]), 1),
            };
            frame.extend(byte);
            rest = &rest[taken..];
        }
        Ok(())
    }

    /// The bytes that carry a frame on the line.
    pub fn carrying(&self, frame: &[u8]) -> Result<Vec<u8>, WireError> {
        let delimiter = self.delimiter();
        let mut sent = Vec::with_capacity(frame.len() + frame.len() / 8 + delimiter.len() + 2);
        match self {
            Self::Delimiter(_) => sent.extend(frame),
            Self::Cobs => stuff(frame, &mut sent),
            _ if frame.is_empty() => {
                return Err(fault(
                    Code::InvalidValue,
                    0,
                    "is empty, which readers take for an idle line",
                ));
            }
            _ => {
                sent.extend(delimiter);
                for &byte in frame {
                    match (self, byte) {
                        (Self::Slip, 0xc0) => sent.extend([0xdb, 0xdc]),
                        (Self::Slip, 0xdb) => sent.extend([0xdb, 0xdd]),
                        (Self::Hdlc(more), _)
                            if matches!(byte, 0x7d | 0x7e) || more.contains(&byte) =>
                        {
                            sent.extend([0x7d, byte ^ 0x20]);
                        }
                        _ => sent.push(byte),
                    }
                }
            }
        }
        sent.extend(delimiter);
        match (self, self.find(&sent)) {
            (Self::Delimiter(_), Some(at)) if at < frame.len() => Err(fault(
                Code::InvalidValue,
                at,
                "contains the delimiter of its line",
            )),
            _ => Ok(sent),
        }
    }
}

/// Consistent Overhead Byte Stuffing: each block begins with its size, and has no zero.
fn stuff(frame: &[u8], sent: &mut Vec<u8>) {
    let mut block = 0;
    sent.push(0);
    for (at, &byte) in frame.iter().enumerate() {
        if byte != 0 {
            sent.push(byte);
        }
        if byte == 0 || (sent.len() - block == 0xff && at + 1 < frame.len()) {
            sent[block] = (sent.len() - block) as u8;
            block = sent.len();
            sent.push(0);
        }
    }
    sent[block] = (sent.len() - block) as u8;
}

pub fn fault(code: Code, offset: usize, problem: &str) -> WireError {
    WireError::new(code, "frame", offset, format_args!("{problem}"))
}
