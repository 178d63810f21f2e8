"""with_hawser.py asyncio|threads server|client [PORT]. Both styles of client call the server for asyncio."""

import asyncio
import sys
from collections.abc import AsyncIterator, Awaitable, Callable

from echo import Account, Done, Echo, Echoed, List, Listed
from echo.calls import BlockingRequestClient, RequestClient, RequestContext, RequestHandlers, RequestServer

from turns import check, check_all, check_count, fields_of, report_times, run_tasks, run_threads


class Echoes(RequestHandlers):
    async def echo(self, request: Echo, context: RequestContext) -> Echoed:
        return Echoed(request.id, request.accounts)

    async def list(self, request: List, context: RequestContext) -> AsyncIterator[Listed | Done]:
        for number in range(request.first, request.first + request.count):
            yield Listed(request.id, Account(**fields_of(number)))
        yield Done(request.id)


async def serve() -> None:
    async with RequestServer(Echoes(), "tcp://127.0.0.1:0") as server:
        await asyncio.to_thread(report_times, server.address.rpartition(":")[2])


async def call_in_tasks(address: str) -> None:
    def new_caller(count: int, answers: int) -> Callable[[int], Awaitable[None]]:
        accounts = [Account(**fields_of(number)) for number in range(1, count + 1)]

        async def echo(number: int) -> None:
            accounts[0] = Account(**fields_of(number))
            check_all((await client.echo(accounts=accounts)).accounts, number, count)

        async def list_all(first: int) -> None:
            number = first
            async for answer in client.list(first=first, count=answers):
                if isinstance(answer, Listed):
                    check(answer.account, number)
                    number += 1
            check_count(number - first, answers)

        return echo if answers == 1 else list_all

    async with RequestClient(address) as client:
        await run_tasks(new_caller)


def call_in_threads(address: str) -> None:
    def new_caller(count: int, answers: int) -> Callable[[int], None]:
        accounts = [Account(**fields_of(number)) for number in range(1, count + 1)]

        def echo(number: int) -> None:
            accounts[0] = Account(**fields_of(number))
            check_all(client.echo(accounts=accounts).accounts, number, count)

        def list_all(first: int) -> None:
            number = first
            for answer in client.list(first=first, count=answers):
                if isinstance(answer, Listed):
                    check(answer.account, number)
                    number += 1
            check_count(number - first, answers)

        return echo if answers == 1 else list_all

    with BlockingRequestClient(address) as client:
        run_threads(new_caller)


match sys.argv[1:]:
    case [_, "server"]:
        asyncio.run(serve())
    case ["asyncio", "client", port]:
        asyncio.run(call_in_tasks(f"tcp://127.0.0.1:{port}"))
    case ["threads", "client", port]:
        call_in_threads(f"tcp://127.0.0.1:{port}")
