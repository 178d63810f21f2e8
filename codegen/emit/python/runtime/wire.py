"""What generated codecs share: the error, and numbers and strings that take more than an expression."""

import json
import operator
import re
import struct
from collections.abc import Buffer as Buffer  # For codec.py, in which a type of the schema may have this name.
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, fields, is_dataclass
from enum import Enum, IntEnum
from ipaddress import IPv4Address, IPv6Address
from typing import Any, Literal, SupportsFloat

SAFE_MAX = 2**53 - 1
"""The largest integer that every language has without loss."""

type WireErrorCode = Literal[
    "ERR_WIRE_TRUNCATED",
    "ERR_WIRE_TRAILING_BYTES",
    "ERR_WIRE_BAD_SIGNATURE",
    "ERR_WIRE_UNSUPPORTED_VERSION",
    "ERR_WIRE_UNKNOWN_DISCRIMINATOR",
    "ERR_WIRE_OUT_OF_RANGE",
    "ERR_WIRE_INVALID_UTF8",
    "ERR_WIRE_INVALID_TEXT",
    "ERR_WIRE_INVALID_VALUE",
    "ERR_WIRE_TOO_LARGE",
    "ERR_WIRE_TOO_DEEP",
    "ERR_WIRE_NOT_IN_VERSION",
]


class WireError(ValueError):
    """Bytes that are no message, or a message that cannot become bytes.

    Attributes:
        code: The kind of the error.
        path: The place in the message, as the schema names it: ``CreateSession.nonce``, ``Batch.items[3]``.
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
    """The type of ``NULL``."""

    NULL = "null"


NULL = Null.NULL
"""A value that is there and null, where ``None`` says that there is none."""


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


def bad_signature(path: str, offset: int, found: bytes, expected: str) -> WireError:
    return WireError("ERR_WIRE_BAD_SIGNATURE", path, offset, f"is {_hex(found)}, expected {expected}")


def unsupported_version(path: str, offset: int, version: int, known: str) -> WireError:
    return WireError("ERR_WIRE_UNSUPPORTED_VERSION", path, offset, f"is {version}, expected {known}")


def unknown_discriminator(path: str, offset: int, tag: int | str, kind: str) -> WireError:
    return WireError("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, offset, f"is {_shown(tag)}, which is no {kind}")


def no_type_for(path: str, offset: int, value: int | str, field: str) -> WireError:
    return WireError("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, offset, f"has no type if {field} is {_shown(value)}")


def out_of_range(path: str, offset: int, value: object, limit: str) -> WireError:
    return WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, f"is {_shown(value)}, {limit}")


def unsafe_integer(path: str, offset: int, value: int) -> WireError:
    limit = f"the smallest safe integer is {-SAFE_MAX}" if value < 0 else f"the largest safe integer is {SAFE_MAX}"
    return out_of_range(path, offset, value, limit)


def length_out_of_range(path: str, offset: int, length: int, limit: str) -> WireError:
    return WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, f"has a length of {length} bytes, {limit}")


def count_out_of_range(path: str, offset: int, count: int, limit: str) -> WireError:
    return WireError("ERR_WIRE_OUT_OF_RANGE", path, offset, f"has {count} entries, {limit}")


def too_large(path: str, offset: int, size: int, unit: str, most: int) -> WireError:
    return WireError("ERR_WIRE_TOO_LARGE", path, offset, f"has {size} {unit}, its prefix can say at most {most}")


def invalid_utf8(path: str, offset: int) -> WireError:
    return WireError("ERR_WIRE_INVALID_UTF8", path, offset, "is not valid UTF-8")


def frame_too_large(size: int, max_size: int) -> WireError:
    return WireError("ERR_WIRE_TOO_LARGE", "frame", 0, f"has {size} bytes, maxSize is {max_size}")


def repeated_key(path: str, offset: int) -> WireError:
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, "has a repeated key")


def too_deep(path: str, offset: int, depth: int) -> WireError:
    return WireError("ERR_WIRE_TOO_DEEP", path, offset, f"is nested more than {depth} deep")


def stack_is_full(path: str) -> WireError:
    """Each level of a value takes some calls, so Python can end the nesting before the schema does."""
    return WireError("ERR_WIRE_TOO_DEEP", path, 0, "is nested deeper than sys.getrecursionlimit() allows")


def other_size(path: str, offset: int, size: int, unit: str, field: str, given: int) -> WireError:
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, f"has {size} {unit}, but {field} says {given}")


def invalid_value(path: str, offset: int, value: object, expected: str) -> WireError:
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, f"is {_shown(value)}, expected {expected}")


def shifted(error: WireError, start: int) -> WireError:
    """The error in a copy of the bytes from ``start`` on, with its offset in the frame."""
    return WireError(error.code, error.path, start + error.offset, error.problem)


def wrong_bytes(path: str, offset: int, found: bytes, expected: bytes) -> WireError:
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, f"is {_hex(found)}, expected {_hex(expected)}")


def agreed_size(others: int, number: int, field: str, path: str, offset: int) -> int:
    """The number for a size field. Refuses it if an earlier value needs another; -1 stands for none."""
    if others not in (-1, number):
        raise WireError("ERR_WIRE_INVALID_VALUE", path, offset, f"needs {number} as {field}, others need {others}")
    return number


def wrong_presence(path: str, offset: int, value: object, part: str) -> WireError:
    """A value is there although an earlier field says that there is none, or the reverse."""
    return invalid_value(path, offset, value, f"{'a' if value is None else 'no'} value, as {part} says")


def refused(path: str, offset: int, error: Exception) -> WireError:
    """A function of the schema's own module has refused a value."""
    return WireError("ERR_WIRE_INVALID_VALUE", path, offset, str(error))


