"""What all blocking clients have. Each runs a client for asyncio in a thread of its own."""

import asyncio
import concurrent.futures
import contextvars
import copy
import queue
import threading
import weakref
from collections import deque
from collections.abc import AsyncGenerator, Iterable
from typing import Any, ClassVar, Self, Unpack

from .call_client import Answers, Client, ClientOptions, closed_early
from .call_dialer import Target
from .call_flows import PeerError
from .call_links import spawn
from .call_thread import LoopThread


class BlockingClient[Message, OneWay]:
    """Connects at once, and is safe for any number of threads. Use it in ``with``, or call ``close``.

    ``on_message`` and ``on_error`` run in the client's own thread, so they can ``send``, but cannot wait for a call.
    """

    _asynchronous: ClassVar[type[Client[Any, Any]]]

    def __init__(self, target: Target, **options: Unpack[ClientOptions[Self, Message]]) -> None:
        """Takes an address like ``tcp://127.0.0.1:7100``, or a connected socket or a Dealer, which it then owns."""
        own: Any = dict(options)
        if callable(hook := options.get("on_connect")):
            blank = copy.copy(self)
            own["on_connect"] = lambda connection: asyncio.to_thread(hook, blank._on(connection))
        self._client = self._asynchronous(target, **own)
        self._thread = LoopThread(self._client)
        # Like a file, it closes when the program drops it or exits.
        weakref.finalize(self, self._thread.abandon).atexit = False

    def send(self, message: OneWay, *, timeout: float | None = None) -> None:
        """Sends a message that has no answer. Returns when the connection has taken it."""
        if threading.current_thread() is self._thread:
            spawn(self._send_unawaited(message, timeout), is_eager=True)
        else:
            self._thread.wait_for(self._client.send(message, timeout=timeout))

    def close(self) -> None:
        """Fails the open calls. Raises PeerError if a message of ``send`` may not have been handled."""
        self._thread.close()
        if (doubt := self._client._connected().last_doubt) is not None:
            raise doubt

    def wait_closed(self) -> None:
        """Returns when the client has closed, for any reason."""
        self._thread.join()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _call(
        self, method: str, message: object, chooses_id: bool, timeout: float | None, more: Iterable[Any] | None = None
    ) -> Any:
        if more is None or _is_ready(more):
            return self._thread.wait_for(self._client._call(method, message, chooses_id, timeout, more))
        requests = _Requests(more)

        async def call() -> Any:
            try:
                return await self._client._call(method, message, chooses_id, timeout, requests.take_all())
            finally:
                requests.stop()

        # The iterator may use what belongs to this thread, such as a cursor of SQLite.
        return self._thread.wait_for(call(), meanwhile=requests.give_all)

    def _stream(
        self, method: str, message: object, chooses_id: bool, timeout: float | None, more: Iterable[Any] | None = None
    ) -> BlockingAnswers[Any]:
        source = (
            more if more is None or _is_ready(more) else _Requests(more).take_from_thread(contextvars.copy_context())
        )

        async def start() -> Answers[Any]:
            return self._client._stream(method, message, chooses_id, timeout, source)

        return BlockingAnswers(self, self._thread.wait_for(start()))

    def _on(self, connection: Client[Any, Any]) -> Self:
        own = copy.copy(self)
        own._client, own._thread = connection, LoopThread.current()
        return own

    async def _send_unawaited(self, message: OneWay, timeout: float | None) -> None:
        try:
            await self._client.send(message, timeout=timeout)
        except Exception as cause:
            self._client._connected().doubt(PeerError("ERR_PEER_LOST", "a message of send() was not sent", cause))


class BlockingAnswers[Answer]:
    """The answers of a call, for ``for``. Closing or dropping this object cancels the call."""

    def __init__(self, client: BlockingClient[Any, Any], answers: Answers[Answer]) -> None:
        self._client, self._answers = client, answers
        self._taken: deque[Answer] = deque()
        self._is_closed = False

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Answer:
        if not self._taken:
            try:
                self._taken += self._client._thread.wait_for(self._answers._take_all())
            except StopAsyncIteration:
                raise StopIteration from None
        if self._is_closed:
            raise closed_early()
        return self._taken.popleft()

    def close(self) -> None:
        self._is_closed = True
        self._client._thread.wait_for(self._answers.aclose())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class _Requests:
    """Passes further requests to the loop, one at a time. The loop never runs an iterator, which may block."""

    def __init__(self, source: Iterable[Any]) -> None:
        self._iterator = iter(source)
        self._wanted = queue.SimpleQueue[concurrent.futures.Future[Any] | None]()

    def give_all(self) -> None:
        while (future := self._wanted.get()) is not None and future.set_running_or_notify_cancel():
            try:
                future.set_result(next(self._iterator, _END))
            except Exception as error:
                future.set_exception(error)

    def stop(self) -> None:
        self._wanted.put(None)

    async def take_all(self) -> AsyncGenerator[Any]:
        while True:
            self._wanted.put(future := concurrent.futures.Future[Any]())
            if (message := await asyncio.wrap_future(future)) is _END:
                return
            yield message

    async def take_from_thread(self, context: contextvars.Context) -> AsyncGenerator[Any]:
        """A thread of an executor would keep the process from exiting while the iterator blocks."""
        threading.Thread(target=self.give_all, name="hawser-requests", daemon=True, context=context).start()
        try:
            async for message in self.take_all():
                yield message
        finally:
            self.stop()


def _is_ready(requests: Iterable[Any]) -> bool:
    """Whether the loop can take the requests itself, which saves two switches of threads for each."""
    return type(requests) in (list, tuple)


_END = object()
