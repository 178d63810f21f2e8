"""The rules of a family's flows, which ``calls.py`` fills in, and the errors and limits of calls."""

import copy
import logging
import math
import ssl
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

# A connection has the same limits as in TypeScript. docs/reference/calls.md explains them.
TIMEOUT_SECONDS = 30.0
CONNECT_TIMEOUT_SECONDS = 20.0
IN_FLIGHT_MAX = 256
QUEUE_BYTES_MAX = 16 * 1024 * 1024
UNREAD_BYTES_MAX = 1024 * 1024
"""Bytes of messages that wait for the program's loops, from which a side stops reading."""
MESSAGE_OVERHEAD_BYTES = 128
"""What each waiting message counts besides its frame, so that the number of tiny messages is limited too."""
MESSAGES_PER_TURN = 256
"""Messages that an iterator gives in a row before timers and other connections get their turn."""
LINGER_SECONDS = 1.0
"""How long a connection that is closing waits for the peer's end."""
PATIENCE_SECONDS = 60.0
"""How long a connection may pause until a quiet call ends."""

type Outcome = Literal["not-applied", "unknown"]
type CallErrorCode = Literal[
    "ERR_ABORTED",
    "ERR_CLOSED",
    "ERR_DISCONNECTED",
    "ERR_HANDLER_FAILED",
    "ERR_INVALID_RESULT",
    "ERR_OVERLOADED",
    "ERR_TIMEOUT",
    "ERR_UNSUPPORTED",
]
type PeerErrorCode = Literal[
    "ERR_PEER_DROPPED",
    "ERR_PEER_FRAME",
    "ERR_PEER_HANDLER",
    "ERR_PEER_LOST",
    "ERR_PEER_MESSAGE",
    "ERR_PEER_OVERFLOW",
    "ERR_PEER_REFUSED",
    "ERR_PEER_STALLED",
]


class CallError(Exception):
    """A call without an answer. Its ``outcome`` is ``not-applied`` if no handler can have run."""

    def __init__(self, code: CallErrorCode, outcome: Outcome, problem: str) -> None:
        super().__init__(code, outcome, problem)
        self.code: CallErrorCode = code
        self.outcome: Outcome = outcome

    def __str__(self) -> str:
        return f"{self.args[2]} ({self.code}, outcome {self.outcome})"


class PeerError(Exception):
    """A problem with one connection. Other connections go on."""

    def __init__(self, code: PeerErrorCode, problem: str, cause: BaseException | None = None) -> None:
        super().__init__(code, problem)
        self.code: PeerErrorCode = code
        self.__cause__ = cause

    def __str__(self) -> str:
        return f"{self.args[1]}{'' if self.__cause__ is None else f': {self.__cause__!r}'} ({self.code})"


@dataclass(frozen=True, slots=True)
class Numbers:
    """The values of an id or a counter. Both ends are included."""

    least: int
    most: int
    kind: Callable[[int], int | str] = int

    @property
    def count(self) -> int:
        return self.most - self.least + 1

    def at(self, position: int) -> int | str:
        return self.kind(self.least + position % (self.most - self.least + 1))


@dataclass(frozen=True, slots=True)
class Counter:
    field: str
    numbers: Numbers
    messages: Collection[type]


@dataclass(frozen=True, slots=True, eq=False)
class Flow:
    """A flow of the schema, in the listed versions."""

    method: str
    versions: Collection[int]
    ask: type
    answers: Collection[type]
    match: str | None = None
    ids: Numbers | None = None
    """Without them, the caller gives each id."""
    is_last: Callable[[Any], bool] | None = None
    """Only a flow with several answers has it."""
    more: Collection[type] = ()
    is_end: Callable[[Any], bool] | None = None
    counter: Counter | None = None
    stop: type | None = None
    stopped: type | None = None
    stop_versions: Collection[int] = ()
    failure: type | None = None
    failure_versions: Collection[int] = ()
    is_quiet: bool = False

    @property
    def is_stream(self) -> bool:
        return self.is_last is not None or self.is_end is not None

    def id_of(self, message: object) -> Any:
        return None if self.match is None else getattr(message, self.match)

    def own(self, kind: type | None, id: object) -> Any:
        """A message that hawser sends by itself."""
        assert kind is not None
        return kind() if self.match is None else kind(**{self.match: id})

    def filled(self, message: Any, id: object, position: int) -> Any:
        """The message with a call's id and counter. The program's own stays as it is, because it may be shared."""
        changes: dict[str, object] = {}
        if self.match is not None and getattr(message, self.match) != id:
            changes[self.match] = id
        if self.counter is not None and type(message) in self.counter.messages:
            changes[self.counter.field] = self.counter.numbers.at(position)
        return copy.replace(message, **changes) if changes else message

    def gap_before(self, message: object, position: int) -> str | None:
        """Says what is missing, unless the message has the counter's value for this position, or has no counter."""
        if self.counter is None or type(message) not in self.counter.messages:
            return None
        found, due = getattr(message, self.counter.field), self.counter.numbers.at(position)
        if found == due:
            return None
        return f"messages are missing: {type(message).__name__}.{self.counter.field} is {found}, and {due} was due"


@dataclass(frozen=True, slots=True)
class Negotiation:
    """The messages by which a client learns the versions of its server."""

    ask: type
    answer: type
    match: str
    id: int | str
    repeated: Sequence[slice]
    """The bytes of the version and of the id. The answer to an unknown frame repeats them."""


@dataclass(frozen=True, slots=True)
class Codec:
    encode: Callable[[Any, Any], bytes]
    decode: Callable[[bytes], tuple[Any, int]]
    frame_end: Mapping[str, Any] | str
    """How a frame ends in a stream, or why that cannot be known."""
    max_size: int


@dataclass(frozen=True, slots=True)
class Calls:
    versions: Sequence[int]
    """Oldest first."""
    requests: Codec
    answers: Codec
    flows: Sequence[Flow]
    one_way: Mapping[type, str]
    """The requests that belong to no call, each with the name of its handler."""
    negotiation: Negotiation | None = None


def check_options(options: Mapping[str, object], known: Collection[str]) -> None:
    """Raises an error for an unknown option, and for a time or a limit that is no positive number."""
    for name, value in options.items():
        if name not in known:
            raise TypeError(f"{name} is no option; these are: {', '.join(sorted(known))}")
        if (name.startswith("on_") or name == "unpack") and not callable(value):
            raise TypeError(f"{name} is {value!r}, it must be a function")
        if name == "tls" and not isinstance(value, ssl.SSLContext):
            raise TypeError(f"tls is {value!r}, it must be an ssl.SSLContext, such as ssl.create_default_context()")
        if name.endswith("timeout"):
            check_seconds(name, value)
        if (name.endswith("_max") or name == "max_size") and (type(value) is not int or value < 1):
            raise ValueError(f"{name} is {value!r}, it must be a positive integer")


def check_seconds(name: str, value: object) -> None:
    if isinstance(value, bool) or not isinstance(value, int | float) or not 0 < value < math.inf:
        raise ValueError(f"{name} is {value!r}, it must be a positive and finite number of seconds")


def report(error: PeerError, listener: Callable[..., object] | None, *more: object) -> None:
    """Passes a problem to the program's ``on_error``. A listener that fails must not disturb the connection."""
    log = logging.getLogger(__package__)
    if listener is None:
        log.warning("%s", error, exc_info=error.__cause__ if error.code == "ERR_PEER_HANDLER" else None)
        return
    try:
        listener(error, *more)
    except Exception:
        log.exception("on_error failed for: %s", error)
