//! Reads the JSON of a case, and builds the types of a generated codec from it.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::iter::Peekable;
use std::net::{Ipv4Addr, Ipv6Addr};
use std::str::Chars;

/// A string of a message begins with its kind: `n` for a number, `t` for a text and `x` for bytes.
pub enum Json {
    Null,
    /// A number, `true` or `false`.
    Word(String),
    Text(String),
    List(Vec<Json>),
    Object(BTreeMap<String, Json>),
}

impl Json {
    /// Takes only what `JSON.stringify` writes.
    pub fn parse(text: &mut Peekable<Chars>) -> Self {
        match text.next().unwrap() {
            '"' => Self::Text(string(text)),
            '[' => Self::List(separated(text, ']', Self::parse)),
            '{' => Self::Object(separated(text, '}', |text| {
                text.next();
                let key = string(text);
                text.next();
                (key, Self::parse(text))
            })),
            first => {
                let rest = std::iter::from_fn(|| text.next_if(|one| !",]}".contains(*one)));
                match std::iter::once(first).chain(rest).collect::<String>() {
                    word if word == "null" => Self::Null,
                    word => Self::Word(word),
                }
            }
        }
    }

    pub fn get(&self, key: &str) -> &Self {
        match self {
            Self::Object(entries) => entries.get(key).unwrap_or(&Self::Null),
            _ => &Self::Null,
        }
    }

    pub fn text(&self) -> &str {
        match self {
            Self::Word(text) | Self::Text(text) => text,
            _ => "",
        }
    }
}

fn separated<T, All: FromIterator<T>>(
    text: &mut Peekable<Chars>,
    end: char,
    read: impl Fn(&mut Peekable<Chars>) -> T,
) -> All {
    let next = || {
        text.next_if_eq(&',');
        text.next_if_eq(&end).is_none().then(|| read(text))
    };
    std::iter::from_fn(next).collect()
}

fn string(text: &mut Peekable<Chars>) -> String {
    let mut found = String::new();
    loop {
        found.push(match text.next().unwrap() {
            '"' => return found,
            '\\' => match text.next().unwrap() {
                'u' => {
                    let digits: String = text.take(4).collect();
                    char::from_u32(u32::from_str_radix(&digits, 16).unwrap()).unwrap()
                }
                one => "bfnrt"
                    .find(one)
                    .map_or(one, |at| b"\x08\x0c\n\r\t"[at].into()),
            },
            one => one,
        });
    }
}

/// A text as a string of JSON.
pub fn quoted(text: &str) -> String {
    let escaped = text.chars().map(|one| match one {
        '"' | '\\' | '\0'..' ' => format!("\\u{:04x}", one as u32),
        _ => one.to_string(),
    });
    format!("\"{}\"", escaped.collect::<String>())
}

pub fn from_hex(hex: &str) -> Option<Vec<u8>> {
    (0..hex.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(hex.get(at..at + 2)?, 16).ok())
        .collect()
}

/// `None` says that the type cannot hold the value.
pub trait Build: Sized {
    fn build(json: &Json) -> Option<Self>;
}

macro_rules! parsed {
    ($kind:literal: $($type:ty),*) => {$(
        impl Build for $type {
            fn build(json: &Json) -> Option<Self> {
                json.text().strip_prefix($kind)?.parse().ok()
            }
        }
    )*};
}

parsed!("n": u16, u32, u64, usize, i8, i16, i32, i64, u8, f64);
parsed!("t": String, Ipv4Addr, Ipv6Addr);
parsed!("": bool);

impl Build for f32 {
    fn build(json: &Json) -> Option<Self> {
        f64::build(json).map(|number| number as f32)
    }
}

impl Build for Cow<'_, str> {
    fn build(json: &Json) -> Option<Self> {
        String::build(json).map(Cow::Owned)
    }
}

impl Build for Cow<'_, [u8]> {
    fn build(json: &Json) -> Option<Self> {
        from_hex(json.text().strip_prefix('x')?).map(Cow::Owned)
    }
}

impl Build for [u8; 16] {
    fn build(json: &Json) -> Option<Self> {
        from_hex(&String::build(json)?.replace('-', ""))?
            .try_into()
            .ok()
    }
}

impl<T: Build> Build for Vec<T> {
    fn build(json: &Json) -> Option<Self> {
        match json {
            Json::List(items) => items.iter().map(T::build).collect(),
            // The value of a schema's own function has its bytes in a vector.
            _ => Cow::<[u8]>::build(json)?
                .iter()
                .map(|byte| T::build(&Json::Text(format!("n{byte}"))))
                .collect(),
        }
    }
}

impl<T: Build> Build for BTreeMap<Cow<'_, str>, T> {
    fn build(json: &Json) -> Option<Self> {
        let Json::Object(entries) = json else {
            return None;
        };
        entries
            .iter()
            .map(|(key, one)| Some((key.clone().into(), T::build(one)?)))
            .collect()
    }
}

impl<T: Build> Build for Option<T> {
    fn build(json: &Json) -> Option<Self> {
        match json {
            Json::List(items) => T::build(&items[0]).map(Some),
            _ => Some(None),
        }
    }
}

impl<T: Build> Build for Box<T> {
    fn build(json: &Json) -> Option<Self> {
        T::build(json).map(Box::new)
    }
}
