//! What the codec needs besides its own functions: errors, and the reading and writing of bytes.
//!
//! Offsets are `usize`. Lengths are `i64`, because one from the wire can be negative or far too large.

// No schema needs all of it.
#![allow(dead_code)]

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::{self, Debug, Display, Write};

/// The kind of a [`WireError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum WireErrorCode {
    /// The frame ends before the value does.
    Truncated,
    /// Bytes follow the last field.
    TrailingBytes,
    /// The frame does not begin with the protocol's magic bytes.
    BadSignature,
    /// The frame has a version that this codec does not speak.
    UnsupportedVersion,
    /// No message, case or value has this tag.
    UnknownDiscriminator,
    /// A number, length or count is outside its limits.
    OutOfRange,
    /// A text is not UTF-8.
    InvalidUtf8,
    /// A text is not valid in its encoding.
    InvalidText,
    /// A value breaks another rule of the schema, or a checksum is wrong.
    InvalidValue,
    /// A value is too long for its length prefix, or a frame for its limit.
    TooLarge,
    /// A type contains itself more often than the schema allows.
    TooDeep,
    /// The version has no place for the value.
    NotInVersion,
}

impl WireErrorCode {
    /// The code as all languages write it, such as `ERR_WIRE_TRUNCATED`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Truncated => "ERR_WIRE_TRUNCATED",
            Self::TrailingBytes => "ERR_WIRE_TRAILING_BYTES",
            Self::BadSignature => "ERR_WIRE_BAD_SIGNATURE",
            Self::UnsupportedVersion => "ERR_WIRE_UNSUPPORTED_VERSION",
            Self::UnknownDiscriminator => "ERR_WIRE_UNKNOWN_DISCRIMINATOR",
            Self::OutOfRange => "ERR_WIRE_OUT_OF_RANGE",
            Self::InvalidUtf8 => "ERR_WIRE_INVALID_UTF8",
            Self::InvalidText => "ERR_WIRE_INVALID_TEXT",
            Self::InvalidValue => "ERR_WIRE_INVALID_VALUE",
            Self::TooLarge => "ERR_WIRE_TOO_LARGE",
            Self::TooDeep => "ERR_WIRE_TOO_DEEP",
            Self::NotInVersion => "ERR_WIRE_NOT_IN_VERSION",
        }
    }
}

impl Display for WireErrorCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// Bytes that are no message, or a message that cannot become bytes.
#[derive(Clone, PartialEq, Eq)]
pub struct WireError(Box<Details>);

/// The error is one pointer, so that results stay small.
#[derive(Clone, PartialEq, Eq)]
struct Details {
    code: WireErrorCode,
    path: String,
    offset: usize,
    problem: String,
}

impl WireError {
    /// The kind of the error.
    pub fn code(&self) -> WireErrorCode {
        self.0.code
    }

    /// The place in the message, as the schema names it: `Batch.items[3].nonce`.
    pub fn path(&self) -> &str {
        &self.0.path
    }

    /// The byte of the frame at which the value begins or would begin.
    pub fn offset(&self) -> usize {
        self.0.offset
    }

    /// What is wrong, without the path.
    pub fn problem(&self) -> &str {
        &self.0.problem
    }

    #[cold]
    #[inline(never)]
    pub(super) fn new(
        code: WireErrorCode,
        path: &str,
        offset: usize,
        problem: fmt::Arguments<'_>,
    ) -> Self {
        Self(Box::new(Details {
            code,
            path: path.into(),
            offset,
            problem: problem.to_string(),
        }))
    }

    /// Puts the path of the whole before that of a part.
    #[cold]
    #[inline(never)]
    pub(super) fn within(mut self, path: &str) -> Self {
        let is_joined = self.0.path.is_empty() || self.0.path.starts_with(['.', '[']);
        self.0.path = format!("{path}{}{}", if is_joined { "" } else { "." }, self.0.path);
        self
    }

    /// Gives an error in a copy of the bytes from `by` on its offset in the frame.
    #[cold]
    pub(super) fn shifted(mut self, by: usize) -> Self {
        self.0.offset += by;
        self
    }
}

impl Display for WireError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.path(), self.problem())
    }
}

