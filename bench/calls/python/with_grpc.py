"""with_grpc.py asyncio|threads server|client [PORT]

As https://grpc.io/docs/guides/performance/ advises, all calls share one channel and one stub, both styles of client
call the server for asyncio, and the blocking client reads a stream without a thread of its own.
"""

import asyncio
import sys
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

import grpc
from echo_pb2 import Account, Page, Range
from echo_pb2_grpc import EchoesStub, add_EchoesServicer_to_server

from turns import check, check_all, check_count, fields_of, report_times, run_tasks, run_threads

OPTIONS = [("grpc.enable_channelz", 0), ("grpc.enable_retries", 0), ("grpc.enable_http_proxy", 0)]


class Echoes:
    async def Echo(self, request: Any, context: object) -> Any:
        return request

    async def List(self, request: Any, context: object) -> AsyncIterator[Any]:
        for number in range(request.first, request.first + request.count):
            yield Account(**fields_of(number))


async def serve() -> None:
    server = grpc.aio.server(options=OPTIONS)
    add_EchoesServicer_to_server(Echoes(), server)
    port = server.add_insecure_port("127.0.0.1:0")
    await server.start()
    await asyncio.to_thread(report_times, port)
    await server.stop(None)


def page_of(count: int) -> Any:
    return Page(accounts=[Account(**fields_of(number)) for number in range(1, count + 1)])


def renumbered(page: Any, number: int) -> Any:
    page.accounts[0].CopyFrom(Account(**fields_of(number)))
    return page


async def call_in_tasks(address: str) -> None:
    def new_caller(count: int, answers: int) -> Callable[[int], Awaitable[None]]:
        page = page_of(count)

        async def echo(number: int) -> None:
            check_all((await stub.Echo(renumbered(page, number))).accounts, number, count)

        async def list_all(first: int) -> None:
            number = first
            async for account in stub.List(Range(first=first, count=answers)):
                check(account, number)
                number += 1
            check_count(number - first, answers)

        return echo if answers == 1 else list_all

    async with grpc.aio.insecure_channel(address, OPTIONS) as channel:
        stub = EchoesStub(channel)
        await run_tasks(new_caller)


def call_in_threads(address: str) -> None:
    def new_caller(count: int, answers: int) -> Callable[[int], None]:
        page = page_of(count)

        def echo(number: int) -> None:
            check_all(stub.Echo(renumbered(page, number)).accounts, number, count)

        def list_all(first: int) -> None:
            number = first
            for account in stub.List(Range(first=first, count=answers)):
                check(account, number)
                number += 1
            check_count(number - first, answers)

        return echo if answers == 1 else list_all

    with grpc.insecure_channel(address, [*OPTIONS, ("SingleThreadedUnaryStream", 1)]) as channel:
        stub = EchoesStub(channel)
        run_threads(new_caller)


match sys.argv[1:]:
    case [_, "server"]:
        asyncio.run(serve())
    case ["asyncio", "client", port]:
        asyncio.run(call_in_tasks(f"127.0.0.1:{port}"))
    case ["threads", "client", port]:
        call_in_threads(f"127.0.0.1:{port}")
