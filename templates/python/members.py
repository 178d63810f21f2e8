"""Calls a service over HTTP, at whichever of its members answers."""

import http.client
import ipaddress
import json
import math
import os
import random
import secrets
import ssl
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, Protocol
from urllib.parse import urlsplit

BYTES = "application/octet-stream"
JSON = "application/json"
# A member answers within 10 s, if only to say that it has no leader.
ATTEMPT_SECONDS = 15
# Servers and proxies close idle connections, so only one that was used this recently is used again.
IDLE_SECONDS = 1
# A request cannot be interrupted, so a worker notices only between two polls that it should stop.
POLL_MS = 1000
# With these statuses a later attempt, or another member, may succeed.
PASSING = (421, 429, 502, 503, 504)
# A reservation lasts for 5 s at most. One more second is for an agreement whose answer is lost.
BEGIN_SECONDS = 6
# A server takes this many items in one request.
BATCH_ITEMS_MAX = 256
# By default nginx refuses a body of more than 1 MB. This leaves room for what surrounds the items.
BATCH_BYTES_MAX = 990_000
# A service keeps no more of the text that says why a job has failed.
PROBLEM_LENGTH_MAX = 1000

type Fields = Mapping[str, Any]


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


class Service[Worker](Protocol):
    """The generated module `service`."""

    WORK_VERSIONS: tuple[int, ...]

    def do_work(self, worker: Worker, frame: bytes) -> bytes: ...


class ServiceError(Exception):
    """A request has no answer. `outcome` is "not-applied", "unknown" or "applied".

    `code` is ERR_UNAUTHORIZED for a wrong token, ERR_FORBIDDEN for a call that a rule forbids, and ERR_OVERLOADED
    if the caller's quota is used up. `retry_after_seconds` is the pause that the server has asked for.
    `status` is that of HTTP, or 0 if none has arrived.
    """

    def __init__(self, detail: str, code: str, outcome: str, retry_after_seconds: float = 0, status: int = 0) -> None:
        super().__init__(f"{detail} ({outcome})")
        self.detail = detail
        self.status = status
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
    # Lets a restored service tell this attempt from a new one with the same number.
    receipt: str | None = None

    @property
    def path(self) -> str:
        return f"/work/{self.kind}/{self.work_id}/{self.number}"


_attempt: ContextVar[Attempt] = ContextVar("attempt")


def current_attempt() -> Attempt:
    """The attempt for which `Members.work` has called the worker's method."""
    return _attempt.get()


class _Patience:
    """Decides whether a request is repeated, and remembers whether it may have been applied."""

    def __init__(self, seconds: float, has_keys: bool = False, stop: threading.Event | None = None) -> None:
        self._ends_at = time.monotonic() + seconds
        # A key also ages while this machine is suspended, which only the wall clock shows.
        self._repeat_by = time.time() + seconds if has_keys else math.inf
        self._stop = stop or threading.Event()
        self._pause = 0.05
        self._is_unknown = False
        self.gave_up_after: ServiceError | None = None

    @property
    def send_by(self) -> float:
        return self._repeat_by if self._is_unknown else math.inf

    @property
    def attempt_seconds(self) -> float:
        return ATTEMPT_SECONDS

    def error(self, detail: str, code: str, outcome: str, asked: float = 0, status: int = 0) -> ServiceError:
        """The error of an attempt, with the outcome of all attempts so far."""
        outcome = "unknown" if self._is_unknown and outcome != "applied" else outcome
        return ServiceError(detail, code, outcome, asked, status)

    def waits_after(self, errors: Sequence[ServiceError]) -> bool:
        """Pauses before the next attempt. Returns False if there is no time for one, or the worker stops."""
        self._is_unknown = self._is_unknown or any(error.outcome == "unknown" for error in errors)
        seconds = max(random.uniform(0, self._pause), *(error.retry_after_seconds for error in errors))
        self._pause = min(2 * self._pause, 2.0)
        until = time.monotonic() + seconds
        while until <= self._ends_at and not self._stop.is_set():
            if (left := until - time.monotonic()) <= 0:
                return True
            # `Event.wait` takes a lock, for which a signal handler that sets the event could wait forever.
            time.sleep(min(left, 0.1))
        self.gave_up_after = errors[0]
        return False


