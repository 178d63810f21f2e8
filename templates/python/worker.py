"""Fetches ordered items until Ctrl+C or SIGTERM: npm run worker:python"""

import os
import signal
import sys
import threading
import time

from generated import stock
from generated.stock import service
from members import Members, ServiceError, current_attempt


class Supplier:
    """Has a method for each job type. A job can come more than once, but only one result counts."""

    def fetch(self, job: stock.Fetch, /) -> stock.Fetched:
        # Give the key to the supplier as an idempotency key, so that a second attempt orders nothing twice.
        key = current_attempt().work_key
        # Jobs run in threads, whose lines would mix if the line's end were written by itself.
        print(f"fetched {job.count} {job.item} with the key {key}\n", end="", flush=True)
        return stock.Fetched(count=job.count)


def stop_on_signals() -> threading.Event:
    """The first signal sets the event, so that running jobs can finish. A second one ends the process."""
    stop = threading.Event()
    first_at: float | None = None

    def handle(number: int, _frame: object) -> None:
        nonlocal first_at
        if first_at is None:
            first_at = time.monotonic()
            stop.set()
        # One Ctrl+C can arrive twice: from the terminal, and passed on by npm.
        elif time.monotonic() - first_at > 0.5:
            os._exit(128 + number)

    signal.signal(signal.SIGINT, handle)
    signal.signal(signal.SIGTERM, handle)
    return stop


def main() -> None:
    members = Members.from_environment()
    stop = stop_on_signals()
    while not stop.is_set():
        try:
            members.work(service, "Fetch", Supplier(), count=8, stop=stop)
        except ServiceError as error:
            print(error, file=sys.stderr)
            time.sleep(1)


if __name__ == "__main__":
    try:
        main()
    except ValueError as error:
        sys.exit(str(error))
