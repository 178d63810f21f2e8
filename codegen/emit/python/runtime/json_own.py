"""The JSON of the values of a schema's own functions. It names what JSON lacks, as in ``{"$bytes": "00ff"}``."""

import math
import re
from collections.abc import Mapping, Sequence
from dataclasses import MISSING as NO_DEFAULT
from dataclasses import fields, is_dataclass
from types import NoneType
from typing import Any, Literal, TypeAliasType, Union, get_args, get_origin, get_type_hints

from .json_text import (
    FLOAT_WORDS,
    MISSING,
    RoundedNumber,
    float_text,
    hex_bytes,
    property_path,
    string_text,
    unexpected,
)
from .wire import SAFE_MAX, WireError


def own_text(value: Any) -> str:
    if value is None or isinstance(value, bool):
        return "null" if value is None else "true" if value else "false"
    if isinstance(value, int):
        return str(int(value)) if abs(value) <= SAFE_MAX else f'{{"$bigint":"{int(value)}"}}'
    if isinstance(value, float):
        return float_text(value, 64) if math.isfinite(value) else f'{{"$float":{float_text(value, 64)}}}'
    if isinstance(value, str):
        return string_text(value)
    if isinstance(value, bytes | bytearray | memoryview):
        return f'{{"$bytes":"{value.hex()}"}}'
    if isinstance(value, Sequence):
        return f"[{','.join(map(own_text, value))}]"
    if is_dataclass(value):
        given = ((_camel_case(field.name), getattr(value, field.name)) for field in fields(value))
        value = {name: item for name, item in given if item is not None}
    if not isinstance(value, Mapping):
        raise unexpected(value, "a value that JSON can hold")
    return "{" + ",".join(f"{string_text(str(key))}:{own_text(item)}" for key, item in value.items()) + "}"


def own_value(json: Any, kind: Any) -> Any:
    """Reads a value of the type that ``functions.py`` declares."""
    kind = _unaliased(kind)
    origin, arguments = get_origin(kind) or kind, get_args(kind)
    if origin is Union:
        return _first_of(json, arguments)
    value = _unmarked(json)
    if origin in (Any, object) and value is not MISSING:
        origin = type(value)
    if origin is Literal and value in arguments:
        return value
    if isinstance(origin, type) and is_dataclass(origin) and isinstance(value, dict):
        return _record(value, origin)
    if origin in (list, tuple, Sequence) and isinstance(value, list):
        is_fixed = origin is tuple and arguments and arguments[-1] is not Ellipsis
        kinds = arguments if is_fixed else [arguments[0] if arguments else Any] * len(value)
        if len(kinds) == len(value):
            items = [_inner(item, kinds[index], f"[{index}]") for index, item in enumerate(value)]
            return tuple(items) if origin is tuple else items
    if origin in (dict, Mapping) and isinstance(value, dict):
        item_kind = arguments[1] if arguments else Any
        return {key: _inner(item, item_kind, property_path(key)) for key, item in value.items()}
    if origin in (str, bytes, bool, int, float, NoneType) and type(value) is origin:
        return value
    if (origin is float and type(value) is int) or (origin is int and type(value) is float and value == 0):
        return origin(value)
    raise unexpected(json, f"a value of the type {getattr(origin, '__name__', origin)}")


def _unaliased(kind: Any) -> Any:
    """The type that a ``type`` statement names."""
    return _unaliased(kind.__value__) if isinstance(kind, TypeAliasType) else kind


def _inner(json: Any, kind: Any, path: str) -> Any:
    try:
        return own_value(json, kind)
    except WireError as error:
        raise error.within(path) from None


def _first_of(json: Any, kinds: Sequence[Any]) -> Any:
    for kind in kinds[1:]:
        try:
            return own_value(json, kind)
        except WireError:
            pass
    return own_value(json, kinds[0])


def _record(json: dict[str, Any], kind: Any) -> Any:
    hints = get_type_hints(kind)
    known = {_camel_case(field.name): field for field in fields(kind)}
    for key in json:
        if key not in known:
            raise WireError("ERR_WIRE_INVALID_VALUE", property_path(key), 0, "is no field")
    values = {}
    for name, field in known.items():
        hint = _unaliased(hints[field.name])
        if name in json or (field.default is NO_DEFAULT and field.default_factory is NO_DEFAULT):
            absent = None if NoneType in get_args(hint) else MISSING
            values[field.name] = _inner(json.get(name, absent), hint, f".{name}")
    return kind(**values)


def _unmarked(json: Any) -> Any:
    if isinstance(json, RoundedNumber):
        return float(json.text)
    if not isinstance(json, dict) or len(json) != 1:
        return json
    [(mark, text)] = json.items()
    if mark == "$bytes":
        return hex_bytes(text)
    if mark == "$float" and isinstance(text, str) and text in FLOAT_WORDS:
        return FLOAT_WORDS[text]
    if mark == "$bigint" and isinstance(text, str) and re.fullmatch("0|-?[1-9][0-9]{0,999}", text):
        return int(text)
    if mark in ("$float", "$bigint"):
        raise unexpected(text, "NaN, Infinity or -Infinity" if mark == "$float" else "an integer in a string")
    return json


def _camel_case(name: str) -> str:
    return re.sub("_(.?)", lambda found: found[1].upper(), name)
