"""The server's side of one connection.

Requests wait in one queue, and their handlers start in that order, but only while the peer reads its answers. No
request starts while the handler of a message without an answer runs, so each later answer is a receipt for that
message. Frames that cancel or continue a call pass the queue.

A connection that is *ending* starts no handler for a new call, and closes after its answers. One that is *lost*
cannot send, but still handles the messages without an answer that it has taken. Once it has dropped one, it takes
nothing more.
"""

import asyncio
import contextlib
import math
from collections import deque
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Literal

from .call_flows import (
    LINGER_SECONDS,
    MESSAGE_OVERHEAD_BYTES,
    MESSAGES_PER_TURN,
    PATIENCE_SECONDS,
    UNREAD_BYTES_MAX,
    Calls,
    Flow,
    Negotiation,
    PeerError,
    report,
)
from .call_links import Alarm, Link
from .call_requests import Request, Upload
from .wire import WireError


@dataclass(frozen=True, slots=True)
class Service:
    """What all connections of a server share."""

    calls: Calls
    flows: Mapping[tuple[type, int], Flow]
    """By their first request and its version."""
    follow_ups: Mapping[type | None, Flow]
    """A flow for each message that cancels or continues calls. All of its flows have the same ``match``."""
    handlers: Mapping[type, Callable[..., Any]]
    in_flight_max: int
    queue_bytes_max: int
    handler_timeout: float
    on_connect: Callable[..., Any] | None
    on_error: Callable[..., object] | None


