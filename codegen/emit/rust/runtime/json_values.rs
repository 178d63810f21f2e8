//! The JSON of Rust's own types. The schema does not know the types of its own functions' values, so their JSON names what JSON
//! lacks: `{"$bytes": "00ff"}`, `{"$bigint": "1"}` and `{"$float": "NaN"}`.

// No schema needs all of it.
#![allow(dead_code, unused_imports, unused_macros)]

use super::json_shapes::{Context, Json, Shape};
use super::json_text::{Node, Result, SAFE_MAX, Text, fault, quoted, shortened};
use super::wire::{self, WireErrorCode as Code};
use alloc::{
    borrow::Cow, boxed::Box, collections::BTreeMap, format, string::String, string::ToString,
    vec::Vec,
};
use core::fmt::{Display, Write};
use core::net::{Ipv4Addr, Ipv6Addr};

/// Gives a struct of the schema's own functions its JSON: `object!(Point { x: "x", y: "y" })`.
macro_rules! object {
    ($type:ty { $($name:ident: $key:literal),* $(,)? }) => {
        super::json_shapes::record!($type, [], {
            $($name: super::json_shapes::field($key, super::json_shapes::Shape::Own)),*
        });
    };
}
pub(super) use object;

/// Gives a type of the schema's own functions a string as its JSON, by `Display` and `FromStr`: `string!(Colour)`.
macro_rules! string {
    ($type:ty) => {
        const _: () = {
            use super::{json_shapes as shapes, json_text as text};

            impl shapes::Json for $type {
                fn read(
                    node: &text::Node,
                    _: &shapes::Shape,
                    _: &mut shapes::Context,
                ) -> text::Result<Self> {
                    super::json_values::parsed(node, concat!("a value of ", stringify!($type)))
                }

                fn write(
                    &self,
                    _: &shapes::Shape,
                    context: &mut shapes::Context,
                ) -> text::Result<()> {
                    context.put_string(self)
                }
            }
        };
    };
}
pub(super) use string;

impl Context {
    fn put(&mut self, value: impl Display) -> Result<()> {
        write!(self.text, "{value}").map_err(|_| fault(Code::InvalidValue, "", "cannot be written"))
    }

    pub fn put_string(&mut self, value: impl Display) -> Result<()> {
        self.put(quoted(&value.to_string()))
    }

    /// Writes a string that needs no escapes. In the value of a function it stands behind its mark.
    fn put_marked(&mut self, shape: &Shape, mark: &str, value: impl Display) -> Result<()> {
        match shape {
            Shape::Own => self.put(format_args!("{{\"{mark}\":\"{value}\"}}")),
            _ => self.put(format_args!("\"{value}\"")),
        }
    }
}

/// The value behind the mark that it needs in the value of a function. A number needs none.
fn unmarked<'a>(node: &'a Node, shape: &Shape, mark: &str) -> Result<&'a Node> {
    match (shape, node) {
        (Shape::Own, Node::Object(entries))
            if entries.len() == 1 && *entries[0].0.text == *mark =>
        {
            Ok(&entries[0].1)
        }
        (Shape::Own, Node::Integer(_) | Node::Number(..)) => Ok(node),
        (Shape::Own, _) => Err(node.unexpected(&format!("a value such as {{\"{mark}\": \"…\"}}"))),
        _ => Ok(node),
    }
}

/// Implements [`Json`] for a type by two expressions.
macro_rules! scalar {
    ($type:ty, |$node:ident, $shape:pat_param| $read:expr, |$value:ident, $context:ident| $write:expr $(, $more:item)*) => {
        impl Json for $type {
            fn read($node: &Node, $shape: &Shape, _: &mut Context) -> Result<Self> {
                $read
            }

            fn write(&self, $shape: &Shape, $context: &mut Context) -> Result<()> {
                let $value = self;
                $write
            }

            $($more)*
        }
    };
}

macro_rules! integer {
    ($type:ty, $is_wide:literal $(, $more:item)*) => {
        scalar!(
            $type,
            |node, shape| read_integer(node, shape, [Self::MIN as i128, Self::MAX as i128], $is_wide).map(|number| number as Self),
            |number, context| write_integer(*number as i128, shape, $is_wide, context)
            $(, $more)*
        );
    };
}

