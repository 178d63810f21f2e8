"""JSON as text: a strict parser with limits, and numbers and strings as every language writes them."""

import json
import math
import re
import struct
from dataclasses import dataclass
from itertools import accumulate
from typing import Any, NoReturn

from .wire import SAFE_MAX, WireError, entry, invalid_value

SIZE_MAX = 268_435_456
"""Bytes of a text, or characters of a string. Twice what 64 MiB take in hexadecimal."""

VALUES_MAX = 4_194_304
"""Values in a text. Small ones take dozens of times their size in memory."""

DEPTH_MAX = 512
"""Arrays and objects inside one another."""

FLOAT_WORDS = {"NaN": math.nan, "Infinity": math.inf, "-Infinity": -math.inf}


@dataclass(slots=True)
class RoundedNumber:
    """A number that would look like another integer as a float: ``1.0000000000000000001``, 2^53 + 1."""

    text: str


def parse(source: str | bytes | bytearray | memoryview) -> Any:
    """Parses JSON (RFC 8259). Unlike ``json.loads`` it has limits, and refuses NaN and a key that appears twice."""
    if not isinstance(source, str | bytes | bytearray | memoryview):
        raise invalid_value("json", 0, source, "a string or bytes")
    if len(source) > SIZE_MAX:
        raise _too_large(f"has a size of {len(source)}, the limit is {SIZE_MAX}")
    try:
        text = source if isinstance(source, str) else str(source, "utf-8")
    except UnicodeDecodeError:
        raise WireError("ERR_WIRE_INVALID_UTF8", "json", 0, "is not valid UTF-8") from None
    _check_limits(text)
    try:
        # Editors on Windows begin files with a byte order mark.
        return json.loads(
            " " + text[1:] if text.startswith("\ufeff") else text,
            object_pairs_hook=_object,
            parse_int=_number,
            parse_float=_number,
            parse_constant=_refuse_constant,
        )
    except json.JSONDecodeError as error:
        end, problem = error.pos, f"is malformed at position {error.pos}: {error.msg.removesuffix(' at')}"
    except _Refused as error:
        end, problem = len(text), str(error)
    # json.loads shows an object's keys only at its end, so a repeated key can come before the fault that it found.
    path = _repeated_path(text, end)
    raise WireError("ERR_WIRE_INVALID_VALUE", f"json{path}", 0, "appears twice" if path else problem)


def unexpected(value: object, expected: str) -> WireError:
    """The error for a value of another type or form. Callers add its path."""
    if not isinstance(value, RoundedNumber | dict | Missing):
        return invalid_value("", 0, value, expected)
    shown = "an object" if isinstance(value, dict) else shortened(value.text)
    return WireError("ERR_WIRE_INVALID_VALUE", "", 0, f"is {shown}, expected {expected}")


class Missing:
    """Stands for a property that is not there."""

    text = "missing"


MISSING = Missing()


def too_deep() -> WireError:
    return _too_large(f"is nested more than {DEPTH_MAX} deep")


def property_path(key: str) -> str:
    return f".{key}" if re.fullmatch(r"\w{1,60}", key, re.ASCII) else entry_path(key)


def entry_path(key: object) -> str:
    """Keys come from outside, so a long one is cut."""
    return entry("", shortened(key) if isinstance(key, str) else key)


def shortened(text: str) -> str:
    return text[:60] + "…" if len(text) > 60 else text


def hex_bytes(value: object) -> bytes:
    if isinstance(value, str) and len(value) % 2 == 0 and not _NO_HEX.search(value):
        return bytes.fromhex(value)
    raise unexpected(value, "a string with two hexadecimal digits for each byte")


