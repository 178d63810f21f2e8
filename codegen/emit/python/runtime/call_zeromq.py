"""Calls over pyzmq: ``RequestClient(Dealer(socket))`` and ``RequestServer(handlers, Router(socket))``."""

import asyncio
from collections import OrderedDict, deque
from collections.abc import Callable, Iterator, Sequence
from typing import override

import zmq
import zmq.asyncio

from .call_dialer import Connector
from .call_flows import LINGER_SECONDS, MESSAGES_PER_TURN
from .call_links import Link
from .call_served import Served
from .call_server import Listener


class Dealer(Connector):
    """libzmq reconnects silently, so the calls of a lost connection fail only at their timeout."""

    def __init__(self, socket: zmq.Socket[bytes], *, delimiter: bool = False) -> None:
        """With ``delimiter``, each request and answer has an empty part before it, as a REP server needs."""
        self._socket = _Socket(socket, zmq.SocketType.DEALER)
        if socket.get(zmq.ROUTING_ID):
            raise ValueError("the socket has a routing id, so it can get an earlier one's answers: leave it out")
        self._envelope = (b"",) if delimiter else ()

    @override
    def open(self) -> Link:
        link = _SocketLink(self._socket, self._envelope)
        link.closed.add_done_callback(lambda _: self._socket.close())

        def frames(messages: list[list[bytes]]) -> Iterator[bytes]:
            for *envelope, frame in messages:
                if tuple(envelope) != self._envelope:
                    raise ValueError(f"the message has {len(envelope) + 1} parts, and no valid envelope")
                yield frame

        def receive(messages: list[list[bytes]]) -> None:
            if link.events is not None:
                link.read_count += 1
                link.events.received(frames(messages))

        self._socket.start(receive)
        return link


class Router(Listener):
    """Each envelope, which is all parts before the last, is a peer with its own limits. Answers repeat it."""

    def __init__(self, socket: zmq.Socket[bytes]) -> None:
        self._socket = _Socket(socket, zmq.SocketType.ROUTER)
        # A send to a full peer must fail at once. It would otherwise be dropped silently.
        socket.set(zmq.ROUTER_MANDATORY, 1)
        # The peer that has been silent for the longest time is first. Long envelopes may have the id of a request, so
        # they are kept apart, and their number does not displace the other peers.
        self._peers = {
            is_long: OrderedDict[tuple[bytes, ...], tuple[_SocketLink, Served]]() for is_long in (False, True)
        }

    @override
    def listen(self, accept: Callable[[Link, bool], Served | None]) -> str:
        self._accept = accept
        self._socket.start(self._receive)
        return self._socket.raw.get_string(zmq.LAST_ENDPOINT)

    @override
    async def close(self) -> None:
        self._socket.close()

    def _receive(self, messages: list[list[bytes]]) -> None:
        for *envelope, frame in messages:
            is_valid = len(envelope) <= _ENVELOPE_PARTS_MAX and all(len(part) <= _ID_BYTES_MAX for part in envelope)
            # An empty frame is the probe of a new peer.
            link = self._link_of(tuple(envelope if is_valid else envelope[:1])) if frame or not is_valid else None
            if link is not None and link.events is not None:
                link.read_count += 1
                link.events.received([frame] if is_valid else _refused(len(envelope) + 1))

    def _link_of(self, envelope: tuple[bytes, ...]) -> Link | None:
        peers = self._peers[len(envelope) > 2]
        known = peers.get(envelope)
        # A ROUTER cannot disconnect a peer, so one whose connection has ended starts another one.
        if known is None or known[0].closed.done():
            link = _SocketLink(self._socket, envelope)
            if (served := self._accept(link, known is not None and (known[0].has_lost or known[1].has_gap))) is None:
                return None
            peers[envelope] = known = link, served
        peers.move_to_end(envelope)
        if len(peers) > _PEERS_MAX:
            peers.popitem(last=False)[1][1].ended()
        return known[0]


