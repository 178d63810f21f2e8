"""Puts frames on a line with an escaping or a delimiter, and takes them off it."""

from collections.abc import Buffer, Mapping
from typing import Any

from .wire import WireError, invalid_value

type Line = Mapping[str, Any]


def frame_on_line(line: Line, data: Buffer) -> bytes:
    try:
        frame = memoryview(data).tobytes()
    except TypeError:
        raise invalid_value("frame", 0, data, "bytes") from None
    kind, delimiter = line["kind"], _delimiter_of(line)
    if kind == "cobs":
        return _stuffed(frame)
    if kind == "delimiter":
        at = (frame + delimiter).find(delimiter)
        if at < len(frame):
            raise WireError("ERR_WIRE_INVALID_VALUE", "frame", at, "contains the delimiter of its line")
        return frame + delimiter
    if not frame:
        raise WireError("ERR_WIRE_INVALID_VALUE", "frame", 0, "is empty, which readers take for an idle line")
    if kind == "slip":
        return delimiter + frame.replace(b"\xdb", b"\xdb\xdd").replace(b"\xc0", b"\xdb\xdc") + delimiter
    escapes = {byte: bytes((0x7D, byte ^ 0x20)) for byte in (0x7D, 0x7E, *line["escaped"])}
    return delimiter + b"".join(escapes.get(byte) or bytes((byte,)) for byte in frame) + delimiter


class LineCutter:
    """Takes the pieces between delimiters from the front of ``data``."""

    def __init__(self, line: Line, data: bytearray) -> None:
        self._kind = line["kind"]
        self._delimiter = _delimiter_of(line)
        self._data = data
        self._searched = 0
        # The first bytes of a piece that is too large are only counted.
        self.dropped = 0

    def next(self, max_size: int) -> tuple[int, bytes | WireError | None] | None:
        """The size of the next piece with its delimiter, and its frame, which is None on an idle line."""
        end = self._data.find(self._delimiter, self._searched)
        if end == -1:
            self._searched = max(0, len(self._data) - len(self._delimiter) + 1)
            # No escaping takes more than two bytes for one.
            if self.dropped + self._searched > 2 * max_size:
                del self._data[: self._searched]
                self.dropped += self._searched
                self._searched = 0
            return None
        frame: bytes | WireError | None = None
        if self.dropped > 0 or end > 2 * max_size:
            frame = too_large(max_size)
        elif end > 0 or self._kind == "delimiter":
            frame = _unescaped(self._kind, bytes(self._data[:end]))
        if isinstance(frame, bytes) and len(frame) > max_size:
            frame = too_large(max_size)
        return self.cut(end + len(self._delimiter)), frame

    def cut(self, count: int) -> int:
        """Ends the piece after so many bytes of ``data``, and returns its size."""
        size = self.dropped + count
        del self._data[:count]
        self.dropped = self._searched = 0
        return size

    def truncated(self) -> WireError | None:
        size = self.dropped + len(self._data)
        problem = f"needs a delimiter, the stream ends after {size} bytes"
        return WireError("ERR_WIRE_TRUNCATED", "frame", 0, problem) if size > 0 else None


def too_large(max_size: int) -> WireError:
    return WireError("ERR_WIRE_TOO_LARGE", "frame", 0, f"has more bytes than maxSize, which is {max_size}")


def _delimiter_of(line: Line) -> bytes:
    return bytes(line.get("bytes") or [{"slip": 0xC0, "hdlc": 0x7E, "cobs": 0}[line["kind"]]])


def _stuffed(frame: bytes) -> bytes:
    target = bytearray()
    runs = frame.split(b"\0")
    for index, run in enumerate(runs):
        # A full block at the end of the frame needs no empty one behind it.
        for at in range(0, max(1, len(run) + (index + 1 < len(runs))), 254):
            block = run[at : at + 254]
            target += bytes((len(block) + 1,)) + block
    return bytes(target) + b"\0"


def _unescaped(kind: str, piece: bytes) -> bytes | WireError:
    frame, at = bytearray(), 0
    if kind == "cobs":
        while at < len(piece):
            count = piece[at]
            if at + count > len(piece):
                return WireError("ERR_WIRE_TRUNCATED", "frame", at, "ends within a block of COBS")
            frame += piece[at + 1 : at + count]
            at += count
            if count < 0xFF and at < len(piece):
                frame.append(0)
        return bytes(frame)
    while kind != "delimiter" and (lead := piece.find(0x7D if kind == "hdlc" else 0xDB, at)) != -1:
        if lead + 1 == len(piece):
            return WireError("ERR_WIRE_TRUNCATED", "frame", lead, "ends within an escape")
        code = piece[lead + 1]
        if kind == "slip" and code not in (0xDC, 0xDD):
            problem = f"has the escape db {code:02x}, expected db dc or db dd"
            return WireError("ERR_WIRE_OUT_OF_RANGE", "frame", lead, problem)
        frame += piece[at:lead]
        frame.append(code ^ 0x20 if kind == "hdlc" else 0xC0 if code == 0xDC else 0xDB)
        at = lead + 2
    return bytes(frame) + piece[at:]
