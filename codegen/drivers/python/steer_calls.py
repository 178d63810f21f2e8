"""The adapter for Python's calls: steer_calls.py PACKAGE. It finds the methods in the package's tables."""

import asyncio
import dataclasses
import importlib
import inspect
import json
import os
import re
import ssl
import sys
import threading
from collections import defaultdict
from collections.abc import AsyncGenerator, Coroutine
from typing import Any

type Command = dict[str, Any]

calls = importlib.import_module(f"{sys.argv[1]}.calls")
tasks: set[asyncio.Task[None]] = set()


def show(event: str, **fields: object) -> None:
    print(json.dumps({"event": event, **fields}), flush=True)


def spawn(work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
    tasks.add(task := asyncio.create_task(work, eager_start=True))
    return task


class Commands:
    """The commands of one call, in their order. Each comes as often as its count says."""

    def __init__(self) -> None:
        self.queue = asyncio.Queue[Command]()
        self._current: Command = {}
        self._left = 0

    async def next(self) -> Command:
        if self._left == 0:
            self._current = await self.queue.get()
            self._left = self._current.get("count", 1)
        self._left -= 1
        return self._current


class Side:
    def __init__(self, first: Command) -> None:
        self.first = first
        self.name = first["family"][0].upper() + first["family"][1:]
        self.table = getattr(calls, f"{self.name}Client")._calls
        self.counts = defaultdict[int, int](int)
        self.options: dict[str, Any] = {"on_error": lambda error, *_: show("error", code=error.code)}
        for name, value in first["options"].items():
            own = re.sub("[A-Z]", lambda match: f"_{match[0].lower()}", name)
            self.options[own.removesuffix("_ms")] = value / 1000 if own.endswith("_ms") else value

    def message(self, family: str, hex: str) -> Any:
        return getattr(self.table, family).decode(bytes.fromhex(hex))[0]

    def hex(self, family: str, message: object) -> str:
        return str(getattr(self.table, family).encode(message, self.table.versions[-1]).hex())

    def zeromq(self, kind: str) -> tuple[Any, Any]:
        """A socket, and the class that takes it."""
        zmq = importlib.import_module("zmq")
        socket = zmq.Context.instance().socket(getattr(zmq, kind.upper()))
        return socket, getattr(importlib.import_module(f"{sys.argv[1]}.call_zeromq"), kind)


class ClientSide(Side):
    async def open(self) -> None:
        options, target = self.options, self.first["address"]
        self.started: dict[int, asyncio.Task[None]] = {}
        self.reads = defaultdict[int, Commands](Commands)
        self.more = defaultdict[int, Commands](Commands)
        options["on_message"] = lambda message: show("message", hex=self.hex("answers", message))
        if login := options.get("on_connect"):
            options["on_connect"] = lambda connection: self.invoke(connection, {"hex": login})
        if "ca" in options:
            options["tls"] = ssl.create_default_context(cafile=options.pop("ca"))
        if self.first["link"] == "zeromq":
            socket, dealer = self.zeromq("Dealer")
            socket.connect(target)
            target = dealer(socket, delimiter=options.pop("delimiter", False))
        try:
            self.client = await getattr(calls, f"{self.name}Client")(target, **options).connect()
            show("ready")
        except calls.CallError as error:
            show("error", code=error.code)

    def follow(self, command: Command) -> None:
        call = command.get("call", 0)
        match command["action"]:
            case "call" | "send":
                self.started[call] = spawn(self.run(command))
            case "read":
                self.reads[call].queue.put_nowait(command)
            case "more":
                self.more[call].queue.put_nowait(command)
            case "cancel":
                self.started[call].cancel()
            case "close":
                spawn(self.close())

    async def close(self) -> None:
        try:
            await self.client.close()
            show("closed")
        except calls.PeerError as error:
            show("closed", code=error.code)

    async def run(self, command: Command) -> None:
        call = command["call"]
        try:
            if command["action"] == "send":
                await self.client.send(self.message("requests", command["hex"]))
            elif inspect.isawaitable(result := self.invoke(self.client, command)):
                show("answer", call=call, hex=self.hex("answers", await result))
                return
            else:
                async with result:
                    async for answer in result:
                        show("answer", call=call, hex=self.hex("answers", answer))
                        await self.reads[call].next()
            show("end", call=call)
        except asyncio.CancelledError:
            show("failed", call=call, code="ERR_ABORTED")
        except Exception as error:
            code = getattr(error, "code", "ERR_INVALID_ARGUMENT")
            show("failed", call=call, code=code, outcome=getattr(error, "outcome", None))

    def invoke(self, client: object, command: Command) -> Any:
        request = self.message("requests", command["hex"])
        flow = next(flow for flow in reversed(self.table.flows) if flow.ask is type(request))
        method = getattr(client, flow.method)
        names = [one.name for one in inspect.signature(method).parameters.values() if one.kind == one.KEYWORD_ONLY]
        attributes = [field.name for field in dataclasses.fields(request)]
        chosen = None if flow.ids is None or command.get("keepsId") else flow.match
        fields = {name: getattr(request, own) for name, own in zip(names, attributes, strict=False) if own != chosen}
        timeout = command["timeoutMs"] / 1000 if "timeoutMs" in command else None
        return method(*([self.further(command["call"])] if flow.more else []), **fields, timeout=timeout)

    async def further(self, call: int) -> AsyncGenerator[object]:
        while "hex" in (command := await self.more[call].next()):
            self.counts[call] += 1
            yield self.message("requests", command["hex"])


class ServerSide(Side):
    async def open(self) -> None:
        options, target = self.options, "tcp://127.0.0.1:0"
        self.running: list[Commands] = []
        if greeting := options.get("on_connect"):
            options["on_connect"] = lambda context: context.peer.send(self.message("answers", greeting))
        if "cert" in options:
            options["tls"] = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
            options["tls"].load_cert_chain(options.pop("cert"), options.pop("key"))
        if self.first["link"] == "zeromq":
            socket, router = self.zeromq("Router")
            socket.bind(target)
            target = router(socket)
        methods: dict[str, Any] = dict.fromkeys(self.table.one_way.values(), self.single)
        methods |= {flow.method: self.several if flow.is_last else self.single for flow in self.table.flows}
        handlers = type("Handlers", (getattr(calls, f"{self.name}Handlers"),), methods)()
        self.server = await getattr(calls, f"{self.name}Server")(handlers, target, **options).start()
        show("ready", address=self.server.address)

    def follow(self, command: Command) -> None:
        if command["action"] == "close":
            spawn(self.server.close()).add_done_callback(lambda _: show("closed"))
        else:
            self.running[command["call"]].queue.put_nowait(command)

    async def single(self, request: object, *rest: Any) -> object:
        return await self.obey(self.begin(request, rest[-1]), rest)

    async def several(self, request: object, *rest: Any) -> AsyncGenerator[object]:
        call = self.begin(request, rest[-1])
        while (answer := await self.obey(call, rest)) is not None:
            try:
                yield answer
            except GeneratorExit:
                show("aborted", call=call)
                raise

    def begin(self, request: object, context: Any) -> int:
        self.running.append(Commands())
        show("request", call=len(self.running) - 1, hex=self.hex("requests", request), version=context.version)
        return len(self.running) - 1

    async def obey(self, call: int, rest: tuple[Any, ...]) -> object:
        """Follows commands up to the next answer, and returns it. Returns None at the handler's end."""
        try:
            while (command := await self.running[call].next())["action"] != "finish":
                match command["action"]:
                    case "answer":
                        self.counts[call] += 1
                        return self.message("answers", command["hex"])
                    case "fail":
                        raise RuntimeError("the handler was told to fail")
                    case "leave":
                        rest[-1].peer.end()
                    case "push":
                        await rest[-1].peer.send(self.message("answers", command["hex"]))
                    case "read" if (message := await anext(rest[0], None)) is not None:
                        show("more", call=call, hex=self.hex("requests", message))
                    case "read":
                        show("end", call=call)
        except asyncio.CancelledError:
            show("aborted", call=call)
            raise
        return None


async def main() -> None:
    lines = asyncio.Queue[str]()
    loop = asyncio.get_running_loop()

    def read() -> None:
        for line in sys.stdin:
            loop.call_soon_threadsafe(lines.put_nowait, line)
        # Without waiting for calls and sockets.
        os._exit(0)

    threading.Thread(target=read, daemon=True).start()
    first = json.loads(await lines.get())
    side = ClientSide(first) if first["action"] == "connect" else ServerSide(first)
    await side.open()
    while command := json.loads(await lines.get()):
        if command["action"] == "count":
            show("counted", call=command["call"], count=side.counts[command["call"]])
        else:
            side.follow(command)


if __name__ == "__main__":
    asyncio.run(main(), loop_factory=asyncio.SelectorEventLoop)