integer!(
    u8,
    false,
    fn as_bytes(items: &[u8]) -> Option<&[u8]> {
        Some(items)
    },
    fn read_bytes(node: &Node) -> Option<Result<Vec<u8>>> {
        Some(unmarked(node, &Shape::Own, "$bytes").and_then(read_bytes))
    }
);
integer!(u16, false);
integer!(u32, false);
integer!(usize, false);
integer!(u64, true);
integer!(i8, false);
integer!(i16, false);
integer!(i32, false);
integer!(i64, true);

scalar!(
    f32,
    |node, shape| read_float(node, shape, 32).map(|number| number as f32),
    |number, context| write_float((*number).into(), shape, 32, context)
);
scalar!(
    f64,
    |node, shape| read_float(node, shape, 64),
    |number, context| write_float(*number, shape, 64, context)
);
scalar!(bool, |node, _| read_bool(node), |value, context| context
    .put(value));
scalar!(
    String,
    |node, _| read_text(node).map(Self::from),
    |text, context| context.put(quoted(text))
);
scalar!(
    Cow<'_, str>,
    |node, _| read_text(node).map(|text| Cow::Owned(text.into())),
    |text, context| context.put(quoted(text))
);
scalar!(
    Cow<'_, [u8]>,
    |node, _shape| read_bytes(node).map(Cow::Owned),
    |bytes, context| context.put_marked(_shape, "$bytes", hex(bytes))
);
scalar!([u8; 16], |node, _| read_uuid(node), |uuid, context| context
    .put_string(wire::uuid_text(uuid)));
scalar!(
    Ipv4Addr,
    |node, _| parsed(node, "an IPv4 address"),
    |address, context| context.put_string(address)
);
scalar!(
    Ipv6Addr,
    |node, _| parsed(node, "an IPv6 address"),
    |address, context| write_ipv6(address, context)
);

impl<T: Json> Json for Option<T> {
    fn read(node: &Node, shape: &Shape, context: &mut Context) -> Result<Self> {
        match (node, shape) {
            (Node::Missing, Shape::Optional(_) | Shape::Own)
            | (Node::Null, Shape::Nullable(_) | Shape::Own) => Ok(None),
            _ => context.read(node, inside(shape)).map(Some),
        }
    }

    fn write(&self, shape: &Shape, context: &mut Context) -> Result<()> {
        match self {
            Some(value) => context.write(value, inside(shape)),
            None => context.put("null"),
        }
    }

    fn is_absent(&self, shape: &Shape) -> bool {
        self.is_none() && matches!(shape, Shape::Optional(_) | Shape::Own)
    }
}

impl<T: Json> Json for Box<T> {
    fn read(node: &Node, shape: &Shape, context: &mut Context) -> Result<Self> {
        T::read(node, shape, context).map(Self::new)
    }

    fn write(&self, shape: &Shape, context: &mut Context) -> Result<()> {
        T::write(self, shape, context)
    }

    fn is_absent(&self, shape: &Shape) -> bool {
        T::is_absent(self, shape)
    }
}

impl<T: Json> Json for Vec<T> {
    fn read(node: &Node, shape: &Shape, context: &mut Context) -> Result<Self> {
        if let Some(bytes) = matches!(shape, Shape::Own)
            .then(|| T::read_bytes(node))
            .flatten()
        {
            return bytes;
        }
        let Node::Array(nodes) = node else {
            return Err(node.unexpected("an array"));
        };
        // The list grows as elements prove valid, because a struct can be much larger than its JSON.
        let mut items = Self::new();
        for node in nodes {
            items.push(
                context
                    .read(node, inside(shape))
                    .map_err(|error| error.within(&wire::element("", items.len())))?,
            );
        }
        Ok(items)
    }

    fn write(&self, shape: &Shape, context: &mut Context) -> Result<()> {
        if let (Shape::Own, Some(bytes)) = (shape, T::as_bytes(self)) {
            return context.put_marked(shape, "$bytes", hex(bytes));
        }
        context.nested(['[', ']'], |context| {
            for (index, item) in self.iter().enumerate() {
                context
                    .write(item, inside(shape))
                    .map_err(|error| error.within(&wire::element("", index)))?;
                context.text.push(',');
            }
            Ok(())
        })
    }
}

