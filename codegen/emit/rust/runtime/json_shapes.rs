//! Reads and writes the types of a schema. The generator says what a Rust type does not: names, ranges, defaults and choices.

// No schema needs all of it.
#![allow(dead_code)]

use super::json_text::{DEPTH_MAX, Node, Result, Text, fault, parse, property, too_deep};
use super::wire::{UnknownCase, WireError, WireErrorCode as Code};
use alloc::{format, string::String, vec::Vec};
use core::ops::Range;

/// A type that has a form in JSON. Call its methods through a [`Context`], which makes the choices.
pub trait Json: Sized {
    fn read(node: &Node, shape: &Shape, context: &mut Context) -> Result<Self>;

    fn write(&self, shape: &Shape, context: &mut Context) -> Result<()>;

    /// Whether a field with this value is left out.
    fn is_absent(&self, _: &Shape) -> bool {
        false
    }

    /// Lets `u8` give its vectors another form than that of a list.
    fn as_bytes(_: &[Self]) -> Option<&[u8]> {
        None
    }

    /// The reverse of `as_bytes`.
    fn read_bytes(_: &Node) -> Option<Result<Vec<Self>>> {
        None
    }
}

/// What the schema says about a value, beyond its Rust type.
pub enum Shape {
    Plain,
    Integer(i64, i64),
    /// An integer that JSON has in a string.
    Big(i128, i128),
    Optional(&'static Shape),
    Nullable(&'static Shape),
    /// A list or a map.
    Items(&'static Shape),
    /// The field at the path `by` chooses one of the cases.
    Choice {
        by: &'static [&'static str],
        cases: &'static [(&'static [Is], Shape)],
    },
    /// The variant of an enum that a choice has chosen.
    Variant(usize, &'static Shape),
    /// The value of one of the schema's own functions.
    Own,
    /// A whole message.
    Message,
    /// A record that is the case of a union, with its `type`.
    Case(&'static str),
}

/// A value of a field that decides on the types of later ones.
pub enum Is {
    Between(i64, i64),
    Text(&'static str),
    False,
    Null,
    Other,
}

pub struct Field {
    pub name: &'static str,
    shape: Shape,
    /// The JSON text that stands for the field if it is left out.
    default: Option<&'static str>,
    /// The default applies only if the earlier field of this choice is there, and the flag says whether it has a case.
    when: Option<(Shape, bool)>,
    is_null_absent: bool,
    decides: bool,
    /// The first version that has the field, and the first that no longer does.
    versions: Range<u16>,
    /// Oldest first, each with the first version that no longer has the name.
    former_names: &'static [(u16, &'static str)],
    /// A field that has become optional has its default only in the versions before this one.
    default_before: Option<u16>,
    required_before: u16,
}

pub const fn field(name: &'static str, shape: Shape) -> Field {
    Field {
        name,
        shape,
        default: None,
        when: None,
        is_null_absent: false,
        decides: false,
        versions: 0..u16::MAX,
        former_names: &[],
        default_before: None,
        required_before: 0,
    }
}

impl Field {
    pub const fn or(self, default: &'static str) -> Self {
        Self {
            default: Some(default),
            ..self
        }
    }

    pub const fn default_before(self, version: u16) -> Self {
        Self {
            default_before: Some(version),
            ..self
        }
    }

    /// The field has got its default for its removal in this version.
    pub const fn required_before(self, version: u16) -> Self {
        Self {
            required_before: version,
            ..self
        }
    }

    pub const fn when(self, choice: Shape, has_case: bool) -> Self {
        Self {
            when: Some((choice, has_case)),
            ..self
        }
    }

    pub const fn null_is_absent(self) -> Self {
        Self {
            is_null_absent: true,
            ..self
        }
    }

    pub const fn versions(
        self,
        versions: Range<u16>,
        former_names: &'static [(u16, &'static str)],
    ) -> Self {
        Self {
            versions,
            former_names,
            ..self
        }
    }

    pub const fn decides(self) -> Self {
        Self {
            decides: true,
            ..self
        }
    }
}

/// Implements [`Json`] for a struct. The brackets have the constants of the record that decide on types, with their JSON.
macro_rules! record {
    ($type:ty, [$($constant:expr),*], { $($name:ident: $field:expr),* $(,)? }) => {
        const _: () = {
            use super::{json_shapes as shapes, json_text as text};

            const FIELDS: &[shapes::Field] = &[$($field),*];
            const CONSTANTS: &shapes::Constants = &[$($constant),*];

            impl shapes::Json for $type {
                fn read(
                    node: &text::Node,
                    shape: &shapes::Shape,
                    context: &mut shapes::Context,
                ) -> text::Result<Self> {
                    context.read_record(node, shape, FIELDS, CONSTANTS, |_fields| {
                        Ok(Self { $($name: _fields.read(node)?),* })
                    })
                }

                fn write(
                    &self,
                    shape: &shapes::Shape,
                    context: &mut shapes::Context,
                ) -> text::Result<()> {
                    context.write_record(shape, FIELDS, CONSTANTS, |_fields| {
                        $(_fields.write(&self.$name)?;)*
                        Ok(())
                    })
                }
            }
        };
    };
}
pub(super) use record;

