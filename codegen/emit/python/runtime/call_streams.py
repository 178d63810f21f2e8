"""Links over TCP, Unix sockets and TLS."""

import asyncio
import contextlib
import socket
import ssl
import struct
from collections.abc import Callable, Mapping
from typing import Any, cast, override
from urllib.parse import urlsplit

from .call_flows import CONNECT_TIMEOUT_SECONDS, LINGER_SECONDS, Codec
from .call_links import Link, LinkEvents
from .call_unfinished import unfinished_frames
from .stream_decoder import StreamDecoder
from .stream_line import frame_on_line
from .wire import WireError


class StreamLink(Link, asyncio.BufferedProtocol):
    """It reads nothing before ``attach``. ``opened`` gets it when it can be used, or the reason why it cannot."""

    is_stream = True
    limits_unfinished = False
    """Only a server sets it, because a client chooses its servers."""

    def __init__(
        self, sent: Codec, received: Codec, max_size: int, opened: Callable[[Link | Exception], None]
    ) -> None:
        super().__init__()
        self._sent = sent
        self._line = frame_end_of(sent).get("line")
        self._decoder = StreamDecoder(frame_end_of(received), bytes, max_size)
        self._opened = opened
        self._frames: list[bytes] = []
        self._frame_bytes = 0
        self._is_flush_due = self._has_ended = self._has_peer_ended = self._is_closing = False
        self._timer: asyncio.TimerHandle | None = None
        self._failure: Exception | None = None
        self._buffer = memoryview(bytearray(_READ_BYTES_MIN))

    @property
    @override
    def is_flushed(self) -> bool:
        return not self._frames and self._transport.get_write_buffer_size() == 0

    @override
    def attach(self, events: LinkEvents) -> None:
        super().attach(events)
        self.set_reading(True)

    @override
    def drain(self) -> bool:
        self.flush()
        self._transport.set_write_buffer_limits(0)
        return self.is_flushed

    @override
    def carried(self, frame: bytes) -> bytes:
        return frame if self._line is None else frame_on_line(self._line, frame)

    @override
    def write(self, frame: bytes) -> None:
        self._frames.append(frame)
        self._frame_bytes += len(frame)
        # With one write for each turn of the loop, the two sides would work in turns instead of side by side.
        if len(self._frames) >= _BATCH_FRAMES or self._frame_bytes >= _BATCH_BYTES:
            self.flush()
        elif not self._is_flush_due:
            self._is_flush_due = True
            self.loop.call_soon(self._flush_late)

    @override
    def flush(self) -> None:
        frames, self._frames, self._frame_bytes = self._frames, [], 0
        if frames and not self._has_ended and not self._transport.is_closing():
            self._send(b"".join(frames))

    @override
    def set_reading(self, is_reading: bool) -> None:
        if not is_reading:
            self._transport.pause_reading()
        elif not self._has_peer_ended:
            self._transport.resume_reading()

    @override
    def end(self) -> None:
        self.flush()
        if not self._has_ended and not self._transport.is_closing():
            self._has_ended = True
            # The next read reports a connection that has failed.
            with contextlib.suppress(OSError):
                self._send_end()

    @override
    def close(self) -> None:
        self._is_closing = True
        self.end()
        if self._has_peer_ended:
            self._transport.close()
        else:
            # Unread bytes would make the kernel reset the connection, and lose the last frames.
            self.set_reading(True)
        self._limit(LINGER_SECONDS, self._transport.abort)

    @override
    def reset(self) -> None:
        self._is_closing = True
        if not self._transport.is_closing():
            self.flush()
            if not self._has_ended:
                self._send_break()
            with contextlib.suppress(OSError):
                self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self._transport.abort()

    @override
    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast("asyncio.Transport", transport)
        self._socket: socket.socket = transport.get_extra_info("socket")
        self._is_tcp = self._socket.family in (socket.AF_INET, socket.AF_INET6)
        self.address = transport.get_extra_info("peername")
        if self._is_tcp:
            # The next read reports a connection that has failed.
            with contextlib.suppress(OSError):
                self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                # Only the kernel can tell a dead peer from a silent one.
                self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
                self._socket.setsockopt(socket.IPPROTO_TCP, _KEEP_IDLE, _KEEP_ALIVE_SECONDS)
        self._begin()

    @override
    def get_buffer(self, sizehint: int) -> memoryview:
        return self._buffer

    @override
    def buffer_updated(self, nbytes: int) -> None:
        self.read_count += 1
        data = self._buffer[:nbytes]
        # The buffer grows only for a busy connection, so that an idle one costs little.
        if nbytes == len(self._buffer) < _READ_BYTES_MAX:
            self._buffer = memoryview(bytearray(4 * nbytes))
        self._receive(data)

    @override
    def eof_received(self) -> bool:
        self._receive_end()
        return not self._is_closing

    @override
    def pause_writing(self) -> None:
        self.can_write = False

    @override
    def resume_writing(self) -> None:
        self._became_writable()

    @override
    def connection_lost(self, exc: Exception | None) -> None:
        if self._timer is not None:
            self._timer.cancel()
        unfinished_frames.hold(self._evict, 0, True)
        # The program may keep the peer, and so this link.
        self._decoder._stream.data.clear()
        self._became_lost(self._failure or exc)

    def _begin(self) -> None:
        self._transport.pause_reading()
        self._opened(self)

    def _send(self, data: bytes) -> None:
        self._transport.write(data)

    def _send_end(self) -> None:
        self._transport.write_eof()

    def _send_break(self) -> None:
        """Only TCP has a reset. Any other stream ends within a frame."""
        if not self._is_tcp:
            self._send(_start_of_frame(self._sent))

    def _receive(self, data: bytes | memoryview) -> None:
        if self.events is None or self._is_closing:
            return
        frames, held = self._decoder.feed(data), self._decoder._stream.data
        before = len(held)
        self.events.received(frames)
        if self.limits_unfinished:
            unfinished_frames.hold(self._evict, len(held), len(held) < before)

    def _receive_end(self) -> None:
        self._has_peer_ended = True
        if self.events is not None and not self._is_closing:
            self.events.received(self._decoder.finish())
        if self.events is not None and not self._is_closing:
            self.events.ended()

    def _evict(self, failure: Exception) -> None:
        # The program may have closed the loop with its connections open.
        with contextlib.suppress(RuntimeError):
            self.loop.call_soon_threadsafe(self._fail, failure)

    def _fail(self, failure: Exception) -> None:
        self._failure = self._failure or failure
        self.reset()

    def _flush_late(self) -> None:
        self._is_flush_due = False
        self.flush()

    def _limit(self, seconds: float, give_up: Callable[[], None]) -> None:
        if self._timer is not None:
            self._timer.cancel()
        if not self.closed.done():
            self._timer = self.loop.call_later(seconds, give_up)