impl<K: From<String> + AsRef<str> + Ord, T: Json> Json for BTreeMap<K, T> {
    fn read(node: &Node, shape: &Shape, context: &mut Context) -> Result<Self> {
        let mut entries = Self::new();
        for (key, node) in node.entries()? {
            let value = well_formed(key).and_then(|_| context.read(node, inside(shape)));
            let value =
                value.map_err(|error| error.within(&wire::entry("", &shortened(&key.text))))?;
            entries.insert(key.text.to_string().into(), value);
        }
        Ok(entries)
    }

    fn write(&self, shape: &Shape, context: &mut Context) -> Result<()> {
        context.nested(['{', '}'], |context| {
            for (key, value) in self {
                let key = key.as_ref();
                context.text.extend([&quoted(key), ":"]);
                context
                    .write(value, inside(shape))
                    .map_err(|error| error.within(&wire::entry("", &shortened(key))))?;
                context.text.push(',');
            }
            Ok(())
        })
    }
}

fn inside(shape: &Shape) -> &Shape {
    match shape {
        Shape::Optional(inner) | Shape::Nullable(inner) | Shape::Items(inner) => inner,
        _ => shape,
    }
}

fn is_big(shape: &Shape, is_wide: bool) -> bool {
    matches!(shape, Shape::Big(..)) || (is_wide && matches!(shape, Shape::Own))
}