class _BeginPatience(_Patience):
    """A member answers `begin` from memory while the jobs' time runs, so a late answer is taken as lost."""

    @property
    def attempt_seconds(self) -> float:
        return 2 if self._is_unknown else 1


def _is_local(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


class Members:
    """The HTTP addresses of a service. Threads may share one object."""

    def __init__(
        self, urls: Sequence[str], token: str = "", patience_seconds: float = 60, *, insecure: bool = False
    ) -> None:
        """`insecure` allows the token with an http:// URL of another machine."""
        self._urls = [urlsplit(url.strip()) for url in urls]
        if not urls or any(url.scheme not in ("http", "https") or not url.hostname for url in self._urls):
            raise ValueError(f"{list(urls)} are not URLs like http://127.0.0.1:8080")
        exposed = [url.netloc for url in self._urls if url.scheme == "http" and not _is_local(url.hostname or "")]
        if token and exposed and not insecure:
            raise ValueError(f"the token would travel to {exposed[0]} in clear text: use https://, or set INSECURE=1")
        self._headers = {"Authorization": f"Bearer {token.strip()}"} if token else {}
        self._patience_seconds = patience_seconds
        self._next = random.randrange(len(urls))
        self._idle: list[tuple[http.client.HTTPConnection, tuple[int, int], float]] = []

    @staticmethod
    def from_environment() -> Members:
        urls = os.environ.get("URLS", "http://127.0.0.1:8080").split(",")
        return Members(urls, os.environ.get("TOKEN", ""), insecure=os.environ.get("INSECURE") == "1")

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
        Once the patience has run out for one request, the later commands are not sent.
        """
        items = [{"frame": command.frame.hex(), "idempotencyKey": self._key_of(command)} for command in commands]
        outcomes = self._post_all(
            "/commands/batch", {}, "commands", items, lambda: _Patience(self._patience_seconds, has_keys=True)
        )
        return [one if isinstance(one, ServiceError) else bytes.fromhex(one["frame"]) for one in outcomes]

    def work[Worker](
        self, service: Service[Worker], kind: str, worker: Worker, count: int = 1, stop: threading.Event | None = None
    ) -> None:
        """Does up to `count` jobs at once, in threads if `count` is above 1, and takes more as places become free.

        Returns when it has no job left, so call it in a loop. Once `stop` is set it takes no more jobs, but finishes
        and reports those that it has. Raises ServiceError if it has no job and cannot ask for one.
        """
        stop = stop or threading.Event()
        ended: deque[Fields] = deque()
        reporting = threading.Lock()

        def run(attempt: Attempt, frame: bytes) -> None:
            ended.append(_do(service, worker, attempt, frame))
            # The jobs that end while a report is in flight share the next request. They wait only briefly, because
            # its answer may be lost, and their own time limits keep running.
            has_turn = reporting.acquire(timeout=1)
            reports = []
            with suppress(IndexError):
                while True:
                    reports.append(ended.popleft())
            try:
                self._report(kind, reports)
            finally:
                if has_turn:
                    reporting.release()

        if count == 1:
            for job in self._begin(service, kind, 1, stop):
                run(*job)
            return
        running: set[Future[None]] = set()
        with ThreadPoolExecutor(count) as pool:
            while not stop.is_set():
                try:
                    for job in self._begin(service, kind, count - len(running), stop):
                        running.add(pool.submit(run, *job))
                except ServiceError as error:
                    if not running:
                        raise
                    _warn(str(error))
                    time.sleep(1)
                reported, running = wait(running, None if len(running) == count else 0, FIRST_COMPLETED)
                for future in reported:
                    future.result()
                if not running:
                    return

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

    def _begin[Worker](
        self, service: Service[Worker], kind: str, count: int, stop: threading.Event
    ) -> list[tuple[Attempt, bytes]]:
        """Reserves jobs, and returns those that may begin. The others go to other workers, and lose no attempt."""
        path = f"/work/{kind}/reserve?count={min(count, BATCH_ITEMS_MAX)}&waitMs={POLL_MS}&frames=true"
        versions = {"Work-Versions": ", ".join(map(str, service.WORK_VERSIONS))}
        try:
            reply = self._post(path, b"", versions, _Patience(self._patience_seconds, stop=stop))
        except ServiceError:
            if stop.is_set():
                return []
            raise
        if reply.status == 204 or stop.is_set():
            return []
        taken = json.loads(reply.body)
        fields, work_ids = {"reservation": taken["reservation"]}, [job["workId"] for job in taken["jobs"]]
        outcomes = self._post_all(
            f"/work/{kind}/begin", fields, "workIds", work_ids, lambda: _BeginPatience(BEGIN_SECONDS, stop=stop)
        )
        begun = []
        for job, outcome in zip(taken["jobs"], outcomes, strict=True):
            if isinstance(outcome, ServiceError):
                _warn(f"{kind} {job['workId']} was not started: {outcome}")
            else:
                attempt = Attempt(job["workId"], job["attempt"], job.get("workKey"), kind, job.get("receipt"))
                begun.append((attempt, bytes.fromhex(job["frame"])))
        return begun

    def _report(self, kind: str, reports: Sequence[Fields]) -> None:
        path = f"/work/{kind}/report"
        outcomes = self._post_all(path, {}, "reports", reports, lambda: _Patience(self._patience_seconds))
        for report, outcome in zip(reports, outcomes, strict=True):
            # With this code an earlier report has counted, or the job has gone to another worker.
            if not isinstance(outcome, ServiceError) or outcome.code == "ERR_ATTEMPT_OVER":
                continue
            is_refused = outcome.status in (400, 413)
            if is_refused and len(reports) > 1:
                # The cause may be another report of the same request.
                self._report(kind, [report])
            elif is_refused and "frame" in report:
                problem = f"the result is refused: {outcome.detail}"
                self._report(kind, [_failure(kind, report, problem, is_result_invalid=True)])
            else:
                _warn(f"the report on {kind} {report['workId']} has failed: {outcome}")

    def _post_all(
        self, path: str, fields: Fields, name: str, items: Sequence[object], new_patience: Callable[[], _Patience]
    ) -> list[Fields | ServiceError]:
        """Sends items as the list `name`, and repeats those that may yet succeed. Returns the outcome of each."""
        outcomes: dict[int, Fields | ServiceError] = {}
        for batch in _batches_of(items):
            pending, patience = batch, new_patience()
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
                        asked, status = outcome.get("retryAfterSeconds", 0), outcome["status"]
                        said = problem["detail"], problem["code"], problem["outcome"]
                        failure = patience.error(*said, asked, status)
                        outcomes[at] = failure
                        if status in PASSING:
                            again[at] = failure
                if any(failure.code != "ERR_OVERLOADED" for failure in again.values()):
                    self._next = (self._next + 1) % len(self._urls)
                pending = list(again) if again and patience.waits_after(list(again.values())) else []
            if cause := patience.gave_up_after:
                detail = f"not sent, because an earlier request has failed: {cause.detail}"
                unsent = ServiceError(detail, cause.code, "not-applied", cause.retry_after_seconds)
                outcomes.update(dict.fromkeys(range(len(outcomes), len(items)), unsent))
                break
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
                reply = self._once(at, path, body, headers, patience)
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
                asked = float(after) if after.isdecimal() else 0.0
                failure = patience.error(*_problem_of(reply), asked, reply.status)
                if reply.status not in PASSING:
                    raise failure
            self._next = (at + 1) % len(self._urls)
            if len(untrusted) == len(self._urls) or not patience.waits_after([failure]):
                raise failure

    def _once(self, at: int, path: str, body: bytes, headers: Mapping[str, str], patience: _Patience) -> Reply:
        connection = self._connection(at)
        try:
            if connection.sock is None:
                connection.timeout = patience.attempt_seconds
                connection.connect()
            connection.sock.settimeout(patience.attempt_seconds)
            if time.time() > patience.send_by:
                raise ServiceError("the command is not repeated, because its key may have expired", "", "unknown")
            # A server may refuse a long body and hang up before it has all of it. Its answer can still be read.
            with suppress(ConnectionError, ssl.SSLEOFError):
                connection.request("POST", self._urls[at].path.rstrip("/") + path, body, dict(headers))
            response = connection.getresponse()
            reply = Reply(response.status, response.headers, response.read())
        except BaseException:
            connection.close()
            raise
        if reply.status == 413:
            # The rest of the body may not have been read, and would be taken for the next request.
            connection.close()
        else:
            self._idle.append((connection, (os.getpid(), at), time.time()))
        return reply

    def _connection(self, at: int) -> http.client.HTTPConnection:
        """Threads share the idle connections. A forked process must not use those of its parent."""
        with suppress(IndexError):
            while True:
                idle, ends, since = self._idle.pop()
                if ends == (os.getpid(), at) and time.time() - since < IDLE_SECONDS:
                    return idle
                idle.close()
        url = self._urls[at]
        connect = http.client.HTTPSConnection if url.scheme == "https" else http.client.HTTPConnection
        return connect(url.netloc)


def _do[Worker](service: Service[Worker], worker: Worker, attempt: Attempt, frame: bytes) -> Fields:
    """Does a job, and returns the report on it."""
    _attempt.set(attempt)
    report: Fields = {"workId": attempt.work_id, "attempt": attempt.number}
    if attempt.receipt is not None:
        report = {**report, "receipt": attempt.receipt}
    try:
        return {**report, "frame": service.do_work(worker, frame).hex()}
    except Exception as error:
        return _failure(attempt.kind, report, repr(error), getattr(error, "is_result_invalid", False))


def _failure(kind: str, report: Fields, problem: str, is_result_invalid: bool) -> Fields:
    """Prints why a job has failed, and returns the report that says so."""
    problem = problem[:PROBLEM_LENGTH_MAX]
    _warn(f"{kind} {report['workId']} has failed: {problem}")
    attempt = {name: value for name, value in report.items() if name != "frame"}
    return {**attempt, "problem": problem, **({"isResultInvalid": True} if is_result_invalid else {})}


def _warn(text: str) -> None:
    # `print` writes the line's end by itself, so the lines of threads would mix.
    sys.stderr.write(f"{text}\n")


def _batches_of(items: Sequence[object]) -> Iterator[list[int]]:
    """The indexes of the items, divided so that each list fits into a request."""
    batch: list[int] = []
    size = 0
    for at, item in enumerate(items):
        length = len(json.dumps(item)) + len(", ")
        if batch and (len(batch) == BATCH_ITEMS_MAX or size + length > BATCH_BYTES_MAX):
            yield batch
            batch, size = [], 0
        batch.append(at)
        size += length
    if batch:
        yield batch


def _problem_of(reply: Reply) -> tuple[str, str, str]:
    """The detail, code and outcome of an error. Of the errors of a proxy, only 413 tells the outcome."""
    try:
        problem = json.loads(reply.body)
        return problem["detail"], problem["code"], problem["outcome"]
    except (ValueError, TypeError, KeyError):
        return f"the answer has the status {reply.status}", "", "not-applied" if reply.status == 413 else "unknown"
