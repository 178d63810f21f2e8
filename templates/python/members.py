"""Calls a service over HTTP, at whichever of its members answers."""

from __future__ import annotations

import http.client
import json
import math
import os
import random
import secrets
import ssl
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Protocol, TypeVar
from urllib.parse import urlsplit

BYTES = "application/octet-stream"
# A member answers within 10 s, if only to say that it has no leader.
ATTEMPT_SECONDS = 15
# Servers and proxies close idle connections, so only one that was used this recently is used again.
IDLE_SECONDS = 1
POLL_MS = 10_000
# With these statuses a later attempt, or another member, may succeed.
PASSING = (429, 502, 503, 504)

Worker = TypeVar("Worker", contravariant=True)


class Request(Protocol):
    """A call of the generated `service.Client`. This module imports nothing generated, so it serves any protocol."""

    @property
    def kind(self) -> str: ...
    @property
    def name(self) -> str: ...
    @property
    def frame(self) -> bytes: ...
    @property
    def idempotency_key(self) -> str | None: ...


class Service(Protocol[Worker]):
    """The generated module `service`."""

    WORK_VERSIONS: tuple[int, ...]

    def do_work(self, worker: Worker, frame: bytes) -> bytes: ...


class ServiceError(Exception):
    """A request has no answer. `outcome` is "not-applied", "unknown" or "applied".

    `code` is ERR_UNAUTHORIZED for a wrong token, ERR_FORBIDDEN for a call that a rule forbids, and ERR_OVERLOADED
    if the caller's share of a limit is used up. `retry_after_seconds` is the pause that the server has asked for.
    """

    def __init__(self, detail: str, code: str, outcome: str, retry_after_seconds: float = 0) -> None:
        super().__init__(f"{detail} ({outcome})")
        self.code = code
        self.outcome = outcome
        self.retry_after_seconds = retry_after_seconds


@dataclass(frozen=True)
class Reply:
    status: int
    headers: http.client.HTTPMessage
    body: bytes


@dataclass(frozen=True)
class Attempt:
    """One attempt at a job."""

    work_id: int
    # Counts from 1, over all workers.
    number: int
    # The idempotency key for other services: the same in all attempts, and different in every store.
    # None only if the server is of a release whose stores have no identity.
    work_key: str | None
    kind: str

    @property
    def path(self) -> str:
        return f"/work/{self.kind}/{self.work_id}/{self.number}"


_attempt: ContextVar[Attempt] = ContextVar("attempt")


def current_attempt() -> Attempt:
    """The attempt for which `Members.work` has called the worker's method."""
    return _attempt.get()