def not_in_version(path: str, offset: int, value: object, version: int) -> WireError:
    problem = f"is {_shown(value)}, version {version} has no place for it"
    return WireError("ERR_WIRE_NOT_IN_VERSION", path, offset, problem)


def name_version(error: WireError, version: int) -> None:
    """Names the right version. Those with the same layout share a function, which knows only the first."""
    if error.code == "ERR_WIRE_NOT_IN_VERSION":
        error.problem = re.sub(r"\d+(?= has no place for it\Z)", f"{version:.0f}", error.problem)
        error.args = (error.code, error.path, error.offset, error.problem)


def no_case_of(offset: int, value: object, union: str) -> WireError:
    """Only a dataclass has a type that can be wrong. Anything else is wrong as a whole."""
    path = ".type" if hasattr(value, "__dataclass_fields__") else ""
    return invalid_value(path, offset, value, f"a case of {union}")


def wrong_type(message: object, error: Exception) -> WireError:
    """A field has a value of another type than it is declared with."""
    return WireError("ERR_WIRE_INVALID_VALUE", type(message).__name__, 0, f"has a value of the wrong type: {error}")


def refuse_message(
    message: object, version: int, writers: Mapping[int, Mapping[type, object]], kind: str, start: int
) -> WireError:
    """No writer takes a message. ``writers`` has those of each version."""
    if version not in writers:
        expected = ", ".join(map(str, writers))
        return WireError("ERR_WIRE_UNSUPPORTED_VERSION", "version", 0, f"is {version}, expected {expected}")
    name = type(message).__name__
    if any(type(message) in known for known in writers.values()):
        return not_in_version("message.type", start, name, version)
    return invalid_value("message.type", start, name, f"the type of a {kind}")


def check_single(value: float, path: str, offset: int) -> None:
    """Refuses a number that would become infinite in single precision."""
    try:
        _single.pack(value)
    except OverflowError:
        limit = f"the smallest is {-_SINGLE_MAX}" if value < 0 else f"the largest is {_SINGLE_MAX}"
        raise out_of_range(path, offset, value, limit) from None


def holds_message(value: object, types: Collection[type]) -> bool:
    """Whether a value is a message of one of these types, or a list or map that has one."""
    items = value.values() if isinstance(value, Mapping) else value if isinstance(value, list | tuple) else []
    return type(value) in types or any(holds_message(item, types) for item in items)


def is_same(one: object, other: object) -> bool:
    """Whether two values have the same bytes: NaN is the same as itself, 0 is not -0, and a tuple can be a list."""
    return _comparable(one) == _comparable(other)


def _comparable(value: object) -> object:
    if hasattr(value, "tolist") and not isinstance(value, memoryview) and not is_dataclass(value):
        value = value.tolist()
    if isinstance(value, float):
        return repr(float(value)) if value != value or value == 0 else value
    if isinstance(value, bytes | bytearray | memoryview):
        return list(bytes(value))
    if isinstance(value, list | tuple):
        return [_comparable(item) for item in value]
    if isinstance(value, Mapping):
        return {key: _comparable(item) for key, item in value.items()}
    if is_dataclass(value):
        return [type(value), *(_comparable(getattr(value, field.name)) for field in fields(value))]
    return value


