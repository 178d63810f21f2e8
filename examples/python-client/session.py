"""A session with a server: the four requests, and their answers."""

from __future__ import annotations

import random
import time
from collections.abc import Callable
from typing import TypeVar

from generated import zraft
from zmtp_client import ZmtpClient

Answer = TypeVar("Answer")
Refusal = TypeVar("Refusal")


class SessionError(Exception):
    """The server has refused something."""


class Session:
    """Waits for each answer before it sends the next request: as little as a client needs."""

    def __init__(self, connection: ZmtpClient) -> None:
        self._connection = connection
        # The first frame is in version 1, which every server understands. It says that we speak more.
        self.version: zraft.ProtocolVersion = 1
        capabilities = {"zraft-versions": "1..2"}
        nonce = random.randint(1, 2**63 - 1)
        self._send(zraft.CreateSession(capabilities, nonce))
        answer = self._answer(zraft.SessionCreated, zraft.SessionRejected, lambda one: one.nonce == nonce)
        if isinstance(answer, zraft.SessionRejected):
            raise SessionError(f"no session: {answer.reason.name}")
        self.session_id = answer.session_id

    def submit(self, request_id: int, payload: bytes) -> zraft.ClientResponse:
        """Sends a command, and returns its answer. An id stands for one command, however often it is sent."""
        # Every answer stays of interest, so that the server keeps them all.
        self._send(zraft.ClientRequest(request_id, 1, payload, _now_ms()))
        answer = self._answer(zraft.ClientResponse, zraft.RequestError, lambda one: one.request_id == request_id)
        if isinstance(answer, zraft.RequestError):
            raise SessionError(f"refused: {answer.reason}")
        return answer

    def query(self, correlation_id: str, payload: bytes) -> zraft.QueryResponse:
        """Reads without changing anything."""
        self._send(zraft.Query(correlation_id, payload, _now_ms()))
        answer = self._answer(zraft.QueryResponse, zraft.QueryError, lambda one: one.correlation_id == correlation_id)
        if isinstance(answer, zraft.QueryError):
            raise SessionError(f"refused: {answer.reason}")
        return answer

    def close(self) -> zraft.SessionCloseReason:
        """Ends the session, and returns the server's reason for closing the connection."""
        self._send(zraft.CloseSession(zraft.CloseReason.CLIENT_SHUTDOWN))
        return self._answer(zraft.SessionClosed, zraft.SessionClosed, lambda _: True).reason

    def _send(self, message: zraft.ClientMessage) -> None:
        self._connection.send(zraft.encode_client_message(message, self.version))

    def _answer(
        self, kind: type[Answer], refusal: type[Refusal], match: Callable[[Answer | Refusal], bool]
    ) -> Answer | Refusal:
        """The next message of one of these kinds that matches. Others, such as news of the cluster, are passed over."""
        while True:
            # The answer to the first request says which version is spoken from then on.
            message, self.version = zraft.decode_server_message(self._connection.receive())
            for one in message.items if isinstance(message, zraft.ServerBatch) else [message]:
                if isinstance(one, (kind, refusal)) and match(one):
                    return one
                if isinstance(one, zraft.SessionClosed):
                    raise SessionError(f"the server has closed the session: {one.reason.name}")


def _now_ms() -> int:
    return int(time.time() * 1000)
