/** The beginning of `wire.py`: errors and their words. */
export const wireErrors: string =
  `"""What generated codecs share: the error, and numbers and texts that take more than an expression."""

from __future__ import annotations

import json
import struct
from collections.abc import Callable, Mapping
from dataclasses import dataclass, fields, is_dataclass
from enum import Enum, IntEnum
from ipaddress import IPv4Address, IPv6Address
from typing import Literal, TypeAlias, TypeVar
from uuid import UUID

T = TypeVar("T")

SAFE_MAX = 2**53 - 1
"""The greatest integer that every language has without loss."""

WireErrorCode: TypeAlias = Literal[
    "ERR_WIRE_TRUNCATED",
    "ERR_WIRE_TRAILING_BYTES",
    "ERR_WIRE_BAD_SIGNATURE",
    "ERR_WIRE_UNSUPPORTED_VERSION",
    "ERR_WIRE_UNKNOWN_DISCRIMINATOR",
    "ERR_WIRE_OUT_OF_RANGE",
    "ERR_WIRE_INVALID_UTF8",
    "ERR_WIRE_INVALID_VALUE",
    "ERR_WIRE_TOO_LARGE",
    "ERR_WIRE_NOT_IN_VERSION",
]


class WireError(ValueError):
    """Bytes that are no message, or a message that cannot become bytes.

    Attributes:
        code: The kind of the error.
        path: The place in the message, as the schema names it: ''CreateSession.nonce'', ''Batch.items[3]''.
        offset: The byte of the frame at which the value begins or would begin.
        problem: What is wrong, without the path.
    """

    def __init__(self, code: WireErrorCode, path: str, offset: int, problem: str) -> None:
        super().__init__(code, path, offset, problem)
        self.code: WireErrorCode = code
        self.path = path
        self.offset = offset
        self.problem = problem

    def __str__(self) -> str:
        return f"{self.path} {self.problem}"

    def within(self, path: str) -> WireError:
        """The error of a part, with the path of the whole before its own."""
        separator = "" if self.path == "" or self.path[0] in ".[" else "."
        return WireError(self.code, path + separator + self.path, self.offset, self.problem)


class Null(Enum):
    """The type of \`\`NULL\`\`."""

    NULL = "null"


NULL = Null.NULL
"""A value that is there and null, where \`\`None\`\` says that there is none."""


@dataclass(slots=True)
class UnknownCase:
    """A case of a union that the schema does not know."""

    tag: int
    data: bytes


# ------------------------------------------------------------------ errors


def truncated(owner: str, start: int, end: int, sizes: Mapping[str, int]) -> WireError:
    """The frame ends inside of one of several fields. The first one that does not fit is named."""
    offset = start
    for field, size in sizes.items():
        if size > end - offset:
            return truncated_value(f"{owner}.{field}", offset, end, size)
        offset += size
    return truncated_value(owner, offset, end, 1)


def truncated_value(path: str, offset: int, end: int, size: int) -> WireError:
    return WireError("ERR_WIRE_TRUNCATED", path, offset, f"needs {size} bytes, {max(0, end - offset)} are left")


def truncated_entries(path: str, offset: int, count: int, most: int) -> WireError:
    problem = f"has {count} entries, the rest of the frame holds at most {max(0, most)}"
    return WireError("ERR_WIRE_TRUNCATED", path, offset, problem)


def trailing_bytes(path: str, offset: int, end: int) -> WireError:
    return WireError("ERR_WIRE_TRAILING_BYTES", path, offset, f"ends at byte {offset}, the bytes go on to {end}")


def unknown_tag(path: str, offset: int, tag: int | str, kind: str) -> WireError:
    return WireError("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, offset, f"is {_shown(tag)}, which is no {kind}")


def out_of_range(path: str, offset: int, value: object, limit: str) -> WireError:
    return WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, f"is {_shown(value)}, {limit}")


def unsafe_integer(path: str, offset: int, value: int) -> WireError:
    limit = f"the smallest safe integer is {-SAFE_MAX}" if value < 0 else f"the largest safe integer is {SAFE_MAX}"
    return out_of_range(path, offset, value, limit)


def bad_length(path: str, offset: int, length: int, limit: str) -> WireError:
    return WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, f"has a length of {length} bytes, {limit}")


def bad_count(path: str, offset: int, count: int, limit: str) -> WireError:
    return WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, f"has {count} entries, {limit}")


def too_large(path: str, offset: int, size: int, unit: str, most: int) -> WireError:
    return WireError("ERR_WIRE_TOO_LARGE", path, offset, f"has {size} {unit}, its prefix can say at most {most}")


def invalid_utf8(path: str, offset: int) -> WireError:
    return WireError("ERR_WIRE_INVALID_UTF8", path, offset, "is not valid UTF-8")


def invalid_value(path: str, offset: int, value: object, expected: str) -> WireError:
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, f"is {_shown(value)}, expected {expected}")


def wrong_bytes(path: str, offset: int, found: bytes, expected: bytes) -> WireError:
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, f"is {_hex(found)}, expected {_hex(expected)}")


def other_number(path: str, offset: int, field: str, number: int, others: int) -> WireError:
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, f"needs {number} as {field}, others need {others}")


def wrong_presence(path: str, offset: int, value: object, part: str) -> WireError:
    """A value is there although an earlier part says that there is none, or the reverse."""
    return invalid_value(path, offset, value, f"{'a' if value is None else 'no'} value, as {part} says")


def refused(path: str, offset: int, error: Exception) -> WireError:
    """A function of the schema's own module has refused a value."""
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, str(error))


def not_in_version(path: str, offset: int, value: object, version: int) -> WireError:
    problem = f"is {_shown(value)}, version {version} has no place for it"
    return WireError("ERR_WIRE_NOT_IN_VERSION", path, offset, problem)


def no_name(path: str, offset: int, value: object, kind: type[IntEnum], version: int) -> WireError:
    """An enum does not have a value, or not in this version."""
    if isinstance(value, kind):
        return not_in_version(path, offset, value.name, version)
    return invalid_value(path, offset, value, f"a value of {kind.__name__}")


def wrong_type(message: object, error: Exception) -> WireError:
    """A field has a value of another type than it is declared with."""
    return WireError("ERR_WIRE_INVALID_VALUE", type(message).__name__, 0, f"has a value of the wrong type: {error}")


def refuse_message(
    message: object, version: int, writers: Mapping[int, Mapping[type, object]], kind: str, start: int
) -> WireError:
    """No writer takes a message. ''writers'' has those of each version."""
    if version not in writers:
        expected = ", ".join(map(str, writers))
        return WireError("ERR_WIRE_UNSUPPORTED_VERSION", "version", 0, f"is {version}, expected {expected}")
    name = type(message).__name__
    if any(type(message) in known for known in writers.values()):
        return not_in_version("message.type", start, name, version)
    return invalid_value("message.type", start, name, f"the type of a {kind}")


def bad_integer(path: str, offset: int, value: object, least: int, most: int) -> WireError:
    """The error for a number that does not fit into its bits."""
    if not isinstance(value, int):
        return invalid_value(path, offset, value, "an integer")
    limit = f"the smallest is {least}" if value < least else f"the largest is {most}"
    return out_of_range(path, offset, value, limit)


def check_single(value: float, path: str, offset: int) -> None:
    """Refuses a number that would become infinite in single precision."""
    try:
        _single.pack(value)
    except OverflowError:
        limit = f"the smallest is {-_SINGLE_MAX}" if value < 0 else f"the largest is {_SINGLE_MAX}"
        raise out_of_range(path, offset, value, limit) from None


def is_same(one: object, other: object) -> bool:
    """Whether two values have the same bytes: NaN is the same as itself, 0 is not -0, and a tuple can be a list."""
    return _comparable(one) == _comparable(other)


def _comparable(value: object) -> object:
    if isinstance(value, float):
        return repr(value) if value != value or value == 0 else value
    if isinstance(value, list | tuple):
        return [_comparable(item) for item in value]
    if isinstance(value, dict):
        return {key: _comparable(item) for key, item in value.items()}
    if is_dataclass(value):
        return [type(value), *(_comparable(getattr(value, field.name)) for field in fields(value))]
    return value


_single = struct.Struct("f")
_SINGLE_MAX = (2 - 2**-23) * 2**127


def check_header(
    frame: bytes, magic: bytes, size: int, order: Literal["big", "little"], known: tuple[int, ...]
) -> int:
    """The version of a frame. Refuses one that does not begin with the magic and the number of a known version."""
    start = len(magic)
    if len(frame) < start:
        raise truncated_value("frame.signature", 0, len(frame), start)
    if frame[:start] != magic:
        problem = f"is {_hex(frame[:start])}, expected {_hex(magic)}"
        raise WireError("ERR_WIRE_BAD_SIGNATURE", "frame.signature", 0, problem)
    if size == 0:
        return known[0]
    if len(frame) < start + size:
        raise truncated_value("frame.version", start, len(frame), size)
    version = int.from_bytes(frame[start : start + size], order)
    if version not in known:
        expected = ", ".join(map(str, known))
        problem = f"is {version}, expected {expected}"
        raise WireError("ERR_WIRE_UNSUPPORTED_VERSION", "frame.version", start, problem)
    return version


def entry(path: str, key: str | None, index: int) -> str:
    """The path of an entry of a map: by its key, as soon as that is known."""
    return f"{path}[{index if key is None else json.dumps(key, ensure_ascii=False)}]"


def _shown(value: object) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int | float):
        return str(int(value)) if isinstance(value, int) else str(value)
    if isinstance(value, str):
        return json.dumps(value if len(value) <= 60 else value[:60] + "…", ensure_ascii=False)
    if value is None:
        return "null"
    if isinstance(value, bytes):
        return f"bytes ({len(value)})"
    return "an array" if isinstance(value, list | tuple) else "an object"


def _hex(data: bytes) -> str:
    return data.hex(" ") if data else "empty"


`.replaceAll("''", "``");
