"""Functions for ntp.yaml."""

from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(slots=True)
class ExtensionField:
    """An extension field of an NTP packet. Its value has zeros up to a multiple of four bytes."""

    type: int
    value: bytes


type ExtensionFields = Sequence[ExtensionField]


def read_extension_fields(frame: bytes, at: int, end: int) -> tuple[Sequence[ExtensionField], int]:
    """Fields have no count. They go on as long as more bytes are left than the longest MAC has."""
    fields: list[ExtensionField] = []
    while end - at > 24:
        length = int.from_bytes(frame[at + 2 : at + 4], "big")
        _check(length)
        if length > end - at:
            raise ValueError(f"has {length} bytes, {end - at} are left")
        fields.append(ExtensionField(int.from_bytes(frame[at : at + 2], "big"), frame[at + 4 : at + length]))
        at += length
    return fields, at


def write_extension_fields(value: Sequence[ExtensionField], at: int, memory: dict[str, int]) -> bytes:
    data = b""
    for field in value:
        if not isinstance(field.value, bytes | bytearray):
            raise TypeError(f"has {type(field.value).__name__} in place of bytes")
        length = 4 + len(field.value)
        _check(length)
        data += field.type.to_bytes(2, "big") + length.to_bytes(2, "big") + field.value
    return data


def _check(length: int) -> None:
    if length < 16 or length % 4 != 0:
        raise ValueError(f"has {length} bytes, not a multiple of 4 from 16 on")
