"""Functions for dns.yaml."""

import re
from collections.abc import Callable

from .wire import escaped_text, write_text

type DomainName = str
type FullName = str
type DataWithName = bytes
type DataWithTwoNames = bytes
type DataWithNumberAndName = bytes
type SignatureData = bytes
type MappingData = bytes
type NamingAuthorityData = bytes
type IsSet = bool

POINTER = 0xC0
"""The two highest bits of a length say that it is a pointer."""

ESCAPED = re.compile(r"\\([.\\])")
LABEL = re.compile(r"((?:[^.\\]|\\[.\\])*)(\.|\Z)")


def read_domain_name(frame: bytes, at: int, end: int) -> tuple[str, int]:
    labels, after = _read_labels(frame, at, end)
    name = b".".join(labels)
    if b"\\" in name or name.count(b".") >= len(labels):
        name = b".".join([label.replace(b"\\", b"\\\\").replace(b".", b"\\.") for label in labels])
    return escaped_text(name), after


def _read_labels(frame: bytes, at: int, end: int) -> tuple[list[bytes], int]:
    """Labels with their lengths, up to an empty one. The last ones can be a pointer to earlier ones."""
    labels: list[bytes] = []
    name_length = -1
    pointers = 0
    after = None
    while True:
        if at >= end:
            raise ValueError("does not end")
        length = frame[at]
        if length == 0:
            return labels, at + 1 if after is None else after
        if length >= POINTER:
            if at + 2 > end:
                raise ValueError("does not end")
            target = (length & 0x3F) << 8 | frame[at + 1]
            # Only pointers to earlier bytes are allowed, so that every name ends.
            if target >= at:
                raise ValueError("points forward, not to an earlier name")
            # One for each label of the longest name. Without a limit, every name could lead through all earlier ones.
            pointers += 1
            if pointers > 127:
                raise ValueError("has more than 127 pointers")
            after = after or at + 2
            at, end = target, at
            continue
        if length > 63:
            raise ValueError(f"has a label of {length} bytes, at most 63 are allowed")
        if at + 1 + length > end:
            raise ValueError("does not end")
        labels.append(frame[at + 1 : at + 1 + length])
        name_length += 1 + length
        if name_length > 253:
            raise ValueError("has more than 253 characters")
        at += 1 + length


def write_domain_name(value: str, at: int, memory: dict[str, int]) -> bytes:
    """`memory` has the names that the frame has already, and their offsets."""
    if not value.isascii():
        # From here on each character is one byte.
        value = write_text(value, "utf-8-escaped", "the name", at).decode("latin-1")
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


def write_full_name(value: str, at: int, memory: dict[str, int]) -> bytes:
    """Writes no pointer. Later names may point to this one."""
    endings: dict[str, int] = {}
    data = write_domain_name(value, at, endings)
    for ending, offset in endings.items():
        memory.setdefault(ending, offset)
    return data


def _expanding(before: int, texts: int, names: int) -> Callable[[bytes, int, int], tuple[bytes, int]]:
    """Reads bytes in which names follow so many bytes and texts, with labels in place of pointers (RFC 3597, 4)."""

    def read(frame: bytes, start: int, end: int) -> tuple[bytes, int]:
        at = start + before
        for _ in range(texts):
            if at < end:
                at += 1 + frame[at]
        at = min(at, end)
        data = bytes(frame[start:at])
        for _ in range(names):
            if at < end:
                labels, at = _read_labels(frame, at, end)
                data += b"".join([b"%c%b" % (len(label), label) for label in labels]) + b"\0"
        return data + frame[at:end], end

    return read


def _write_data(value: bytes, at: int, memory: dict[str, int]) -> bytes:
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise TypeError("is not bytes")
    return bytes(value)


def read_is_set(frame: bytes, at: int, end: int) -> tuple[bool, int]:
    """Takes no bytes. It lets a flag be a field that messages may leave out."""
    return True, at


def write_is_set(value: bool, at: int, memory: dict[str, int]) -> bytes:
    if value is not True:
        raise ValueError("is not true; leave it out")
    return b""


read_full_name = read_domain_name
read_data_with_name = _expanding(0, 0, 1)
write_data_with_name = _write_data
read_data_with_two_names = _expanding(0, 0, 2)
write_data_with_two_names = _write_data
read_data_with_number_and_name = _expanding(2, 0, 1)
write_data_with_number_and_name = _write_data
read_signature_data = _expanding(18, 0, 1)
write_signature_data = _write_data
read_mapping_data = _expanding(2, 0, 2)
write_mapping_data = _write_data
read_naming_authority_data = _expanding(4, 3, 1)
write_naming_authority_data = _write_data
