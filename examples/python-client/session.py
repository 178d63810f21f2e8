"""A session with a cluster, on the generated calls of hawser's protocol."""

import asyncio
import contextlib
import secrets
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from typing import Self

import zmq

from generated import zraft
from generated.zraft.call_zeromq import Dealer
from generated.zraft.calls import CallError, ClientClient, PeerError

RETRY_PAUSE_SECONDS = 0.1


class SessionError(Exception):
    """The cluster has refused something, or has not answered."""


class ForbiddenError(SessionError):
    """A rule of the service forbids this call for this caller. It was not applied."""


class ShareError(SessionError):
    """The caller has used up its quota. The call was not applied, and may succeed later."""


# In version 2 of the protocol, the kind of a refusal is a prefix of its detail. The server escapes a handler's text
# that starts like one. From version 5 on, read the field refusal instead.
MARKS = {"[hawser:forbidden] ": ForbiddenError, "[hawser:share] ": ShareError}


class Session:
    """Finds the leader, and sends each request again until it is answered. It makes one call at a time."""

    def __init__(
        self,
        members: Mapping[str, str],
        capabilities: Mapping[str, str] | None = None,
        answer_seconds: float = 3,
        call_seconds: float = 60,
        log: Callable[[str], object] = lambda line: None,
    ) -> None:
        """It gives up a member after answer_seconds, and a call after call_seconds."""
        self.session_id: str | None = None
        self._members, self._capabilities, self._log = members, capabilities or {}, log
        self._answer_seconds, self._call_seconds = answer_seconds, call_seconds
        self._member = next(iter(members))
        self._version = 2
        # A repeated CreateSession keeps its nonce, so that it creates no second session.
        self._nonce = 1 + secrets.randbits(62)
        self._client: ClientClient | None = None
        self._calling = asyncio.Lock()
        self._leaving: set[asyncio.Task[None]] = set()
        self._last_command_id = self._last_arrived_id = self._last_handled_id = 0
        self._is_ack_due = False
        self._inbox = asyncio.Queue[zraft.ServerRequest | SessionError]()

    async def __aenter__(self) -> Self:
        await self._keep_alive()
        self._keeping = asyncio.create_task(self._keep_alive_for_ever())
        return self

    async def __aexit__(self, *_: object) -> None:
        """If the leader cannot be told, the session ends at its timeout."""
        self._keeping.cancel()
        client, self._client = self._client, None
        if client is not None:
            with contextlib.suppress(CallError):
                await client.send(zraft.CloseSession(zraft.CloseReason.CLIENT_SHUTDOWN))
            await _close(client)
        await asyncio.gather(*self._leaving)

    async def submit(self, payload: bytes) -> bytes:
        """Returns a command's result. A repeated command keeps its id, so the cluster applies it once."""
        async with self._calling:
            id = self._last_command_id = self._last_command_id + 1
            now = _now_ms()
            # No earlier command is pending, so the cluster may forget their results.
            answer = await self._call(
                lambda client: client.command(
                    request_id=id, lowest_pending_request_id=id, payload=payload, created_at=now
                )
            )
        if isinstance(answer, zraft.RequestError):
            raise _error_of(answer.reason)
        return answer.result

    async def query(self, payload: bytes) -> bytes:
        async with self._calling:
            answer = await self._call(lambda client: client.query(payload=payload, created_at=_now_ms()))
        if isinstance(answer, zraft.QueryError):
            raise _error_of(answer.reason)
        return answer.result

    async def server_requests(self) -> AsyncIterator[bytes]:
        """Yields the server's requests, each once and in order. Asking for the next one acknowledges it."""
        while not isinstance(request := await self._inbox.get(), SessionError):
            yield request.payload
            self._last_handled_id, self._is_ack_due = request.request_id, True
            await self._acknowledge()
        raise request

    async def _keep_alive_for_ever(self) -> None:
        try:
            while True:
                await asyncio.sleep(min(self._answer_seconds, 1))
                await self._keep_alive()
                await self._acknowledge()
        except SessionError as error:
            # The requests that wait may belong to another session by now.
            while not self._inbox.empty():
                self._inbox.get_nowait()
            self._inbox.put_nowait(error)

    async def _keep_alive(self) -> None:
        async with self._calling:
            await self._call(lambda client: client.keep_alive(timestamp=_now_ms()))

    async def _acknowledge(self) -> None:
        """If this is lost, the server repeats the request, and that makes it due again."""
        async with self._calling:
            if self._is_ack_due and self._last_handled_id > 0 and self._client is not None:
                self._is_ack_due = False
                with contextlib.suppress(CallError):
                    await self._client.send(zraft.ServerRequestAck(self._last_handled_id))

    async def _call[Answer](self, call: Callable[[ClientClient], Awaitable[Answer]]) -> Answer:
        """After a SessionError a command may have been applied or not."""
        try:
            async with asyncio.timeout(self._call_seconds):
                while True:
                    client = self._client or await self._connect()
                    try:
                        answer = await call(client)
                    except CallError:
                        self._leave(client, "does not answer", None)
                        continue
                    match getattr(answer, "reason", None):
                        case zraft.RequestFailureNotLeader(leader) | zraft.QueryFailureNotLeader(leader):
                            self._leave(client, "no longer leads", leader)
                        case zraft.RequestFailureOverloaded(wait_ms) | zraft.QueryFailureOverloaded(wait_ms):
                            await asyncio.sleep(max(RETRY_PAUSE_SECONDS, wait_ms / 1000))
                        case _:
                            return answer
        except TimeoutError:
            if self._client is not None:
                self._leave(self._client, "does not answer", None)
            hint = "" if self.session_id else "; do the members run with --accept-dealers, and without keys?"
            raise SessionError(f"the server has not answered within {self._call_seconds} s{hint}") from None

    async def _connect(self) -> ClientClient:
        """Creates or continues the session at the first member that leads."""
        while True:
            client = self._client = await self._open()
            try:
                answer = await self._handshake(client)
            except CallError:
                self._leave(client, "does not answer", None)
                continue
            if not isinstance(answer, zraft.SessionRejected):
                verb = "continues"
                if isinstance(answer, zraft.SessionCreated):
                    verb, self.session_id = "starts", answer.session_id
                self._log(f"session {self.session_id} {verb} at {self._member}")
                return client
            self._leave(client, f"says {answer.reason.name}", answer.leader_id)
            if answer.reason is zraft.RejectionReason.UNSUPPORTED_VERSION and self._version == 2:
                self._version = 1
            elif answer.reason.name not in ("NOT_LEADER", "OVERLOADED", "CLUSTER_UNAVAILABLE"):
                # A new session would not recognize the commands of this one, and could apply one twice.
                raise SessionError(f"no session: {answer.reason.name}")
            await asyncio.sleep(max(RETRY_PAUSE_SECONDS, (answer.retry_after or 0) / 1000))

    async def _open(self) -> ClientClient:
        socket: zmq.Socket[bytes] = zmq.Context.instance().socket(zmq.DEALER)
        socket.connect(self._members[self._member])
        client: ClientClient = ClientClient(
            Dealer(socket),
            version=self._version,
            timeout=self._answer_seconds,
            unpack=_items_of,
            on_message=lambda message: self._receive(client, message),
            on_error=lambda error: self._log(str(error)),
        )
        return await client.connect()

    async def _handshake(
        self, client: ClientClient
    ) -> zraft.SessionCreated | zraft.SessionContinued | zraft.SessionRejected:
        if self.session_id is not None:
            return await client.continue_(session_id=self.session_id, nonce=self._nonce)
        capabilities = {"zraft-versions": f"{self._version}..{self._version}", **self._capabilities}
        return await client.create(capabilities=capabilities, nonce=self._nonce)

    def _receive(self, client: ClientClient, message: zraft.ServerMessage) -> None:
        match message:
            case zraft.SessionClosed():
                # The next handshake shows whether the session still exists.
                self._leave(client, f"says {message.reason.name}", message.leader_id)
            case zraft.ServerRequest() if message.request_id == self._last_arrived_id + 1:
                self._last_arrived_id += 1
                self._inbox.put_nowait(message)
            case zraft.ServerRequest():
                self._is_ack_due = True

    def _leave(self, client: ClientClient, reason: str, leader: str | None) -> None:
        """Closes a connection, and chooses the leader if it is known, or else the next member."""
        if client is not self._client:
            return
        names, former = list(self._members), self._member
        self._member = leader if leader in names else names[(names.index(former) + 1) % len(names)]
        self._log(f"{former} {reason}, next is {self._member}")
        self._client = None
        self._leaving.add(closing := asyncio.create_task(_close(client)))
        closing.add_done_callback(self._leaving.discard)


async def _close(client: ClientClient) -> None:
    # A DEALER cannot say whether the acknowledgements have arrived.
    with contextlib.suppress(PeerError):
        await client.close()


def _items_of(message: zraft.ServerMessage) -> Sequence[zraft.ServerMessage]:
    return message.items if isinstance(message, zraft.ServerBatch) else [message]


def _error_of(reason: zraft.RequestFailure | zraft.QueryFailure) -> SessionError:
    if isinstance(reason, zraft.RequestFailureInvalidRequest | zraft.QueryFailureInvalidRequest):
        for mark, error in MARKS.items():
            if reason.detail.startswith(mark):
                return error(reason.detail.removeprefix(mark))
    return SessionError(f"refused: {reason}")


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