/// Refuses a JSON number beyond 2^53, because the program that wrote it may have rounded it.
fn read_integer(node: &Node, shape: &Shape, of_type: [i128; 2], is_wide: bool) -> Result<i128> {
    let [min, max] = match *shape {
        Shape::Integer(min, max) => [min.into(), max.into()],
        Shape::Big(min, max) => [min, max],
        _ => of_type,
    };
    let is_big = is_big(shape, is_wide);
    let node = if is_big {
        unmarked(node, shape, "$bigint")?
    } else {
        node
    };
    let number = match *node {
        Node::Integer(number) => number as i128,
        _ if is_big => node
            .as_str()
            .and_then(big)
            .ok_or_else(|| node.unexpected(r#"an integer in a string, such as "12""#))?,
        Node::Number(number, _) if number > SAFE_MAX as f64 => i128::MAX,
        Node::Number(number, _) if number < -SAFE_MAX as f64 => i128::MIN,
        _ => return Err(node.unexpected("an integer")),
    };
    if (min..=max).contains(&number) {
        return Ok(number);
    }
    let limit = if number < min {
        format!("the smallest is {min}")
    } else {
        format!("the largest is {max}")
    };
    Err(fault(
        Code::OutOfRange,
        "",
        &format!("is {}, {limit}", node.shown().trim_matches('"')),
    ))
}

/// The integer of up to 40 digits without a leading zero. One that is too great for Rust is out of every range.
fn big(text: &str) -> Option<i128> {
    let (digits, beyond) = text
        .strip_prefix('-')
        .map_or((text, i128::MAX), |digits| (digits, i128::MIN));
    let is_digits =
        (1..=40).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit());
    (is_digits && (text == "0" || !digits.starts_with('0'))).then(|| text.parse().unwrap_or(beyond))
}

fn write_integer(number: i128, shape: &Shape, is_wide: bool, context: &mut Context) -> Result<()> {
    if is_big(shape, is_wide) {
        return context.put_marked(shape, "$bigint", number);
    }
    if number.abs() > SAFE_MAX.into() {
        return Err(fault(
            Code::OutOfRange,
            "",
            &format!("is {number}, the safe integers end at {SAFE_MAX}"),
        ));
    }
    context.put(number)
}

fn read_float(node: &Node, shape: &Shape, bits: u8) -> Result<f64> {
    let node = unmarked(node, shape, "$float")?;
    match (node, node.as_str()) {
        (&(Node::Integer(number) | Node::Number(number, _)), _) => {
            if number.is_infinite() || (bits == 32 && (number as f32).is_infinite()) {
                return Err(fault(
                    Code::OutOfRange,
                    "",
                    &format!("is too large for a float of {bits} bits"),
                ));
            }
            Ok(number)
        }
        // This NaN has the bits that the other languages write.
        (_, Some("NaN")) => Ok(f64::from_bits(0x7ff8 << 48)),
        (_, Some("Infinity")) => Ok(f64::INFINITY),
        (_, Some("-Infinity")) => Ok(f64::NEG_INFINITY),
        _ => Err(node.unexpected(r#"a number, "NaN", "Infinity" or "-Infinity""#)),
    }
}

/// Writes the fewest digits that are the same float again, in the form of JavaScript.
fn write_float(number: f64, shape: &Shape, bits: u8, context: &mut Context) -> Result<()> {
    if !number.is_finite() {
        return context.put_marked(
            shape,
            "$float",
            number.to_string().replace("inf", "Infinity"),
        );
    }
    if number == 0.0 {
        // Some parsers take -0 for the integer 0.
        return context.put(if number.is_sign_negative() {
            "-0.0"
        } else {
            "0"
        });
    }
    let rounded = |number: f64, decimals: usize| format!("{number:.decimals$e}");
    let mut singles = (0..9)
        .filter(|_| bits == 32)
        .filter_map(|decimals| rounded(number, decimals).parse::<f64>().ok());
    let number = singles
        .find(|short| *short as f32 == number as f32)
        .unwrap_or(number);
    // If two last digits are equally near, Rust's shortest form takes the greater one, and JavaScript the even one.
    let shortest = format!("{number:e}");
    let count = shortest
        .bytes()
        .take_while(|byte| *byte != b'e')
        .filter(u8::is_ascii_digit)
        .count();
    let text = Some(rounded(number, count - 1))
        .filter(|even| even.parse() == Ok(number))
        .unwrap_or(shortest);
    let (mantissa, exponent) = text.split_once('e').unwrap_or((&text, "0"));
    let (sign, digits) = (
        if number < 0.0 { "-" } else { "" },
        mantissa.replace(['-', '.'], ""),
    );
    match exponent.parse::<isize>().unwrap_or(0) {
        exponent @ (..-6 | 21..) => context.put(format_args!("{mantissa}e{exponent:+}")),
        exponent @ -6..0 => context.put(format_args!(
            "{sign}0.{}{digits}",
            "0".repeat(exponent.unsigned_abs() - 1)
        )),
        exponent => match exponent.unsigned_abs() + 1 {
            point if point < count => context.put(format_args!(
                "{sign}{}.{}",
                &digits[..point],
                &digits[point..]
            )),
            point => context.put(format_args!("{sign}{digits:0<point$}")),
        },
    }
}

fn read_bool(node: &Node) -> Result<bool> {
    let Node::Bool(value) = node else {
        return Err(node.unexpected("true or false"));
    };
    Ok(*value)
}

fn read_text(node: &Node) -> Result<&str> {
    let Node::Text(text) = node else {
        return Err(node.unexpected("a string"));
    };
    well_formed(text)
}

fn well_formed(text: &Text) -> Result<&str> {
    if !text.is_well_formed {
        return Err(Node::Text(text.clone()).unexpected("a string without lone surrogates"));
    }
    Ok(&text.text)
}

pub fn parsed<T: core::str::FromStr>(node: &Node, expected: &str) -> Result<T> {
    read_text(node)?
        .parse()
        .map_err(|_| node.unexpected(expected))
}

fn read_bytes(node: &Node) -> Result<Vec<u8>> {
    node.as_str()
        .and_then(unhex)
        .ok_or_else(|| node.unexpected("a string with two hexadecimal digits for each byte"))
}

fn read_uuid(node: &Node) -> Result<[u8; 16]> {
    let text = read_text(node)?;
    let uuid = unhex(&text.replace('-', "")).and_then(|bytes| bytes.try_into().ok());
    uuid.filter(|uuid| wire::uuid_text(uuid).eq_ignore_ascii_case(text))
        .ok_or_else(|| node.unexpected("a UUID"))
}

fn write_ipv6(address: &Ipv6Addr, context: &mut Context) -> Result<()> {
    match address.segments() {
        // The other languages write all groups in hexadecimal.
        [0, 0, 0, 0, 0, 0xffff, high, low] => {
            context.put_string(format_args!("::ffff:{high:x}:{low:x}"))
        }
        _ => context.put_string(address),
    }
}

fn hex(bytes: &[u8]) -> String {
    let digit = |half: u8| char::from(b"0123456789abcdef"[usize::from(half)]);
    bytes
        .iter()
        .flat_map(|byte| [digit(byte >> 4), digit(byte & 15)])
        .collect()
}

fn unhex(text: &str) -> Option<Vec<u8>> {
    let digit = |byte: &u8| char::from(*byte).to_digit(16);
    text.as_bytes()
        .chunks(2)
        .map(|pair| Some((digit(pair.first()?)? * 16 + digit(pair.get(1)?)?) as u8))
        .collect()
}
