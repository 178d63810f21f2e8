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
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from typing import Any, Protocol, TypeVar
from urllib.parse import urlsplit

BYTES = "application/octet-stream"
JSON = "application/json"
# A member answers within 10 s, if only to say that it has no leader.
ATTEMPT_SECONDS = 15
# Servers and proxies close idle connections, so only one that was used this recently is used again.
IDLE_SECONDS = 1
POLL_MS = 10_000
# With these statuses a later attempt, or another member, may succeed.
PASSING = (421, 429, 502, 503, 504)
# A reservation lasts for 5 s at most, but the answer of a member that has agreed in time may have been lost.
BEGIN_SECONDS = ATTEMPT_SECONDS + 5
# A server takes this many items in one request, and a body of 4 MiB.
BATCH_ITEMS_MAX = 256
BATCH_BYTES_MAX = 3 * 1024 * 1024

Worker = TypeVar("Worker", contravariant=True)
Fields = Mapping[str, Any]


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


class _Patience:
    """Decides whether a request is repeated, and remembers whether it may have been applied."""

    def __init__(self, seconds: float, has_keys: bool = False) -> None:
        self._ends_at = time.monotonic() + seconds
        # A key also ages while this machine is suspended, which only the wall clock shows.
        self._repeat_by = time.time() + seconds if has_keys else math.inf
        self._pause = 0.05
        self._is_unknown = False

    @property
    def send_by(self) -> float:
        return self._repeat_by if self._is_unknown else math.inf

    def error(self, detail: str, code: str, outcome: str, asked: float = 0) -> ServiceError:
        """The error of an attempt, with the outcome of all attempts so far."""
        return ServiceError(detail, code, "unknown" if self._is_unknown and outcome != "applied" else outcome, asked)

    def waits_after(self, errors: Sequence[ServiceError]) -> bool:
        """Pauses before the next attempt. Returns False if there is no time for one."""
        self._is_unknown = self._is_unknown or any(error.outcome == "unknown" for error in errors)
        seconds = max(random.uniform(0, self._pause), *(error.retry_after_seconds for error in errors))
        self._pause = min(2 * self._pause, 2.0)
        if time.monotonic() + seconds > self._ends_at:
            return False
        time.sleep(seconds)
        return True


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
        key = {"Idempotency-Key": json.dumps(self._key_of(request))}
        patience = _Patience(self._patience_seconds, has_keys=True)
        return self._post(f"/commands/{request.name}", request.frame, key, patience).body

    def send_all(self, commands: Sequence[Request]) -> list[bytes | ServiceError]:
        """Carries commands in few requests, and applies each once. Returns an answer's frame or an error for each.

        They are no transaction. They keep their order, except that one which must be repeated comes after others.
        """
        items = [{"frame": command.frame.hex(), "idempotencyKey": self._key_of(command)} for command in commands]
        outcomes = self._post_all("/commands/batch", {}, "commands", items, self._patience_seconds)
        return [one if isinstance(one, ServiceError) else bytes.fromhex(one["frame"]) for one in outcomes]

    def work(self, service: Service[Worker], kind: str, worker: Worker, count: int = 1) -> None:
        """Waits for up to `count` jobs, and does them at once, in threads if `count` is above 1.

        Returns when all have ended, or after a while without any.
        """
        jobs = self._begin(service, kind, count)
        if count == 1:
            self._report(kind, [_do(service, worker, *job) for job in jobs])
            return
        with ThreadPoolExecutor(count) as pool:
            running = {pool.submit(partial(_do, service, worker, *job)) for job in jobs}
            while running:
                # The report on a quick job must not wait for a slow one.
                ended, running = wait(running, return_when=FIRST_COMPLETED)
                self._report(kind, [future.result() for future in ended])

    def extend(self, attempt: Attempt, seconds: float) -> float:
        """Lets an attempt last at least this long from now, and returns the seconds that it has left.

        Raises ServiceError, with the code ERR_ATTEMPT_OVER if the attempt has ended.
        """
        reply = self._post(f"{attempt.path}/extend?timeoutMs={math.ceil(seconds * 1000)}", b"")
        return int(reply.headers["Work-Timeout-Ms"]) / 1000

    def _key_of(self, command: Request) -> str:
        # Nobody else can repeat a key that is made here, so the service may forget it soon after the last attempt.
        kept_seconds = 2 * max(self._patience_seconds, 60)
        return command.idempotency_key or f"hawser-ttl-{kept_seconds:.0f}s:{secrets.token_urlsafe(16)}"

    def _begin(self, service: Service[Worker], kind: str, count: int) -> list[tuple[Attempt, bytes]]:
        """Reserves jobs, and returns those that may begin. The others go to other workers, and lose no attempt."""
        versions = {"Work-Versions": ", ".join(map(str, service.WORK_VERSIONS))}
        reply = self._post(f"/work/{kind}/reserve?count={count}&waitMs={POLL_MS}&frames=true", b"", versions)
        if reply.status == 204:
            return []
        taken = json.loads(reply.body)
        fields, work_ids = {"reservation": taken["reservation"]}, [job["workId"] for job in taken["jobs"]]
        outcomes = self._post_all(f"/work/{kind}/begin", fields, "workIds", work_ids, BEGIN_SECONDS)
        begun = []
        for job, outcome in zip(taken["jobs"], outcomes, strict=True):
            if isinstance(outcome, ServiceError):
                print(f"{kind} {job['workId']} is not begun: {outcome}", file=sys.stderr)
            else:
                attempt = Attempt(job["workId"], job["attempt"], job.get("workKey"), kind)
                begun.append((attempt, bytes.fromhex(job["frame"])))
        return begun

    def _report(self, kind: str, reports: Sequence[Fields]) -> None:
        outcomes = self._post_all(f"/work/{kind}/report", {}, "reports", reports, self._patience_seconds)
        for report, outcome in zip(reports, outcomes, strict=True):
            # With this code an earlier report has counted, or the job has gone to another worker.
            if isinstance(outcome, ServiceError) and outcome.code != "ERR_ATTEMPT_OVER":
                print(f"the report on {kind} {report['workId']} has failed: {outcome}", file=sys.stderr)

    def _post_all(
        self, path: str, fields: Fields, name: str, items: Sequence[object], seconds: float
    ) -> list[Fields | ServiceError]:
        """Sends items as the list `name`, and repeats those that may yet succeed. Returns the outcome of each."""
        outcomes: dict[int, Fields | ServiceError] = {}
        for batch in _batches_of(items):
            pending, patience = batch, _Patience(seconds, has_keys=name == "commands")
            while pending:
                body = json.dumps({**fields, name: [items[at] for at in pending]}).encode()
                try:
                    reply = self._post(path, body, {"Content-Type": JSON}, patience)
                except ServiceError as error:
                    outcomes.update(dict.fromkeys(pending, error))
                    break
                again: dict[int, ServiceError] = {}
                for at, outcome in zip(pending, json.loads(reply.body)["outcomes"], strict=True):
                    outcomes[at] = outcome
                    if problem := outcome.get("problem"):
                        asked = outcome.get("retryAfterSeconds", 0)
                        failure = patience.error(problem["detail"], problem["code"], problem["outcome"], asked)
                        outcomes[at] = failure
                        if outcome["status"] in PASSING:
                            again[at] = failure
                if any(failure.code != "ERR_OVERLOADED" for failure in again.values()):
                    self._next = (self._next + 1) % len(self._urls)
                pending = list(again) if again and patience.waits_after(list(again.values())) else []
        return [outcomes[at] for at in range(len(items))]

    def _post(
        self, path: str, body: bytes, headers: Mapping[str, str] | None = None, patience: _Patience | None = None
    ) -> Reply:
        """Repeats a request until it has its answer. A refusal of any status is an answer. Raises ServiceError."""
        patience = patience or _Patience(self._patience_seconds)
        headers = {"Content-Type": BYTES, **self._headers, **(headers or {})}
        untrusted: set[int] = set()
        while True:
            at = self._next
            try:
                reply = self._once(at, path, body, headers, patience.send_by)
            except ssl.SSLCertVerificationError as error:
                detail = f"{self._urls[at].geturl()}: {error}; SSL_CERT_FILE can name a certificate to trust"
                untrusted.add(at)
                failure = patience.error(detail, "", "not-applied")
            except (OSError, http.client.HTTPException) as error:
                outcome = "not-applied" if isinstance(error, ConnectionRefusedError) else "unknown"
                failure = patience.error(f"{self._urls[at].geturl()}: {error}", "", outcome)
            else:
                content_type = reply.headers.get_content_type()
                if reply.status == 204 or content_type == BYTES or (reply.status, content_type) == (200, JSON):
                    return reply
                after = reply.headers.get("Retry-After", "")
                failure = patience.error(*_problem_of(reply), float(after) if after.isdecimal() else 0.0)
                if reply.status not in PASSING:
                    raise failure
            self._next = (at + 1) % len(self._urls)
            if len(untrusted) == len(self._urls) or not patience.waits_after([failure]):
                raise failure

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


