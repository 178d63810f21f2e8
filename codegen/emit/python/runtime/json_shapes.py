"""Turns messages into JSON and back, by the shapes that the generator has written."""

import json
import math
import re
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import fields
from functools import cached_property
from typing import Any

from . import wire
from .json_own import own_text, own_value
from .json_text import (
    FLOAT_WORDS,
    MISSING,
    RoundedNumber,
    entry_path,
    float_text,
    hex_bytes,
    parse,
    property_path,
    shortened,
    single,
    string_text,
    too_deep,
    unexpected,
)
from .wire import NULL, UnknownCase, WireError

type Shape = Mapping[str, Any]

type Deciders = Mapping[str, Any]
"""The JSON of the earlier fields that decide on the types of later ones."""


class JsonShapes:
    """The shapes of a schema. ``classes`` has its dataclasses and enums, and the types of its own functions."""

    def __init__(self, text: str, classes: Mapping[str, Any]) -> None:
        self._text = text
        self._classes = classes
        self._version: int | None = None
        self._all_versions = self

    def in_version(self, version: int) -> JsonShapes:
        """The shapes with only the fields of one version, under the names that they have there."""
        other = JsonShapes(self._text, self._classes)
        other._shapes, other._version, other._all_versions = self._shapes, version, self
        return other

    def to_json(self, message: object, family: str) -> str:
        try:
            name = self._case_name(message, self._shapes[family])
        except WireError as error:
            raise error.within("message") from None
        try:
            return self._record_text(message, self._shapes[self._shapes[family]["cases"][name]], name, {})
        except WireError as error:
            raise error.within(name) from None
        except RecursionError:
            raise too_deep() from None

    def from_json(
        self,
        text: str | bytes | bytearray | memoryview,
        family: str,
        decode: Callable[[bytes], Any],
        encoders: Sequence[Callable[[Any], bytes]],
    ) -> Any:
        """``encoders`` check the message, and begin with that of the newest version."""
        try:
            message = self._message(parse(text), self._shapes[family]["cases"])
        except RecursionError:
            raise too_deep() from None
        refusals: list[WireError] = []
        refuser: Callable[[Any], bytes] | None = None
        for encode in encoders:
            try:
                frame = encode(message)
            except WireError as error:
                if refuser is None and error.code != "ERR_WIRE_NOT_IN_VERSION":
                    refusals, refuser = [], encode
                refusals.append(error)
                continue
            if refuser is None:
                return message
            # An older version can accept a wrong value by dropping it, so its own form must get the same refusal.
            try:
                refuser(decode(frame))
            except WireError as again:
                if str(again) == str(refusals[0]):
                    return message
        raise refusals[0]

    @cached_property
    def _shapes(self) -> Mapping[str, Shape]:
        """Parsed when it is first needed, so that programs without JSON do not wait for it."""
        shapes: dict[str, dict[str, Any]] = json.loads(self._text)
        for name, shape in shapes.items():
            if shape["kind"] == "record":
                shape["attributes"] = [field.name for field in fields(self._classes[name])]
            elif shape["kind"] == "enum":
                shape["members"] = dict(zip(shape["names"], self._classes[name], strict=True))
                shape["by_number"] = {int(member): name for name, member in shape["members"].items()}
            elif shape["kind"] == "union":
                shape["by_class"] = {self._classes[record]: case for case, record in shape["cases"].items()}
            shape["class"] = self._classes.get(name)
        return shapes

    def _resolved(self, shape: Shape, deciders: Deciders, is_null: bool) -> Shape:
        """Follows names and choices. The result is nullable only for null."""
        while True:
            kind = shape["kind"]
            if kind == "named":
                shape = self._shapes[shape["name"]]
            elif kind == "choice":
                shape = _chosen(shape, deciders)
            elif kind == "nullable" and not is_null:
                shape = shape["item"]
            else:
                return shape

    def _key(self, field: Shape) -> str | None:
        """None if the version lacks the field."""
        version, versions = self._version, field.get("versions")
        if version is None or versions is None:
            return str(field["name"])
        if not _is_in(versions, version):
            return None
        return str(next((one for one in versions.get("formerNames", []) if version < one["before"]), field)["name"])

    def _takes_default(self, field: Shape) -> bool:
        """A field that has become optional has its default only in the versions before, and a removed one after."""
        versions = field.get("versions", {})
        if versions.get("isRequired") and self._version:
            return bool(self._version >= versions["removed"])
        before = versions.get("defaultBefore")
        return before is None or bool((self._version or before) < before)

    # -------------------------------------------------------------- reading

    def _message(self, value: Any, cases: Mapping[str, str]) -> Any:
        path = "json"
        try:
            path = _case_of(value, cases)
            return self._record(value, self._shapes[cases[path]], True, {})
        except WireError as error:
            raise error.within(path) from None

    def _value(self, value: Any, shape: Shape, deciders: Deciders) -> Any:
        shape = self._resolved(shape, deciders, value is None)
        kind = shape["kind"]
        if kind == "record":
            return self._record(_object(value), shape, False, deciders)
        if kind == "own":
            return own_value(value, self._classes[shape["function"]])
        if kind == "union":
            return self._union(_object(value), shape, deciders)
        if kind not in ("list", "map"):
            return _scalar(value, shape)
        if kind == "list" and not isinstance(value, list):
            raise unexpected(value, "an array")
        items = []
        for key, item in enumerate(value) if kind == "list" else _object(value).items():
            try:
                if kind == "map":
                    _text(key)
                items.append(self._value(item, shape["item"], deciders))
            except WireError as error:
                raise error.within(entry_path(key)) from None
        return items if kind == "list" else dict(zip(value, items, strict=True))

    def _union(self, value: dict[str, Any], shape: Shape, deciders: Deciders) -> Any:
        if "unknown" in shape and "unknown" in value and "type" not in value:
            return UnknownCase(*_plain_fields(value, shape["unknown"]["fields"]))
        name = _case_of(value, shape["cases"])
        try:
            return self._record(value, self._shapes[shape["cases"][name]], True, deciders)
        except WireError as error:
            raise error.within(f".{name}" if "isFamily" in shape else "") from None

    def _record(self, value: dict[str, Any], shape: Shape, has_type: bool, deciders: Deciders) -> Any:
        keys = [self._key(field) for field in shape["fields"]]
        _refuse_others(value, [key for key in keys if key is not None], has_type)
        if "constants" in shape:
            deciders = {**deciders, **shape["constants"]}
        values = {}
        for field, attribute, key in zip(shape["fields"], shape["attributes"], keys, strict=True):
            name = key or field["name"]
            if "isNullAbsent" in field and value.get(name) is None:
                value.pop(name, None)
            # The text of a default has today's names, and the fields of all versions.
            reader = self if name in value else self._all_versions
            if name not in value and "default" in field and self._takes_default(field):
                value[name] = parse(field["default"])
            elif name not in value and (when := field.get("conditionalDefault")) and _holds(when, deciders):
                value[name] = parse(when["text"])
            given = value.get(name, MISSING)
            is_optional = "isOptional" in field
            try:
                read = None if is_optional and given is MISSING else reader._value(given, field["shape"], deciders)
            except WireError as error:
                raise error.within(f".{name}") from None
            values[attribute] = NULL if is_optional and given is None and "hasNull" in field["shape"] else read
            if "decides" in field:
                deciders = {**deciders, name: given}
        return shape["class"](**values)

    # -------------------------------------------------------------- writing

    def _value_text(self, value: Any, shape: Shape, deciders: Deciders) -> str:
        shape = self._resolved(shape, deciders, value is None or value is NULL)
        kind = shape["kind"]
        if kind == "record":
            if not isinstance(value, shape["class"]):
                raise unexpected(value, f"a {shape['class'].__name__}")
            return self._record_text(value, shape, None, deciders)
        if kind == "union":
            return self._union_text(value, shape, deciders)
        if kind not in ("list", "map"):
            return _scalar_text(value, shape, self._version)
        texts = []
        entries = enumerate(wire.elements(value, "", 0)) if kind == "list" else wire.entries(value, "", 0).items()
        for key, item in entries:
            try:
                name = "" if kind == "list" else string_text(_text(key)) + ":"
                texts.append(name + self._value_text(item, shape["item"], deciders))
            except WireError as error:
                raise error.within(entry_path(key)) from None
        return f"[{','.join(texts)}]" if kind == "list" else f"{{{','.join(texts)}}}"

    def _union_text(self, value: Any, shape: Shape, deciders: Deciders) -> str:
        if "unknown" in shape and isinstance(value, UnknownCase):
            tag = _scalar_text(value.tag, shape["unknown"]["fields"][0]["shape"])
            return f'{{"unknown":{tag},"bytes":"{wire.octets(value.data, ".bytes", 0).hex()}"}}'
        name = self._case_name(value, shape)
        try:
            return self._record_text(value, self._shapes[shape["cases"][name]], name, deciders)
        except WireError as error:
            raise error.within(f".{name}" if "isFamily" in shape else "") from None

    def _case_name(self, value: object, union: Shape) -> str:
        for kind in type(value).__mro__:
            if kind in union["by_class"]:
                return str(union["by_class"][kind])
        raise unexpected(value, _listed(union["cases"]))

    def _record_text(self, value: object, shape: Shape, case: str | None, deciders: Deciders) -> str:
        texts = [] if case is None else [f'"type":"{case}"']
        if "constants" in shape:
            deciders = {**deciders, **shape["constants"]}
        for field, attribute in zip(shape["fields"], shape["attributes"], strict=True):
            name, key, given = field["name"], self._key(field), getattr(value, attribute)
            text = None
            if key is not None and (given is not None or "isOptional" not in field):
                try:
                    text = self._value_text(given, field["shape"], deciders)
                except WireError as error:
                    raise error.within(f".{name}") from None
                texts.append(f'"{key}":{text}')
            if "decides" in field:
                deciders = {**deciders, name: MISSING if text is None else json.loads(text)}
        return f"{{{','.join(texts)}}}"