_single = struct.Struct("<f")
_SINGLE_MAX = (2 - 2**-23) * 2**127


def entry(path: str, key: object, index: int | None = None) -> str:
    """The path of an entry of a map: by its key, or by its index until a decoder has read the key."""
    if key is None and index is not None:
        return f"{path}[{index}]"
    return f"{path}[{json.dumps(key, ensure_ascii=False) if isinstance(key, str) else _shown(key)}]"


def _shown(value: object) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int):
        # Python refuses to print an integer of thousands of digits.
        return str(int(value)) if value.bit_length() <= 256 else f"an integer of {value.bit_length()} bits"
    if isinstance(value, float):
        return str(value)
    if isinstance(value, str):
        return json.dumps(value if len(value) <= 60 else value[:60] + "…", ensure_ascii=False)
    if value is None:
        return "null"
    if isinstance(value, bytes):
        return f"bytes ({len(value)})"
    return "an array" if isinstance(value, list | tuple) else f"an object of the type {type(value).__name__}"


def _hex(data: bytes) -> str:
    return data.hex(" ") if data else "empty"


# ------------------------------------------------------------------- types
# Codecs call these for a value that does not have exactly the annotated type.
# Each returns an equal value of that type, or refuses.


def integer(value: Any, least: int, most: int, path: str, offset: int) -> int:
    """NumPy's integers become those of Python, because they would overflow in shifts."""
    try:
        number = int(operator.index(value))
    except TypeError:
        raise invalid_value(path, offset, value, "an integer") from None
    if least <= number <= most:
        return number
    raise out_of_range(
        path, offset, number, f"the smallest is {least}" if number < least else f"the largest is {most}"
    )


def member[Member: IntEnum](
    value: Any, kind: type[Member], known: Mapping[int, Member], version: int, path: str, offset: int
) -> Member:
    """The value of an enum that a number stands for. ``known`` has the values of the version."""
    try:
        return known[operator.index(value)]
    except KeyError, TypeError:
        pass
    if isinstance(value, kind):
        raise not_in_version(path, offset, value.name, version)
    raise invalid_value(path, offset, value, f"a value of {kind.__name__}")


def unknown_case_tag(value: Any, least: int, most: int, known: Collection[int], offset: int) -> int:
    """A decoder would read a known tag as another value."""
    tag = integer(value, least, most, ".unknown", offset)
    if tag in known:
        raise out_of_range(".unknown", offset, tag, "which has a name")
    return tag


def readable_case(data: bytes, read: Callable[[bytes, int, int, str], object], tag: int, offset: int) -> bytes:
    """Returns the bytes of an unknown case, unless its tag has a name now and they are not its fields."""
    try:
        read(data, 0, len(data), "")
    except WireError:
        reason = "which has a name, and these bytes are not that case"
        raise out_of_range(".unknown", offset, tag, reason) from None
    return data


def open_member(value: Any, kind: type[IntEnum], least: int, most: int, path: str, offset: int) -> int:
    """The number of a value of an enum that keeps unknown numbers. Every version has all of them."""
    try:
        return integer(value, least, most, path, offset)
    except WireError:
        raise invalid_value(
            path, offset, value, f"a value of {kind.__name__}, or an integer from {least} to {most}"
        ) from None


def boolean(value: Any, path: str, offset: int) -> bool:
    """Takes what equals a bool: 0, 1 and NumPy's bools. Values that are only truthy are refused."""
    plain = value.item() if getattr(value, "shape", None) == () and hasattr(value, "item") else value
    if isinstance(plain, int) and plain in (0, 1):
        return bool(plain)
    raise invalid_value(path, offset, value, "a bool")


def real(value: Any, path: str, offset: int) -> float:
    """Takes any number that a float holds exactly."""
    try:
        plain = value.item() if getattr(value, "shape", None) == () else value
        if getattr(plain, "shape", ()) == () and isinstance(plain, SupportsFloat):
            number = float(plain)
            if number == plain or (number != number and plain != plain):
                return number
    except ArithmeticError, TypeError, ValueError:
        pass
    raise invalid_value(path, offset, value, "a number that a float holds exactly")