class Members:
    """The HTTP addresses of a service. Threads may share one object."""

    def __init__(self, urls: Sequence[str], token: str = "", patience_seconds: float = 60) -> None:
        self._urls = [urlsplit(url.strip()) for url in urls]
        if not urls or any(url.scheme not in ("http", "https") or not url.hostname for url in self._urls):
            raise ValueError(f"{list(urls)} are no URLs like http://127.0.0.1:8080")
        self._headers = {"Authorization": f"Bearer {token.strip()}"} if token else {}
        self._patience_seconds = patience_seconds
        self._next = random.randrange(len(urls))
        self._thread = threading.local()

    @staticmethod
    def from_environment() -> Members:
        return Members(os.environ.get("URLS", "http://127.0.0.1:8080").split(","), os.environ.get("TOKEN", ""))

    def send(self, request: Request) -> bytes:
        """Carries a call of `service.Client`. All attempts at a command have one key, so it is applied once."""
        if request.kind == "query":
            return self._post(f"/queries/{request.name}", request.frame).body
        # Nobody else can repeat a key that is made here, so the service may forget it soon after the last attempt.
        kept_seconds = 2 * max(self._patience_seconds, 60)
        key = json.dumps(request.idempotency_key or f"hawser-ttl-{kept_seconds:.0f}s:{secrets.token_urlsafe(16)}")
        return self._post(f"/commands/{request.name}", request.frame, {"Idempotency-Key": key}).body

    def work(self, service: Service[Worker], kind: str, worker: Worker) -> None:
        """Waits for a job, and does it. Returns after one job, or after a while without any."""
        versions = ", ".join(map(str, service.WORK_VERSIONS))
        job = self._post(f"/work/{kind}?waitMs={POLL_MS}", b"", {"Work-Versions": versions})
        if job.status == 204:
            return
        headers = job.headers
        attempt = Attempt(int(headers["Work-Id"]), int(headers["Work-Attempt"]), headers["Work-Key"], kind)
        _attempt.set(attempt)
        try:
            end, body, content_type = "done", service.do_work(worker, job.body), BYTES
        except Exception as error:
            print(f"{kind} has failed: {error!r}", file=sys.stderr)
            end, body, content_type = "failed", json.dumps({"problem": repr(error)}).encode(), "application/json"
        try:
            self._post(f"{attempt.path}/{end}", body, {"Content-Type": content_type})
        except ServiceError as error:
            # An earlier report has counted, or the job has gone to another worker.
            if error.code != "ERR_ATTEMPT_OVER":
                raise

    def extend(self, attempt: Attempt, seconds: float) -> float:
        """Lets an attempt last at least this long from now, and returns the seconds that it has left.

        Raises ServiceError, with the code ERR_ATTEMPT_OVER if the attempt has ended.
        """
        reply = self._post(f"{attempt.path}/extend?timeoutMs={math.ceil(seconds * 1000)}", b"")
        return int(reply.headers["Work-Timeout-Ms"]) / 1000

    def _post(self, path: str, body: bytes, headers: Mapping[str, str] | None = None) -> Reply:
        """Repeats a request until it has its answer. A refusal of any status is an answer. Raises ServiceError."""
        ends_at = time.monotonic() + self._patience_seconds
        headers = {"Content-Type": BYTES, **self._headers, **(headers or {})}
        # A key also ages while this machine is suspended, which only the wall clock shows.
        repeat_by = time.time() + self._patience_seconds if "Idempotency-Key" in headers else math.inf
        is_unknown, pause = False, 0.05
        untrusted: set[int] = set()
        while True:
            at = self._next
            try:
                reply = self._once(at, path, body, headers, repeat_by if is_unknown else math.inf)
            except ssl.SSLCertVerificationError as error:
                detail = f"{self._urls[at].geturl()}: {error}; SSL_CERT_FILE can name a certificate to trust"
                untrusted.add(at)
                code, outcome, asked = "", "not-applied", 0.0
            except (OSError, http.client.HTTPException) as error:
                detail, code, asked = f"{self._urls[at].geturl()}: {error}", "", 0.0
                outcome = "not-applied" if isinstance(error, ConnectionRefusedError) else "unknown"
            else:
                if reply.status == 204 or reply.headers.get_content_type() == BYTES:
                    return reply
                detail, code, outcome = _problem_of(reply)
                if reply.status not in PASSING:
                    raise ServiceError(detail, code, "unknown" if is_unknown and outcome != "applied" else outcome)
                after = reply.headers.get("Retry-After", "")
                asked = float(after) if after.isdecimal() else 0.0
            is_unknown = is_unknown or outcome == "unknown"
            self._next = (at + 1) % len(self._urls)
            wait, pause = max(asked, random.uniform(0, pause)), min(2 * pause, 2.0)
            if len(untrusted) == len(self._urls) or time.monotonic() + wait > ends_at:
                raise ServiceError(detail, code, "unknown" if is_unknown else "not-applied", asked)
            time.sleep(wait)

    def _once(self, at: int, path: str, body: bytes, headers: Mapping[str, str], send_by: float) -> Reply:
        connection = self._connection(at)
        try:
            if connection.sock is None:
                connection.connect()
            if time.time() > send_by:
                raise ServiceError("the command is not repeated, because its key may have expired", "", "unknown")
            connection.request("POST", self._urls[at].path.rstrip("/") + path, body, dict(headers))
            response = connection.getresponse()
            reply = Reply(response.status, response.headers, response.read())
        except BaseException:
            connection.close()
            raise
        self._thread.idle = (connection, (os.getpid(), at), time.time())
        return reply

    def _connection(self, at: int) -> http.client.HTTPConnection:
        """Each thread keeps its last connection. A forked process must not use that of its parent."""
        idle, ends, since = vars(self._thread).pop("idle", (None, None, 0))
        if isinstance(idle, http.client.HTTPConnection):
            if ends == (os.getpid(), at) and time.time() - since < IDLE_SECONDS:
                return idle
            idle.close()
        url = self._urls[at]
        connect = http.client.HTTPSConnection if url.scheme == "https" else http.client.HTTPConnection
        return connect(url.netloc, timeout=ATTEMPT_SECONDS)


def _problem_of(reply: Reply) -> tuple[str, str, str]:
    """The detail, code and outcome of an error. The error of a proxy says nothing about the outcome."""
    try:
        problem = json.loads(reply.body)
        return problem["detail"], problem["code"], problem["outcome"]
    except (ValueError, TypeError, KeyError):
        return f"the answer has the status {reply.status}", "", "unknown"
