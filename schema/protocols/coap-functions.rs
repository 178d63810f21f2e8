//! The code, the options and the payload of CoAP.

use super::wire::{Memory, Writer};
use alloc::{format, string::String, vec::Vec};

/// A class of three bits and a detail of five, as people write them: `4.04`.
pub type Code = String;

/// An option with its number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CoapOption {
    pub number: usize,
    pub value: Vec<u8>,
}

#[cfg(feature = "json")]
super::json::object!(CoapOption {
    number: "number",
    value: "value"
});

/// Options go by rising number.
pub type Options = Vec<CoapOption>;

/// A payload is never empty.
pub type Payload = Vec<u8>;

const PAYLOAD_MARKER: u8 = 0xff;

pub fn read_code(frame: &[u8], at: usize, end: usize) -> Result<(Code, usize), &'static str> {
    let byte = frame[at..end].first().ok_or("is cut off")?;
    Ok((format!("{}.{:02}", byte >> 5, byte & 31), at + 1))
}

pub fn write_code(out: &mut Writer, code: &str, _: &mut Memory) -> Result<(), &'static str> {
    match *code.as_bytes() {
        [
            class @ b'0'..=b'7',
            b'.',
            tens @ b'0'..=b'3',
            ones @ b'0'..=b'9',
        ] if [tens, ones] < *b"32" => {
            out.put(&[((class - b'0') << 5) | ((tens - b'0') * 10 + (ones - b'0'))]);
            Ok(())
        }
        _ => Err("is no code such as 4.04"),
    }
}

/// Reads up to the end or to the byte ff before the payload. Each option begins with two numbers of four bits: how much
/// greater its number is than the one before, and the length of its value.
pub fn read_options(frame: &[u8], at: usize, end: usize) -> Result<(Options, usize), String> {
    let (mut rest, mut options, mut number) = (&frame[at..end], Options::new(), 0usize);
    while let Some((head, tail)) = rest
        .split_first()
        .filter(|(head, _)| **head != PAYLOAD_MARKER)
    {
        let (step, tail) = extended(head >> 4, tail)?;
        let (length, tail) = extended(head & 15, tail)?;
        number = number
            .checked_add(step)
            .ok_or("has an option whose number is too great")?;
        let Some((value, tail)) = tail.split_at_checked(length) else {
            return Err(format!(
                "option {number} has {length} bytes, {} are left",
                tail.len()
            ));
        };
        options.push(CoapOption {
            number,
            value: value.to_vec(),
        });
        rest = tail;
    }
    Ok((options, end - rest.len()))
}

pub fn write_options(
    out: &mut Writer,
    options: &[CoapOption],
    _: &mut Memory,
) -> Result<(), String> {
    let mut last = 0;
    for &CoapOption { number, ref value } in options {
        let Some(step) = number.checked_sub(last) else {
            return Err(format!(
                "option {number} stands behind {last}; they go by rising number"
            ));
        };
        let (Some(step), Some(length)) = (shortened(step), shortened(value.len())) else {
            return Err(format!(
                "option {number} with {} bytes does not fit",
                value.len()
            ));
        };
        out.put(&[(step.0 << 4) | length.0]);
        for (short, more) in [step, length] {
            out.put(&more.to_be_bytes()[usize::from(14 - short.max(12))..]);
        }
        out.put(value);
        last = number;
    }
    Ok(())
}

pub fn read_payload(frame: &[u8], at: usize, end: usize) -> Result<(Payload, usize), &'static str> {
    if end < at + 2 {
        return Err("is empty behind its marker");
    }
    Ok((frame[at + 1..end].to_vec(), end))
}

pub fn write_payload(out: &mut Writer, payload: &[u8], _: &mut Memory) -> Result<(), &'static str> {
    if payload.is_empty() {
        return Err("is empty; leave it out");
    }
    out.put(&[PAYLOAD_MARKER]);
    out.put(payload);
    Ok(())
}

/// In four bits, 13 and 14 announce one or two bytes more.
fn extended(short: u8, bytes: &[u8]) -> Result<(usize, &[u8]), &'static str> {
    match (short, bytes) {
        (..=12, rest) => Ok((short.into(), rest)),
        (13, [byte, rest @ ..]) => Ok((usize::from(*byte) + 13, rest)),
        (14, [high, low, rest @ ..]) => {
            Ok((usize::from(u16::from_be_bytes([*high, *low])) + 269, rest))
        }
        (15, _) => Err("has f in the head of an option, which is reserved"),
        _ => Err("ends within the head of an option"),
    }
}

/// The four bits of a number, and what the further bytes say.
fn shortened(number: usize) -> Option<(u8, u16)> {
    match number {
        ..=12 => Some((number as u8, 0)),
        13..=268 => Some((13, number as u16 - 13)),
        _ => Some((14, u16::try_from(number - 269).ok()?)),
    }
}
