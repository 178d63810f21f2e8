"""Fetches ordered items until Ctrl+C: npm run worker:python"""

from __future__ import annotations

import sys
import time

from generated import stock
from generated.stock import service
from members import Members, ServiceError, current_attempt


class Supplier:
    """Has a method for each kind of work. A job can come more than once, but only one result counts."""

    def fetch(self, job: stock.Fetch, /) -> stock.Fetched:
        # Give the key to the supplier as an idempotency key, so that a second attempt orders nothing twice.
        key = current_attempt().work_key
        # Jobs run in threads, whose lines would mix if the line's end were written by itself.
        print(f"fetched {job.count} {job.item} with the key {key}\n", end="", flush=True)
        return stock.Fetched(job.count)


def main() -> None:
    members = Members.from_environment()
    while True:
        try:
            members.work(service, "Fetch", Supplier(), count=8)
        except ServiceError as error:
            print(error, file=sys.stderr)
            time.sleep(1)


if __name__ == "__main__":
    try:
        main()
    except ValueError as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        pass
