"""The thread in which a blocking client runs its event loop."""

import asyncio
import atexit
import concurrent.futures
import contextlib
import os
import threading
from collections.abc import Callable, Coroutine
from typing import Any

from .call_client import Client


class LoopThread(threading.Thread):
    """Connects a client, and runs it until it has closed."""

    def __init__(self, client: Client[Any, Any]) -> None:
        super().__init__(name="hawser-calls", daemon=True)
        self._client = client
        self._process = os.getpid()
        self._connected = concurrent.futures.Future[None]()
        # Guards the next two, so that no job goes to a loop that has stopped.
        self._lock = threading.Lock()
        self._jobs: list[_Job[Any]] = []
        self._is_running = True
        self._is_abandoned = False
        self.start()
        self._connected.result()

    @classmethod
    def current(cls) -> LoopThread:
        thread = threading.current_thread()
        assert isinstance(thread, cls)
        return thread

    def run(self) -> None:
        # Only this kind of loop can wait for a socket of libzmq on every system.
        asyncio.run(self._serve(), loop_factory=asyncio.SelectorEventLoop)

    def wait_for[Result](
        self, work: Coroutine[Any, Any, Result], meanwhile: Callable[[], None] | None = None
    ) -> Result:
        if threading.current_thread() is self or os.getpid() != self._process:
            work.close()
            raise RuntimeError(_IN_CALLBACK if os.getpid() == self._process else _AFTER_FORK)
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
            if meanwhile is not None:
                meanwhile()
            job.done.acquire()
        except BaseException:
            # After a KeyboardInterrupt the call would go on.
            self._call_soon(job.cancel)
            raise
        if job.error is None:
            return job.result
        try:
            raise job.error
        finally:
            # The traceback refers to the job, and such a cycle would keep a dropped client open.
            job.error = None

    def abandon(self) -> None:
        """Closes, and reports what ``close`` would raise. It takes no lock, because the collector calls it."""
        self._is_abandoned = True
        self._call_soon(self._client._connected().core.close)

    def close(self) -> None:
        self._call_soon(self._client._connected().core.close)
        if threading.current_thread() is not self:
            self.join()

    def _call_soon(self, callback: Callable[[], None]) -> None:
        # The loop may have stopped, or belong to the parent of this process.
        if os.getpid() == self._process:
            with contextlib.suppress(RuntimeError):
                self._loop.call_soon_threadsafe(callback)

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
        dialer = self._client._connected()
        try:
            await self._client.wait_closed()
        finally:
            # A callback's SystemExit cancels this task while the client is open.
            dialer.core.close()
            with self._lock:
                self._is_running = False
            self._start_jobs()
            await self._client.wait_closed()
        if self._is_abandoned and dialer.last_doubt is not None:
            dialer.report(dialer.last_doubt)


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


@atexit.register
def _close_all() -> None:
    """The threads would otherwise die with the last messages of ``send``."""
    for thread in threading.enumerate():
        if isinstance(thread, LoopThread) and thread._connected.done() and thread._connected.exception() is None:
            thread.abandon()
            thread.join()


_IN_CALLBACK = "a callback cannot wait for its own client: hand the work to another thread"
_AFTER_FORK = "the client belongs to the parent of this process: make a new one after the fork"
