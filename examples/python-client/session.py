"""A session with a server: requests and their answers, server requests, and keep-alives."""

import random
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping

from connection import Connection
from generated import zraft

# The server keeps the answers of this many commands, which can be sent again. It ends a session that asks for 65,536.
ANSWERS_KEPT = 16


class SessionError(Exception):
    """The server has refused something, or has not answered."""


class ForbiddenError(SessionError):
    """A rule of the service forbids this call for this caller. It was not applied."""


class ShareError(SessionError):
    """The caller has used up its quota. The call was not applied, and may succeed later."""


# In version 2 of the protocol, the kind of a refusal is a prefix of its detail. The server escapes a handler's text
# that starts like one. From version 5 on, read the field refusal instead.
MARKS = {"[hawser:forbidden] ": ForbiddenError, "[hawser:share] ": ShareError}


class Session:
    """Waits for each answer before it sends the next request: as little as a client needs."""

    def __init__(
        self, connection: Connection, capabilities: Mapping[str, str] | None = None, timeout_seconds: float = 20
    ) -> None:
        """The service sends jobs for the capabilities. timeout_seconds: how long a call waits for its answer."""
        self._connection = connection
        self._timeout_seconds = timeout_seconds
        self._is_closing = False
        self._lowest_pending_id = 1
        self._messages: deque[zraft.ServerMessage] = deque()
        self._inbox: deque[bytes] = deque()
        self._last_arrived_id = 0
        self._keep_alive_seconds = connection.timeout_seconds / 3
        self._keep_alive_at = float("inf")
        # When the oldest keep-alive was sent after which nothing has arrived.
        self._asked_at = float("inf")
        # The first frame is in version 1, which every server understands. It says that we speak more.
        self.version: zraft.ProtocolVersion = 1
        nonce = random.randint(1, 2**63 - 1)
        request = zraft.CreateSession({"zraft-versions": "1..2", **(capabilities or {})}, nonce)
        answer = self._call(request, zraft.SessionCreated, zraft.SessionRejected, lambda one: one.nonce == nonce)
        if isinstance(answer, zraft.SessionRejected):
            raise SessionError(f"no session: {answer.reason.name}")
        self.session_id = answer.session_id
        if answer.session_timeout:
            self._keep_alive_seconds = min(self._keep_alive_seconds, answer.session_timeout / 3000)
        self._keep_alive_at = time.monotonic() + self._keep_alive_seconds

    def submit(self, request_id: int, payload: bytes) -> zraft.ClientResponse:
        """Sends a command, and returns its answer. An id stands for one command, however often it is sent."""
        self._lowest_pending_id = max(self._lowest_pending_id, request_id - ANSWERS_KEPT + 1)
        request = zraft.ClientRequest(request_id, min(request_id, self._lowest_pending_id), payload, _now_ms())
        try:
            answer = self._call(
                request, zraft.ClientResponse, zraft.RequestError, lambda one: one.request_id == request_id
            )
        except SessionError:
            # Otherwise the server would hold later commands back until this one comes again.
            self._lowest_pending_id = max(self._lowest_pending_id, request_id + 1)
            raise
        if isinstance(answer, zraft.RequestError):
            raise _error_of(answer.reason)
        return answer

    def query(self, correlation_id: str, payload: bytes) -> zraft.QueryResponse:
        """Reads without changing anything."""
        request = zraft.Query(correlation_id, payload, _now_ms())
        answer = self._call(
            request, zraft.QueryResponse, zraft.QueryError, lambda one: one.correlation_id == correlation_id
        )
        if isinstance(answer, zraft.QueryError):
            raise _error_of(answer.reason)
        return answer

    def server_requests(self) -> Iterator[bytes]:
        """Yields the server's requests, each once and in order. One is acknowledged when the loop asks for the next."""
        while True:
            # What has arrived meanwhile may say that the session is over, and its jobs belong to another one.
            while self._receive(0 if self._inbox else self._keep_alive_seconds) is not None or not self._inbox:
                pass
            request_id = self._last_arrived_id - len(self._inbox) + 1
            yield self._inbox.popleft()
            self._send(zraft.ServerRequestAck(request_id))

    def keep_alive(self) -> None:
        """Shows the server that this client is there. The session does so by itself while it waits."""
        self._send(zraft.KeepAlive(_now_ms()))
        now = time.monotonic()
        self._keep_alive_at = now + self._keep_alive_seconds
        self._asked_at = min(self._asked_at, now)

    def close(self) -> zraft.SessionCloseReason:
        """Ends the session, and returns the server's reason for closing the connection."""
        self._keep_alive_at = float("inf")
        self._is_closing = True
        request = zraft.CloseSession(zraft.CloseReason.CLIENT_SHUTDOWN)
        return self._call(request, zraft.SessionClosed, zraft.SessionClosed, lambda _: True).reason

    def _send(self, message: zraft.ClientMessage) -> None:
        self._connection.send(zraft.encode_client_message(message, self.version))

    def _call[Answer, Refusal](
        self,
        request: zraft.ClientMessage,
        kind: type[Answer],
        refusal: type[Refusal],
        match: Callable[[Answer | Refusal], bool],
    ) -> Answer | Refusal:
        """Sends a request, and returns the next message of one of these kinds that matches. Others are passed over."""
        send_at = time.monotonic()
        deadline = send_at + self._timeout_seconds
        while (now := time.monotonic()) < deadline:
            if now >= send_at:
                self._send(request)
                send_at = deadline
            message = self._receive(min(send_at, deadline) - now)
            if not (isinstance(message, (kind, refusal)) and match(message)):
                continue
            reason = message.reason if isinstance(message, (zraft.RequestError, zraft.QueryError)) else None
            if not isinstance(reason, (zraft.RequestFailureOverloaded, zraft.QueryFailureOverloaded)):
                return message
            send_at = time.monotonic() + max(0.1, reason.retry_after / 1000)
        raise SessionError(f"the server has not answered within {self._timeout_seconds} s")

    def _receive(self, seconds: float) -> zraft.ServerMessage | None:
        """The next message, or None after this time at the latest. Server requests also go into the inbox."""
        if time.monotonic() >= self._keep_alive_at:
            self.keep_alive()
        if not self._messages:
            frame = self._connection.poll(min(seconds, self._keep_alive_at - time.monotonic()))
            if frame is None:
                if time.monotonic() - self._asked_at > self._connection.timeout_seconds:
                    raise SessionError(f"the server has been silent for {self._connection.timeout_seconds} s")
                return None
            self._asked_at = float("inf")
            # The answer to the first request says which version is spoken from then on.
            whole, self.version = zraft.decode_server_message(frame)
            self._messages.extend(whole.items if isinstance(whole, zraft.ServerBatch) else [whole])
        message = self._messages.popleft() if self._messages else None
        if isinstance(message, zraft.SessionClosed) and not self._is_closing:
            raise SessionError(f"the server has closed the session: {message.reason.name}")
        # The server repeats a request until it is acknowledged.
        if isinstance(message, zraft.ServerRequest) and message.request_id == self._last_arrived_id + 1:
            self._last_arrived_id += 1
            self._inbox.append(message.payload)
        return message


def _error_of(reason: zraft.RequestFailure | zraft.QueryFailure) -> SessionError:
    if isinstance(reason, (zraft.RequestFailureInvalidRequest, zraft.QueryFailureInvalidRequest)):
        for mark, error in MARKS.items():
            if reason.detail.startswith(mark):
                return error(reason.detail[len(mark) :])
    return SessionError(f"refused: {reason}")


def _now_ms() -> int:
    return int(time.time() * 1000)