/// Stands for the record of a case that has no fields.
pub struct NoFields {}

record!(NoFields, [], {});

pub type Constants = [(&'static str, &'static str)];

/// The state of reading or writing one message.
#[derive(Default)]
pub struct Context {
    pub text: String,
    depth: usize,
    /// The earlier fields that decide on the types of later ones, the nearest last.
    deciders: Vec<(&'static str, Node)>,
    /// Without one the JSON has the fields of all versions, under today's names.
    version: Option<u16>,
}

impl Context {
    pub fn has(&self, versions: &Range<u16>) -> bool {
        self.version.iter().all(|own| versions.contains(own))
    }

    /// The name of a field in the version, if that has the field.
    fn key(&self, field: &Field) -> Option<&'static str> {
        let is_later = |before: u16| self.version.is_some_and(|own| own < before);
        let former = field.former_names.iter().find(|(at, _)| is_later(*at));
        self.has(&field.versions)
            .then_some(former.map_or(field.name, |(_, name)| name))
    }

    pub fn read<T: Json>(&mut self, node: &Node, shape: &Shape) -> Result<T> {
        T::read(node, self.chosen(shape)?, self)
    }

    pub fn write<T: Json>(&mut self, value: &T, shape: &Shape) -> Result<()> {
        value.write(self.chosen(shape)?, self)
    }

