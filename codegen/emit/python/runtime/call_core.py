"""The rules of a client's calls on its connections.

A call is *waiting* until it has an id and the connection has capacity. Then it is *sent*. A sent call that times
out or is cancelled is *abandoned*: it keeps its place and its id until its last answer, so that this cannot reach
another call. If that answer does not come either, the call is *lost*, and keeps only its id. A call is *refused*
when an older server behind a DEALER has said that it lacks the call's version. Only such a call is sent a second
time.

Arrivals take effect in their order. A future wakes its task only later, so a message for ``on_message`` that
follows an answer waits in the inbox for the next turn of the loop, with everything behind it.
"""

import asyncio
import contextlib
import math
from collections import deque
from collections.abc import AsyncGenerator, AsyncIterable, Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from .call_flows import (
    MESSAGE_OVERHEAD_BYTES,
    MESSAGES_PER_TURN,
    QUEUE_BYTES_MAX,
    UNREAD_BYTES_MAX,
    CallError,
    CallErrorCode,
    Calls,
    Flow,
    Negotiation,
    PeerError,
)
from .call_links import Alarm, Link, is_own_cancel, spawn
from .call_states import Call, CallIds, State, StreamCall, WaitingCalls
from .call_versions import VersionChoice
from .wire import WireError


@dataclass(frozen=True, slots=True)
class Settings:
    versions: Sequence[int]
    timeout: float
    in_flight_max: int
    waiting_max: int
    reconnects: bool
    sets_up: bool
    unpack: Callable[[Any], Sequence[Any]] | None


@dataclass(frozen=True, slots=True)
class Failure:
    code: CallErrorCode
    reason: str
    cause: BaseException | None = None


class CoreEvents(Protocol):
    def unclaimed(self, message: object) -> None: ...

    def report(self, error: PeerError) -> None: ...

    def doubt(self, error: PeerError) -> None:
        """A message of ``send`` may not have been handled."""

    def set_up(self, connection: int) -> None:
        """Starts the program's hook. Other calls wait until ``set_up_ended``."""

    def released(self, link: Link | None, failure: Failure, unconfirmed: int) -> None:
        """No answer has shown the arrival of the last ``unconfirmed`` messages of ``send``."""