def _chosen(choice: Shape, deciders: Deciders) -> Shape:
    value = _deciding(choice, deciders)
    by = ".".join(choice["by"])
    if value is MISSING:
        raise WireError("ERR_WIRE_INVALID_VALUE", "", 0, f"needs {by}")
    shape: Shape | None = _case_for(choice, value) or choice.get("otherwise")
    if shape is None:
        raise WireError("ERR_WIRE_UNKNOWN_DISCRIMINATOR", "", 0, f"has no type if {by} is {json.dumps(value)}")
    return shape


def _holds(condition: Shape, deciders: Deciders) -> bool:
    """Whether the earlier fields demand a value for a field with ``when``."""
    value = _deciding(condition["choice"], deciders)
    return value is not MISSING and (_case_for(condition["choice"], value) is None) is condition["isNot"]


def _deciding(choice: Shape, deciders: Deciders) -> Any:
    value: Any = deciders
    for name in choice["by"]:
        value = value.get(name, MISSING) if isinstance(value, dict) else MISSING
    return value.get("unknown") if isinstance(value, dict) else value


def _case_for(choice: Shape, value: Any) -> Shape | None:
    is_number = isinstance(value, int | float)
    for case in choice["cases"]:
        if value in case["is"] or (is_number and any(one["min"] <= value <= one["max"] for one in case["ranges"])):
            shape: Shape = case["shape"]
            return shape
    return None


