//! Parses JSON strictly: a key must not appear twice, and nothing is replaced.

use super::wire::{self, WireError, WireErrorCode as Code};
use alloc::{
    boxed::Box, collections::BTreeSet, format, string::String, string::ToString, vec::Vec,
};

pub type Result<T> = core::result::Result<T, WireError>;

/// Twice what 64 MiB take in hexadecimal.
const SIZE_MAX: usize = 268_435_456;
/// Small values take dozens of times their size in memory.
const VALUES_MAX: usize = 4_194_304;
pub const DEPTH_MAX: usize = 512;
/// The greatest integer that every reader of JSON holds exactly.
pub const SAFE_MAX: i64 = (1 << 53) - 1;

/// A parsed value.
#[derive(Debug)]
pub enum Node {
    /// Stands for a property that is not there.
    Missing,
    Null,
    Bool(bool),
    /// A number that is exactly a safe integer. It is a float because of -0.
    Integer(f64),
    /// Any other number, with its digits.
    Number(f64, Box<str>),
    Text(Text),
    Array(Vec<Node>),
    Object(Vec<(Text, Node)>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Text {
    pub text: Box<str>,
    /// False if U+FFFD stands for a lone surrogate, which Rust's texts cannot hold.
    pub is_well_formed: bool,
}

impl Node {
    pub fn get(&self, name: &str) -> &Self {
        let Self::Object(entries) = self else {
            return &Self::Missing;
        };
        entries
            .iter()
            .find(|(key, _)| *key.text == *name)
            .map_or(&Self::Missing, |(_, node)| node)
    }

    pub fn as_str(&self) -> Option<&str> {
        let Self::Text(Text { text, .. }) = self else {
            return None;
        };
        Some(text)
    }

    pub fn entries(&self) -> Result<&[(Text, Self)]> {
        let Self::Object(entries) = self else {
            return Err(self.unexpected("an object"));
        };
        Ok(entries)
    }

    /// The error for a value of another type or form. Callers add its path.
    pub fn unexpected(&self, expected: &str) -> WireError {
        fault(
            Code::InvalidValue,
            "",
            &format!("is {}, expected {expected}", self.shown()),
        )
    }

    pub fn shown(&self) -> String {
        match self {
            Self::Missing => "missing".into(),
            Self::Null => "null".into(),
            Self::Bool(value) => value.to_string(),
            Self::Integer(number) => number.to_string(),
            Self::Number(_, digits) => shortened(digits),
            Self::Text(Text { text, .. }) => quoted(&shortened(text)),
            Self::Array(_) => "an array".into(),
            Self::Object(_) => "an object".into(),
        }
    }
}

pub fn parse(data: &[u8]) -> Result<Node> {
    if data.len() > SIZE_MAX {
        return Err(fault(
            Code::TooLarge,
            "json",
            &format!("has a size of {}, the limit is {SIZE_MAX}", data.len()),
        ));
    }
    let text = core::str::from_utf8(data)
        .map_err(|_| fault(Code::InvalidUtf8, "json", "is not valid UTF-8"))?;
    // Editors on Windows begin files with a byte order mark.
    let rest = text.strip_prefix('\u{feff}').unwrap_or(text);
    let mut parser = Parser {
        size: text.len(),
        rest,
        depth: 0,
        values: 0,
    };
    let whole = parser.value().and_then(|node| {
        parser
            .next()
            .map_or(Ok(node), |_| Err(parser.expected("the end")))
    });
    whole.map_err(|error| error.within("json"))
}

struct Parser<'a> {
    size: usize,
    rest: &'a str,
    depth: usize,
    values: usize,
}

impl<'a> Parser<'a> {
    fn value(&mut self) -> Result<Node> {
        match self.next() {
            Some(b'[') => self.array().map(Node::Array),
            Some(b'{') => self.object().map(Node::Object),
            Some(b'"') => self.text().map(Node::Text),
            _ if self.takes("true") => Ok(Node::Bool(true)),
            _ if self.takes("false") => Ok(Node::Bool(false)),
            _ if self.takes("null") => Ok(Node::Null),
            _ => self.number(),
        }
    }