def octets(value: Any, path: str, offset: int) -> bytes:
    """Takes a buffer of bytes. Wider items need a memoryview, which asks for the machine's own bytes."""
    try:
        with memoryview(value) as view:
            is_bytes = view.ndim > 0 and view.itemsize == 1
            if is_bytes or (isinstance(value, memoryview) and view.format != "O"):
                return view.tobytes()
    except TypeError, ValueError:
        pass
    raise invalid_value(path, offset, value, "bytes")


def elements(value: Any, path: str, offset: int) -> list[Any]:
    """Takes a collection with an order. A string is a sequence too, but nobody means its characters."""
    if isinstance(value, Collection) and not isinstance(value, str | Mapping | set | frozenset):
        try:
            return list(value)
        except NotImplementedError, TypeError:
            pass
    raise invalid_value(path, offset, value, "a list")


def entries(value: Any, path: str, offset: int) -> dict[str, Any]:
    """Takes a mapping that has each key once."""
    if isinstance(value, Mapping) and len(plain := dict(value.items())) == len(value):
        return plain
    raise invalid_value(path, offset, value, "a mapping")


def frame_bytes(buffer: Buffer, most: int | None = None) -> bytes:
    """The bytes of any buffer, or only the first ones. They are copied, because streams reuse buffers."""
    with memoryview(buffer) as view:
        if most is None or not view.c_contiguous or view.nbytes == 0:
            return view.tobytes()[:most]
        return view.cast("B")[:most].tobytes()


# ----------------------------------------------------------------- strings


def text_bytes(value: str, path: str, offset: int) -> bytes:
    try:
        return str.encode(value)
    except UnicodeEncodeError:
        raise invalid_value(path, offset, value, "a string without lone surrogates") from None
    except TypeError:
        raise invalid_value(path, offset, value, "a string") from None


def read_text(data: bytes, encoding: str, path: str, offset: int) -> str:
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        raise WireError("ERR_WIRE_INVALID_TEXT", path, offset, f"is not valid {encoding}") from None


def write_text(value: str, encoding: str, path: str, offset: int) -> bytes:
    try:
        if encoding == "utf-8-escaped":
            data = str.encode(value)
            return _ESCAPE.sub(_escaped_byte, data) if b"\xf4" in data else data
        return str.encode(value, encoding)
    except UnicodeEncodeError:
        raise invalid_value(path, offset, value, f"a string that {encoding} can hold") from None
    except TypeError:
        raise invalid_value(path, offset, value, "a string") from None


def escaped_text(data: bytes) -> str:
    """UTF-8 that takes any bytes: one that is no part of a character becomes U+10FE00 plus the byte."""
    if data.isascii():
        return data.decode()
    return _UNREADABLE.sub(_escapes, data.decode(errors="surrogateescape"))


def _escapes(found: re.Match[str]) -> str:
    return "".join(chr(0x10FE00 + byte) for byte in found[0].encode(errors="surrogateescape"))


def _escaped_byte(found: re.Match[bytes]) -> bytes:
    return bytes((ord(found[0].decode()) - 0x10FE00,))


_UNREADABLE = re.compile("[\udc80-\udcff\U0010fe80-\U0010feff]+")
_ESCAPE = re.compile(b"\xf4\x8f[\xba\xbb][\x80-\xbf]")


def zero_filled(value: object, room: int, path: str, offset: int) -> bytes:
    """Puts zeros after bytes that may end with zeros themselves, up to ``room`` of them."""
    data = octets(value, path, offset)
    if len(data) > room:
        raise length_out_of_range(path, offset, len(data), f"the largest is {room}")
    return data.ljust(room, b"\0")


def without_zeros(data: bytes, least: int, unit: int) -> bytes:
    """Takes the zeros off the end, but leaves ``least`` bytes, or more by a multiple of ``unit``."""
    size = max(len(data.rstrip(b"\0")), least)
    return data[: size + (least - size) % unit]


def filled(data: bytes, size: int, fill: int, path: str, offset: int) -> bytes:
    """Puts ``fill`` after the bytes of a value, up to ``size`` of them."""
    if len(data) > size:
        raise length_out_of_range(path, offset, len(data), f"the largest is {size}")
    if data and data[-1] == fill:
        raise invalid_value(path, offset, data, f"a value without the byte {fill} at its end")
    return data + bytes((fill,)) * (size - len(data))


def find_zero_unit(data: bytes, start: int, end: int) -> int:
    """The offset of the first code unit of UTF-16 that is zero, or the end of the last whole unit."""
    found = data.find(b"\0\0", start, end)
    while found != -1 and (found - start) % 2:
        found = data.find(b"\0\0", found + 1, end)
    return end - (end - start) % 2 if found == -1 else found