impl Debug for WireError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("WireError")
            .field("code", &self.code())
            .field("path", &self.path())
            .field("offset", &self.offset())
            .field("problem", &self.problem())
            .finish()
    }
}

impl core::error::Error for WireError {}

/// A case of a union that the schema does not know.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct UnknownCase<'a> {
    /// The tag on the wire.
    pub tag: i64,
    /// The bytes of the case, without its tag and size.
    pub bytes: Cow<'a, [u8]>,
}

impl UnknownCase<'_> {
    /// Copies the bytes, so that the case can outlive its frame.
    pub fn into_owned(self) -> UnknownCase<'static> {
        UnknownCase {
            tag: self.tag,
            bytes: Cow::Owned(self.bytes.into_owned()),
        }
    }
}

// ------------------------------------------------------------------ errors

/// Defines functions that make an error from a path, an offset and the details that its text names.
macro_rules! errors {
    ($($name:ident($($detail:ident),*) => $code:ident $text:literal;)*) => {$(
        #[cold]
        #[inline(never)]
        pub(super) fn $name(path: &str, at: usize $(, $detail: impl Display)*) -> WireError {
            WireError::new(WireErrorCode::$code, path, at, format_args!($text $(, $detail = $detail)*))
        }
    )*};
}

errors! {
    truncated_entries(count, most) => Truncated
        "has {count} entries, the rest of the frame holds at most {most}";
    bad_signature(found, expected) => BadSignature "is {found}, expected {expected}";
    unsupported_version(version, known) => UnsupportedVersion "is {version}, expected {known}";
    unknown_discriminator(tag, kind) => UnknownDiscriminator "is {tag}, which is no {kind}";
    no_type_for(value, field) => UnknownDiscriminator "has no type if {field} is {value}";
    out_of_range(value, limit) => OutOfRange "is {value}, {limit}";
    length_out_of_range(length, limit) => OutOfRange "has a length of {length} bytes, {limit}";
    count_out_of_range(count, limit) => OutOfRange "has {count} entries, {limit}";
    too_large(size, unit, most) => TooLarge "has {size} {unit}, its prefix can say at most {most}";
    invalid_utf8() => InvalidUtf8 "is not valid UTF-8";
    invalid_text(encoding) => InvalidText "is not valid {encoding}";
    too_deep(depth) => TooDeep "is nested more than {depth} deep";
    invalid_value(value, expected) => InvalidValue "is {value}, expected {expected}";
    frame_too_large(size, most) => TooLarge "has {size} bytes, maxSize is {most}";
    repeated_key() => InvalidValue "has a repeated key";
    wrong_bytes(found, expected) => InvalidValue "is {found}, expected {expected}";
    other_size(size, unit, field, given) => InvalidValue "has {size} {unit}, but {field} says {given}";
    other_number(field, number, others) => InvalidValue "needs {number} as {field}, others need {others}";
    refused_by_function(problem) => InvalidValue "{problem}";
    not_in_version(value) => NotInVersion "is {value}";
}

#[cold]
#[inline(never)]
pub(super) fn trailing_bytes(path: &str, at: usize, end: usize) -> WireError {
    WireError::new(
        WireErrorCode::TrailingBytes,
        path,
        at,
        format_args!("ends at byte {at}, the bytes go on to {end}"),
    )
}

/// Names the first of some values in a row that the frame has no room for.
#[cold]
#[inline(never)]
pub(super) fn truncated(mut at: usize, end: usize, parts: &[(&str, i64)]) -> WireError {
    let code = WireErrorCode::Truncated;
    for &(path, size) in parts {
        if size > distance(at, end) {
            let left = end.saturating_sub(at);
            return WireError::new(
                code,
                path,
                at,
                format_args!("needs {size} bytes, {left} are left"),
            );
        }
        at += size as usize;
    }
    WireError::new(code, "frame", at, format_args!("ends too early"))
}

#[cold]
#[inline(never)]
pub(super) fn truncated_value(path: &str, at: usize, end: usize, size: i64) -> WireError {
    truncated(at, end, &[(path, size)])
}

