"""Tests generated packages. Each line of the input is a case in JSON, and each line of the output has its problem.

`text` is the message as an expression of Python, and `code`, `path` and `offset` are those of the error. The
problem - says that Python has no such message.
"""

import functools
import importlib
import json
import sys
from collections.abc import Callable
from typing import Any


def main(check: Callable[[dict[str, Any]], str | None]) -> None:
    for line in sys.stdin.buffer:
        print(json.dumps({"problem": check(json.loads(line)) or ""}), flush=True)


@functools.cache
def functions_of(name: str, family: str) -> tuple[Any, Any, Any, Any]:
    package = importlib.import_module(name)
    length_of = getattr(package, f"frame_length_of_{family}", getattr(package, "frame_length", None))
    return package, getattr(package, f"decode_{family}"), getattr(package, f"encode_{family}"), length_of


def problem_of(case: dict[str, Any]) -> str | None:
    package, decode, encode, length_of = functions_of(case["package"], case["functions"])
    versions = versions_of(case)
    try:
        message = eval(case["text"], {"package": package, "json": json}) if "text" in case else None
    except package.WireError:
        return "-"
    expected = [case.get(name) for name in ("code", "path", "offset")]
    if "hex" not in case:
        try:
            return f"{message} is written as {encode(message, *versions).hex()}, expected an error"
        except package.WireError as error:
            return difference(error, expected)
    frame = bytes.fromhex(case["hex"])
    try:
        found = decode(frame)
    except package.WireError as error:
        return difference(error, expected)
    if "code" in case:
        return f"is read as {found}, expected {case['code']} at {case['path']}"
    if case.get("encodeOnly"):
        found = (message, *versions) if versions else message
    read, *read_versions = found if versions else (found,)
    if read_versions != versions or (message is not None and not is_same(read, message, package, case["functions"])):
        return f"is read as {found}, expected {message}"
    if case.get("decodeOnly"):
        return None
    if length_of is not None and (problem := problem_of_length(length_of, frame)):
        return problem
    try:
        written = encode(read, *versions)
    except package.WireError as error:
        return f"{found} is not written: {error}"
    if written != frame:
        return f"{found} is written as {written.hex()}, expected {frame.hex()}"
    return None


def problem_of_length(length_of: Callable[[bytes], int | None], frame: bytes) -> str | None:
    """Only a cut frame may be too short to tell."""
    for data in (frame + frame, frame, *(frame[:at] for at in range(min(len(frame), 64)))):
        length = length_of(data)
        if length != len(frame) and (length is not None or len(data) >= len(frame)):
            return f"has {len(frame)} bytes, not {length}, if {len(data)} have arrived"
    return None


def versions_of(case: dict[str, Any]) -> list[int]:
    """The arguments of an encoder after the message."""
    return [case["version"]] if case["version"] else []


def is_same(one: object, other: object, package: Any, family: str) -> bool:
    # NaN differs from itself, but not its text.
    if repr(one) == repr(other):
        return True
    # A custom function may give a tuple for a list.
    to_json = getattr(package, f"{family}_to_json")
    return hasattr(package, "functions") and to_json(one) == to_json(other)


def difference(error: Any, expected: list[Any]) -> str | None:
    refused = [error.code, error.path, error.offset]
    if refused == expected or expected[0] == "*":
        return None
    return f"is refused with {refused} ({error}), expected {expected if expected[0] else 'no error'}"


if __name__ == "__main__":
    main(problem_of)
