"""Functions for dns.yaml."""

import re
from typing import TypeAlias

DomainName: TypeAlias = str

POINTER = 0xC0
"""The two highest bits of a length say that it is a pointer."""

ESCAPED = re.compile(r"\\([.\\])")
LABEL = re.compile(r"((?:[^.\\]|\\[.\\])*)(\.|\Z)")


def read_domain_name(frame: bytes, at: int, end: int) -> tuple[str, int]:
    """Labels with their lengths, up to an empty one. The last ones can be a pointer to earlier ones."""
    labels: list[str] = []
    after = None
    while True:
        if at >= end:
            raise ValueError("does not end")
        length = frame[at]
        if length == 0:
            name = ".".join(re.sub(r"([.\\])", r"\\\1", label) for label in labels)
            return name, at + 1 if after is None else after
        if length >= POINTER:
            if at + 2 > end:
                raise ValueError("does not end")
            target = (length & 0x3F) << 8 | frame[at + 1]
            # Only pointers to earlier bytes are allowed, so that every name ends.
            if target >= at:
                raise ValueError("points forward, not to an earlier name")
            after = after or at + 2
            at, end = target, at
            continue
        if length > 63:
            raise ValueError(f"has a label of {length} bytes, at most 63 are allowed")
        if at + 1 + length > end:
            raise ValueError("does not end")
        labels.append(frame[at + 1 : at + 1 + length].decode("latin-1"))
        if len(".".join(labels)) > 253:
            raise ValueError("has more than 253 characters")
        at += 1 + length


def write_domain_name(value: str, at: int, memory: dict[str, int]) -> bytes:
    """`memory` has the names that the frame has already, and their offsets."""
    if len(ESCAPED.sub(r"\1", value)) > 253:
        raise ValueError("has more than 253 characters")
    data = b""
    rest = value
    while rest:
        if rest in memory:
            return data + (POINTER << 8 | memory[rest]).to_bytes(2, "big")
        if at + len(data) < 0x4000:
            memory[rest] = at + len(data)
        match = LABEL.match(rest)
        if match is None:
            raise ValueError("has a backslash that no dot or backslash follows")
        label, dot, rest = ESCAPED.sub(r"\1", match[1]), match[2], rest[match.end() :]
        if not 1 <= len(label) <= 63:
            raise ValueError(f"has a label of {len(label)} characters, not 1 to 63")
        if dot and not rest:
            raise ValueError("ends with a dot; leave it out")
        data += bytes((len(label),)) + label.encode("latin-1")
    return data + b"\0"