/// Does the same for a value that begins at `at` and has `size` more bytes from `from` on.
#[cold]
#[inline(never)]
pub(super) fn truncated_content(
    path: &str,
    at: usize,
    from: usize,
    end: usize,
    size: i64,
    after: &[(&str, i64)],
) -> WireError {
    truncated(
        at,
        end,
        &[&[(path, distance(at, from) + size)], after].concat(),
    )
}

#[cold]
#[inline(never)]
pub(super) fn unsafe_integer(path: &str, at: usize, value: i128) -> WireError {
    if value < 0 {
        out_of_range(
            path,
            at,
            value,
            "the smallest safe integer is -9007199254740991",
        )
    } else {
        out_of_range(
            path,
            at,
            value,
            "the largest safe integer is 9007199254740991",
        )
    }
}

#[cold]
#[inline(never)]
pub(super) fn wrong_presence(path: &str, at: usize, is_present: bool, field: &str) -> WireError {
    let (found, said) = if is_present {
        ("there", "not")
    } else {
        ("missing", "there")
    };
    refused_by_function(
        path,
        at,
        format_args!("is {found}, but {field} says that it is {said}"),
    )
}

/// The path of an element.
#[cold]
pub(super) fn element(path: &str, index: impl Display) -> String {
    format!("{path}[{index}]")
}

/// The path of a field of the struct at `path`. `own` begins with a dot.
#[cold]
pub(super) fn field(path: &str, own: &str) -> String {
    format!("{path}{own}")
}

/// The path of an entry of a map. Its key is written as in JSON, so that paths are the same in every language.
#[cold]
pub(super) fn entry(path: &str, key: &str) -> String {
    let mut text = format!("{path}[\"");
    for one in key.chars() {
        // Writing to a string cannot fail.
        let _ = match "\"\\\x08\x0c\n\r\t".find(one) {
            Some(index) => write!(text, "\\{}", &"\"\\bfnrt"[index..=index]),
            None if one < ' ' => write!(text, "\\u{:04x}", u32::from(one)),
            None => text.write_char(one),
        };
    }
    text + "\"]"
}

/// A large value does not make a large error.
#[cold]
pub(super) fn shown_text(text: &str) -> String {
    match text.char_indices().nth(60) {
        Some((end, _)) => format!("{:?}…", &text[..end]),
        None => format!("{text:?}"),
    }
}

#[cold]
pub(super) fn shown_bytes(bytes: &[u8]) -> String {
    let pairs: Vec<_> = bytes
        .iter()
        .take(32)
        .map(|byte| format!("{byte:02x}"))
        .collect();
    match bytes.len() {
        0 => "empty".into(),
        1..=32 => pairs.join(" "),
        _ => pairs.join(" ") + " …",
    }
}

pub(super) fn name_or_number(
    f: &mut fmt::Formatter<'_>,
    name: Option<&str>,
    number: impl Display,
) -> fmt::Result {
    match name {
        Some(name) => f.pad(name),
        None => number.fmt(f),
    }
}

// ----------------------------------------------------------------- numbers

/// The largest integer that every language has without loss.
pub(super) const SAFE_MAX: u64 = (1 << 53) - 1;

#[inline]
pub(super) fn distance(from: usize, to: usize) -> i64 {
    to as i64 - from as i64
}

/// Turns a number into a length. One that no frame has stays too large, and leaves room for sums.
#[inline]
pub(super) fn length(number: impl Into<i128>, times: i64) -> i64 {
    (number.into() * i128::from(times)).clamp(-1 << 60, 1 << 60) as i64
}

/// Adds a header and a length. On a 32-bit machine the sum need not fit.
#[inline]
pub(super) fn frame_size(
    start: usize,
    length: i64,
    path: &str,
    at: usize,
) -> Result<Option<usize>, WireError> {
    match usize::try_from(length)
        .ok()
        .and_then(|length| length.checked_add(start))
    {
        Some(size) => Ok(Some(size)),
        None if length < 0 => Err(length_out_of_range(path, at, length, "the smallest is 0")),
        None => Err(length_out_of_range(
            path,
            at,
            length,
            "which is too large for this machine",
        )),
    }
}

#[inline]
pub(super) fn array<const N: usize>(data: &[u8], at: usize) -> [u8; N] {
    let mut bytes = [0; N];
    bytes.copy_from_slice(&data[at..at + N]);
    bytes
}