def _scalar(value: Any, shape: Shape) -> Any:
    kind = shape["kind"]
    if kind == "integer":
        return _integer(value, shape)
    if kind == "bigint":
        is_digits = isinstance(value, str) and re.fullmatch("0|-?[1-9][0-9]{0,39}", value)
        if not is_digits and not _is_integer(value):
            raise unexpected(value, 'an integer in a string, such as "12"')
        return wire.integer(int(value), int(shape["min"]), int(shape["max"]), "", 0)
    if kind == "boolean" and not isinstance(value, bool):
        raise unexpected(value, "true or false")
    if kind == "boolean" or kind == "nullable":
        return value
    if kind == "float":
        return _float(value, shape["bits"])
    if kind == "bytes":
        return hex_bytes(value)
    if kind != "enum":
        return _formed(_text(value), kind)
    if "unknown" not in shape or not isinstance(value, dict):
        return shape["members"][_name_among(value, shape["members"])]
    [number] = _plain_fields(value, [{"name": "unknown", "shape": shape["unknown"]}])
    return shape["members"].get(shape["by_number"].get(number), number)


def _scalar_text(value: Any, shape: Shape, version: int | None = None) -> str:
    """Checks types and no constraints, because decoders give values that encoders refuse."""
    kind = shape["kind"]
    if kind == "integer":
        return str(wire.integer(value, -wire.SAFE_MAX, wire.SAFE_MAX, "", 0))
    if kind == "bigint":
        return f'"{wire.integer(value, -(2**63), 2**64 - 1, "", 0)}"'
    if kind == "boolean":
        return "true" if wire.boolean(value, "", 0) else "false"
    if kind == "nullable":
        return "null"
    if kind == "float":
        return float_text(wire.real(value, "", 0), shape["bits"])
    if kind == "bytes":
        return f'"{wire.octets(value, "", 0).hex()}"'
    if kind == "own":
        return own_text(value)
    if kind != "enum":
        return string_text(_formed(_text(value) if kind == "text" else value, kind))
    number = wire.integer(value, -wire.SAFE_MAX, wire.SAFE_MAX, "", 0)
    if number not in shape["by_number"] and "unknown" not in shape:
        raise unexpected(value, f"a value of {shape['class'].__name__}")
    name = shape["by_number"].get(number)
    lifetime = shape.get("lifetimes", {}).get(name)
    is_named = name is not None and (version is None or lifetime is None or _is_in(lifetime, version))
    return f'"{name}"' if is_named else f'{{"unknown":{number}}}'


