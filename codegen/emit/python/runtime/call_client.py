"""What all clients for asyncio have. ``calls.py`` adds a method for each flow."""

import asyncio
import contextlib
import copy
import inspect
import ssl
from collections.abc import AsyncIterable, Callable, Iterable, Mapping, Sequence
from typing import Any, ClassVar, Self, TypedDict, Unpack

from .call_core import ClientCore
from .call_dialer import Connector, Dialer, Target, check_target
from .call_flows import CallError, Calls, Flow, PeerError, check_options, check_seconds
from .call_states import Call, StreamCall

type More[Message] = Iterable[Message] | AsyncIterable[Message]


class ClientOptions[Client, Message](TypedDict, total=False):
    """Times are in seconds."""

    version: int
    """The version of all requests. Default: the newest, or with ``calls.versions`` the newest that both have."""
    timeout: float
    """The limit of each call, including its wait to be sent, and then of each further message. Default: 30."""
    close_timeout: float
    """How long ``close`` waits for evidence that the messages of ``send`` were handled. Default: 30."""
    in_flight_max: int
    """Calls that are sent and not answered. Further calls wait. Default: 256."""
    waiting_max: int
    """Calls that wait to be sent. Further calls fail with ERR_OVERLOADED. Default: 10,000."""
    max_size: int
    """The bytes of the largest frame that the client takes from a stream. Default: the schema's, or 64 MiB."""
    reconnect: bool
    """Whether to connect again when the connection ends. Sent calls fail, and the others wait."""
    tls: ssl.SSLContext
    server_hostname: str
    """The name that the server's certificate must have. Default: the host of the address."""
    on_connect: Callable[[Client], object]
    """Runs for each new connection, for example to log in. Only the calls of its argument do not wait for it."""
    on_message: Callable[[Message], object]
    """Gets the messages that answer no call. By default they are reported to ``on_error``."""
    unpack: Callable[[Message], Sequence[Message]]
    """For a protocol with batches: returns the messages that an arrived one stands for."""
    on_error: Callable[[PeerError], object]
    """Gets the problems of the connection. By default they are logged as warnings."""