def string_text(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def single(number: float) -> float:
    """Rounds to single precision."""
    try:
        return float(struct.unpack("<f", struct.pack("<f", number))[0])
    except OverflowError:
        return math.copysign(math.inf, number)


def float_text(value: float, bits: int) -> str:
    """The fewest digits that give the same float again, in the form of JavaScript."""
    number = single(value) if bits == 32 else value
    if not math.isfinite(number):
        return '"NaN"' if math.isnan(number) else '"Infinity"' if number > 0 else '"-Infinity"'
    if number == 0:
        return "-0.0" if math.copysign(1, number) < 0 else "0"
    if bits == 32:
        rounded = (float(f"{number:.{decimals}e}") for decimals in range(9))
        number = next(short for short in rounded if single(short) == number)
    text = repr(number).removesuffix(".0")
    if "e" not in text or not 1e-6 <= abs(number) < 1e21:
        return text.replace("e-0", "e-")
    # The module decimal could do this, but not in a package that is called decimal or numbers.
    digits, exponent = text.lstrip("-").replace(".", "").split("e")
    point = int(exponent) + 1
    plain = digits.ljust(point, "0") if point > 0 else "0." + "0" * -point + digits
    return "-" + plain if number < 0 else plain


def _check_limits(text: str) -> None:
    """Counts brackets and commas outside of strings, before any value is made."""
    opened = text.count("[") + text.count("{")
    if opened <= DEPTH_MAX and opened + text.count(",") <= VALUES_MAX:
        return
    pieces = text.replace("\\\\", "").replace('\\"', "").split('"', 4 * VALUES_MAX + 2)
    outside = "".join(pieces[::2])
    if outside.count("[") + outside.count("{") + outside.count(",") > VALUES_MAX:
        raise _too_large(f"has more than {VALUES_MAX} values")
    steps = (1 if found[0] in "[{" else -1 for found in _BRACKET.finditer(outside))
    for depth in accumulate(steps):
        if depth > DEPTH_MAX:
            raise too_deep()
        if depth < 0:
            return


def _too_large(problem: str) -> WireError:
    return WireError("ERR_WIRE_TOO_LARGE", "json", 0, problem)


def _number(text: str) -> int | float | RoundedNumber:
    if len(text) < 16 and text.isdigit():
        return int(text)
    number = float(text)
    if math.isfinite(number) and not number.is_integer():
        return number
    mantissa, _, exponent = text.lower().lstrip("-").partition("e")
    whole, _, fraction = mantissa.partition(".")
    point = int(max(0, min(len(whole) + float(exponent or 0), len(mantissa))))
    if abs(number) > SAFE_MAX or (whole + fraction)[point:].strip("0"):
        return RoundedNumber(text)
    # Only a float has a zero with a sign.
    return number if number == 0 else int(number)


class _Refused(Exception):
    """Ends ``json.loads`` at something that it would accept."""


def _object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    entries = dict(pairs)
    if len(entries) < len(pairs):
        raise _Refused
    return entries


def _refuse_constant(word: str) -> NoReturn:
    raise _Refused(f'has {word}, expected a value such as "{word}"')


def _repeated_path(text: str, end: int) -> str:
    """The path of the first key that appears twice, or "". Up to ``end``, NaN or Infinity the text must be valid."""
    decoder = json.JSONDecoder()
    place: list[str | int] = []
    keys: list[set[str]] = []
    at, previous = 0, ""
    while (found := _TOKEN.search(text, at, end)) and found[0] not in "NI":
        token, at = found[0], found.end()
        if token in "[{":
            place.append(0 if token == "[" else "")
            keys.append(set())
        elif token in "]}":
            del place[-1], keys[-1]
        elif token == ",":
            if isinstance(place[-1], int):
                place[-1] += 1
        else:
            try:
                string, at = decoder.raw_decode(text, found.start())
            except json.JSONDecodeError:
                break
            if previous in ("{", ",") and isinstance(place[-1], str):
                place[-1] = string
                if string in keys[-1]:
                    return "".join(property_path(step) if isinstance(step, str) else f"[{step}]" for step in place)
                keys[-1].add(string)
        previous = token
    return ""


_NO_HEX = re.compile("[^0-9a-fA-F]")
_BRACKET = re.compile(r"[\[\]{}]")
_TOKEN = re.compile(r'[\[\]{},"NI]')
