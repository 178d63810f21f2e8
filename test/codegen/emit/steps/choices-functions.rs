use alloc::string::String;
use alloc::vec::Vec;

use super::wire::{Memory, Writer};

/// Stands on the wire from back to front, in ASCII.
pub type Backwards = String;

pub fn read_backwards(
    frame: &[u8],
    at: usize,
    end: usize,
) -> Result<(Backwards, usize), &'static str> {
    let (length, rest) = frame[at..end].split_first().ok_or("does not end")?;
    let bytes = rest.get(..usize::from(*length)).ok_or("does not end")?;
    Ok((
        bytes.iter().rev().map(|byte| char::from(*byte)).collect(),
        at + 1 + bytes.len(),
    ))
}

pub fn write_backwards(out: &mut Writer, text: &str, _: &mut Memory) -> Result<(), &'static str> {
    let bytes: Vec<u8> = text.chars().rev().map(|one| one as u8).collect();
    out.put(&[u8::try_from(bytes.len()).or(Err("has more than 255 characters"))?]);
    out.put(&bytes);
    Ok(())
}

/// The xor of the even bytes, and that of the odd ones.
pub fn xor(data: &[u8]) -> [u8; 2] {
    [0, 1].map(|half| {
        data.iter()
            .skip(half)
            .step_by(2)
            .fold(0, |sum, byte| sum ^ byte)
    })
}