class ClientCore:
    def __init__(self, calls: Calls, settings: Settings, events: CoreEvents) -> None:
        self.loop = asyncio.get_running_loop()
        self.choice = VersionChoice(calls, settings.versions)
        self.end: Failure | None = None
        self.last_loss: str | None = None
        self.is_set_up = False
        self.has_answers = False
        """Whether the server has sent anything since the hook, which shows that the connection is healthy."""
        self._calls, self._settings, self._events = calls, settings, events
        flows = [flow for flow in calls.flows if any(version in flow.versions for version in settings.versions)]
        self.flows = {flow.method: flow for flow in flows}
        # Flows that share an answer have the same `match`, so any of them finds the id.
        self._by_answer = {kind: flow for flow in flows for kind in (*flow.answers, flow.failure, flow.stopped)}
        self._link: Link | None = None
        self._connection = self._started = self._started_before_question = 0
        self._all: dict[Call, None] = {}
        self._counts: dict[State, int] = dict.fromkeys(("waiting", "sent", "refused", "abandoned", "lost", "over"), 0)
        self._ids, self._waiting = CallIds(flows), WaitingCalls()
        self._alarm = Alarm(self._check_times, lambda: 0 if self._link is None else self._link.read_count)
        self._ask_at = math.inf
        self._inbox: deque[tuple[Any, int, int] | Failure] = deque()
        self._is_delivering = self._is_program_behind = self._is_set_up_due = False
        self._is_paused = self._has_pause_failed_call = False
        self._sent_bytes = self._unread_bytes = self._one_way_sent = self._one_way_arrived = 0
        # Whether a message of `send` had an id that a call can have, so that a refusal may be meant for either.
        self._are_ids_shared = False
        # A cancel or a further request needs no answer, so its refusal can come when another call has the id.
        self._follow_up_ids: set[Any] = set()

    def connected(self, link: Link) -> None:
        self._link = link
        self.is_set_up, self._is_set_up_due = not self._settings.sets_up, self._settings.sets_up
        self.has_answers, self.choice.open_questions = False, 0
        link.attach(self)
        if self._calls.negotiation is not None:
            self._ask()
        self.writable()

    def set_up_ended(self, connection: int, failure: Failure | None) -> None:
        if connection != self._connection:
            return
        if failure is None:
            self.is_set_up = True
            self.writable()
        else:
            self._disconnect(failure)

    def start(self, call: Call) -> None:
        """Raises an error, or takes the call. Afterwards the program is free to change the message's fields."""
        if call.connection is not None and call.connection != self._connection:
            raise call.error("ERR_DISCONNECTED", "the connection of this on_connect has ended")
        waiting = self._counts["waiting"]
        if waiting >= self._settings.waiting_max and call.connection is None:
            raise call.error("ERR_OVERLOADED", f"{waiting} calls wait already (waiting_max)")
        if not call.chooses_id and call.flow is not None and call.flow.match is not None:
            self._copy_request(call)
        call.number = self._started = self._started + 1
        call.due_at = self.loop.time() + call.timeout
        self._alarm.set(call.due_at)
        self._all[call] = None
        self._counts["waiting"] += 1
        if waiting == 0 and self.is_set_up and self._has_capacity(call) and self._ids.find_free(call):
            self._send(call)
        if call.state != "waiting":
            return
        self._waiting.add(call)
        try:
            self._copy_request(call)
        except ValueError as error:
            self._reject(call, error)
        self.writable()

    def abort(self, call: Call) -> None:
        if call.is_awaited:
            self._reject(call, call.error("ERR_ABORTED", "it was cancelled"))
            self.writable()

    def taken(self, call: Call, size: int) -> None:
        """The program has taken answers."""
        if call.state == "sent":
            self._count_unread(call, -size)
            call.due_at = self.loop.time() + call.timeout

    def close(self) -> None:
        failure = Failure("ERR_CLOSED", "the client was closed")
        # These messages have arrived, and waited only for the program that now closes.
        while self._inbox and not self._is_delivering:
            self._resume()
        if self.end is not None:
            return
        self.end = failure
        # The server could take the end of a stream for that of a client which still reads.
        for call in list(self._all):
            if call.state == "sent":
                self._reject(call, call.error(failure.code, failure.reason))
        self._disconnect(failure)

    def received(self, frames: Iterable[bytes]) -> None:
        inbox, decode, unpack = self._inbox, self._calls.answers.decode, self._settings.unpack
        try:
            for frame in frames:
                message, version = decode(frame)
                if unpack is None:
                    inbox.append((message, version, len(frame) + MESSAGE_OVERHEAD_BYTES))
                elif items := unpack(message):
                    inbox += ((item, version, len(frame) // len(items) + MESSAGE_OVERHEAD_BYTES) for item in items)
        except Exception as cause:
            self._lose(Failure("ERR_DISCONNECTED", "the server sent a bad frame", cause))
            self._events.report(PeerError("ERR_PEER_FRAME", "the server sent a bad frame", cause))
        else:
            self.has_answers = self.has_answers or (self.is_set_up and bool(inbox))
            self._deliver()

    def writable(self) -> None:
        """Sends the calls that can leave now."""
        if self._is_set_up_due and not self.choice.is_asking:
            self._is_set_up_due = False
            self._events.set_up(self._connection)
        while self._counts["waiting"]:
            call = self._waiting.oldest_ready(self._ids, self.is_set_up)
            if call is None or not self._has_capacity(call):
                break
            if call.flow is not None and call.due_at <= self.loop.time():
                # The alarm is late. It fails this call as not applied, and then sends the others.
                break
            self._send(call)

    def ended(self) -> None:
        self.lost(None)

    def lost(self, cause: BaseException | None) -> None:
        reason = "the connection has ended" if cause is None else f"the connection has failed: {cause!r}"
        self._lose(Failure("ERR_DISCONNECTED", reason, cause))

    # ------------------------------------------------------------------ sending

    def _copy_request(self, call: Call) -> None:
        """The copy also has the decoder's spelling of the id, which differs for a UUID in capitals."""
        flow, codec, negotiation = call.flow, self._calls.requests, self._calls.negotiation
        if flow is not None and flow.match is not None and flow.ids is not None and call.chooses_id:
            setattr(call.message, flow.match, flow.ids.at(0))
        call.message, _ = codec.decode(codec.encode(call.message, self.choice.newest_for(call)))
        call.id = None if flow is None else flow.id_of(call.message)
        if negotiation is not None and getattr(call.message, negotiation.match, None) == negotiation.id:
            raise ValueError(f"the {negotiation.match} {negotiation.id} is reserved for {negotiation.ask.__name__}")

    def _has_capacity(self, call: Call) -> bool:
        link = self._link
        if link is None or not link.can_write or link.events is None or self.choice.is_asking:
            return False
        # A request must not take a message for its answer that had arrived before it left.
        return call.flow is None or not (self._inbox or self._is_delivering or self._is_full())

    def _is_full(self) -> bool:
        in_flight = self._counts["sent"] + self._counts["abandoned"]
        return in_flight >= self._settings.in_flight_max or self._sent_bytes >= _IN_FLIGHT_BYTES_MAX

    def _send(self, call: Call) -> None:
        flow, link, negotiation = call.flow, self._link, self._calls.negotiation
        assert link is not None
        if call.future.cancelled():
            self._forget(call)
            return
        if call.chooses_id and flow is not None and flow.match is not None:
            setattr(call.message, flow.match, call.id)
        try:
            frame = link.carried(self.choice.encode(call))
        except (CallError, WireError) as error:
            # The server behind a DEALER may have been upgraded since it has answered.
            is_outdated = (
                negotiation is not None and not link.is_stream and call.number > self._started_before_question
            )
            if is_outdated and isinstance(error, CallError):
                self._ask()
            else:
                self._reject(call, error)
            return
        link.write(frame)
        if flow is None:
            self._forget(call)
            self._one_way_sent += 1
            self._are_ids_shared |= negotiation is not None and bool(getattr(call.message, negotiation.match, None))
            call.resolve(None)
            return
        self._move(call, "sent")
        self._ids.reserve(flow, call)
        call.size = len(frame) + MESSAGE_OVERHEAD_BYTES
        self._sent_bytes += call.size
        call.version, call.one_way_before = self.choice.version or 0, self._one_way_sent
        if call.source is not None:
            self._note_follow_up(call)
            call.uploader = spawn(self._upload(call, flow, link, call.source))
        elif self._counts["sent"] == 1:
            # A lone call has no others to wait for.
            link.flush()

    async def _upload(self, call: Call, flow: Flow, link: Link, source: Iterable[Any] | AsyncIterable[Any]) -> None:
        assert flow.is_end is not None
        try:
            async with contextlib.aclosing(_numbered(source)) as messages:
                async for position, given in messages:
                    if call.state != "sent":
                        return
                    if type(given) not in flow.more:
                        expected = " or ".join(sorted(kind.__name__ for kind in flow.more))
                        raise TypeError(f"a request of {flow.method}() is {given!r}, it must be {expected}")
                    message = flow.filled(given, call.id, position)
                    link.write(link.carried(self._calls.requests.encode(message, call.version)))
                    call.due_at = self.loop.time() + call.timeout
                    if flow.is_end(message):
                        call.source = call.uploader = None
                        return
                    if not link.can_write:
                        await link.capacity()
                    elif position % MESSAGES_PER_TURN == MESSAGES_PER_TURN - 1:
                        await asyncio.sleep(0)
            raise ValueError(f"the requests of {flow.method}() have ended without the message that ends them")
        except (Exception, asyncio.CancelledError) as cause:
            if is_own_cancel(cause):
                raise
            call.uploader = None
            if call.state == "sent":
                aborted = call.error("ERR_ABORTED", "its requests were cancelled", cause)
                self._reject(call, cause if isinstance(cause, Exception) else aborted)

    # ------------------------------------------------------------------ receiving

    def _lose(self, failure: Failure) -> None:
        """Earlier messages are still delivered."""
        if self._link is not None:
            self._link.events = None
            self._inbox.append(failure)
            self._deliver()

    def _deliver(self) -> None:
        if self._is_delivering:
            return
        self._is_delivering = True
        inbox = self._inbox
        while inbox:
            arrival = inbox[0]
            call = None if isinstance(arrival, Failure) else self._call_answered_by(arrival[0])
            if call is None and self._is_program_behind:
                self.loop.call_soon(self._resume)
                break
            inbox.popleft()
            if isinstance(arrival, Failure):
                self._disconnect(arrival, self.choice.hint_at_silence)
            elif call is not None:
                self._answer(call, arrival[0], arrival[2])
            elif (negotiation := self._calls.negotiation) is not None and type(arrival[0]) is negotiation.answer:
                self._take_versions(negotiation, arrival[0], arrival[1])
            else:
                self._pass_on(arrival[0])
        self._is_delivering = False
        self.writable()

    def _resume(self) -> None:
        self._is_program_behind = False
        self._deliver()

    def _call_answered_by(self, message: object) -> Call | None:
        kind = type(message)
        flow = self._by_answer.get(kind)
        call = None if flow is None else self._ids.by_match[flow.match].get(flow.id_of(message))
        if call is None or (own := call.flow) is None:
            return None
        return call if kind in own.answers or kind is own.failure or kind is own.stopped else None

    def _answer(self, call: Call, message: object, size: int) -> None:
        flow, link, kind = call.flow, self._link, type(message)
        assert flow is not None and link is not None
        # A stream keeps its order, so an answer shows that all messages before its request have arrived.
        if link.is_stream and call.one_way_before > self._one_way_arrived:
            self._one_way_arrived = call.one_way_before
        is_answer = kind in flow.answers
        is_last = not is_answer or flow.is_last is None or flow.is_last(message)
        if call.state == "sent":
            self._is_program_behind = True
            if not is_answer:
                code: CallErrorCode = "ERR_HANDLER_FAILED" if kind is flow.failure else "ERR_ABORTED"
                call.reject(call.error(code, f"the server has sent {kind.__name__}"))
            elif flow.counter is not None and (gap := flow.gap_before(message, call.answer_count)):
                self._reject(call, call.error("ERR_INVALID_RESULT", gap), is_running=not is_last)
            elif is_last:
                call.resolve(message)
            else:
                assert isinstance(call, StreamCall)
                self._offer(call, message, size)
        if is_last:
            self._forget(call)

    def _offer(self, call: StreamCall, message: object, size: int) -> None:
        # A stream has paused long before this limit. The newest answer is not counted, so a single long one passes.
        if call.unread_bytes > QUEUE_BYTES_MAX and not self._is_paused:
            reason = f"{QUEUE_BYTES_MAX} bytes of its answers are unread, and this connection cannot pause"
            self._reject(call, call.error("ERR_OVERLOADED", reason))
            return
        call.answer_count += 1
        self._count_unread(call, size)
        call.offer(message, size)

    def _count_unread(self, call: Call, size: int) -> None:
        call.unread_bytes += size
        self._unread_bytes += size
        is_full = self._unread_bytes > UNREAD_BYTES_MAX
        if is_full != self._is_paused and self._link is not None and self._link.is_stream:
            self._link.set_reading(not is_full)
            self._is_paused, self._has_pause_failed_call = is_full, False

    def _pass_on(self, message: object) -> None:
        self._events.unclaimed(message)
        flow = self._by_answer.get(type(message))
        if flow is not None and flow.match is None and self._link is not None:
            reason = (
                f"{type(message).__name__} answers no call. It has no id, so earlier calls may have wrong answers"
            )
            self._disconnect(Failure("ERR_DISCONNECTED", reason))
            self._events.report(PeerError("ERR_PEER_MESSAGE", reason))

    # ------------------------------------------------------------------ versions

    def _ask(self) -> None:
        link, negotiation = self._link, self._calls.negotiation
        assert link is not None and negotiation is not None
        self.choice.begin_to_ask()
        self._started_before_question = self._started
        if link.can_write:
            link.write(link.carried(self.choice.question(negotiation)))
        # A DEALER may lose the question.
        self._ask_at = math.inf if link.is_stream else self.loop.time() + _ASK_AGAIN_SECONDS
        self._alarm.set(self._ask_at)

    def _take_versions(self, negotiation: Negotiation, message: object, version: int) -> None:
        """The server names its versions, in answer to the question or to a frame that it does not know."""
        id = getattr(message, negotiation.match)
        self.choice.note(message)
        if id == negotiation.id:
            self.choice.answered()
            self._ask_at = math.inf
        else:
            if self.choice.refused(version):
                self._ask()
            call = self._ids.by_match.get(negotiation.match, {}).get(id)
            if call is not None and call.version == version:
                self._refused(call)
            if self._are_ids_shared or (call is None and self._one_way_sent > 0):
                problem = self.choice.explain(
                    f"the server does not know a message that was sent in version {version}"
                )
                self._events.doubt(PeerError("ERR_PEER_DROPPED", problem))
        if self._counts["refused"] and not self.choice.is_asking:
            self._repeat_refused()

    def _note_follow_up(self, call: Call) -> None:
        if self._calls.negotiation is not None and len(self._follow_up_ids) < _FOLLOW_UP_IDS_MAX:
            self._follow_up_ids.add(call.id)

    def _refused(self, call: Call) -> None:
        assert self._link is not None
        reason = self.choice.explain(f"the server does not know the request in version {call.version}")
        if self._are_ids_shared or call.id in self._follow_up_ids or len(self._follow_up_ids) == _FOLLOW_UP_IDS_MAX:
            # The refused frame may be another one with this id, so the handler may have run.
            if call.state == "sent":
                self._reject(call, call.error("ERR_UNSUPPORTED", reason))
        elif call.state != "sent":
            self._forget(call)
        else:
            self._move(call, "refused")
            if call.is_repeated or self._link.is_stream or self.choice.server_has(call.version):
                self._reject(call, call.error("ERR_UNSUPPORTED", reason))

    def _repeat_refused(self) -> None:
        """The refused calls get their old places among the waiting ones."""
        for call in self._all:
            if call.state == "refused":
                self._move(call, "waiting")
                call.is_repeated = True
            if call.state == "waiting":
                self._waiting.discard(call)
                self._waiting.add(call)

    # ------------------------------------------------------------------ time limits

    def _check_times(self, now: float) -> None:
        starved = {call.flow: call for call in self._all if call.state == "waiting" and call.due_at <= now}
        for call in [call for call in self._all if call.due_at <= now]:
            if call.state == "abandoned":
                self._move(call, "lost")
                call.due_at = math.inf
            elif call.is_awaited:
                self._time_out(call, now)
        if self._ask_at <= now:
            self._ask()
        if self._counts["lost"] > _LOST_CALLS_MAX:
            self._stall(f"the answers to {self._counts['lost']} calls never came")
        elif any(self._is_blocked(call, now) for call in starved.values()):
            self._stall("calls that were given up never got their last answers, and block the others")
        self.writable()
        self._alarm.set(min([self._ask_at, *(call.due_at for call in self._all)]))

    def _time_out(self, call: Call, now: float) -> None:
        if call.unread_bytes == 0 and not (call.is_quiet and call.state == "sent"):
            self._has_pause_failed_call = self._is_paused
            self._reject(call, call.error("ERR_TIMEOUT", f"{call.timeout} s have passed{self._why_late(call)}"))
        elif self._has_pause_failed_call and call.unread_bytes == max(other.unread_bytes for other in self._all):
            # A program that has dropped the answers would otherwise block the connection for ever.
            reason = f"none of its answers was taken for {call.timeout} s, and they have held up other calls"
            self._reject(call, call.error("ERR_TIMEOUT", reason))
        else:
            # The time limit is for the server, and not for a slow loop of the program.
            call.due_at = now + call.timeout

    def _why_late(self, call: Call) -> str:
        if self._link is None:
            return f", and there is no connection: {self.last_loss or 'the first one is not ready'}"
        if self._is_paused:
            return ", and the connection waits for a loop over the answers of another call"
        if call.state == "sent":
            return "" if self._link.is_stream else self.choice.hint_at_silence
        if self.choice.is_asking:
            return ", and no server has named its versions"
        if not self.is_set_up and call.connection is None:
            return ", and on_connect is not over"
        return ", and earlier calls still wait for their last answers" if self._link.can_write else ""

    def _is_blocked(self, call: Call, now: float) -> bool:
        """Whether only a new connection can give a call of this flow an id and a place."""
        if call.flow is None:
            return False
        if not self._ids.find_free(call):
            held = self._ids.by_match[call.flow.match]
            holders = list(held.values()) if call.chooses_id else [held[call.id]]
        elif self._is_full():
            holders = [other for other in self._all if other.state in ("sent", "abandoned")]
        else:
            return False
        others = [other for other in holders if other.given_up_at + self._settings.timeout > now]
        # A server that is only busy would lose the unconfirmed messages with the connection.
        is_free = self._one_way_sent == self._one_way_arrived or any(one.state == "abandoned" for one in holders)
        return is_free and len(others) < len(holders) and all(other.is_quiet for other in others)

    # ------------------------------------------------------------------ giving up

    def _reject(self, call: Call, error: Exception, is_running: bool = True) -> None:
        call.reject(error)
        flow, link = call.flow, self._link
        if call.state != "sent" or not is_running or flow is None or link is None:
            self._forget(call)
            return
        self._move(call, "abandoned")
        call.given_up_at = self.loop.time()
        call.due_at = call.given_up_at + self._settings.timeout
        self._alarm.set(call.due_at)
        if call.version in flow.stop_versions:
            self._note_follow_up(call)
            link.write(link.carried(self._calls.requests.encode(flow.own(flow.stop, call.id), call.version)))
        elif flow.match is None and call.source is not None and self.end is None:
            # The server would wait for the rest, and could answer no later call before that.
            self._stall(f"a call of {flow.method}() was left before the end of its requests; always end them")
        elif flow.is_stream:
            # Its handler goes on, and keeps its place in the server.
            call.due_at = math.inf

    def _stall(self, reason: str) -> None:
        self._disconnect(Failure("ERR_DISCONNECTED", reason))
        self._events.report(PeerError("ERR_PEER_STALLED", reason))

    def _disconnect(self, failure: Failure, hint: str = "") -> None:
        link, self._link = self._link, None
        if not self._settings.reconnects:
            self.end = self.end or failure
        self._connection += 1
        self.last_loss, self._ask_at = failure.reason, math.inf
        for call in list(self._all):
            # A client that reconnects keeps its unsent calls for the next connection.
            if call.state == "waiting" and self.end is None and call.connection is None:
                continue
            if call.is_awaited:
                reason = failure.reason + (hint if call.state == "sent" else "")
                call.reject(call.error(failure.code, reason, failure.cause))
            self._forget(call)
        if self.end is not None:
            self._alarm.clear()
        unconfirmed, self._one_way_arrived = self._one_way_sent - self._one_way_arrived, self._one_way_sent
        self._are_ids_shared = self._is_paused = self._has_pause_failed_call = self._is_set_up_due = False
        self._inbox.clear()
        self._follow_up_ids.clear()
        if link is not None:
            link.events = None
        self._events.released(link, failure, unconfirmed)

    def _move(self, call: Call, state: State) -> None:
        """Gives up what the new state does not hold."""
        old, call.state = call.state, state
        self._counts[old] -= 1
        self._counts[state] += 1
        if old == "waiting":
            self._waiting.discard(call)
            return
        if call.unread_bytes:
            self._count_unread(call, -call.unread_bytes)
        if call.uploader is not None:
            call.uploader.cancel()
            call.uploader = None
        if state != "abandoned":
            self._sent_bytes -= call.size
            call.size = 0
        if state in ("waiting", "over") and call.flow is not None:
            del self._ids.by_match[call.flow.match][call.id]

    def _forget(self, call: Call) -> None:
        if call.state != "over":
            self._move(call, "over")
            del self._all[call]


async def _numbered(source: Iterable[Any] | AsyncIterable[Any]) -> AsyncGenerator[tuple[int, Any]]:
    """Closes the program's generator when the call needs no more of it, so that its ``finally`` runs."""
    iterator: Any = aiter(source) if isinstance(source, AsyncIterable) else iter(source)
    try:
        if isinstance(source, AsyncIterable):
            position = 0
            async for message in iterator:
                yield position, message
                position += 1
        else:
            for pair in enumerate(iterator):
                yield pair
    finally:
        if isinstance(iterator, AsyncGenerator):
            await iterator.aclose()


_IN_FLIGHT_BYTES_MAX = QUEUE_BYTES_MAX // 2
_LOST_CALLS_MAX = 10_000
_FOLLOW_UP_IDS_MAX = 10_000
_ASK_AGAIN_SECONDS = 1.0
