"""Functions for test/codegen/emit/steps/choices.yaml."""

from functools import reduce

type Backwards = str


def read_backwards(frame: bytes, at: int, end: int) -> tuple[str, int]:
    """A length and a text from back to front, in ASCII."""
    if at >= end or at + 1 + frame[at] > end:
        raise ValueError("does not end")
    stop = at + 1 + frame[at]
    return frame[at + 1 : stop][::-1].decode("latin-1"), stop


def write_backwards(value: str, at: int, memory: dict[str, int]) -> bytes:
    if len(value) > 255:
        raise ValueError("has more than 255 characters")
    return bytes((len(value), *(ord(letter) & 0xFF for letter in value[::-1])))


def xor(data: bytes) -> bytes:
    """Both halves of all bytes."""
    return bytes(reduce(int.__xor__, data[half::2], 0) for half in (0, 1))
