"""Holds a generated package against frames: python3 check_codec.py FOLDER CASES

Each line of CASES is a case in JSON. `text` is the message as an expression of Python, `code`, `path` and
`offset` are those of the error. Prints the number of each case that fails, and the reason.
"""

import functools
import importlib
import json
import os
import sys
import warnings
from typing import Any

from variations import buffers, is_equal, variations


def main(folder: str, cases: str) -> None:
    warnings.simplefilter("error")
    # As a subpackage, the package hides none of the modules that NumPy needs.
    sys.path.insert(0, os.path.dirname(folder))
    with open(cases, encoding="utf-8") as lines:
        for number, line in enumerate(lines):
            case = json.loads(line)
            problem = problem_of(case | {"package": f"{os.path.basename(folder)}.{case['package']}"})
            if problem is not None:
                print(number, problem)


@functools.cache
def functions_of(name: str, family: str) -> tuple[Any, Any, Any, Any]:
    package = importlib.import_module(name)
    length_of = getattr(package, f"frame_length_of_{family}", getattr(package, "frame_length", None))
    return package, getattr(package, f"decode_{family}"), getattr(package, f"encode_{family}"), length_of


def problem_of(case: dict[str, Any]) -> str | None:
    package, decode, encode, length_of = functions_of(case["package"], case["functions"])
    versions = case["versions"]
    message = eval(case["text"], {"package": package}) if "text" in case else None
    expected = [case.get(name) for name in ("code", "path", "offset")]
    if "hex" not in case:
        try:
            return f"{message} is written as {encode(message, *versions).hex()}, expected {expected}"
        except package.WireError as error:
            return difference(error, expected)
    frame = bytes.fromhex(case["hex"])
    try:
        found = decode(frame)
    except package.WireError as error:
        return difference(error, expected)
    if "code" in case:
        return f"is read as {found}, expected {case['code']} at {case['path']}"
    if case.get("isRounded"):
        found = (message, *versions) if versions else message
    # NaN differs from itself, but not its text.
    if message is not None and repr(found) != repr((message, *versions) if versions else message):
        return f"is read as {found}, expected {message}"
    if case.get("decodeOnly"):
        return None
    if length_of is not None and length_of(frame + frame) != len(frame):
        return f"has {len(frame)} bytes, not {length_of(frame + frame)}"
    try:
        written = encode(found[0] if versions else found, *versions)
    except package.WireError as error:
        return f"{found} is not written: {error}"
    if written != frame:
        return f"{found} is written as {written.hex()}, expected {frame.hex()}"
    return problem_of_variations(case, frame) if case.get("isVaried") else None


def problem_of_variations(case: dict[str, Any], frame: bytes) -> str | None:
    package, decode, encode, length_of = functions_of(case["package"], case["functions"])
    versions = case["versions"]
    for buffer in buffers(frame):
        if repr(decode(buffer)) != repr(decode(frame)) or (length_of and length_of(buffer) != len(frame)):
            return f"is read as {decode(buffer)} from {buffer!r}"
    message = decode(frame)[0] if versions else decode(frame)
    for changed, new, is_equivalent in variations(message):
        try:
            written = encode(changed, *versions)
        except package.WireError as error:
            # The schema's own functions decide themselves what they take.
            if is_equivalent and not hasattr(package, "functions"):
                return f"is refused with {type(new)} in it: {error}"
            continue
        # For a function under `when: rest`, absent and empty have the same bytes.
        if hasattr(package, "functions") and (new is None or (isinstance(new, list) and not new)):
            continue
        # The same frame comes from a field that the version drops.
        if written == frame and (is_equivalent or len(versions) > 0 or is_equal(changed, message)):
            continue
        try:
            read = decode(written)[0] if versions else decode(written)
        except package.WireError as error:
            return f"is written as {written.hex()} with {type(new)} in it, which the decoder refuses: {error}"
        if is_equivalent or not is_equal(changed, read, getattr(package, "SCALES", {}).values()):
            return f"is written as {written.hex()} with {type(new)} in it, and read as {read}"
    return None


def difference(error: Any, expected: list[Any]) -> str | None:
    refused = [error.code, error.path, error.offset]
    return None if refused == expected else f"is refused with {refused} ({error}), expected {expected}"


if __name__ == "__main__":
    main(*sys.argv[1:])