    /// Writes an array or an object. `write` puts a comma after each value.
    pub fn nested(
        &mut self,
        [opening, closing]: [char; 2],
        write: impl FnOnce(&mut Self) -> Result<()>,
    ) -> Result<()> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(too_deep(""));
        }
        self.text.push(opening);
        write(self)?;
        if self.text.ends_with(',') {
            self.text.pop();
        }
        self.text.push(closing);
        self.depth -= 1;
        Ok(())
    }

    pub fn read_record<T>(
        &mut self,
        node: &Node,
        shape: &Shape,
        fields: &[Field],
        constants: &Constants,
        read: impl FnOnce(&mut Fields<'_>) -> Result<T>,
    ) -> Result<T> {
        // A misspelled name explains more than the missing field does, so it comes first.
        let keys = || fields.iter().filter_map(|field| self.key(field));
        for (Text { text: key, .. }, _) in node.entries()? {
            if keys().any(|known| *known == **key)
                || (&**key == "type" && matches!(shape, Shape::Case(_)))
            {
                continue;
            }
            let problem = match keys().next() {
                None => "is no field, there are none".into(),
                Some(_) => format!("is no field, expected {}", listed(keys())),
            };
            return Err(fault(Code::InvalidValue, &property(key), &problem));
        }
        self.visit(fields, constants, read)
    }

    pub fn write_record(
        &mut self,
        shape: &Shape,
        fields: &[Field],
        constants: &Constants,
        write: impl FnOnce(&mut Fields<'_>) -> Result<()>,
    ) -> Result<()> {
        self.nested(['{', '}'], |context| {
            if let Shape::Case(name) = shape {
                context.text.extend(["\"type\":\"", name, "\","]);
            }
            context.visit(fields, constants, write)
        })
    }

    fn visit<T>(
        &mut self,
        fields: &[Field],
        constants: &Constants,
        visit: impl FnOnce(&mut Fields<'_>) -> Result<T>,
    ) -> Result<T> {
        let outer = self.deciders.len();
        for (name, json) in constants {
            self.deciders.push((name, parse(json.as_bytes())?));
        }
        let result = visit(&mut Fields {
            rest: fields,
            context: self,
        });
        self.deciders.truncate(outer);
        result
    }

    pub fn read_case<T: Json>(&mut self, node: &Node, case: Case<'_>) -> Result<T> {
        T::read(node, &Shape::Case(case.name), self).map_err(|error| case.located(error))
    }

    pub fn write_case<T: Json>(&mut self, value: &T, case: Case<'_>) -> Result<()> {
        value
            .write(&Shape::Case(case.name), self)
            .map_err(|error| case.located(error))
    }

    pub fn read_unknown<'a>(&mut self, node: &Node, tag: Shape) -> Result<UnknownCase<'a>> {
        let fields = [field("unknown", tag), field("bytes", Shape::Plain)];
        self.read_record(node, &Shape::Plain, &fields, &[], |fields| {
            Ok(UnknownCase {
                tag: fields.read(node)?,
                bytes: fields.read(node)?,
            })
        })
    }

    pub fn write_unknown(&mut self, case: &UnknownCase<'_>) -> Result<()> {
        let fields = [field("unknown", Shape::Plain), field("bytes", Shape::Plain)];
        self.write_record(&Shape::Plain, &fields, &[], |fields| {
            fields.write(&case.tag)?;
            fields.write(&case.bytes)
        })
    }

    /// Reads an enum that keeps unknown numbers.
    pub fn read_open<T: Json + Copy>(
        &mut self,
        node: &Node,
        names: &[&str],
        numbers: &[T],
        unknown: Shape,
    ) -> Result<T> {
        if !matches!(node, Node::Object(_)) {
            return Ok(numbers[name_index(node, names)?]);
        }
        self.read_record(
            node,
            &Shape::Plain,
            &[field("unknown", unknown)],
            &[],
            |fields| fields.read(node),
        )
    }

    /// Writes an enum that keeps unknown numbers.
    pub fn write_open<T: Json>(&mut self, name: Option<&str>, number: T) -> Result<()> {
        match name {
            Some(name) => self.put_string(name),
            None => self.write_record(
                &Shape::Plain,
                &[field("unknown", Shape::Plain)],
                &[],
                |fields| fields.write(&number),
            ),
        }
    }

    fn chosen<'s>(&self, shape: &'s Shape) -> Result<&'s Shape> {
        let Shape::Choice { by, cases } = shape else {
            return Ok(shape);
        };
        let value = match self.deciding(by) {
            object @ Node::Object(_) => object.get("unknown"),
            value => value,
        };
        if let Node::Missing = value {
            return Err(fault(
                Code::InvalidValue,
                "",
                &format!("needs {}", by.join(".")),
            ));
        }
        let fits = |is: &Is| match (is, value) {
            (Is::Between(min, max), Node::Integer(number)) => {
                (*min..=*max).contains(&(*number as i64))
            }
            (Is::Text(text), _) => value.as_str() == Some(text),
            (Is::False, _) => matches!(value, Node::Bool(false)),
            (is, _) => matches!((is, value), (Is::Other, _) | (Is::Null, Node::Null)),
        };
        let Some((_, chosen)) = cases.iter().find(|(values, _)| values.iter().any(fits)) else {
            return Err(fault(
                Code::UnknownDiscriminator,
                "",
                &format!("has no type if {} is {}", by.join("."), value.shown()),
            ));
        };
        self.chosen(chosen)
    }

    fn deciding(&self, by: &[&str]) -> &Node {
        let nearest = self
            .deciders
            .iter()
            .rfind(|(name, _)| *name == by[0])
            .map_or(&Node::Missing, |(_, node)| node);
        by[1..].iter().fold(nearest, |node, name| node.get(name))
    }

    /// Whether the default stands for a field that is left out.
    fn has_default(&self, field: &Field) -> bool {
        if self.version.is_some_and(|own| own < field.required_before) {
            return false;
        }
        if let Some(before) = field.default_before {
            return self.version.is_some_and(|own| own < before);
        }
        let Some((choice @ Shape::Choice { by, .. }, has_case)) = &field.when else {
            return true;
        };
        !matches!(self.deciding(by), Node::Missing) && self.chosen(choice).is_ok() == *has_case
    }
}

/// Reads or writes the fields of a record, one after the other.
pub struct Fields<'a> {
    rest: &'a [Field],
    context: &'a mut Context,
}

impl<'a> Fields<'a> {
    pub fn read<T: Json>(&mut self, object: &Node) -> Result<T> {
        let field = self.next();
        let key = self.context.key(field).unwrap_or(field.name);
        let given = match object.get(key) {
            Node::Null if field.is_null_absent => &Node::Missing,
            given => given,
        };
        let value = match (given, field.default) {
            (Node::Missing, Some(default)) if self.context.has_default(field) => {
                // The text of a default has today's names, and the fields of all versions.
                let version = self.context.version.take();
                let value = self.context.read(&parse(default.as_bytes())?, &field.shape);
                self.context.version = version;
                value
            }
            _ => self.context.read(given, &field.shape),
        };
        let value = value.map_err(|error| error.within(&format!(".{key}")))?;
        if field.decides {
            // The written form has the defaults of inner fields, which can decide too.
            self.write_field(field, &value)?;
            self.context.text.clear();
        }
        Ok(value)
    }

