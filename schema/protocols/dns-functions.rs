//! The names of DNS, with their pointers.

use super::wire::{Memory, Writer};
use alloc::{string::String, vec::Vec};

/// A name has no dot at its end, and the root is empty. A backslash comes before each dot or backslash within a label, as in
/// zone files. Labels are in the encoding `utf-8-escaped`, so any bytes come back as they were.
pub type DomainName = String;

/// A name that is read like any other, and written without a pointer.
pub type FullName = String;

/// Takes no bytes. It lets a flag be a field that messages may leave out.
pub type IsSet = bool;

type Result<T> = core::result::Result<T, &'static str>;

/// The two highest bits of a length say that it is a pointer.
const POINTER: u8 = 0xc0;
/// The bytes of the longest name, with the lengths of its labels and without the empty one.
const NAME_BYTES_MAX: usize = 254;
/// One for each label of the longest name. Without a limit, every name could lead through all earlier ones.
const POINTERS_MAX: usize = 127;
/// A byte that is no part of a character is this code point plus the byte.
const ESCAPE_BASE: u32 = 0x10_fe00;

pub fn read_domain_name(frame: &[u8], at: usize, end: usize) -> Result<(DomainName, usize)> {
    let mut name = String::with_capacity(32);
    let after = read_labels(frame, at, end, |label| {
        if !name.is_empty() {
            name.push('.');
        }
        push_label(&mut name, &label[1..]);
    })?;
    Ok((name, after))
}

/// Writes a pointer for the longest ending that the frame has already.
pub fn write_domain_name(out: &mut Writer, name: &str, memory: &mut Memory) -> Result<()> {
    write_name(out, name, memory, true)
}

pub use read_domain_name as read_full_name;

/// Later names may point to this one.
pub fn write_full_name(out: &mut Writer, name: &str, memory: &mut Memory) -> Result<()> {
    write_name(out, name, memory, false)
}

pub fn read_is_set(_: &[u8], at: usize, _: usize) -> Result<(IsSet, usize)> {
    Ok((true, at))
}

pub fn write_is_set(_: &mut Writer, value: &IsSet, _: &mut Memory) -> Result<()> {
    value.then_some(()).ok_or("is not true; leave it out")
}

/// The data of a record, with its names expanded.
pub type DataWithName = Vec<u8>;
/// The data of a record, with its names expanded.
pub type DataWithTwoNames = Vec<u8>;
/// The data of a record, with its names expanded.
pub type DataWithNumberAndName = Vec<u8>;
/// The data of a record, with its names expanded.
pub type SignatureData = Vec<u8>;
/// The data of a record, with its names expanded.
pub type MappingData = Vec<u8>;
/// The data of a record, with its names expanded.
pub type NamingAuthorityData = Vec<u8>;

/// Declares the functions for bytes in which names follow so many bytes and texts.
macro_rules! expanded_data {
    ($read:ident, $write:ident, $layout:expr) => {
        pub fn $read(frame: &[u8], at: usize, end: usize) -> Result<(Vec<u8>, usize)> {
            Ok((expand(frame, at, end, $layout)?, end))
        }

        pub fn $write(out: &mut Writer, data: &[u8], _: &mut Memory) -> Result<()> {
            out.put(data);
            Ok(())
        }
    };
}

expanded_data!(read_data_with_name, write_data_with_name, [0, 0, 1]);
expanded_data!(
    read_data_with_two_names,
    write_data_with_two_names,
    [0, 0, 2]
);
expanded_data!(
    read_data_with_number_and_name,
    write_data_with_number_and_name,
    [2, 0, 1]
);
expanded_data!(read_signature_data, write_signature_data, [18, 0, 1]);
expanded_data!(read_mapping_data, write_mapping_data, [2, 0, 2]);
expanded_data!(
    read_naming_authority_data,
    write_naming_authority_data,
    [4, 3, 1]
);

/// A pointer leads to other bytes in each message, so this replaces it by its labels (RFC 3597, 4). Data that ends before a
/// name stays as it is.
fn expand(
    frame: &[u8],
    start: usize,
    end: usize,
    [bytes, texts, names]: [usize; 3],
) -> Result<Vec<u8>> {
    let after_text = |at: usize, _| {
        frame[..end]
            .get(at)
            .map_or(at, |length| at + 1 + usize::from(*length))
    };
    let mut at = (0..texts).fold(start + bytes, after_text).min(end);
    let mut data = frame[start..at].to_vec();
    for _ in 0..names {
        if at < end {
            at = read_labels(frame, at, end, |label| data.extend(label))?;
            data.push(0);
        }
    }
    data.extend(&frame[at..end]);
    Ok(data)
}

