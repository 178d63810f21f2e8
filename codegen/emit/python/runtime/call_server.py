"""What all servers have: their listener, their connections and their stop."""

import asyncio
import inspect
import socket
import ssl
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from typing import Any, ClassVar, Self, TypedDict, Unpack

from .call_flows import IN_FLIGHT_MAX, QUEUE_BYTES_MAX, Calls, PeerError, check_options, report
from .call_links import Link, spawn
from .call_requests import Context
from .call_served import Served, Service
from .call_streams import StreamLink, TlsLink, frame_end_of, host_and_port


class ServerOptions[Message](TypedDict, total=False):
    """Each limit holds for one peer. Times are in seconds."""

    in_flight_max: int
    """Handlers that run at once. Further requests wait. Default: 256."""
    queue_bytes_max: int
    """Bytes of requests, and of ``peer.send``, from which a peer is paused or dropped. Default: 16 MiB."""
    max_size: int
    """The bytes of the largest frame that the server takes from a stream. Default: the schema's, or 64 MiB."""
    handler_timeout: float
    """How long a handler may take for each message. Then it is cancelled, and its call fails. Default: 60."""
    close_timeout: float
    """How long ``close`` waits for calls. Default: 10."""
    tls: ssl.SSLContext
    on_connect: Callable[[Context[Message]], Awaitable[object]]
    """Runs for each new connection, before its requests. If it raises or ends the peer, they get no handler."""
    on_error: Callable[[PeerError, Any], object]
    """Gets each problem, and the address of its peer. By default problems are logged as warnings."""


class Listener(ABC):
    """The base of ``Router``."""

    @abstractmethod
    def listen(self, accept: Callable[[Link, bool], Served | None]) -> str:
        """Returns the address."""

    @abstractmethod
    async def close(self) -> None: ...


class Server[Handlers, Message]:
    """Use it in ``async with``, or between ``start`` and ``close``."""

    _calls: ClassVar[Calls]
    _defaults: ClassVar[type]

    address: str
    """Where it listens, with the port that the system has chosen for 0."""

    def __init__(
        self, handlers: Handlers, target: str | socket.socket | Listener, **options: Unpack[ServerOptions[Message]]
    ) -> None:
        """Takes an address like ``tcp://127.0.0.1:7100``, or a bound socket or a Router, which it then owns."""
        calls = self._calls
        check_options(options, ServerOptions.__optional_keys__)
        if not isinstance(target, str | socket.socket | Listener):
            raise TypeError(f"the target is {target!r}, it must be an address, a socket or a Router")
        if not isinstance(target, Listener):
            frame_end_of(calls.requests), frame_end_of(calls.answers)
        elif "tls" in options or "max_size" in options:
            raise ValueError("tls and max_size are not for a Router: give its socket keys and a maxmsgsize")
        self._target, self._options = target, options
        self._service = Service(
            calls=calls,
            flows={(flow.ask, version): flow for flow in calls.flows for version in flow.versions},
            follow_ups={kind: flow for flow in calls.flows for kind in (*flow.more, flow.stop)},
            handlers=self._handlers_in(handlers),
            in_flight_max=options.get("in_flight_max", IN_FLIGHT_MAX),
            queue_bytes_max=options.get("queue_bytes_max", QUEUE_BYTES_MAX),
            handler_timeout=options.get("handler_timeout", _HANDLER_TIMEOUT_SECONDS),
            on_connect=options.get("on_connect"),
            on_error=options.get("on_error"),
        )
        self._listener: asyncio.Server | None = None
        self._connections: set[Served] = set()
        self._is_started = self._is_closing = False
        self._closed = asyncio.Event()

    async def start(self) -> Self:
        if self._is_started or self._is_closing:
            raise RuntimeError("a server starts only once")
        target, loop = self._target, asyncio.get_running_loop()
        if isinstance(target, Listener):
            self.address = target.listen(self._accept)
        else:
            place: dict[str, Any] = {"sock": target}
            if isinstance(target, str):
                place = dict(zip(("host", "port"), host_and_port(target), strict=True))
            self._listener = await loop.create_server(self._new_link, backlog=socket.SOMAXCONN, **place)
            self.address = _address_of(self._listener.sockets[0].getsockname())
        self._is_started = True
        return self

    async def close(self) -> None:
        """Takes no more calls, waits for the handlers of all that has arrived, and closes."""
        if not self._is_closing:
            self._is_closing = True
            spawn(self._close())
        await self.wait_closed()

    async def wait_closed(self) -> None:
        await self._closed.wait()

    async def __aenter__(self) -> Self:
        return self if self._is_started else await self.start()

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _handlers_in(self, handlers: object) -> dict[type, Callable[..., Any]]:
        if not isinstance(handlers, self._defaults):
            raise TypeError(f"the handlers are {handlers!r}, they must be an instance of {self._defaults.__name__}")
        names = {flow.ask: flow.method for flow in self._calls.flows}
        for kind, name in self._calls.one_way.items():
            if getattr(getattr(handlers, name), "__func__", None) is not getattr(self._defaults, name):
                names[kind] = name
        found = {kind: getattr(handlers, name) for kind, name in names.items()}
        # A plain function would have its effect, and then fail its call.
        for kind, handler in found.items():
            inner = inspect.unwrap(handler)
            if not any(
                inspect.iscoroutinefunction(one) or inspect.isasyncgenfunction(one) for one in (handler, inner)
            ):
                raise TypeError(f"the handler {names[kind]} must be an async def")
        return found

    def _new_link(self) -> StreamLink:
        calls, tls = self._calls, self._options.get("tls")
        args = calls.answers, calls.requests, self._options.get("max_size", calls.requests.max_size), self._opened
        link = StreamLink(*args) if tls is None else TlsLink(tls, None, True, *args)
        link.limits_unfinished = True
        return link

    def _opened(self, link: Link | Exception) -> None:
        if isinstance(link, Exception):
            report(PeerError("ERR_PEER_REFUSED", "the handshake has failed", link), self._service.on_error, None)
        elif self._accept(link, False) is None:
            link.reset()

    def _accept(self, link: Link, has_gap: bool) -> Served | None:
        if self._is_closing:
            return None
        served = Served(self._service, link, has_gap)
        self._connections.add(served)
        served.closed.add_done_callback(lambda _: self._connections.discard(served))
        served.begin()
        return served

    async def _close(self) -> None:
        if self._listener is not None:
            self._listener.close()
        for served in list(self._connections):
            served.stop(self._options.get("close_timeout", _CLOSE_TIMEOUT_SECONDS))
        if self._connections:
            await asyncio.wait([served.closed for served in self._connections])
        if isinstance(self._target, Listener):
            await self._target.close()
        self._closed.set()


def _address_of(name: Any) -> str:
    if not isinstance(name, tuple):
        return str(name)
    host, port = name[:2]
    return f"tcp://[{host}]:{port}" if ":" in host else f"tcp://{host}:{port}"


_HANDLER_TIMEOUT_SECONDS = 60.0
_CLOSE_TIMEOUT_SECONDS = 10.0
