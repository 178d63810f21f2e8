"""A server's requests, and what their handlers get."""

import asyncio
import math
from collections import deque
from collections.abc import Callable
from typing import Any, Literal, Protocol, Self

from .call_flows import Flow


class Peer[Message](Protocol):
    """A client, as its server sees it. Each connection has one, which can be the key of a weak dictionary."""

    @property
    def address(self) -> Any:
        """As the socket gives it, or None behind a Router."""

    @property
    def certificate(self) -> dict[str, Any] | None:
        """The certificate that TLS has verified, as ``SSLSocket.getpeercert`` gives it."""

    def send(self, message: Message) -> asyncio.Future[bool]:
        """Sends a message that answers no request, in the version of the peer's latest message.

        Gives True when the connection can take more, and False if it closes first. Raises WireError at once.
        """

    def end(self) -> None:
        """Takes no more messages, and closes the connection after the answers to the calls that have arrived."""

    async def wait_closed(self) -> None: ...


class Context[Message](Protocol):
    """The last argument of a handler. The handler's task is cancelled when its call is, or when its time is over."""

    @property
    def peer(self) -> Peer[Message]: ...

    @property
    def version(self) -> int:
        """The version of the request, and so of its answer."""


class Request:
    """It is also the context of its handler. The defaults save time at each arrival."""

    id: Any = None
    flow: Flow | None = None
    upload: Upload | None = None
    reply = b""
    """The frame that answers a question for the versions."""
    verdict: Literal["cancelled", "failed"] | None = None
    """Set if something other than its handler has ended it."""
    task: asyncio.Task[None] | None = None
    due_at = math.inf
    answer_count = 0
    is_over = False
    is_sending = False
    """Whether its handler waits for the peer to read."""

    def __init__(
        self, kind: Literal["call", "one-way", "hook", "question"], message: Any, version: int, size: int, peer: Any
    ):
        self.kind = kind
        self.message = message
        self.version = version
        self.size = size
        self.peer = peer

    @property
    def name(self) -> str:
        return "on_connect" if self.kind == "hook" else type(self.message).__name__


class Upload:
    """The further requests of a call, as its handler iterates over them. Only their marked end completes the loop."""

    def __init__(self, taken: Callable[[int], None]) -> None:
        self.count = self.unread_bytes = 0
        self.is_complete = False
        self._unread: deque[tuple[Any, int]] = deque()
        self._taken = taken
        self._arrived = asyncio.Event()
        self._is_broken = False

    def add(self, message: object, size: int, is_end: bool) -> None:
        self._unread.append((message, size))
        self.count += 1
        self.unread_bytes += size
        self.is_complete = is_end
        self._arrived.set()

    def discard(self) -> None:
        """The call is over."""
        self._is_broken = self._is_broken or bool(self._unread) or not self.is_complete
        self._unread.clear()
        self.unread_bytes = 0
        self._arrived.set()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Any:
        while not self._unread:
            if self._is_broken:
                raise ConnectionAbortedError("the call is over, and its requests are incomplete")
            if self.is_complete:
                raise StopAsyncIteration
            self._arrived.clear()
            await self._arrived.wait()
        message, size = self._unread.popleft()
        self.unread_bytes -= size
        self._taken(size)
        return message