class Client[Message, OneWay]:
    """Use it in ``async with``, or between ``connect`` and ``close``. It belongs to one event loop."""

    _calls: ClassVar[Calls]

    def __init__(self, target: Target, **options: Unpack[ClientOptions[Self, Message]]) -> None:
        """Takes an address like ``tcp://127.0.0.1:7100``, or a connected socket or a Dealer, which it then owns."""
        check_options(options, ClientOptions.__optional_keys__)
        check_target(self._calls, target, options)
        self._target = target
        self._options: Mapping[str, Any] = options
        self._is_dealer = isinstance(target, Connector)
        self._dialer: Dialer | None = None
        self._connection: int | None = None

    async def connect(self) -> Self:
        """Raises CallError if there is no connection. With ``reconnect`` it returns at once, and calls wait."""
        if self._dialer is not None:
            raise RuntimeError("a client connects only once")
        self._dialer = Dialer(self._calls, self._target, self._options, self._set_up)
        await self._dialer.connect()
        return self

    async def send(self, message: OneWay, *, timeout: float | None = None) -> None:
        """Sends a message that has no answer. Returns when the connection has taken it."""
        if type(message) not in self._calls.one_way:
            raise TypeError(
                f"{type(message).__name__} is not for send(), which takes only messages without an answer"
            )
        await self._call(None, copy.copy(message), False, timeout)

    async def close(self) -> None:
        """Fails the open calls. Raises PeerError if a message of ``send`` may not have been handled."""
        if self._dialer is not None:
            self._dialer.core.close()
            await self.wait_closed()
            if self._dialer.last_doubt is not None:
                raise self._dialer.last_doubt

    async def wait_closed(self) -> None:
        """Returns when the client has closed, for any reason."""
        await self._connected().closed.wait()

    async def __aenter__(self) -> Self:
        return self if self._dialer is not None else await self.connect()

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _call(
        self,
        method: str | None,
        message: object,
        chooses_id: bool,
        timeout: float | None,
        more: More[Any] | None = None,
    ) -> Any:
        call = self._start(Call, method, message, chooses_id, timeout, more)
        try:
            return await call.future
        except asyncio.CancelledError:
            self._connected().core.abort(call)
            raise

    def _stream(
        self, method: str, message: object, chooses_id: bool, timeout: float | None, more: More[Any] | None = None
    ) -> Answers[Any]:
        return Answers(self._connected().core, self._start(StreamCall, method, message, chooses_id, timeout, more))

    def _start[Kind: Call](
        self,
        kind: type[Kind],
        method: str | None,
        message: object,
        chooses_id: bool,
        timeout: float | None,
        more: More[Any] | None,
    ) -> Kind:
        dialer = self._connected()
        if (end := dialer.core.end) is not None:
            raise CallError(
                end.code, "not-applied", f"{type(message).__name__} was not sent: {end.reason}"
            ) from end.cause
        flow = None if method is None else dialer.core.flows.get(method)
        if flow is None and method is not None:
            problem = f"version {dialer.settings.versions[-1]} has no flow {method}"
            raise CallError("ERR_UNSUPPORTED", "not-applied", problem)
        if timeout is not None:
            check_seconds("timeout", timeout)
        call = kind(flow, message, chooses_id, timeout or dialer.settings.timeout, self._connection)
        if call.future.get_loop() is not dialer.core.loop:
            raise RuntimeError("the client belongs to another event loop")
        if flow is not None and flow.is_stream:
            call.is_quiet, call.source = flow.is_quiet and timeout is None, more
            if flow.more and not isinstance(more, Iterable | AsyncIterable):
                raise TypeError(f"{method}() needs its further requests as its first argument, in an iterable")
            if self._is_dealer and (obstacle := _obstacle_to_dealer(flow, call.is_quiet)):
                raise CallError("ERR_UNSUPPORTED", "not-applied", obstacle)
        dialer.core.start(call)
        return call

    def _connected(self) -> Dialer:
        if self._dialer is None:
            raise RuntimeError("the client is not connected: use it in a with statement, or call connect()")
        return self._dialer

    async def _set_up(self, connection: int) -> None:
        own = copy.copy(self)
        own._connection = connection
        if inspect.isawaitable(result := self._options["on_connect"](own)):
            await result


class Answers[Answer]:
    """The answers of a call, for ``async for``. A failure comes after the earlier answers.

    ``aclose``, the end of ``async with``, and dropping this object, as a ``break`` does, cancel the call.
    """

    def __init__(self, core: ClientCore, call: StreamCall) -> None:
        self._core, self._call = core, call

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Answer:
        call = self._call
        while not call.unread:
            if call.is_settled:
                # Like a generator, it raises once and is over afterwards.
                failure, call.failure = call.failure, None
                raise failure or StopAsyncIteration
            if call.future.done():
                call.future = asyncio.Future()
            try:
                await call.future
            except asyncio.CancelledError:
                self._core.abort(call)
                raise
        answer: Answer
        answer, size = call.unread.popleft()
        self._core.taken(call, size)
        return answer

    async def aclose(self) -> None:
        """A loop that goes on fails, because it would take the missing answers for the end."""
        self._core.abort(self._call)
        if self._call.unread:
            self._call.unread.clear()
            self._call.failure = closed_early()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    def __del__(self) -> None:
        # The collector may run in any thread, and after the loop has closed.
        if not self._call.is_settled:
            with contextlib.suppress(RuntimeError):
                self._core.loop.call_soon_threadsafe(self._core.abort, self._call)

    async def _take_all(self) -> list[Answer]:
        """Waits for one answer, and adds those that have arrived after it."""
        answers = [await anext(self)]
        while self._call.unread:
            answers.append(await anext(self))
        return answers


def closed_early() -> CallError:
    return CallError("ERR_ABORTED", "unknown", "the answers were closed before all of them were read")


def _obstacle_to_dealer(flow: Flow, is_quiet: bool) -> str | None:
    """A ROUTER drops messages at its high-water mark, and a reconnection loses some. Only a counter shows that."""
    if is_quiet:
        return f"libzmq does not say when its server has restarted, so each call of {flow.method}() needs a timeout"
    if flow.counter is None or flow.counter.numbers.count < 2**16:
        return f"libzmq can lose messages unnoticed, so the flow {flow.method} needs a counter of at least 16 bits"
    return None
