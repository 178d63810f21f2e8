"""A client's calls, from their start to their last answer."""

import asyncio
import math
from collections import OrderedDict, deque
from collections.abc import AsyncIterable, Iterable
from typing import Any, Literal, override

from .call_flows import CallError, CallErrorCode, Flow

type State = Literal["waiting", "sent", "refused", "abandoned", "lost", "over"]


class Call:
    """A call with one answer, or without a flow a message that has none. The defaults save time at each start."""

    state: State = "waiting"
    id: Any = None
    version = 0
    number = 0
    size = 0
    """The bytes that its request counts while it is in flight."""
    one_way_before = 0
    answer_count = 0
    unread_bytes = 0
    due_at = math.inf
    given_up_at = math.inf
    is_quiet = False
    is_repeated = False
    source: Iterable[Any] | AsyncIterable[Any] | None = None
    """Its further requests, until the last one is written."""
    uploader: asyncio.Task[None] | None = None

    def __init__(
        self, flow: Flow | None, message: Any, chooses_id: bool, timeout: float, connection: int | None
    ) -> None:
        self.flow = flow
        self.message = message
        self.chooses_id = chooses_id
        self.timeout = timeout
        self.connection = connection
        """Set for a call of the hook for a new connection."""
        self.future: asyncio.Future[Any] = asyncio.Future()

    @property
    def is_awaited(self) -> bool:
        return self.state in ("waiting", "sent", "refused")

    def error(self, code: CallErrorCode, reason: str, cause: BaseException | None = None) -> CallError:
        """The outcome depends on the present state."""
        name = type(self.message).__name__
        if self.state == "sent":
            error = CallError(code, "unknown", f"{name} has no answer: {reason}")
        else:
            error = CallError(code, "not-applied", f"{name} was not handled: {reason}")
        error.__cause__ = cause
        return error

    def resolve(self, answer: object) -> None:
        if not self.future.done():
            self.future.set_result(answer)

    def reject(self, error: Exception) -> None:
        if not self.future.done():
            self.future.set_exception(error)


class StreamCall(Call):
    """A call with several answers. Its future says that there is news."""

    is_settled = False
    failure: Exception | None = None

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.unread: deque[tuple[Any, int]] = deque()

    def offer(self, answer: object, size: int) -> None:
        self.unread.append((answer, size))
        super().resolve(None)

    @override
    def resolve(self, answer: object) -> None:
        self.is_settled = True
        self.offer(answer, 0)

    @override
    def reject(self, error: Exception) -> None:
        self.is_settled, self.failure = True, error
        super().resolve(None)


class CallIds:
    """The calls that hold an id. Flows with the same ``match`` share their ids, and those without one share None."""

    def __init__(self, flows: Iterable[Flow]) -> None:
        self.by_match: dict[str | None, dict[Any, Call]] = {flow.match: {} for flow in flows}
        self._positions = dict.fromkeys(self.by_match, 0)

    def find_free(self, call: Call) -> bool:
        """Says whether the call can have an id now. One that the client chooses is then in ``call.id``."""
        flow = call.flow
        if flow is None:
            return True
        held = self.by_match[flow.match]
        if not call.chooses_id or flow.ids is None:
            return call.id not in held
        start = position = self._positions[flow.match]
        while (id := flow.ids.at(position)) in held:
            position += 1
            if position - start == flow.ids.count:
                return False
        self._positions[flow.match], call.id = position, id
        return True

    def reserve(self, flow: Flow, call: Call) -> None:
        self.by_match[flow.match][call.id] = call
        self._positions[flow.match] += 1


class WaitingCalls:
    """Each flow has a queue, so that a flow without free ids does not hold up the others."""

    def __init__(self) -> None:
        self._queues: dict[tuple[Flow | None, bool], OrderedDict[Call, None]] = {}

    def add(self, call: Call) -> None:
        self._queues.setdefault((call.flow, call.connection is None), OrderedDict())[call] = None

    def discard(self, call: Call) -> None:
        if queue := self._queues.get((call.flow, call.connection is None)):
            queue.pop(call, None)

    def oldest_ready(self, ids: CallIds, is_set_up: bool) -> Call | None:
        firsts = (next(iter(queue)) for queue in self._queues.values() if queue)
        for call in sorted(firsts, key=lambda first: first.number):
            if (is_set_up or call.connection is not None) and ids.find_free(call):
                return call
        return None
