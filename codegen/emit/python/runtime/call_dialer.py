"""Opens and closes the connections of a client, one after the other, and runs the program's callbacks."""

import asyncio
import contextlib
import inspect
import random
import socket
import ssl
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterable, Mapping
from typing import Any

from .call_core import ClientCore, Failure, Settings
from .call_flows import CONNECT_TIMEOUT_SECONDS, IN_FLIGHT_MAX, TIMEOUT_SECONDS, CallError, Calls, PeerError, report
from .call_links import Link, is_own_cancel, spawn
from .call_streams import StreamLink, TlsLink, frame_end_of, host_and_port


class Connector(ABC):
    """The base of ``Dealer``."""

    @abstractmethod
    def open(self) -> Link: ...


type Target = str | socket.socket | Connector


class Dialer:
    def __init__(
        self, calls: Calls, target: Target, options: Mapping[str, Any], hook: Callable[[int], Awaitable[Any]]
    ):
        self._calls, self._target, self._options, self._hook = calls, target, options, hook
        own = calls.versions if calls.negotiation else calls.versions[-1:]
        self.settings = Settings(
            versions=[options["version"]] if "version" in options else own,
            timeout=options.get("timeout", TIMEOUT_SECONDS),
            in_flight_max=options.get("in_flight_max", IN_FLIGHT_MAX),
            waiting_max=options.get("waiting_max", _WAITING_MAX),
            reconnects=options.get("reconnect", False),
            sets_up="on_connect" in options,
            unpack=options.get("unpack"),
        )
        self.core = ClientCore(calls, self.settings, self)
        self.closed = asyncio.Event()
        self.last_doubt: PeerError | None = None
        self._dialing: asyncio.Task[None] | None = None
        self._closing: set[asyncio.Task[None]] = set()
        self._pause = _PAUSE_SECONDS_MIN

    async def connect(self) -> None:
        if self.settings.reconnects:
            self._dialing = spawn(self._dial_until_connected(None))
            return
        try:
            link = await self._open()
        except BaseException as cause:
            self.core.close()
            if isinstance(cause, OSError):
                raise CallError(
                    "ERR_DISCONNECTED", "not-applied", f"no connection to {self._target}: {cause!r}"
                ) from cause
            raise
        if self.core.end is None:
            self.core.connected(link)
        else:
            link.reset()

    def unclaimed(self, message: object) -> None:
        name = type(message).__name__
        if "on_message" not in self._options:
            self.report(PeerError("ERR_PEER_MESSAGE", f"{name} answers no call, and there is no on_message"))
            return

        async def finish(result: Awaitable[object]) -> None:
            try:
                await result
            except Exception as cause:
                self.report(PeerError("ERR_PEER_HANDLER", f"on_message failed for {name}", cause))

        try:
            if inspect.isawaitable(result := self._options["on_message"](message)):
                spawn(finish(result), is_eager=True)
        except Exception as cause:
            self.report(PeerError("ERR_PEER_HANDLER", f"on_message failed for {name}", cause))

    def report(self, error: PeerError) -> None:
        report(error, self._options.get("on_error"))

    def doubt(self, error: PeerError) -> None:
        self.last_doubt = error
        self.report(error)

    def set_up(self, connection: int) -> None:
        spawn(self._set_up(connection))

    def released(self, link: Link | None, failure: Failure, unconfirmed: int) -> None:
        if link is not None:
            closing = spawn(self._close(link, failure, _Receipt(self.core, self._calls, link), unconfirmed))
            self._closing.add(closing)
            closing.add_done_callback(self._closing.discard)
        if self.core.end is not None:
            if self._dialing is not None:
                self._dialing.cancel()
            spawn(self._finish())
            return
        if self.core.has_answers:
            self._pause = _PAUSE_SECONDS_MIN
        self._dialing = spawn(self._dial_until_connected(failure.reason))

    async def _set_up(self, connection: int) -> None:
        try:
            await self._hook(connection)
        except (Exception, asyncio.CancelledError) as cause:
            if is_own_cancel(cause):
                raise
            if self.core.end is None:
                self.report(PeerError("ERR_PEER_HANDLER", "on_connect failed", cause))
            self.core.set_up_ended(connection, Failure("ERR_DISCONNECTED", f"on_connect failed: {cause!r}", cause))
        else:
            self.core.set_up_ended(connection, None)

    async def _dial_until_connected(self, reason: str | None) -> None:
        while True:
            if reason is not None:
                # The random part keeps the clients of a restarted server from coming back together.
                pause, self._pause = self._pause * random.uniform(0.5, 1), min(2 * self._pause, _PAUSE_SECONDS_MAX)
                self.core.last_loss = reason
                self.report(PeerError("ERR_PEER_LOST", f"{reason}; connecting again in {pause:.1f} s"))
                await asyncio.sleep(pause)
            try:
                self.core.connected(await self._open())
                return
            except Exception as cause:
                reason = f"no connection to {self._target}: {cause!r}"

    async def _open(self) -> Link:
        target, loop = self._target, self.core.loop
        if isinstance(target, Connector):
            return target.open()
        opened: asyncio.Future[Link | Exception] = loop.create_future()
        max_size = self._options.get("max_size", self._calls.answers.max_size)
        args = self._calls.requests, self._calls.answers, max_size, opened.set_result
        place: dict[str, Any] = {"sock": target}
        if isinstance(target, str):
            place = dict(zip(("host", "port"), host_and_port(target), strict=True))
        tls: ssl.SSLContext | None = self._options.get("tls")
        host = self._options.get("server_hostname", place.get("host"))
        link = StreamLink(*args) if tls is None else TlsLink(tls, host, False, *args)
        async with asyncio.timeout(CONNECT_TIMEOUT_SECONDS):
            transport, _ = await loop.create_connection(lambda: link, **place)
            try:
                result = await asyncio.shield(opened)
            except asyncio.CancelledError:
                transport.abort()
                raise
        if isinstance(result, Exception):
            raise result
        return result

    async def _close(self, link: Link, failure: Failure, receipt: _Receipt, unconfirmed: int) -> None:
        is_closed = failure.code == "ERR_CLOSED"
        seconds = self._options.get("close_timeout", TIMEOUT_SECONDS)
        if unconfirmed > 0 and not (is_closed and link.is_stream and await receipt.wait(seconds)):
            lack = "the server has not confirmed them" if link.is_stream else "this connection gives no evidence"
            problem = f"the last {unconfirmed} of the messages of send() may not have been handled"
            error = PeerError("ERR_PEER_LOST", f"{problem}: {lack if is_closed else failure.reason}", failure.cause)
            self.last_doubt = error
            if not is_closed:
                self.report(error)
        link.close()
        await asyncio.shield(link.closed)

    async def _finish(self) -> None:
        if self._closing:
            await asyncio.wait(self._closing)
        self.closed.set()