/// `big`, `little` and their opposites are for sizes that no type of Rust has.
#[inline]
pub(super) fn big<const N: usize>(data: &[u8], at: usize) -> u64 {
    little::<N>(data, at).swap_bytes() >> (64 - 8 * N)
}

#[inline]
pub(super) fn little<const N: usize>(data: &[u8], at: usize) -> u64 {
    let mut bytes = [0; 8];
    bytes[..N].copy_from_slice(&data[at..at + N]);
    u64::from_le_bytes(bytes)
}

#[inline]
pub(super) fn to_big<const N: usize>(number: u64) -> [u8; N] {
    array(&number.to_be_bytes(), 8 - N)
}

#[inline]
pub(super) fn to_little<const N: usize>(number: u64) -> [u8; N] {
    array(&number.to_le_bytes(), 0)
}

/// Gives the number of some bits its sign.
#[inline]
pub(super) fn signed(number: u64, bits: u32) -> i64 {
    (number << (64 - bits)) as i64 >> (64 - bits)
}

#[inline]
pub(super) fn zigzag(number: i64) -> u64 {
    ((number << 1) ^ (number >> 63)) as u64
}

#[inline]
pub(super) fn unzigzag(number: u64) -> i64 {
    (number >> 1) as i64 ^ -((number & 1) as i64)
}

/// For each bit of a number among shared bytes, from the lowest on: its index, its byte, and its place in that.
fn places(offset: usize, bits: usize, is_big: bool) -> impl Iterator<Item = (usize, usize, usize)> {
    (0..bits).map(move |index| {
        let at = offset + if is_big { bits - 1 - index } else { index };
        (index, at / 8, if is_big { 7 - at % 8 } else { at % 8 })
    })
}

#[inline]
pub(super) fn bits_at(data: &[u8], offset: usize, bits: usize, is_big: bool) -> u64 {
    places(offset, bits, is_big)
        .map(|(index, byte, bit)| u64::from((data[byte] >> bit) & 1) << index)
        .sum()
}

/// Reads a varint. Returns the number and its end.
#[inline(always)]
pub(super) fn varint(
    data: &[u8],
    at: usize,
    end: usize,
    bits: u32,
    path: &str,
) -> Result<(u64, usize), WireError> {
    if at < end && data[at] < 0x80 {
        return Ok((data[at].into(), at + 1));
    }
    let (mut number, mut next, mut shift) = (0, at, 0);
    while next < end {
        let (low, has_more) = (u64::from(data[next] & 0x7f), data[next] >= 0x80);
        if shift + 7 >= bits && (has_more || low >> (bits - shift) != 0) {
            return Err(varint_too_long(path, at, bits));
        }
        (number, next, shift) = (number | (low << shift), next + 1, shift + 7);
        if !has_more {
            return Ok((number, next));
        }
    }
    Err(truncated_value(path, at, end, distance(at, next + 1)))
}

#[cold]
#[inline(never)]
fn varint_too_long(path: &str, at: usize, bits: u32) -> WireError {
    out_of_range(
        path,
        at,
        "too long",
        format_args!("the largest is {}", u64::MAX >> (64 - bits)),
    )
}

/// Whether a varint is complete, or is too long in any case.
#[inline]
pub(super) fn has_varint(data: &[u8], at: usize, most: usize) -> bool {
    data.len() >= at + most || data.iter().skip(at).any(|byte| *byte < 0x80)
}

/// The least number of the first form that selects another one.
#[inline]
fn least_marker(forms: &[i8]) -> u64 {
    (1 << (8 * forms[0].abs())) - (forms.len() as u64 - 1)
}

