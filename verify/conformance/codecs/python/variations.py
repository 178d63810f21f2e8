"""Messages as programs really pass them: with NumPy's numbers, other collections, and values of the wrong type."""

import copy
from array import array
from collections.abc import Collection, Iterator, Sized
from dataclasses import MISSING, Field, fields, is_dataclass
from types import MappingProxyType
from typing import Any, get_args, get_type_hints

import numpy


def equivalents(value: Any) -> list[Any]:
    """Other objects for the same value. An encoder must write the same bytes for them."""
    if isinstance(value, bool):
        return [numpy.bool_(value)]
    if isinstance(value, int):
        kinds = (
            numpy.int8,
            numpy.uint8,
            numpy.int16,
            numpy.uint16,
            numpy.int32,
            numpy.uint32,
            numpy.int64,
            numpy.uint64,
        )
        return [kind(value) for kind in kinds if numpy.iinfo(kind).min <= value <= numpy.iinfo(kind).max][:2]
    if isinstance(value, float):
        return [numpy.float64(value)] if value == value else []
    if isinstance(value, str):
        return [type("Text", (str,), {})(value)]
    if isinstance(value, bytes):
        return buffers(value)
    if isinstance(value, list):
        return [tuple(value)]
    return [MappingProxyType(value)] if isinstance(value, dict) else []


def buffers(data: bytes) -> list[Any]:
    """Buffers of the same bytes: mutable ones, one with gaps, and one of wide items."""
    spread = bytearray(2 * len(data))
    spread[::2] = data
    wide = [memoryview(array("H", data))] if len(data) % 2 == 0 else []
    return [bytearray(data), memoryview(data), memoryview(spread)[::2], numpy.frombuffer(data, numpy.uint8), *wide]


STRANGERS: list[Any] = [
    *(
        None,
        "false",
        "left",
        "fe80::1%eth0",
        "{0123456789abcdef0123456789abcdef}--",
        b"ab",
        2,
        1.5,
        2**53 + 1,
        10**5000,
    ),
    *(
        [],
        [1],
        {1},
        {"a": 1},
        {1: "a"},
        object(),
        numpy.uint8(200),
        numpy.array([1, 2]),
        numpy.array([None]),
        array("H", [1]),
    ),
]
"""An encoder must refuse each of these, or write a frame from which its decoder reads an equal value."""


def variations(value: Any) -> Iterator[tuple[Any, Any, bool]]:
    """Copies of a message that differ in one place. Each comes with the new value, and whether it is equivalent."""
    if is_dataclass(value):
        places: list[Any] = [field.name for field in fields(value)]
    elif isinstance(value, list | dict):
        places = list(value)[:1] if isinstance(value, dict) else [0] if value else []
    else:
        return
    for place in places:
        old = getattr(value, place) if is_dataclass(value) else value[place]
        own = [*((new, new, True) for new in equivalents(old)), *((new, new, False) for new in STRANGERS)]
        for inner, new, is_equivalent in [*own, *variations(old)]:
            changed = copy.copy(value)
            if is_dataclass(value):
                setattr(changed, place, inner)
            else:
                changed[place] = inner
            yield changed, new, is_equivalent


def is_equal(given: Any, read: Any, scales: Collection[Any] = ()) -> bool:
    """Whether a decoder has read what an encoder was given, or the nearest step of one of the scales."""
    if is_dataclass(read):
        compared = [field for field in fields(read) if not is_empty_struct(read, field)]
        values = [(field, getattr(given, field.name), getattr(read, field.name)) for field in compared]
        return all(is_equal(one, other, scales) or is_dropped(field, one, other) for field, one, other in values)
    if isinstance(read, list):
        is_list = isinstance(given, Sized) and not isinstance(given, str | dict | set)
        if not is_list or len(given) != len(read):
            return False
        return all(is_equal(one, other, scales) for one, other in zip(given, read, strict=True))
    if isinstance(read, dict):
        return list(given) == list(read) and all(is_equal(given[key], read[key], scales) for key in read)
    if isinstance(read, float) and any(rounded(given, scale) == read for scale in scales):
        return True
    # A NumPy scalar passes for a struct with a field `data`, and its view has no dimension to compare.
    if isinstance(read, bytes) and isinstance(given, memoryview):
        return given.tobytes() == read
    # A changed selector can choose a case of 32 bits for a double.
    if type(given) is float and type(read) is float and abs(given) < 1e38 and float(numpy.float32(given)) == read:
        return True
    return bool(numpy.all(given == read)) or (given != given and read != read)


def is_dropped(field: Field[Any], given: Any, read: Any) -> bool:
    """Encoders drop a field's default where its `when` does not hold."""
    default = field.default if field.default_factory is MISSING else field.default_factory()
    return read is None and type(given) is type(default) and bool(given == default)


def is_empty_struct(record: Any, field: Field[Any]) -> bool:
    """Whether an absent field is a struct without fields. Under `when: rest` it may have no bytes to be read from."""
    if getattr(record, field.name) is not None:
        return False
    return any(is_dataclass(kind) and not fields(kind) for kind in get_args(get_type_hints(type(record))[field.name]))


def rounded(value: Any, scale: Any) -> Any:
    try:
        return scale.from_raw(scale.to_raw(value))
    except ValueError:
        return None