class _Receipt:
    """Asks a server whether it has handled all messages: by the question of ``calls.versions``, or else by an end."""

    def __init__(self, core: ClientCore, calls: Calls, link: Link) -> None:
        self._choice, self._calls, self._link = core.choice, calls, link
        self._verdict: asyncio.Future[bool] = link.loop.create_future()
        self._has_ended = False
        if link.is_stream and not link.closed.done():
            link.attach(self)

    async def wait(self, seconds: float) -> bool:
        link = self._link
        # An end that the server has sent earlier proves nothing, so it is read first.
        await asyncio.sleep(0)
        await asyncio.sleep(0)
        if link.closed.done() or self._verdict.done():
            return False
        if self._calls.negotiation is None:
            self._has_ended = True
            link.end()
        else:
            link.write(link.carried(self._choice.question(self._calls.negotiation)))
        with contextlib.suppress(TimeoutError):
            return await asyncio.wait_for(self._verdict, seconds)
        return False

    def received(self, frames: Iterable[bytes]) -> None:
        negotiation = self._calls.negotiation
        try:
            for message, _ in map(self._calls.answers.decode, frames):
                if negotiation is None or type(message) is not negotiation.answer:
                    continue
                # With another id it refuses one of the messages.
                is_own = getattr(message, negotiation.match) == negotiation.id
                self._choice.open_questions -= 1
                if not is_own or self._choice.open_questions == 0:
                    self._decide(is_own)
        except ValueError:
            self._decide(False)

    def writable(self) -> None:
        pass

    def ended(self) -> None:
        self._decide(self._has_ended and self._link.is_flushed)

    def lost(self, cause: BaseException | None) -> None:
        self._decide(False)

    def _decide(self, is_confirmed: bool) -> None:
        if not self._verdict.done():
            self._verdict.set_result(is_confirmed)


def check_target(calls: Calls, target: Target, options: Mapping[str, Any]) -> None:
    """Raises an error for what this kind of connection cannot do."""
    if "version" in options and options["version"] not in calls.versions:
        raise ValueError(f"version is {options['version']!r}, it must be one of {list(calls.versions)}")
    if not isinstance(target, str | socket.socket | Connector):
        raise TypeError(f"the target is {target!r}, it must be an address, a socket or a Dealer")
    if isinstance(target, Connector):
        for name in ("reconnect", "on_connect", "close_timeout", "tls", "max_size"):
            if options.get(name):
                raise ValueError(f"{name} is not for a Dealer, because libzmq has its connections, and hides them")
        return
    frame_end_of(calls.requests), frame_end_of(calls.answers)
    if isinstance(target, str):
        host_and_port(target)
    elif options.get("reconnect"):
        raise ValueError("reconnect needs an address, because a socket serves for one connection")
    elif "tls" in options and options["tls"].check_hostname and "server_hostname" not in options:
        raise ValueError("tls on a socket needs server_hostname, the name that the certificate must have")


_WAITING_MAX = 10_000
_PAUSE_SECONDS_MIN = 0.1
_PAUSE_SECONDS_MAX = 30.0