/// Reads a number, or the longer form that it selects. A form is a size, which is negative if the
/// lowest byte comes first, and 0 for a form that is refused.
#[inline]
pub(super) fn longer(
    data: &[u8],
    at: usize,
    end: usize,
    forms: &[i8],
    path: &str,
) -> Result<(u64, usize), WireError> {
    let read = |from: usize, form: i8| {
        let next = from + usize::from(form.unsigned_abs());
        let add = |sum: u64, byte: &u8| (sum << 8) | u64::from(*byte);
        match data[..end].get(from..next) {
            Some(bytes) if form < 0 => Ok((bytes.iter().rfold(0, add), next)),
            Some(bytes) => Ok((bytes.iter().fold(0, add), next)),
            None => Err(truncated_value(path, at, end, distance(at, next))),
        }
    };
    let (first, from) = read(at, forms[0])?;
    match first
        .checked_sub(least_marker(forms))
        .map(|index| forms[index as usize + 1])
    {
        None => Ok((first, from)),
        Some(0) => Err(out_of_range(path, at, first, "which is not allowed")),
        Some(form) => match read(from, form)? {
            (number, _) if number > SAFE_MAX => Err(unsafe_integer(path, from, number.into())),
            found => Ok(found),
        },
    }
}

/// Compares the bits, so that 0 is not -0. Any NaN is the same as another.
#[inline]
pub(super) fn is_same_float<T: Into<f64>>(one: T, other: T) -> bool {
    let (one, other) = (one.into(), other.into());
    one.to_bits() == other.to_bits() || (one.is_nan() && other.is_nan())
}

#[inline]
pub(super) fn differs<T: PartialEq>(one: &T, other: &T) -> bool {
    one != other
}

/// Compares values with floats in them as `is_same_float` would.
pub(super) fn differs_in_print<T: Debug>(one: &T, other: &T) -> bool {
    format!("{one:?}") != format!("{other:?}")
}

// ------------------------------------------------------------------- bytes

#[inline]
pub(super) fn text<'a>(bytes: &'a [u8], path: &str, at: usize) -> Result<Cow<'a, str>, WireError> {
    match core::str::from_utf8(bytes) {
        Ok(text) => Ok(Cow::Borrowed(text)),
        Err(_) => Err(invalid_utf8(path, at)),
    }
}

/// The offset of a terminator.
#[inline]
pub(super) fn find(
    data: &[u8],
    at: usize,
    end: usize,
    byte: u8,
    path: &str,
) -> Result<usize, WireError> {
    match end_at_first(data, at, end, byte) {
        found if found < end => Ok(found),
        _ => Err(truncated_value(path, at, end, distance(at, end) + 1)),
    }
}

/// The offset of the first terminator, or `to` if there is none.
#[inline]
pub(super) fn end_at_first(data: &[u8], from: usize, to: usize, byte: u8) -> usize {
    data[from..to]
        .iter()
        .position(|one| *one == byte)
        .map_or(to, |index| from + index)
}

/// The offset of the bytes that fill the rest.
#[inline]
pub(super) fn trim_end(data: &[u8], from: usize, to: usize, byte: u8) -> usize {
    data[from..to]
        .iter()
        .rposition(|one| *one != byte)
        .map_or(from, |index| from + index + 1)
}

/// The offset of the first code unit of UTF-16 that is zero, or the end of the last whole unit.
pub(super) fn zero_unit(data: &[u8], from: usize, to: usize) -> usize {
    let (units, _) = data[from..to].as_chunks();
    from + 2 * units.iter().take_while(|unit| **unit != [0, 0]).count()
}

/// Some bytes, cut or filled with zeros to `N`.
#[inline]
pub(super) fn zero_extended<const N: usize>(data: &[u8]) -> [u8; N] {
    let (mut whole, size) = ([0; N], data.len().min(N));
    whole[..size].copy_from_slice(&data[..size]);
    whole
}