class TlsLink(StreamLink):
    """asyncio's own TLS answers the peer's end at once. A client would take that for a receipt."""

    def __init__(self, context: ssl.SSLContext, host: str | None, is_server: bool, *args: Any) -> None:
        super().__init__(*args)
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, is_server, host)
        self._is_open = False

    @override
    def attach(self, events: LinkEvents) -> None:
        super().attach(events)
        # Frames may have come together with the end of the handshake.
        self.loop.call_soon(self._receive, b"")

    @override
    def eof_received(self) -> bool:
        if not self._has_peer_ended and not self._is_closing:
            self._fail(ssl.SSLEOFError("the connection has ended without the end of TLS"))
        return not self._is_closing

    @override
    def connection_lost(self, exc: Exception | None) -> None:
        if not self._is_open:
            self._opened(self._failure or exc or ConnectionError("the connection has ended in the handshake"))
        super().connection_lost(exc)

    @override
    def _begin(self) -> None:
        self._limit(CONNECT_TIMEOUT_SECONDS, lambda: self._fail(TimeoutError("the handshake of TLS takes too long")))
        self._receive(b"")

    @override
    def _send(self, data: bytes) -> None:
        self._tls.write(data)
        self._transport.write(self._outgoing.read())

    @override
    def _send_end(self) -> None:
        with contextlib.suppress(ssl.SSLWantReadError):
            self._tls.unwrap()
        self._transport.write(self._outgoing.read())
        self._transport.write_eof()

    @override
    def _send_break(self) -> None:
        self._transport.write(_TLS_FATAL_ALERT)

    @override
    def _receive(self, data: bytes | memoryview) -> None:
        if self._is_closing or self._has_peer_ended:
            return
        self._incoming.write(data)
        chunks: list[bytes] = []
        failure: ssl.SSLError | None = None
        try:
            if not self._is_open:
                self._tls.do_handshake()
            while self._is_open and (chunk := self._tls.read(_READ_BYTES_MAX)):
                chunks.append(chunk)
        except ssl.SSLError as error:
            failure = error
        if self._outgoing.pending and not self._has_ended:
            self._transport.write(self._outgoing.read())
        if chunks:
            super()._receive(b"".join(chunks))
        if failure is None and not self._is_open:
            self._open()
        elif failure is None or (self._is_open and isinstance(failure, ssl.SSLZeroReturnError)):
            self._receive_end()
        elif not isinstance(failure, ssl.SSLWantReadError):
            self._fail(failure)

    def _open(self) -> None:
        self._is_open = True
        self.certificate = self._tls.getpeercert()
        if self._timer is not None:
            self._timer.cancel()
        super()._begin()


def frame_end_of(codec: Codec) -> Mapping[str, Any]:
    if isinstance(codec.frame_end, str):
        remedy = "add a length to the frame's header, or use ZeroMQ"
        raise ValueError(f"a byte stream cannot carry these frames, because {codec.frame_end}: {remedy}")
    return codec.frame_end


def host_and_port(address: str) -> tuple[str, int]:
    parts = urlsplit(address)
    if parts.scheme != "tcp" or not parts.hostname or parts.port is None or address != f"tcp://{parts.netloc}":
        raise ValueError(f"the address is {address!r}, it must be like tcp://127.0.0.1:7100")
    return parts.hostname, parts.port


def _start_of_frame(codec: Codec) -> bytes:
    """A byte that is no complete frame."""
    for byte in range(256):
        decoder = StreamDecoder(frame_end_of(codec), codec.decode, codec.max_size)
        decoder.feed(bytes([byte]))
        try:
            list(decoder.finish())
        except WireError:
            return bytes([byte])
    return b""


_BATCH_FRAMES = 16
_BATCH_BYTES = 64 * 1024
_READ_BYTES_MIN = 4 * 1024
_READ_BYTES_MAX = 256 * 1024
_KEEP_ALIVE_SECONDS = 15
# macOS has another name for the idle time.
_KEEP_IDLE: int = getattr(socket, "TCP_KEEPIDLE", None) or vars(socket)["TCP_KEEPALIVE"]
# Node takes a reset for an orderly end if it meets it while it ends its own side of TLS. This record comes
# first, and is an error in every version of TLS: the alert internal_error (RFC 8446, section 6), unencrypted.
_TLS_FATAL_ALERT = bytes([21, 3, 3, 0, 2, 2, 80])
