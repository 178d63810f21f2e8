"""Functions for coap.yaml."""

from collections.abc import Sequence
from dataclasses import dataclass
from operator import index


@dataclass(slots=True)
class CoapOption:
    number: int
    value: bytes


type Code = str
type Options = Sequence[CoapOption]
type Payload = bytes


def read_code(frame: bytes, at: int, end: int) -> tuple[str, int]:
    """A class of three bits and a detail of five, as people write them: 4.04."""
    if at >= end:
        raise ValueError("is cut off")
    return f"{frame[at] >> 5}.{frame[at] & 31:02}", at + 1


def write_code(value: str, at: int, memory: dict[str, int]) -> bytes:
    kind, _, detail = value.partition(".")
    is_digits = len(kind) == 1 and len(detail) == 2 and value.isascii() and (kind + detail).isdecimal()
    if not (is_digits and int(kind) < 8 and int(detail) < 32):
        raise ValueError("is no code such as 4.04")
    return bytes((int(kind) << 5 | int(detail),))


def read_options(frame: bytes, at: int, end: int) -> tuple[Sequence[CoapOption], int]:
    """Options up to the end or to the byte ff before the payload. Each begins with two numbers of four bits."""
    found: list[CoapOption] = []
    number = 0
    while at < end and frame[at] != 0xFF:
        short_step, short_length = frame[at] >> 4, frame[at] & 15
        length_at = at + 1 + _extra(short_step)
        value_at = length_at + _extra(short_length)
        if value_at > end:
            raise ValueError("ends within the header of an option")
        number += _extended(frame, at + 1, short_step)
        length = _extended(frame, length_at, short_length)
        if length > end - value_at:
            raise ValueError(f"option {number} has {length} bytes, {end - value_at} are left")
        at = value_at + length
        found.append(CoapOption(number, frame[value_at:at]))
    return found, at


def write_options(value: Sequence[CoapOption], at: int, memory: dict[str, int]) -> bytes:
    data = b""
    last = 0
    for option in value:
        number, content = index(option.number), _bytes(option.value)
        step = number - last
        if step < 0:
            raise ValueError(f"option {number} comes after {last}; they go by rising number")
        (short_step, more_step), (short_length, more_length) = _shortened(step), _shortened(len(content))
        data += bytes((short_step << 4 | short_length,)) + more_step + more_length + content
        last = number
    return data


def read_payload(frame: bytes, at: int, end: int) -> tuple[bytes, int]:
    """The payload after the byte ff. It is never empty."""
    if end - at < 2:
        raise ValueError("is empty after its marker")
    return frame[at + 1 : end], end


def write_payload(value: bytes, at: int, memory: dict[str, int]) -> bytes:
    if not _bytes(value):
        raise ValueError("is empty; leave it out")
    return b"\xff" + value


def _bytes(value: bytes) -> bytes:
    if not isinstance(value, bytes | bytearray):
        raise TypeError(f"has {type(value).__name__} in place of bytes")
    return value


def _extra(short: int) -> int:
    """How many bytes more a number of four bits announces."""
    if short == 15:
        raise ValueError("has f in the header of an option, which is reserved")
    return max(0, short - 12)


def _extended(frame: bytes, at: int, short: int) -> int:
    if short < 13:
        return short
    return frame[at] + 13 if short == 13 else int.from_bytes(frame[at : at + 2], "big") + 269


def _shortened(number: int) -> tuple[int, bytes]:
    if number < 13:
        return number, b""
    if number < 269:
        return 13, bytes((number - 13,))
    return 14, (number - 269).to_bytes(2, "big")