def _is_in(lifetime: Shape, version: int) -> bool:
    return bool(lifetime["since"] <= version < lifetime.get("removed", math.inf))


def _is_integer(value: object) -> bool:
    return type(value) is int or (type(value) is float and value == 0)


def _integer(value: Any, shape: Shape) -> int:
    if isinstance(value, RoundedNumber) and abs(float(value.text)) > wire.SAFE_MAX:
        limit = f"the smallest is {shape['min']}" if value.text[0] == "-" else f"the largest is {shape['max']}"
        raise WireError("ERR_WIRE_OUT_OF_RANGE", "", 0, f"is {shortened(value.text)}, {limit}")
    if not _is_integer(value):
        raise unexpected(value, "an integer")
    return wire.integer(int(value), shape["min"], shape["max"], "", 0)


def _float(value: Any, bits: int) -> float:
    if isinstance(value, str) and value in FLOAT_WORDS:
        return FLOAT_WORDS[value]
    if type(value) not in (int, float, RoundedNumber):
        raise unexpected(value, 'a number, "NaN", "Infinity" or "-Infinity"')
    number = float(value.text if isinstance(value, RoundedNumber) else value)
    rounded = single(number) if bits == 32 else number
    if math.isinf(rounded):
        raise WireError("ERR_WIRE_OUT_OF_RANGE", "", 0, f"is too large for a float of {bits} bits")
    return rounded


def _text(value: object) -> str:
    if not isinstance(value, str):
        raise unexpected(value, "a string")
    wire.text_bytes(value, "", 0)
    return value


def _formed(value: Any, kind: str) -> str:
    """A UUID or an address in the form that decoders give."""
    if kind == "uuid":
        return wire.uuid_text(wire.uuid_bytes(value, "", 0))
    if kind == "ipv4":
        return wire.ipv4_text(wire.address_bytes(value, 4, "", 0))
    return wire.ipv6_text(wire.address_bytes(value, 6, "", 0)) if kind == "ipv6" else str.__str__(value)


def _object(value: object) -> dict[str, Any]:
    if not isinstance(value, dict):
        raise unexpected(value, "an object")
    return value


def _case_of(value: object, cases: Collection[str]) -> str:
    name = _object(value).get("type", MISSING)
    try:
        return _name_among(name, cases)
    except WireError as error:
        raise error.within(".type") from None


def _name_among(value: object, names: Collection[str]) -> str:
    if not isinstance(value, str):
        raise unexpected(value, _listed(names))
    if value not in names:
        raise WireError("ERR_WIRE_UNKNOWN_DISCRIMINATOR", "", 0, unexpected(value, _listed(names)).problem)
    return value


def _plain_fields(value: dict[str, Any], scalars: Sequence[Shape]) -> list[Any]:
    """Reads an object that stands for an unknown value or case."""
    _refuse_others(value, [field["name"] for field in scalars], False)
    values = []
    for field in scalars:
        try:
            values.append(_scalar(value.get(field["name"], MISSING), field["shape"]))
        except WireError as error:
            raise error.within(f".{field['name']}") from None
    return values


def _refuse_others(value: dict[str, Any], names: Collection[str], has_type: bool) -> None:
    """A misspelled name explains more than the missing field does, so it comes first."""
    for key in value:
        if key not in names and not (has_type and key == "type"):
            problem = f"is no field, expected {_listed(names)}" if names else "is no field, there are none"
            raise WireError("ERR_WIRE_INVALID_VALUE", property_path(key), 0, problem)


def _listed(names: Collection[str]) -> str:
    first = list(names)[:20]
    return first[0] if len(first) == 1 else f"one of {', '.join(first)}{', …' if len(names) > 20 else ''}"