/// A tag as a field of its message. Decoders have checked it by then.
#[inline]
pub(super) fn tag_text(tag: Cow<'_, [u8]>) -> Cow<'_, str> {
    match tag {
        Cow::Borrowed(bytes) => String::from_utf8_lossy(bytes),
        Cow::Owned(bytes) => Cow::Owned(String::from_utf8_lossy(&bytes).into_owned()),
    }
}

#[inline]
pub(super) fn tag_bytes(tag: Cow<'_, str>) -> Cow<'_, [u8]> {
    match tag {
        Cow::Borrowed(text) => Cow::Borrowed(text.as_bytes()),
        Cow::Owned(text) => Cow::Owned(text.into_bytes()),
    }
}

pub(super) fn text_of(value: impl Display) -> String {
    value.to_string()
}

pub(super) fn uuid_text(bytes: &[u8; 16]) -> String {
    let hex = format!("{:032x}", u128::from_be_bytes(*bytes));
    [
        &hex[..8],
        &hex[8..12],
        &hex[12..16],
        &hex[16..20],
        &hex[20..],
    ]
    .join("-")
}

// -------------------------------------------------------------------- bits

/// The byte that has a bit, which is counted from the byte `from`.
#[inline]
pub(super) fn byte_of_bit(from: usize, bit: usize) -> usize {
    from + bit / 8
}

/// Reads bytes that begin after the `used` bits of the byte `from`. Their value begins at `at`.
pub(super) fn unpack<'a>(
    data: &'a [u8],
    from: usize,
    used: usize,
    end: usize,
    size: i64,
    path: &str,
    at: usize,
) -> Result<Cow<'a, [u8]>, WireError> {
    let needed = size + i64::from(used > 0);
    if needed > distance(from, end) {
        return Err(truncated_content(path, at, from, end, needed, &[]));
    }
    let bytes = &data[from..from + needed as usize];
    if used == 0 {
        return Ok(Cow::Borrowed(bytes));
    }
    Ok(bytes
        .windows(2)
        .map(|two| (two[0] << used) | (two[1] >> (8 - used)))
        .collect())
}

pub(super) fn unpacked_text<'a>(
    bytes: Cow<'a, [u8]>,
    path: &str,
    at: usize,
) -> Result<Cow<'a, str>, WireError> {
    match bytes {
        Cow::Borrowed(bytes) => text(bytes, path, at),
        Cow::Owned(bytes) => String::from_utf8(bytes)
            .map(Cow::Owned)
            .map_err(|_| invalid_utf8(path, at)),
    }
}

/// A text that outlives the unpacked bytes from which it was read.
pub(super) fn owned_text(text: Cow<'_, str>) -> Cow<'static, str> {
    Cow::Owned(text.into_owned())
}

// ---------------------------------------------------------------- encoders

/// What the schema's own functions remember while they write one message, such as the offsets of names.
pub type Memory = BTreeMap<Vec<u8>, usize>;

/// A frame that is being written. The schema's own functions append to it.
#[derive(Debug)]
pub struct Writer<'a> {
    bytes: &'a mut Vec<u8>,
    /// The vector can have other frames before this one.
    start: usize,
}

impl<'a> Writer<'a> {
    /// The offset of the next byte in the frame.
    #[inline]
    pub fn offset(&self) -> usize {
        self.bytes.len() - self.start
    }

    /// The frame so far.
    #[inline]
    pub fn written(&self) -> &[u8] {
        &self.bytes[self.start..]
    }

    /// Appends bytes.
    #[inline]
    pub fn put(&mut self, bytes: &[u8]) {
        self.bytes.extend_from_slice(bytes);
    }

    #[inline]
    pub(super) fn new(bytes: &'a mut Vec<u8>) -> Self {
        let start = bytes.len();
        Self { bytes, start }
    }

    /// Refuses a frame that is larger than the schema's `maxSize`.
    #[inline]
    pub(super) fn require_size(&self, max_size: u64) -> Result<(), WireError> {
        let size = self.offset();
        if size as u64 > max_size {
            return Err(frame_too_large("frame", 0, size, max_size));
        }
        Ok(())
    }

    /// Takes the frame back. Versions share functions, so only the caller can name the version.
    #[cold]
    #[inline(never)]
    pub(super) fn refuse(&mut self, mut error: WireError, version: u32) -> WireError {
        self.bytes.truncate(self.start);
        if error.code() == WireErrorCode::NotInVersion {
            error.0.problem += &format!(", version {version} has no place for it");
        }
        error
    }

    /// Appends parts of `N` bytes in all, with one check of the vector's capacity.
    #[inline(always)]
    pub(super) fn put_all<const N: usize>(&mut self, parts: &[&[u8]]) {
        let (mut bytes, mut at) = ([0; N], 0);
        for part in parts {
            bytes[at..at + part.len()].copy_from_slice(part);
            at += part.len();
        }
        self.put(&bytes);
    }

