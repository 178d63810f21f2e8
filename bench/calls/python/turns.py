"""What both stacks share: their values, their checks, and the turns that ../program-pair.ts asks for."""

import asyncio
import itertools
import sys
import time
from collections.abc import Awaitable, Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

type NewCaller[Result] = Callable[[int, int], Callable[[int], Result]]
"""Takes the accounts and the answers of each call. Its result makes one call, with a new number each time."""

NAME = "The holder of an account"


def fields_of(number: int) -> dict[str, Any]:
    return {"number": number, "name": NAME, "balance": 1_000_000 - number, "is_open": True}


def check(account: Any, number: int) -> None:
    if (
        account.number != number
        or account.name != NAME
        or account.balance != 1_000_000 - number
        or not account.is_open
    ):
        raise ValueError(f"an answer has {account} instead of the account {number}")


def check_all(accounts: Sequence[Any], first: int, count: int) -> None:
    """Only the first account changes from call to call."""
    check_count(len(accounts), count)
    for number, account in enumerate(accounts, 1):
        check(account, first if number == 1 else number)


def check_count(got: int, expected: int) -> None:
    if got != expected:
        raise ValueError(f"a call got {got} accounts instead of {expected}")


def report_times(port: int | str) -> None:
    print(port, flush=True)
    for _ in sys.stdin:
        print(time.process_time_ns() // 1000, flush=True)


class Turn:
    def __init__(self, line: str) -> None:
        self.in_flight, self.accounts, self.answers, duration_ms = map(int, line.split())
        self.numbers = itertools.count(1)
        self._started_at, self._cpu_before = time.monotonic(), time.process_time_ns()
        self.ends_at = self._started_at + duration_ms / 1000

    def report(self) -> None:
        elapsed_ms, cpu = (time.monotonic() - self._started_at) * 1000, time.process_time_ns() - self._cpu_before
        print((next(self.numbers) - 1) * self.answers, elapsed_ms, cpu // 1000, flush=True)


async def run_tasks(new_caller: NewCaller[Awaitable[None]]) -> None:
    async def repeat(turn: Turn) -> None:
        call = new_caller(turn.accounts, turn.answers)
        while time.monotonic() < turn.ends_at:
            await call(next(turn.numbers))

    print("ready", flush=True)
    while line := await asyncio.to_thread(sys.stdin.readline):
        turn = Turn(line)
        await asyncio.gather(*(repeat(turn) for _ in range(turn.in_flight)))
        turn.report()


def run_threads(new_caller: NewCaller[None]) -> None:
    def repeat(turn: Turn) -> None:
        call = new_caller(turn.accounts, turn.answers)
        while time.monotonic() < turn.ends_at:
            call(next(turn.numbers))

    print("ready", flush=True)
    with ThreadPoolExecutor(64) as pool:
        for turn in map(Turn, sys.stdin):
            list(pool.map(repeat, [turn] * turn.in_flight))
            turn.report()
