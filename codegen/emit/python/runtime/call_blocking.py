"""What all blocking clients have. Each runs a client for asyncio in a thread of its own."""

import asyncio
import concurrent.futures
import contextlib
import copy
import queue
import threading
from collections import deque
from collections.abc import AsyncGenerator, Coroutine, Iterable
from typing import Any, ClassVar, Self, Unpack

from .call_client import Answers, Client, ClientOptions
from .call_dialer import Target
from .call_flows import PeerError
from .call_links import spawn


class BlockingClient[Message, OneWay]:
    """Connects at once, and is safe for any number of threads. Use it in ``with``, or call ``close``.

    ``on_message`` and ``on_error`` run in the client's own thread, so they can ``send``, but cannot wait for a call.
    """

    _asynchronous: ClassVar[type[Client[Any, Any]]]

    def __init__(self, target: Target, **options: Unpack[ClientOptions[Self, Message]]) -> None:
        """Takes an address like ``tcp://127.0.0.1:7100``, or a connected socket or a Dealer, which it then owns."""
        own: Any = dict(options)
        if callable(hook := options.get("on_connect")):
            own["on_connect"] = lambda connection: asyncio.to_thread(hook, self._on(connection))
        self._client = self._asynchronous(target, **own)
        self._thread = _LoopThread(self._client)

    def send(self, message: OneWay, *, timeout: float | None = None) -> None:
        """Sends a message that has no answer. Returns when the connection has taken it."""
        if threading.current_thread() is self._thread:
            spawn(self._send_unawaited(message, timeout), is_eager=True)
        else:
            self._thread.wait_for(self._client.send(message, timeout=timeout))

    def close(self) -> None:
        """Fails the open calls. Raises PeerError if a message of ``send`` may not have been handled."""
        self._thread.finish()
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
        return self._thread.wait_for(self._client._call(method, message, chooses_id, timeout, _apart(more)))

    def _stream(
        self, method: str, message: object, chooses_id: bool, timeout: float | None, more: Iterable[Any] | None = None
    ) -> BlockingAnswers[Any]:
        async def start() -> Answers[Any]:
            return self._client._stream(method, message, chooses_id, timeout, _apart(more))

        return BlockingAnswers(self._thread, self._thread.wait_for(start()))

    def _on(self, connection: Client[Any, Any]) -> Self:
        own = copy.copy(self)
        # The hook can start before the constructor has its thread.
        own._client, own._thread = connection, _LoopThread.current()
        return own

    async def _send_unawaited(self, message: OneWay, timeout: float | None) -> None:
        try:
            await self._client.send(message, timeout=timeout)
        except Exception as cause:
            self._client._connected().doubt(PeerError("ERR_PEER_LOST", "a message of send() was not sent", cause))


