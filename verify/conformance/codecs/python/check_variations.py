"""Runs the driver for Python, and also tries the cases with `isVaried` with values of other types."""

import warnings
from typing import Any

from check_codec import functions_of, main, problem_of, versions_of
from variations import buffers, is_equal, variations


def problem_with_variations(case: dict[str, Any]) -> str | None:
    problem = problem_of(case)
    if problem is not None or not case.get("isVaried") or case.get("decodeOnly"):
        return problem
    return problem_of_variations(case, bytes.fromhex(case["hex"]))


def problem_of_variations(case: dict[str, Any], frame: bytes) -> str | None:
    package, decode, encode, length_of = functions_of(case["package"], case["functions"])
    versions = versions_of(case)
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
        if versions and is_substituted(package, new):
            continue
        if is_equivalent or not is_equal(changed, read, getattr(package, "SCALES", {}).values()):
            return f"is written as {written.hex()} with {type(new)} in it, and read as {read}"
    return None


def is_substituted(package: Any, value: Any) -> bool:
    """Whether it is the number of an enum value with `olderAs`. The vectors check what is written for those."""
    tables = [table for name, table in vars(package.codec).items() if name.startswith("_OLDER")]
    return isinstance(value, int) and any(value in table for table in tables)


if __name__ == "__main__":
    warnings.simplefilter("error")
    main(problem_with_variations)