class _Socket:
    """Reads a socket of libzmq in the event loop."""

    def __init__(self, raw: zmq.Socket[bytes], kind: zmq.SocketType) -> None:
        is_plain = isinstance(raw, zmq.Socket) and not isinstance(raw, zmq.asyncio.Socket)
        if not is_plain or raw.closed or raw.get(zmq.TYPE) != kind:
            raise TypeError(f"the socket must be an open {kind.name} of a zmq.Context, and not of zmq.asyncio")
        self.raw = raw
        self._is_started = self._is_read_due = False

    def start(self, receive: Callable[[list[list[bytes]]], object]) -> None:
        if self._is_started:
            raise RuntimeError("the socket has a client or a server already")
        self._is_started, self._receive = True, receive
        self._loop = asyncio.get_running_loop()
        self._loop.add_reader(self.raw.fileno(), self._read)
        self._read_soon()

    def send(self, envelope: Sequence[bytes], frame: bytes) -> None:
        """Raises zmq.Again if libzmq's queue for the peer is full."""
        # The descriptor signals a change only once, and a send may take that signal.
        self._read_soon()
        for part in envelope:
            self.raw.send(part, _SEND_MORE)
        self.raw.send(frame, _DONT_WAIT)

    def close(self) -> None:
        if self.raw.closed:
            return
        if self._is_started and not self._loop.is_closed():
            self._loop.remove_reader(self.raw.fileno())
        # By default libzmq keeps the process from exiting until every frame is delivered.
        self.raw.close(int(LINGER_SECONDS * 1000) if self.raw.get(zmq.LINGER) == -1 else None)

    def _read_soon(self) -> None:
        if not self._is_read_due:
            self._is_read_due = True
            self._loop.call_soon(self._read)

    def _read(self) -> None:
        self._is_read_due = False
        messages: list[list[bytes]] = []
        while not self.raw.closed and int(self.raw.get(zmq.EVENTS)) & _POLL_IN:
            if len(messages) == MESSAGES_PER_TURN:
                self._read_soon()
                break
            messages.append(self.raw.recv_multipart(_DONT_WAIT))
        if messages:
            self._receive(messages)


class _SocketLink(Link):
    """Offers each frame to libzmq again while its queue for the peer is full, because nothing says when that ends."""

    def __init__(self, socket: _Socket, envelope: Sequence[bytes]) -> None:
        super().__init__()
        self._socket, self._envelope = socket, envelope
        self._frames: deque[bytes] = deque()
        self._pause = _POLL_SECONDS_MIN
        self.has_lost = False
        """Whether a written frame has not reached libzmq."""

    @property
    @override
    def is_flushed(self) -> bool:
        return not self._frames

    @override
    def write(self, frame: bytes) -> None:
        self._frames.append(frame)
        if self.can_write:
            self._offer()

    @override
    def flush(self) -> None:
        pass

    @override
    def close(self) -> None:
        self.loop.call_later(LINGER_SECONDS if self._frames else 0, self.reset)

    @override
    def reset(self) -> None:
        self._lose(None)

    def _offer(self) -> None:
        try:
            while self._frames:
                self._socket.send(self._envelope, self._frames[0])
                self._frames.popleft()
                self._pause = _POLL_SECONDS_MIN
        except zmq.Again:
            self.can_write = False
            self.loop.call_later(self._pause, self._offer_again)
            self._pause = min(2 * self._pause, _POLL_SECONDS_MAX)
        except zmq.ZMQError as error:
            self.can_write = False
            # This is how a ROUTER says that its peer has left, which is an orderly end.
            self.loop.call_soon(self._lose, None if error.errno == zmq.EHOSTUNREACH else error)

    def _offer_again(self) -> None:
        if not self.closed.done():
            self._offer()
            if not self._frames:
                self._became_writable()

    def _lose(self, cause: BaseException | None) -> None:
        self.has_lost = self.has_lost or bool(self._frames)
        self._frames.clear()
        self._became_lost(cause)


def _refused(count: int) -> Iterator[bytes]:
    yield from ()
    raise ValueError(f"the message has {count} parts, and no valid envelope")


# Plain integers, because operations on pyzmq's flags take longer than a send.
_DONT_WAIT = int(zmq.DONTWAIT)
_SEND_MORE = int(zmq.DONTWAIT | zmq.SNDMORE)
_POLL_IN = int(zmq.POLLIN)
_POLL_SECONDS_MIN = 0.002
_POLL_SECONDS_MAX = 0.128
_PEERS_MAX = 10_000
_ENVELOPE_PARTS_MAX = 16
# The longest routing id of ZMTP (RFC 37).
_ID_BYTES_MAX = 255