def find(data: bytes, terminator: int, start: int, end: int, path: str) -> int:
    found = data.find(terminator, start, end)
    if found == -1:
        raise truncated_value(path, start, end, end - start + 1)
    return found


def address_bytes(value: object, version: Literal[4, 6], path: str, offset: int) -> bytes:
    """A zone, as in ``fe80::1%eth0``, has no place on the wire."""
    kind = IPv4Address if version == 4 else IPv6Address
    try:
        if isinstance(value, str | IPv4Address | IPv6Address) and "%" not in str(value):
            return kind(value).packed
    except ValueError:
        pass
    raise invalid_value(path, offset, value, f"an IPv{version} address")


def ipv4_text(data: bytes) -> str:
    return f"{data[0]}.{data[1]}.{data[2]}.{data[3]}"


def ipv6_text(data: bytes) -> str:
    """An address as RFC 5952 writes it. Versions of Python disagree about those that hold an IPv4 address."""
    if data[:12] == b"\0" * 10 + b"\xff\xff":
        return f"::ffff:{int.from_bytes(data[12:14], 'big'):x}:{int.from_bytes(data[14:], 'big'):x}"
    return str(IPv6Address(data))


def uuid_bytes(value: object, path: str, offset: int) -> bytes:
    if isinstance(value, str) and _UUID.fullmatch(value):
        return bytes.fromhex(value.replace("-", ""))
    raise invalid_value(path, offset, value, "a UUID")


def uuid_text(data: bytes) -> str:
    digits = data.hex()
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}"


_UUID = re.compile("[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}")


# ----------------------------------------------------------------- numbers


def read_varint(data: bytes, at: int, end: int, bits: int, path: str) -> tuple[int, int]:
    """A varint and its end."""
    number = shift = 0
    offset = at
    while True:
        if offset >= end:
            raise truncated_value(path, at, end, offset + 1 - at)
        byte = data[offset]
        offset += 1
        number |= (byte & 0x7F) << shift
        shift += 7
        if number >> bits or (byte >= 0x80 and shift >= bits):
            raise out_of_range(path, at, number, f"the largest is {2**bits - 1}")
        if byte < 0x80:
            return number, offset


def read_zigzag(data: bytes, at: int, end: int, bits: int, path: str) -> tuple[int, int]:
    """A varint with its sign in the lowest bit, and its end."""
    number, offset = read_varint(data, at, end, bits, path)
    return number >> 1 ^ -(number & 1), offset


def has_varint(data: bytes, at: int, most: int) -> bool:
    """Whether a varint is complete, or is too long in any case."""
    found = data[at : at + most]
    return len(found) == most or any(byte < 0x80 for byte in found)


def write_varint(number: int) -> bytes:
    if number < 0x80:
        return bytes((number,))
    parts = bytearray()
    while number >= 0x80:
        parts.append(number & 0x7F | 0x80)
        number >>= 7
    parts.append(number)
    return bytes(parts)


type Longer = tuple[tuple[int, Literal["big", "little"]] | None, ...]
"""The longer forms that the largest values of a number select; None for a value that is refused."""


def read_longer(
    data: bytes, at: int, end: int, size: int, order: Literal["big", "little"], longer: Longer, path: str
) -> tuple[int, int]:
    """A number or the longer form that it selects, and its end."""
    if end - at < size:
        raise truncated_value(path, at, end, size)
    first = int.from_bytes(data[at : at + size], order)
    selected = first - ((1 << 8 * size) - len(longer))
    if selected < 0:
        return first, at + size
    form = longer[selected]
    if form is None:
        raise out_of_range(path, at, first, "which is not allowed")
    stop = at + size + form[0]
    if stop > end:
        raise truncated_value(path, at, end, stop - at)
    number = int.from_bytes(data[at + size : stop], form[1])
    if form[0] == 8 and number > SAFE_MAX:
        raise unsafe_integer(path, at + size, number)
    return number, stop


def write_longer(number: int, size: int, order: Literal["big", "little"], longer: Longer) -> bytes:
    """A number in its shortest form."""
    least = (1 << 8 * size) - len(longer)
    if number < least:
        return number.to_bytes(size, order)
    for index, form in enumerate(longer):
        if form is not None and number >> 8 * form[0] == 0:
            return (least + index).to_bytes(size, order) + number.to_bytes(form[0], form[1])
    raise ValueError(f"{number} is too long")