    pub fn write<T: Json>(&mut self, value: &T) -> Result<()> {
        let field = self.next();
        self.write_field(field, value)
    }

    fn write_field<T: Json>(&mut self, field: &Field, value: &T) -> Result<()> {
        let (context, mut written) = (&mut *self.context, Node::Missing);
        let key = context.key(field);
        if let Some(key) = key.filter(|_| !value.is_absent(&field.shape)) {
            context.text.extend(["\"", key, "\":"]);
            let start = context.text.len();
            context
                .write(value, &field.shape)
                .map_err(|error| error.within(&format!(".{}", field.name)))?;
            if field.decides {
                written = parse(&context.text.as_bytes()[start..])?;
            }
            context.text.push(',');
        }
        if field.decides {
            context.deciders.push((field.name, written));
        }
        Ok(())
    }

    fn next(&mut self) -> &'a Field {
        let field = &self.rest[0];
        self.rest = &self.rest[1..];
        field
    }
}

/// A case of a union, or a message. The shape is that of the union.
#[derive(Clone, Copy)]
pub struct Case<'a> {
    pub name: &'static str,
    pub shape: &'a Shape,
    pub is_message: bool,
}

impl Case<'_> {
    fn located(self, error: WireError) -> WireError {
        match self.shape {
            Shape::Message => error.within(self.name),
            _ if self.is_message => error.within(&format!(".{}", self.name)),
            _ => error,
        }
    }
}

/// The index of the case that the property `type` names.
pub fn case_index(node: &Node, shape: &Shape, names: &[&str]) -> Result<usize> {
    let index = node
        .entries()
        .and_then(|_| name_index(node.get("type"), names).map_err(|error| error.within(".type")));
    index.map_err(|error| {
        if let Shape::Message = shape {
            error.within("json")
        } else {
            error
        }
    })
}

pub fn is_unknown_case(node: &Node) -> bool {
    !matches!(node.get("unknown"), Node::Missing) && matches!(node.get("type"), Node::Missing)
}

pub fn name_index(node: &Node, names: &[&str]) -> Result<usize> {
    names
        .iter()
        .position(|name| node.as_str() == Some(name))
        .ok_or_else(|| {
            let code = if node.as_str().is_some() {
                Code::UnknownDiscriminator
            } else {
                Code::InvalidValue
            };
            fault(
                code,
                "",
                node.unexpected(&listed(names.iter().copied())).problem(),
            )
        })
}

/// The error for a variant that the earlier field has not chosen.
pub fn other_variant() -> WireError {
    fault(
        Code::InvalidValue,
        "",
        "has another type than the earlier field has chosen",
    )
}

fn listed<'a>(names: impl Iterator<Item = &'a str>) -> String {
    match &Vec::from_iter(names)[..] {
        [only] => (*only).into(),
        names if names.len() > 20 => format!("one of {}, …", names[..20].join(", ")),
        names => format!("one of {}", names.join(", ")),
    }
}

/// Checks no constraints, because decoders give values that encoders refuse.
pub fn write_message<T: Json>(message: &T, version: Option<u16>) -> Result<String> {
    let mut context = Context {
        version,
        ..Context::default()
    };
    match context.write(message, &Shape::Message) {
        Err(error) if error.code() == Code::TooLarge => Err(too_deep("json")),
        result => result.map(|()| context.text),
    }
}

pub fn read_message<T: Json>(text: &[u8], version: Option<u16>) -> Result<T> {
    let mut context = Context {
        version,
        ..Context::default()
    };
    context.read(&parse(text)?, &Shape::Message)
}

/// Looks for a version whose encoder accepts the message. An older one can accept a wrong value by dropping it, so it
/// overrules a refusal only if its own form of the message gets the same one. `recode` encodes the message of a frame.
pub fn check_versions<V: Copy>(
    versions: &[V],
    encode: impl Fn(V) -> Result<Vec<u8>>,
    recode: impl Fn(&[u8], V) -> Result<Vec<u8>>,
) -> Result<()> {
    let mut refusal = None;
    let mut refuser = None;
    for version in versions {
        match (encode(*version), refuser) {
            (Ok(_), None) => return Ok(()),
            (Ok(frame), Some(newer)) => {
                let text = |error: &WireError| format!("{error}");
                if recode(&frame, newer).as_ref().err().map(text) == refusal.as_ref().map(text) {
                    return Ok(());
                }
            }
            (Err(error), None) if error.code() != Code::NotInVersion => {
                (refusal, refuser) = (Some(error), Some(*version));
            }
            (Err(error), _) => refusal = refusal.or(Some(error)),
        }
    }
    refusal.map_or(Ok(()), Err)
}