    fn array(&mut self) -> Result<Vec<Node>> {
        let mut items = Vec::new();
        while self.has_item(items.is_empty(), b']')? {
            items.push(
                self.value()
                    .map_err(|error| located(error, &wire::element("", items.len())))?,
            );
        }
        Ok(items)
    }

    fn object(&mut self) -> Result<Vec<(Text, Node)>> {
        let (mut entries, mut keys) = (Vec::new(), BTreeSet::new());
        while self.has_item(entries.is_empty(), b'}')? {
            if self.next() != Some(b'"') {
                return Err(self.expected("a key in double quotes"));
            }
            let key = self.text()?;
            if !keys.insert(key.clone()) {
                return Err(fault(
                    Code::InvalidValue,
                    &property(&key.text),
                    "appears twice",
                ));
            }
            if self.next().is_none() || !self.takes(":") {
                return Err(self.expected(":"));
            }
            let value = self
                .value()
                .map_err(|error| located(error, &property(&key.text)))?;
            entries.push((key, value));
        }
        Ok(entries)
    }

    /// Passes the opening bracket or a comma, or else the closing bracket.
    fn has_item(&mut self, is_first: bool, closing: u8) -> Result<bool> {
        self.depth += usize::from(is_first);
        if self.depth > DEPTH_MAX {
            return Err(too_deep(""));
        }
        if is_first || self.next() == Some(b',') {
            self.values += 1;
            if self.values > VALUES_MAX {
                return Err(fault(
                    Code::TooLarge,
                    "",
                    &format!("has more than {VALUES_MAX} values"),
                ));
            }
            self.rest = &self.rest[1..];
            if !is_first || self.next() != Some(closing) {
                return Ok(true);
            }
        } else if self.next() != Some(closing) {
            return Err(self.expected(&format!(", or {}", char::from(closing))));
        }
        (self.rest, self.depth) = (&self.rest[1..], self.depth - 1);
        Ok(false)
    }

