"""What clients and servers need of a connection, and of the event loop."""

import asyncio
import math
from abc import ABC, abstractmethod
from collections.abc import Callable, Coroutine, Iterable
from typing import Any, Protocol


class LinkEvents(Protocol):
    def received(self, frames: Iterable[bytes]) -> None:
        """The iteration raises ValueError, usually a WireError, for bytes that are no frame."""

    def writable(self) -> None: ...

    def ended(self) -> None:
        """The peer sends nothing more, but may still read."""

    def lost(self, cause: BaseException | None) -> None:
        """The link has closed. This is its last event."""


class Link(ABC):
    """Sends and receives frames."""

    is_stream = False
    """Only a stream can pause its peer, and shows it when it ends."""
    address: Any = None
    certificate: dict[str, Any] | None = None

    def __init__(self) -> None:
        self.loop = asyncio.get_running_loop()
        self.events: LinkEvents | None = None
        self.can_write = True
        self.read_count = 0
        self.closed: asyncio.Future[None] = self.loop.create_future()
        self._waiters: list[asyncio.Future[bool]] = []

    @property
    @abstractmethod
    def is_flushed(self) -> bool:
        """Whether all written frames have left this process."""

    @abstractmethod
    def write(self, frame: bytes) -> None:
        """Takes the frame even without ``can_write``. It leaves in this turn of the loop, or at ``flush``."""

    @abstractmethod
    def flush(self) -> None: ...

    @abstractmethod
    def close(self) -> None:
        """Ends in order, after the written frames. Frames that still arrive are discarded."""

    @abstractmethod
    def reset(self) -> None:
        """Ends so that the peer does not take the end for a sign that its messages were handled."""

    def attach(self, events: LinkEvents) -> None:
        self.events = events

    def set_reading(self, is_reading: bool) -> None:
        """Only a stream can pause."""
        raise NotImplementedError

    def end(self) -> None:
        """Only a stream can end its own direction, and go on reading."""
        raise NotImplementedError

    def drain(self) -> bool:
        """Like ``is_flushed``. If it is False, the event ``writable`` follows when all frames have left."""
        return self.is_flushed

    def carried(self, frame: bytes) -> bytes:
        """What ``write`` takes for a frame. Raises WireError if the link cannot carry it."""
        return frame

    def capacity(self) -> asyncio.Future[bool]:
        """Gives True when the link can take more, and False if it closes first."""
        waiter: asyncio.Future[bool] = self.loop.create_future()
        if self.can_write or self.closed.done():
            waiter.set_result(not self.closed.done())
        else:
            self._waiters.append(waiter)
        return waiter

    def _became_writable(self) -> None:
        self.can_write = True
        self._wake(True)
        if self.events is not None:
            self.events.writable()

    def _became_lost(self, cause: BaseException | None) -> None:
        if self.closed.done():
            return
        self.closed.set_result(None)
        self.can_write = False
        self._wake(False)
        events, self.events = self.events, None
        if events is not None:
            events.lost(cause)

    def _wake(self, can_write: bool) -> None:
        waiters, self._waiters = self._waiters, []
        for waiter in waiters:
            if not waiter.done():
                waiter.set_result(can_write)


class Alarm:
    """One timer for many deadlines. It may ring before any is due, and its owner then sets it again.

    If a program blocks the loop, answers arrive in time but stay unread, and one turn of the loop reads only some. So
    the alarm rings after a turn in which ``read_count`` has not changed, or at the latest when it has waited for as
    long as it was late. ``ring`` gets the time before that wait.
    """

    def __init__(self, ring: Callable[[float], None], read_count: Callable[[], int]) -> None:
        self._loop = asyncio.get_running_loop()
        self._ring, self._read_count = ring, read_count
        self._timer: asyncio.TimerHandle | None = None
        self.at = math.inf

    def set(self, at: float) -> None:
        if at < self.at:
            self.clear()
            self.at = at
            # The owner checks all of its deadlines at each ring, so those that are close together share one.
            self._timer = self._loop.call_at(max(at, self._loop.time() + _RING_SECONDS_MIN), self._rang)

    def clear(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
        self._timer, self.at = None, math.inf

    def _rang(self) -> None:
        self._read_first(self._loop.time())

    def _read_first(self, now: float) -> None:
        # Unlike `call_soon`, a timer runs after the reads of its turn.
        self._timer = self._loop.call_at(now, self._has_read, now, self._read_count())

    def _has_read(self, now: float, count_before: int) -> None:
        if self._read_count() != count_before and self._loop.time() - now < min(now - self.at, _CATCH_UP_SECONDS_MAX):
            self._read_first(now)
        else:
            self._timer, self.at = None, math.inf
            self._ring(now)


def spawn(coroutine: Coroutine[Any, Any, None], is_eager: bool = False) -> asyncio.Task[None]:
    """Starts a task that nobody awaits. The loop alone would let it be collected."""
    task = asyncio.create_task(coroutine, eager_start=is_eager)
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)
    return task


def is_own_cancel(cause: BaseException) -> bool:
    """Whether it cancels the running task. A CancelledError can also come from another task that this one awaits."""
    task = asyncio.current_task()
    return isinstance(cause, asyncio.CancelledError) and task is not None and task.cancelling() > 0


_tasks: set[asyncio.Task[None]] = set()
_RING_SECONDS_MIN = 0.01
_CATCH_UP_SECONDS_MAX = 5