def check_varint(data: bytes, at: int, end: int, number: int, most: int | None, is_shortest: bool, path: str) -> None:
    """Refuses a varint that takes more bytes than the schema allows."""
    if most is not None and end - at > most:
        raise out_of_range(path, at, number, f"which takes more than {most} bytes")
    if is_shortest and end - at > 1 and data[end - 1] == 0:
        raise out_of_range(path, at, number, "which is not in its shortest form")


def signed(number: int, bits: int) -> int:
    return number - (1 << bits) if number >> (bits - 1) else number


# -------------------------------------------------------------------- bits


def big_bits(data: bytes, at: int, first: int, bits: int) -> int:
    """A number whose lowest bits are those that begin ``first`` bits after the byte ``at``."""
    last = first + bits
    return int.from_bytes(data[at + first // 8 : at + (last + 7) // 8], "big") >> -last % 8


def little_bits(data: bytes, at: int, first: int, bits: int) -> int:
    """The same for fields that fill each byte from its lowest bit up."""
    return int.from_bytes(data[at + first // 8 : at + (first + bits + 7) // 8], "little") >> first % 8


def unpack(data: bytes, at: int, used: int, end: int, size: int, path: str, offset: int) -> bytes:
    """Bytes that begin after the used bits of a byte. Their value begins at ``offset``."""
    stop = at + size + (used > 0)
    if stop > end:
        raise truncated_value(path, offset, end, stop - offset)
    if used == 0:
        return data[at:stop]
    bits = int.from_bytes(data[at:stop], "big") >> (8 - used)
    return (bits & ((1 << size * 8) - 1)).to_bytes(size, "big")


# Among bits an encoder joins the digits 0 and 1 in the order of the frame, as it joins bytes elsewhere.
# So its offsets count bits.


def big_digits(number: int, bits: int) -> bytes:
    return format(number & (1 << bits) - 1, f"0{bits}b").encode()


def little_digits(number: int, bits: int) -> bytes:
    return big_digits(number, bits)[::-1]


def byte_digits(data: bytes) -> bytes:
    return big_digits(int.from_bytes(data, "big"), 8 * len(data)) if data else b""


def from_big_digits(digits: bytes) -> bytes:
    """The bytes for some digits, with zeros up to a whole byte."""
    return (int(digits or b"0", 2) << -len(digits) % 8).to_bytes((len(digits) + 7) // 8, "big")


def from_little_digits(digits: bytes) -> bytes:
    return int(digits[::-1] or b"0", 2).to_bytes((len(digits) + 7) // 8, "little")


def from_bits(error: WireError) -> WireError:
    """An error whose offset counts bits, with the byte that has this bit."""
    return WireError(error.code, error.path, error.offset // 8, error.problem)


# --------------------------------------------------------------- functions


def read_custom[T](
    read: Callable[[bytes, int, int], tuple[T, int]], data: bytes, at: int, end: int, path: str
) -> tuple[T, int]:
    """Reads a value with a function of the schema's own module."""
    try:
        return read(data, at, end)
    except Exception as error:
        raise refused(path, at, error) from error


def write_custom[T](
    write: Callable[[T, int, dict[str, int]], bytes], value: T, at: int, memory: dict[str, int], path: str
) -> bytes:
    """Writes a value with a function of the schema's own module."""
    try:
        return bytes(memoryview(write(value, at, memory)))
    except Exception as error:
        raise refused(path, at, error) from error


def verify_checksum(
    found: int | bytes, compute: Callable[[bytes], int | bytes], data: bytes, path: str, offset: int
) -> None:
    """Refuses a checksum that is not that of the bytes."""
    expected = checksum(compute, data, path, offset)
    if found == expected:
        return
    if isinstance(found, bytes) and isinstance(expected, bytes):
        raise wrong_bytes(path, offset, found, expected)
    raise WireError("ERR_WIRE_INVALID_VALUE", path, offset, f"is {found!r}, expected {expected!r}")


def checksum[T](compute: Callable[[bytes], T], data: bytes, path: str, offset: int) -> T:
    try:
        return compute(data)
    except Exception as error:
        raise refused(path, offset, error) from error


def sized_bytes(value: object, size: int, path: str, offset: int) -> bytes:
    """``struct`` would cut or pad bytes of another size."""
    data = octets(value, path, offset)
    if len(data) != size:
        raise invalid_value(path, offset, data, f"{size} bytes")
    return data