    #[inline]
    pub(super) fn set(&mut self, at: usize, bytes: &[u8]) {
        self.bytes[self.start + at..][..bytes.len()].copy_from_slice(bytes);
    }

    #[inline]
    pub(super) fn fill(&mut self, count: usize, byte: u8) {
        self.bytes.resize(self.bytes.len() + count, byte);
    }

    #[inline]
    pub(super) fn varint(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.bytes.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.bytes.push(number as u8);
    }

    /// Writes a varint where one byte was left for it.
    #[inline(always)]
    pub(super) fn set_varint(&mut self, at: usize, number: u64) {
        if number < 0x80 {
            self.set(at, &[number as u8]);
        } else if number < 0x4000 {
            self.set(at, &[number as u8 | 0x80]);
            self.bytes.insert(self.start + at + 1, (number >> 7) as u8);
        } else {
            self.insert_varint(self.start + at, number);
        }
    }

    #[inline(never)]
    fn insert_varint(&mut self, mut at: usize, mut number: u64) {
        let (end, more) = (self.bytes.len(), number.ilog2() as usize / 7);
        self.fill(more, 0);
        self.bytes.copy_within(at + 1..end, at + 1 + more);
        while number >= 0x80 {
            self.bytes[at] = number as u8 | 0x80;
            (at, number) = (at + 1, number >> 7);
        }
        self.bytes[at] = number as u8;
    }

    /// Writes a number in the shortest of the forms that `longer` reads.
    #[inline]
    pub(super) fn longer(&mut self, number: u64, forms: &[i8]) {
        let least = least_marker(forms);
        let mut put = |number: u64, form: i8| match usize::from(form.unsigned_abs()) {
            size if form < 0 => self.put(&number.to_le_bytes()[..size]),
            size => self.put(&number.to_be_bytes()[8 - size..]),
        };
        let fits = |form: &i8| *form != 0 && u128::from(number) >> (8 * form.abs()) == 0;
        match forms[1..].iter().position(fits).filter(|_| number >= least) {
            None => put(number, forms[0]),
            Some(index) => {
                put(least + index as u64, forms[0]);
                put(number, forms[index + 1]);
            }
        }
    }

    /// Does the same where room was left for the first form, and moves what follows out of its way.
    pub(super) fn set_longer(&mut self, at: usize, number: u64, forms: &[i8]) {
        let (at, end) = (self.start + at, self.bytes.len());
        self.longer(number, forms);
        let (size, mut bytes) = (self.bytes.len() - end, [0; 16]);
        bytes[..size].copy_from_slice(&self.bytes[end..]);
        self.bytes.truncate(end);
        let room = at..at + usize::from(forms[0].unsigned_abs());
        self.bytes.splice(room, bytes[..size].iter().copied());
    }

    /// Sets a number among the zeros of shared bytes.
    #[inline]
    pub(super) fn set_bits(
        &mut self,
        at: usize,
        offset: usize,
        bits: usize,
        is_big: bool,
        number: u64,
    ) {
        for (index, byte, bit) in places(offset, bits, is_big) {
            self.bytes[self.start + at + byte] |= ((number >> index) as u8 & 1) << bit;
        }
    }

    /// Puts a number after the `used` bits of the last byte, and returns how many are used then.
    #[inline]
    pub(super) fn put_bits(
        &mut self,
        used: usize,
        bits: usize,
        is_big: bool,
        number: u64,
    ) -> usize {
        let at = self.offset() - used.min(1);
        self.fill((used + bits).div_ceil(8) - used.min(1), 0);
        self.set_bits(at, used, bits, is_big, number);
        (used + bits) % 8
    }

    /// Moves the bytes from `from` on up to the `used` bits of the byte before them.
    pub(super) fn pack(&mut self, from: usize, used: usize) {
        if used == 0 {
            return;
        }
        for index in self.start + from..self.bytes.len() {
            self.bytes[index - 1] |= self.bytes[index] >> used;
            self.bytes[index] <<= 8 - used;
        }
    }

    /// Takes zeros off the end, but none before `from`.
    pub(super) fn trim(&mut self, from: usize) {
        let end = trim_end(self.written(), from.min(self.offset()), self.offset(), 0);
        self.bytes.truncate(self.start + end);
    }
}