def _do(service: Service[Worker], worker: Worker, attempt: Attempt, frame: bytes) -> Fields:
    """Does a job, and returns the report on it."""
    _attempt.set(attempt)
    report = {"workId": attempt.work_id, "attempt": attempt.number}
    try:
        return {**report, "frame": service.do_work(worker, frame).hex()}
    except Exception as error:
        print(f"{attempt.kind} has failed: {error!r}", file=sys.stderr)
        return {**report, "problem": repr(error)}


def _batches_of(items: Sequence[object]) -> Iterator[list[int]]:
    """The indexes of the items, divided so that each list fits into a request."""
    batch: list[int] = []
    size = 0
    for at, item in enumerate(items):
        length = len(json.dumps(item))
        if batch and (len(batch) == BATCH_ITEMS_MAX or size + length > BATCH_BYTES_MAX):
            yield batch
            batch, size = [], 0
        batch.append(at)
        size += length
    if batch:
        yield batch


def _problem_of(reply: Reply) -> tuple[str, str, str]:
    """The detail, code and outcome of an error. The error of a proxy says nothing about the outcome."""
    try:
        problem = json.loads(reply.body)
        return problem["detail"], problem["code"], problem["outcome"]
    except (ValueError, TypeError, KeyError):
        return f"the answer has the status {reply.status}", "", "unknown"
