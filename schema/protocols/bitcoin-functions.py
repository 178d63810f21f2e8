"""Functions for bitcoin.yaml."""

from hashlib import sha256


def double_sha256(data: bytes) -> bytes:
    """The first four bytes of SHA-256 of SHA-256."""
    return sha256(sha256(data).digest()).digest()[:4]