/// Gives each label with its length to `each`, and returns where the name ends in its own place.
fn read_labels(
    frame: &[u8],
    mut at: usize,
    mut end: usize,
    mut each: impl FnMut(&[u8]),
) -> Result<usize> {
    let (mut after, mut size, mut pointers) = (None, 0, 0);
    loop {
        match frame[at..end] {
            [0, ..] => return Ok(after.unwrap_or(at + 1)),
            [] | [POINTER..=0xff] => return Err("does not end"),
            [high @ POINTER..=0xff, low, ..] => {
                let target = usize::from(u16::from_be_bytes([high - POINTER, low]));
                // Only pointers to earlier bytes are allowed, so that every name ends.
                if target >= at {
                    return Err("points forward, not to an earlier name");
                }
                pointers += 1;
                if pointers > POINTERS_MAX {
                    return Err("has more than 127 pointers");
                }
                (after, at, end) = (after.or(Some(at + 2)), target, at);
            }
            [64..POINTER, ..] => return Err("has a label of more than 63 bytes"),
            [length, ..] => {
                let label = frame[at..end]
                    .get(..=usize::from(length))
                    .ok_or("does not end")?;
                (size, at) = (size + label.len(), at + label.len());
                if size > NAME_BYTES_MAX {
                    return Err("has more than 253 characters");
                }
                each(label);
            }
        }
    }
}

fn push_label(name: &mut String, label: &[u8]) {
    let escape = |byte: u8| char::from_u32(ESCAPE_BASE + u32::from(byte));
    for chunk in label.utf8_chunks() {
        for letter in chunk.valid().chars() {
            match letter {
                '.' | '\\' => name.extend(['\\', letter]),
                '\u{10fe80}'..='\u{10feff}' => {
                    name.extend(letter.encode_utf8(&mut [0; 4]).bytes().filter_map(escape))
                }
                _ => name.push(letter),
            }
        }
        name.extend(chunk.invalid().iter().copied().filter_map(escape));
    }
}

/// The memory has the labels of each ending, and where they stand.
fn write_name(out: &mut Writer, name: &str, memory: &mut Memory, may_point: bool) -> Result<()> {
    let labels = labels_of(name)?;
    let mut ending = &labels[..];
    while let Some(&length) = ending.first() {
        match memory.get(ending) {
            Some(&known) if may_point => {
                out.put(&[POINTER | (known >> 8) as u8, known as u8]);
                return Ok(());
            }
            None if out.offset() < 0x4000 => {
                memory.insert(ending.to_vec(), out.offset());
            }
            _ => {}
        }
        let (label, rest) = ending.split_at(1 + usize::from(length));
        out.put(label);
        ending = rest;
    }
    out.put(&[0]);
    Ok(())
}

/// The labels of a name with their lengths, without the empty one.
fn labels_of(name: &str) -> Result<Vec<u8>> {
    let (mut labels, mut letters) = (Vec::with_capacity(name.len() + 1), name.chars());
    while !letters.as_str().is_empty() {
        let start = labels.len();
        labels.push(0);
        while let Some(letter) = letters.next() {
            match letter {
                '.' if letters.as_str().is_empty() => return Err("ends with a dot; leave it out"),
                '.' => break,
                '\\' => match letters.next() {
                    Some(next @ ('.' | '\\')) => labels.push(next as u8),
                    _ => return Err("has a backslash that no dot or backslash follows"),
                },
                '\u{10fe80}'..='\u{10feff}' => labels.push((u32::from(letter) - ESCAPE_BASE) as u8),
                _ => labels.extend(letter.encode_utf8(&mut [0; 4]).bytes()),
            }
        }
        labels[start] = match labels.len() - start - 1 {
            length @ 1..=63 => length as u8,
            _ => return Err("has a label that does not have 1 to 63 characters"),
        };
    }
    if labels.len() > NAME_BYTES_MAX {
        return Err("has more than 253 characters");
    }
    Ok(labels)
}