class BlockingAnswers[Answer]:
    """The answers of a call, for ``for``. Closing or dropping this object cancels the call."""

    def __init__(self, thread: _LoopThread, answers: Answers[Answer]) -> None:
        self._thread, self._answers = thread, answers
        self._taken: deque[Answer] = deque()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Answer:
        if not self._taken:
            try:
                self._taken += self._thread.wait_for(self._answers._take_all())
            except StopAsyncIteration:
                raise StopIteration from None
        return self._taken.popleft()

    def close(self) -> None:
        self._taken.clear()
        self._thread.wait_for(self._answers.aclose())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class _LoopThread(threading.Thread):
    """Runs a client until it has closed."""

    def __init__(self, client: Client[Any, Any]) -> None:
        super().__init__(name="hawser-calls", daemon=True)
        self._client = client
        self._connected = concurrent.futures.Future[None]()
        # Guards the next two, so that no job goes to a loop that has stopped.
        self._lock = threading.Lock()
        self._jobs: list[_Job[Any]] = []
        self._is_running = True
        self.start()
        self._connected.result()

    @classmethod
    def current(cls) -> _LoopThread:
        thread = threading.current_thread()
        assert isinstance(thread, cls)
        return thread

    def run(self) -> None:
        # Only this kind of loop can wait for a socket of libzmq on every system.
        asyncio.run(self._serve(), loop_factory=asyncio.SelectorEventLoop)

    def wait_for[Result](self, work: Coroutine[Any, Any, Result]) -> Result:
        if threading.current_thread() is self:
            work.close()
            raise RuntimeError("a callback cannot wait for its own client: hand the work to another thread")
        job = _Job(work)
        with self._lock:
            is_running = self._is_running
            if is_running:
                self._jobs.append(job)
                # Jobs that come before the loop has woken share one system call.
                if len(self._jobs) == 1:
                    self._loop.call_soon_threadsafe(self._start_jobs)
        if not is_running:
            return _after_the_end(work)
        try:
            job.done.acquire()
        except BaseException:
            # After a KeyboardInterrupt the call would go on.
            with contextlib.suppress(RuntimeError):
                self._loop.call_soon_threadsafe(job.cancel)
            raise
        if job.error is not None:
            raise job.error
        return job.result

    def finish(self) -> None:
        with self._lock:
            if self._is_running:
                self._loop.call_soon_threadsafe(self._client._connected().core.close)
        if threading.current_thread() is not self:
            self.join()

    def _start_jobs(self) -> None:
        with self._lock:
            jobs, self._jobs = self._jobs, []
        for job in jobs:
            job.task = asyncio.Task(job.run(), loop=self._loop, eager_start=True)

    async def _serve(self) -> None:
        self._loop = asyncio.get_running_loop()
        try:
            await self._client.connect()
        except Exception as error:
            self._connected.set_exception(error)
            return
        self._connected.set_result(None)
        await self._client.wait_closed()
        with self._lock:
            self._is_running = False
        # Work that has come meanwhile starts in the first turn, and fails in the second.
        await asyncio.sleep(0)
        await asyncio.sleep(0)


class _Job[Result]:
    """Work for the loop's thread. ``run_coroutine_threadsafe`` would take longer than the call itself."""

    result: Result
    error: BaseException | None = None
    task: asyncio.Task[None] | None = None

    def __init__(self, work: Coroutine[Any, Any, Result]) -> None:
        self._work = work
        self.done = threading.Lock()
        self.done.acquire()

    async def run(self) -> None:
        try:
            self.result = await self._work
        except (Exception, asyncio.CancelledError) as error:
            self.error = error
        finally:
            self.done.release()

    def cancel(self) -> None:
        if self.task is not None:
            self.task.cancel()


def _after_the_end[Result](work: Coroutine[Any, Any, Result]) -> Result:
    """A closed client waits for nothing, so its work needs no loop. Answers that have arrived can still be taken."""
    try:
        work.send(None)
    except StopIteration as stop:
        result: Result = stop.value
        return result
    raise AssertionError("a closed client has waited")


def _apart(source: Iterable[Any] | None) -> Any:
    return _iterate_in_thread(source) if isinstance(source, Iterable) else source


async def _iterate_in_thread(source: Iterable[Any]) -> AsyncGenerator[Any]:
    """The program's iterator may block for ever. A thread of an executor would then keep the process from exiting."""
    wanted = queue.SimpleQueue[concurrent.futures.Future[Any] | None]()
    iterator, end = iter(source), object()

    def iterate() -> None:
        while (future := wanted.get()) is not None and future.set_running_or_notify_cancel():
            try:
                future.set_result(next(iterator, end))
            except Exception as error:
                future.set_exception(error)

    threading.Thread(target=iterate, name="hawser-requests", daemon=True).start()
    try:
        while True:
            wanted.put(future := concurrent.futures.Future[Any]())
            if (message := await asyncio.wrap_future(future)) is end:
                return
            yield message
    finally:
        wanted.put(None)
