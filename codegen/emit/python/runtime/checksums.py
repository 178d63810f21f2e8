"""Makes the checksums of the schema language."""

from collections.abc import Callable
from functools import reduce
from itertools import accumulate
from operator import xor

type Checksum = Callable[[bytes], int]


def crc_checksum(width: int, poly: int, init: int, refin: bool, refout: bool, xorout: int) -> Checksum:
    """A CRC by the parameters that catalogues list."""
    # The register is always reversed, so one loop serves every width and both orders of bits.
    divisor, start = _reversed(poly, width), _reversed(init, width)
    rests = list(range(256))
    for _ in range(8):
        rests = [rest >> 1 ^ divisor if rest & 1 else rest >> 1 for rest in rests]
    ordered = None if refin else bytes(_reversed(byte, 8) for byte in range(256))

    def compute(data: bytes) -> int:
        register = start
        for byte in data.translate(ordered):
            register = register >> 8 ^ rests[(register ^ byte) & 0xFF]
        return (register if refout else _reversed(register, width)) ^ xorout

    return compute


def sum_checksum(width: int, init: int, is_subtracted: bool) -> Checksum:
    """The lowest bits of ``init`` plus or minus all bytes."""
    sign = -1 if is_subtracted else 1
    return lambda data: (init + sign * sum(data)) % (1 << width)


def xor_checksum() -> Checksum:
    return lambda data: reduce(xor, data, 0)


def fletcher_checksum(width: int, modulus: int, init: int) -> Checksum:
    """The sum of the bytes in the low half, and the sum of those sums in the high half."""

    def compute(data: bytes) -> int:
        first, second = init + sum(data), init * len(data) + sum(accumulate(data))
        return (second % modulus) << (width // 2) | first % modulus

    return compute


def internet_checksum() -> Checksum:
    """The checksum of IP, over big-endian words."""

    def compute(data: bytes) -> int:
        total = (sum(data[::2]) << 8) + sum(data[1::2])
        while total > 0xFFFF:
            total = (total & 0xFFFF) + (total >> 16)
        return 0xFFFF - total

    return compute


def around[T](compute: Callable[[bytes], T], offset: int, size: int) -> Callable[[bytes], T]:
    """A checksum of bytes that contain it. Its own ``size`` bytes at ``offset`` count as zeros."""
    return lambda data: compute(data[:offset] + bytes(size) + data[offset + size :])


def _reversed(number: int, width: int) -> int:
    return int(f"{number:0{width}b}"[::-1], 2)