    fn text(&mut self) -> Result<Text> {
        let (mut text, mut is_well_formed) = (String::new(), true);
        self.rest = &self.rest[1..];
        loop {
            text.push_str(self.take_while(|byte| byte >= b' ' && byte != b'"' && byte != b'\\'));
            if self.takes("\"") {
                return Ok(Text {
                    text: text.into(),
                    is_well_formed,
                });
            }
            if !self.rest.starts_with('\\') {
                return Err(self.expected(r#"" or an escape such as \n"#));
            }
            for letter in char::decode_utf16(core::iter::from_fn(|| self.escape())) {
                is_well_formed &= letter.is_ok();
                text.push(letter.unwrap_or(char::REPLACEMENT_CHARACTER));
            }
            if self.rest.starts_with('\\') {
                return Err(self.expected(r"an escape such as \n, \\ or \u00e9"));
            }
        }
    }

    /// Passes an escape, and returns its code unit.
    fn escape(&mut self) -> Option<u16> {
        let (unit, size) = match self.rest.as_bytes() {
            [b'\\', b'u', rest @ ..] => {
                let add = |unit: u16, digit: &u8| {
                    Some(unit * 16 + char::from(*digit).to_digit(16)? as u16)
                };
                (rest.get(..4)?.iter().try_fold(0, add)?, 6)
            }
            [b'\\', letter, ..] => {
                let index = br#""\/bfnrt"#.iter().position(|known| known == letter)?;
                (b"\"\\/\x08\x0c\n\r\t"[index].into(), 2)
            }
            _ => return None,
        };
        self.rest = &self.rest[size..];
        Some(unit)
    }

    fn number(&mut self) -> Result<Node> {
        let start = self.rest;
        let sign = if start.starts_with('-') { "-" } else { "" };
        let mut whole = self
            .digits_after(&[sign])
            .ok_or_else(|| self.expected("a value"))?;
        if whole.starts_with('0') {
            (whole, self.rest) = ("0", &start[sign.len() + 1..]);
        }
        let fraction = self.digits_after(&["."]).unwrap_or("");
        let bounded = |digits: &str| digits.parse::<i32>().map_or(1 << 32, i64::from);
        let negative = self
            .digits_after(&["e-", "E-"])
            .map(|digits| -bounded(digits));
        let exponent = negative
            .or_else(|| self.digits_after(&["e+", "E+", "e", "E"]).map(bounded))
            .unwrap_or(0);
        let text = &start[..start.len() - self.rest.len()];
        let digits = || whole.chars().chain(fraction.chars());
        let point = whole.len() as i64 + exponent;
        let parsed = if text.len() < 1000 {
            text.parse()
        } else {
            // The standard library cuts off long exponents, which many zeros could make up for.
            let zeros = digits().take_while(|digit| *digit == '0').count();
            format!(
                "{sign}0.{}0e{}",
                String::from_iter(digits().skip(zeros)),
                point - zeros as i64
            )
            .parse()
        };
        let number: f64 = parsed.map_err(|_| self.expected("a number"))?;
        let is_whole = digits()
            .skip(point.clamp(0, SIZE_MAX as i64) as usize)
            .all(|digit| digit == '0');
        if is_whole && (-SAFE_MAX..=SAFE_MAX).contains(&(number as i64)) {
            return Ok(Node::Integer(number));
        }
        Ok(Node::Number(number, text.into()))
    }

    /// Passes one of the prefixes and the digits after it, if there are any.
    fn digits_after(&mut self, prefixes: &[&str]) -> Option<&'a str> {
        let mut rests = prefixes
            .iter()
            .filter_map(|prefix| self.rest.strip_prefix(prefix));
        self.rest = rests.find(|rest| rest.starts_with(|first: char| first.is_ascii_digit()))?;
        Some(self.take_while(|byte| byte.is_ascii_digit()))
    }

    /// Passes white space, and returns the byte after it.
    fn next(&mut self) -> Option<u8> {
        self.take_while(|byte| matches!(byte, b' ' | b'\n' | b'\r' | b'\t'));
        self.rest.bytes().next()
    }

    fn takes(&mut self, word: &str) -> bool {
        self.rest
            .strip_prefix(word)
            .map(|rest| self.rest = rest)
            .is_some()
    }

    fn take_while(&mut self, goes_on: impl Fn(u8) -> bool) -> &'a str {
        let (taken, rest) = self
            .rest
            .split_at(self.rest.bytes().take_while(|byte| goes_on(*byte)).count());
        self.rest = rest;
        taken
    }

    fn expected(&self, what: &str) -> WireError {
        let found = self.rest.chars().next().map_or("ends".into(), |found| {
            format!("has {}", quoted(&found.to_string()))
        });
        fault(
            Code::InvalidValue,
            "",
            &format!(
                "{found} at position {}, expected {what}",
                self.size - self.rest.len()
            ),
        )
    }
}

/// Only an error about a key has a path, and gets the way to this key.
fn located(error: WireError, path: &str) -> WireError {
    if error.path().is_empty() {
        return error;
    }
    error.within(path)
}

pub fn fault(code: Code, path: &str, problem: &str) -> WireError {
    WireError::new(code, path, 0, format_args!("{problem}"))
}

pub fn too_deep(path: &str) -> WireError {
    fault(
        Code::TooLarge,
        path,
        &format!("is nested more than {DEPTH_MAX} deep"),
    )
}

/// The path of a property.
pub fn property(key: &str) -> String {
    if (1..=60).contains(&key.len())
        && key
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
    {
        return format!(".{key}");
    }
    wire::entry("", &shortened(key))
}

/// Texts come from outside, so an error shows only the beginning of a long one.
pub fn shortened(text: &str) -> String {
    text.char_indices()
        .nth(60)
        .map_or_else(|| text.into(), |(at, _)| format!("{}…", &text[..at]))
}

pub fn quoted(text: &str) -> String {
    let entry = wire::entry("", text);
    entry[1..entry.len() - 1].into()
}