class Served:
    """It is also the peer that handlers see."""

    def __init__(self, service: Service, link: Link, has_gap: bool = False) -> None:
        self.address, self.certificate = link.address, link.certificate
        self.closed: asyncio.Future[None] = link.loop.create_future()
        self.has_gap = has_gap
        """Whether the answer to the next request without an id would be taken for a missing one."""
        self._service, self._calls, self._link, self._loop = service, service.calls, link, link.loop
        self._version = service.calls.versions[0]
        self._queue: deque[Request] = deque()
        self._running: dict[Request, None] = {}
        self._open: dict[tuple[str | None, Any], Request] = {}
        self._alone: Request | None = None
        self._in_order: Request | None = None
        self._waiting_bytes = self._unread_bytes = self._pushed_bytes = 0
        self._alarm = Alarm(self._check_times, lambda: link.read_count)
        self._cut_at = self._reset_at = self._blocked_until = math.inf
        self._is_hook_due = service.on_connect is not None
        self._takes_one_way = self._is_reading = True
        self._is_ending = self._is_lost = self._has_dropped = self._has_peer_ended = self._is_advancing = False

    def begin(self) -> None:
        self._link.attach(self)
        # Otherwise the peer's first frame says in which version the hook must send.
        if self._calls.negotiation is None and self._link.is_stream:
            self._queue_hook()
            self._advance()

    def send(self, message: object) -> asyncio.Future[bool]:
        link = self._link
        frame = link.carried(self._calls.answers.encode(message, self._version))
        self._pushed_bytes = 0 if link.can_write else self._pushed_bytes + len(frame) + MESSAGE_OVERHEAD_BYTES
        if self._pushed_bytes > self._service.queue_bytes_max and not self._is_lost:
            self._report(self._overflow("wait for the peer, which reads too slowly"))
            self._cut()
        if not self._is_lost:
            link.write(frame)
            return link.capacity()
        unsent: asyncio.Future[bool] = self._loop.create_future()
        unsent.set_result(False)
        return unsent

    def end(self) -> None:
        self._takes_one_way = False
        self._begin_to_end()
        if self._alone is not None and self._alone.kind == "hook":
            # The requests that have waited for the hook are turned away too.
            waiting, self._queue = self._queue, deque()
            for request in waiting:
                self._waiting_bytes -= request.size
                self._close_call(request)
                self._take(request)
        self._advance()

    async def wait_closed(self) -> None:
        await asyncio.shield(self.closed)

    def stop(self, seconds: float) -> None:
        """The server stops. Calls get this much time, and the messages without an answer all that they need."""
        self._cut_at = min(self._cut_at, self._loop.time() + seconds)
        self._alarm.set(self._cut_at)
        self._begin_to_end()
        self._advance()

    # ------------------------------------------------------------------ receiving

    def received(self, frames: Iterable[bytes]) -> None:
        if self._has_dropped:
            # Its bytes would pile up in the link. An end that follows them is no longer needed.
            self._set_reading(False)
            return
        try:
            for frame in frames:
                if not self._has_dropped:
                    self._receive(frame)
        except ValueError as cause:
            self._report(PeerError("ERR_PEER_FRAME", "the peer sent a bad frame", cause))
            # The frame may have been a request without an id. A stream takes none after it anyway.
            self.has_gap = self.has_gap or not self._link.is_stream
            self._drop()
        self._advance()
        self._link.flush()

    def writable(self) -> None:
        self._advance()

    def ended(self) -> None:
        self._has_peer_ended = True
        self._begin_to_end()
        self._end_uploads()
        self._advance()

    def lost(self, cause: BaseException | None) -> None:
        if cause is not None and not self._is_lost:
            self._report(PeerError("ERR_PEER_LOST", "the connection has failed", cause))
        self._lose()

    def _receive(self, frame: bytes) -> None:
        service, negotiation = self._service, self._calls.negotiation
        size = len(frame) + MESSAGE_OVERHEAD_BYTES
        try:
            message, version = self._calls.requests.decode(frame)
        except WireError as error:
            is_unknown = error.code in ("ERR_WIRE_UNSUPPORTED_VERSION", "ERR_WIRE_UNKNOWN_DISCRIMINATOR")
            if negotiation is None or not is_unknown or any(part.stop > len(frame) for part in negotiation.repeated):
                raise
            self._take_question(negotiation, frame)
            return
        self._version, kind = version, type(message)
        flow = service.flows.get((kind, version))
        if flow is None and kind in service.follow_ups:
            self._follow_up(service.follow_ups[kind], message, size)
        elif negotiation is not None and kind is negotiation.ask:
            self._take_question(negotiation, frame)
        else:
            if self._is_hook_due:
                self._queue_hook()
            request = Request("one-way" if flow is None else "call", message, version, size, self)
            if flow is not None:
                request.flow, request.id = flow, flow.id_of(message)
            self._take(request)

    def _take_question(self, negotiation: Negotiation, frame: bytes) -> None:
        """The answer has the same bytes in all versions. It repeats the version, so that every client can read it."""
        oldest, newest = self._calls.versions[0], self._calls.versions[-1]
        answer = negotiation.answer(**{negotiation.match: negotiation.id}, oldest=oldest, newest=newest)
        reply = bytearray(self._calls.answers.encode(answer, newest))
        for part in negotiation.repeated:
            reply[part] = frame[part]
        request = Request("question", answer, newest, len(reply) + MESSAGE_OVERHEAD_BYTES, self)
        request.reply = self._link.carried(bytes(reply))
        self._take(request)
        try:
            self._version = self._calls.answers.decode(bytes(reply))[1]
        except WireError:
            self._version = newest
        self._queue_hook()

    def _queue_hook(self) -> None:
        if self._is_hook_due and not self._is_ending:
            self._queue.append(Request("hook", None, self._version, 0, self))
        self._is_hook_due = False

    def _take(self, request: Request) -> None:
        flow, is_one_way = request.flow, request.kind == "one-way"
        if is_one_way and type(request.message) not in self._service.handlers:
            self._report(PeerError("ERR_PEER_MESSAGE", f"{request.name} has no handler"))
            self._drop()
        elif self._has_dropped or (is_one_way and not self._takes_one_way):
            self._report(PeerError("ERR_PEER_DROPPED", f"{request.name} came while the connection was closing"))
            self._drop()
        elif not self._link.is_stream and self._is_overflowing():
            self._report(self._overflow(f"of the peer's requests wait, so {request.name} is dropped"))
            self.has_gap = self.has_gap or (flow is not None and flow.match is None)
        else:
            self._queue.append(request)
            self._waiting_bytes += request.size
            if flow is not None and self._is_ending:
                request.verdict = "failed"
            elif flow is not None and (flow.stop is not None or flow.more):
                self._open[flow.match, request.id] = request
                if flow.more:
                    request.upload = Upload(lambda size: self._taken(request, size))

    def _follow_up(self, any_flow: Flow, message: object, size: int) -> None:
        """A frame for a call that is over is ignored, because the call's last answer tells the client."""
        request = self._open.get((any_flow.match, any_flow.id_of(message)))
        if request is None or (flow := request.flow) is None:
            return
        upload, call = request.upload, f"the call of {request.name}"
        if type(message) is flow.stop:
            self._interrupt(request, "cancelled")
            return
        if upload is None or flow.is_end is None or upload.is_complete or type(message) not in flow.more:
            error = PeerError("ERR_PEER_MESSAGE", f"{call} does not expect {type(message).__name__}")
        elif gap := flow.gap_before(message, upload.count):
            error = PeerError("ERR_PEER_DROPPED", f"{call} fails, because {gap}")
        elif not self._can_hold_more(request):
            error = self._overflow(f"of the peer's requests wait, so {call} fails")
        else:
            upload.add(message, size, flow.is_end(message))
            self._count_upload(request, size)
            if upload.unread_bytes > UNREAD_BYTES_MAX and request.due_at == math.inf and request in self._running:
                self._start_clock(request)
            return
        self._report(error)
        self._interrupt(request, "failed")

    def _can_hold_more(self, request: Request) -> bool:
        """A pause for a call that waits would also hold up the uploads that it waits for."""
        if not self._link.is_stream:
            return not self._is_overflowing()
        if request in self._running or self._waiting_bytes <= self._service.queue_bytes_max / 2:
            return True
        return not any(one.upload and not one.upload.is_complete and not one.is_over for one in self._running)

    def _is_overflowing(self) -> bool:
        return self._waiting_bytes + self._unread_bytes > self._service.queue_bytes_max

    def _count_upload(self, request: Request, size: int) -> None:
        if request in self._running:
            self._unread_bytes += size
        else:
            self._waiting_bytes += size

    def _taken(self, request: Request, size: int) -> None:
        self._count_upload(request, -size)
        if request.due_at < math.inf:
            self._start_clock(request)
        if not self._is_reading:
            self._advance()

    # ------------------------------------------------------------------ handlers

    def _advance(self) -> None:
        # A handler runs until its first wait within this loop, and can call back.
        if self._is_advancing or self.closed.done():
            return
        self._is_advancing = True
        while self._queue and self._alone is None and (self._link.can_write or self._is_lost) and self._start_next():
            pass
        self._is_advancing = False
        if self._is_ending:
            self._move_toward_end()
        has_capacity = self._waiting_bytes <= self._service.queue_bytes_max and self._unread_bytes <= UNREAD_BYTES_MAX
        if has_capacity != self._is_reading and not self._has_dropped:
            self._set_reading(has_capacity)
        if has_capacity or not self._misses_cancels():
            self._blocked_until = math.inf
        elif self._blocked_until == math.inf:
            self._blocked_until = self._loop.time() + PATIENCE_SECONDS
            self._alarm.set(self._blocked_until)

    def _misses_cancels(self) -> bool:
        """Whether the input pauses until a quiet call ends, although the cancel that would end it may be unread."""
        service, running = self._service, self._running
        is_paused = self._link.is_stream and self._waiting_bytes > service.queue_bytes_max
        if not is_paused or len(running) < service.in_flight_max:
            return False
        are_quiet = all(one.flow and one.flow.is_quiet for one in running)
        return are_quiet and any(one.flow and one.flow.stop for one in running)

    def _set_reading(self, is_reading: bool) -> None:
        if self._link.is_stream and not self._is_lost:
            self._is_reading = is_reading
            self._link.set_reading(is_reading)

    def _start_next(self) -> bool:
        request = self._queue[0]
        flow = request.flow
        is_in_order = flow is not None and flow.match is None
        is_dropped = is_in_order and self.has_gap
        needs_handler = request.verdict is None and request.kind != "question" and not is_dropped
        if is_in_order and self._in_order is not None:
            return False
        if needs_handler and len(self._running) >= self._service.in_flight_max and not self._is_lost:
            return False
        self._queue.popleft()
        self._waiting_bytes -= request.size
        self._blocked_until = math.inf
        if needs_handler:
            self._start(request)
        elif is_dropped:
            self._close_call(request)
            problem = f"{request.name} has no id, and its answer would be taken for an earlier one that is missing"
            self._report(PeerError("ERR_PEER_DROPPED", problem))
        elif flow is not None:
            self._send_verdict(request, flow)
        elif not self._is_lost:
            self._link.write(request.reply)
        return True

    def _start(self, request: Request) -> None:
        if request.upload is not None:
            self._waiting_bytes -= request.upload.unread_bytes
            self._unread_bytes += request.upload.unread_bytes
        self._running[request] = None
        if request.flow is None:
            self._alone = request
        elif request.flow.match is None:
            self._in_order = request
        task = asyncio.Task(self._run(request), loop=self._loop, eager_start=True)
        if task.done():
            return
        request.task = task
        if request.verdict is not None:
            task.cancel()
        if request.answer_count == 0:
            self._start_clock(request)

    def _start_clock(self, request: Request) -> None:
        """A quiet call has a time limit only for stopping, and while its unread requests pause the connection."""
        is_pausing = request.upload is not None and request.upload.unread_bytes > UNREAD_BYTES_MAX
        is_limited = request.flow is None or not request.flow.is_quiet or is_pausing
        if request.is_over or (is_limited and not request.is_sending):
            request.due_at = self._loop.time() + self._service.handler_timeout
            self._alarm.set(request.due_at)
        else:
            request.due_at = math.inf

    async def _run(self, request: Request) -> None:
        flow, service, task = request.flow, self._service, asyncio.current_task()
        try:
            if service.on_connect is not None and request.kind == "hook":
                await service.on_connect(request)
                return
            handler = service.handlers[type(request.message)]
            if request.upload is None:
                result = handler(request.message, request)
            else:
                result = handler(request.message, request.upload, request)
            if flow is None:
                await result
            elif flow.is_last is None:
                self._answer(request, flow, await result)
            else:
                await self._answer_all(request, flow, result)
        except KeyboardInterrupt, SystemExit:
            raise
        except BaseException as cause:
            if asyncio.current_task(self._loop) is not task:
                # The handler has not failed: Python closes the coroutine of a task that will never run again.
                raise
            if request.verdict is None or not isinstance(cause, asyncio.CancelledError | ConnectionAbortedError):
                self._fail(request, cause)
        finally:
            self._finish(request)

    async def _answer_all(self, request: Request, flow: Flow, generator: Any) -> None:
        async with contextlib.aclosing(generator):
            async for answer in generator:
                if request.verdict is not None:
                    return
                if request.is_over:
                    raise TypeError("it has yielded an answer after the one that ends its flow")
                self._answer(request, flow, answer)
                if request.is_over:
                    # The generator runs to its end, because closing it would roll back an open transaction.
                    self._start_clock(request)
                    continue
                if not self._link.can_write:
                    # The time limit is for the handler, and not for a peer that reads slowly.
                    request.is_sending, request.due_at = True, math.inf
                    await self._link.capacity()
                    request.is_sending = False
                self._start_clock(request)
                if request.answer_count % MESSAGES_PER_TURN == 0:
                    await asyncio.sleep(0)
        if not request.is_over:
            raise TypeError("it has ended without the answer that ends its flow")

    def _answer(self, request: Request, flow: Flow, given: object) -> None:
        if request.is_over:
            return
        if type(given) not in flow.answers:
            raise TypeError(
                f"its result is {given!r}, it must be {' or '.join(sorted(one.__name__ for one in flow.answers))}"
            )
        answer, link = flow.filled(given, request.id, request.answer_count), self._link
        link.write(link.carried(self._calls.answers.encode(answer, request.version)))
        request.answer_count += 1
        if flow.is_last is None or flow.is_last(answer):
            self._close_call(request)

    def _fail(self, request: Request, cause: BaseException) -> None:
        what = request.name if request.kind == "hook" else f"the handler of {request.name}"
        is_too_new = isinstance(cause, WireError) and cause.code == "ERR_WIRE_NOT_IN_VERSION"
        self._report(PeerError("ERR_PEER_HANDLER", f"{what} failed{_ANSWER_TOO_NEW if is_too_new else ''}", cause))
        if request.kind == "hook" and request is self._alone:
            self.end()
        elif request.flow is not None and not request.is_over:
            request.verdict = "failed"
            self._send_verdict(request, request.flow)

    def _interrupt(self, request: Request, verdict: Literal["cancelled", "failed"]) -> None:
        """Ends a call before its handler does. One that waits is answered at its turn, to keep the order."""
        if request.is_over or request.verdict is not None or request.flow is None:
            return
        request.verdict = verdict
        if request not in self._running:
            self._close_call(request)
            return
        if request.task is not None:
            request.task.cancel()
        self._send_verdict(request, request.flow)
        self._start_clock(request)
        if request.flow.is_quiet:
            self._finish(request)

    def _send_verdict(self, request: Request, flow: Flow) -> None:
        self._close_call(request)
        is_stopped = request.verdict == "cancelled" and request.version in flow.stop_versions
        if self._is_lost:
            return
        if is_stopped or request.version in flow.failure_versions:
            answer = flow.own(flow.stopped if is_stopped else flow.failure, request.id)
            self._link.write(self._link.carried(self._calls.answers.encode(answer, request.version)))
            return
        # Only the end of the connection can tell the caller. The peer of a ROUTER would not notice it.
        self.has_gap = self.has_gap or flow.match is None
        if self._link.is_stream:
            self.stop(self._service.handler_timeout)

    def _close_call(self, request: Request) -> None:
        """Later frames no longer reach the call, and its unread requests are discarded."""
        request.is_over = True
        if request.flow is not None and self._open.get(key := (request.flow.match, request.id)) is request:
            del self._open[key]
        if request.upload is not None:
            self._count_upload(request, -request.upload.unread_bytes)
            request.upload.discard()

    def _finish(self, request: Request) -> None:
        """The handler gives its place up."""
        if self._running.pop(request, False) is False:
            return
        request.task = None
        if request is self._alone:
            self._alone = None
        if request is self._in_order:
            self._in_order = None
        self._advance()

    def _check_times(self, now: float) -> None:
        for request in [request for request in self._running if request.due_at <= now]:
            task = "to stop" if request.is_over else "for one message"
            self._fail(request, TimeoutError(f"it took more than {self._service.handler_timeout} s {task}"))
            self._abandon(request)
        if self._cut_at <= now:
            self._cut_at = math.inf
            if not self._is_lost and any(request.flow for request in (*self._running, *self._queue)):
                self._report(
                    PeerError("ERR_PEER_STALLED", "the connection closes, and its calls have run out of time")
                )
            self._cut()
        if self._blocked_until <= now:
            self._report(self._overflow("wait behind quiet calls, whose cancels cannot be read"))
            self._cut()
        if self._reset_at <= now:
            self._cut()
        own_times = (self._cut_at, self._reset_at, self._blocked_until)
        self._alarm.set(min([*own_times, *(request.due_at for request in self._running)]))

    def _abandon(self, request: Request) -> None:
        """Frees the place of a handler that may never stop."""
        request.verdict = request.verdict or "failed"
        if request.task is not None:
            request.task.cancel()
        self._finish(request)

    # ------------------------------------------------------------------ ending

    def _begin_to_end(self) -> None:
        """A quiet call would never end by itself."""
        if not self._is_ending:
            self._is_ending = True
            self._end_calls(lambda request: request.flow is not None and request.flow.is_quiet)

    def _end_uploads(self) -> None:
        self._end_calls(lambda request: request.upload is not None and not request.upload.is_complete)

    def _end_calls(self, is_affected: Callable[[Request], bool]) -> None:
        for request in [request for request in (*self._running, *self._queue) if is_affected(request)]:
            self._interrupt(request, "failed")

    def _drop(self) -> None:
        """A message has got no handler. A DEALER takes no answer for a receipt, so a ROUTER can go on."""
        if self._link.is_stream:
            self._has_dropped = True
            self._begin_to_end()
            self._end_uploads()

    def _move_toward_end(self) -> None:
        link = self._link
        if self._queue or self._running:
            self._reset_at = math.inf
        elif self._is_lost:
            if link.closed.done() and not self.closed.done():
                self._alarm.clear()
                self.closed.set_result(None)
        elif link.drain():
            # Without the question of calls.versions, a client takes an orderly end for a receipt.
            is_receipt = link.is_stream and bool(self._calls.one_way) and self._calls.negotiation is None
            if not is_receipt or (self._has_peer_ended and not self._has_dropped):
                self._is_lost = True
                link.close()
            else:
                self._reset_at = min(self._reset_at, self._loop.time() + LINGER_SECONDS)
                self._alarm.set(self._reset_at)

    def _cut(self) -> None:
        """Gives the connection up with its calls."""
        self._cut_at = self._reset_at = math.inf
        was_lost = self._is_lost
        self._lose()
        if not was_lost:
            self._link.reset()
        for request in [request for request in self._running if request.flow is not None]:
            self._abandon(request)

    def _lose(self) -> None:
        self._is_lost = self._is_ending = True
        self._takes_one_way = False
        self.has_gap = self.has_gap or any(one.flow and not one.flow.match for one in (*self._running, *self._queue))
        self._end_calls(lambda request: True)
        self._advance()

    def _overflow(self, what: str) -> PeerError:
        return PeerError(
            "ERR_PEER_OVERFLOW", f"more than {self._service.queue_bytes_max} bytes {what} (queue_bytes_max)"
        )

    def _report(self, error: PeerError) -> None:
        report(error, self._service.on_error, self.address)


_ANSWER_TOO_NEW = (
    ", because the caller's version cannot carry its answer. Give a new field ignorable: true and a new enum value"
    " olderAs, or check context.version"
)
