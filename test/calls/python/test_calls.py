"""Python's calls as programs use them, with the package of ../mixed.yaml. The conversations cover the wire."""

import asyncio
import builtins
import contextlib
import gc
import os
import random
import socket
import sqlite3
import sys
import tempfile
import threading
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import mixed
from mixed.calls import (
    BlockingRequestClient,
    CallError,
    PeerError,
    RequestClient,
    RequestHandlers,
    RequestServer,
)

SEED = int(os.environ["SEED"])
HERE = "tcp://127.0.0.1:0"


class Files(RequestHandlers):
    """A name is a number, and each answer follows from it. A note is the seconds that the handler takes."""

    def __init__(self):
        self.started = Counter()
        self.touched = []
        self.completed = []
        self.running = 0

    @contextlib.contextmanager
    def counted(self, name):
        self.started[name] += 1
        self.running += 1
        try:
            yield
        finally:
            self.running -= 1

    async def size(self, request, context):
        with self.counted(request.name):
            if request.name in ("BaseException", "GeneratorExit"):
                raise getattr(builtins, request.name)("on purpose")
            if request.note:
                await asyncio.sleep(float(request.note))
            return mixed.Sized(0, int(request.name))

    async def put(self, request, more, context):
        with self.counted(request.name):
            return mixed.Sized(0, sum([len(chunk.data) async for chunk in more]))

    async def get(self, request, context):
        with self.counted(request.name):
            for index in range(20):
                await asyncio.sleep(0)
                yield mixed.Piece(0, 0, f"{request.name}/{index}".encode(), index == 19)
            self.completed.append(request.name)
            if request.name == "twice":
                yield mixed.Missing(0)

    async def copy(self, request, more, context):
        async for chunk in more:
            yield mixed.Copied(
                0, 0, chunk.data, mixed.Progress(mixed.State.FINISHED if chunk.done else mixed.State.RUNNING)
            )

    async def watch(self, request, context):
        with self.counted(request.name):
            yield mixed.Changed(0, 0, "before")
            await context.peer.send(mixed.Welcome(0))
            yield mixed.Changed(0, 0, "after")
            await asyncio.Event().wait()

    async def erase(self, request, context):
        context.peer.end()
        return SHARED

    async def on_touch(self, message, context):
        await asyncio.sleep(0)
        self.touched.append(message.name)


SHARED = mixed.Sized(0, 7)


def chunks(count):
    return (mixed.Chunk(0, 0, b"ab", index == count - 1) for index in range(count))


async def until(condition):
    async with asyncio.timeout(30):
        while not condition():
            await asyncio.sleep(0.005)


class Served(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        loop = asyncio.get_running_loop()
        loop.set_debug(False)
        self.loop_errors, self.files, self.errors = [], Files(), []
        loop.set_exception_handler(lambda _, context: self.loop_errors.append(context))
        server = RequestServer(self.files, HERE, on_error=lambda error, _: self.errors.append(error.code))
        self.address = (await self.enterAsyncContext(server)).address

    async def asyncTearDown(self):
        gc.collect()
        self.assertEqual(self.loop_errors, [])


class WithAsyncio(Served):
    async def test_break_cancels_the_handler(self):
        async with RequestClient(self.address, on_message=lambda _: None) as client:
            async for _ in client.watch(name="1"):
                break
            await until(lambda: self.files.running == 0)

    async def test_a_push_comes_between_the_answers_of_one_stream(self):
        seen = []
        async with RequestClient(self.address, on_message=lambda _: seen.append("push")) as client:
            async for answer in client.watch(name="1"):
                seen.append(answer.name)
                if answer.name == "after":
                    break
        self.assertEqual(seen, ["before", "push", "after"])

    async def test_a_handler_runs_on_after_its_last_answer(self):
        async with RequestClient(self.address) as client:
            self.assertEqual(len([piece async for piece in client.get(name="twice")]), 20)
        self.assertEqual((self.files.completed, self.errors), (["twice"], ["ERR_PEER_HANDLER"]))

    async def test_closed_answers_do_not_look_complete(self):
        async with RequestClient(self.address) as client:
            for has_ended in (False, True):
                pieces = client.get(name="1")
                await anext(pieces)
                if has_ended:
                    await until(lambda: self.files.running == 0)
                    await client.size(name="1")
                await pieces.aclose()
                with self.assertRaisesRegex(CallError, "ERR_ABORTED"):
                    await anext(pieces)

    async def test_a_base_exception_fails_its_call(self):
        async with RequestClient(self.address) as client:
            for name in ("BaseException", "GeneratorExit"):
                with self.assertRaisesRegex(CallError, "ERR_HANDLER_FAILED"):
                    await client.size(name=name)

    async def test_a_cancelled_task_fails_the_upload_or_hook_that_awaits_it(self):
        async def hook(_):
            task = asyncio.create_task(asyncio.Event().wait())
            task.cancel()
            await task

        async def requests():
            yield mixed.Chunk(0, 0, b"ab", False)
            await hook(None)

        async with RequestClient(self.address) as client:
            with self.assertRaisesRegex(CallError, "ERR_ABORTED"):
                await client.put(requests(), name="1")
        with self.assertRaisesRegex(CallError, "on_connect failed"):
            async with RequestClient(self.address, on_connect=hook, on_error=lambda _: None) as client:
                await client.size(name="1")

    async def test_an_answer_that_came_while_the_loop_was_blocked_is_in_time(self):
        loop = asyncio.get_running_loop()
        real, skipped = loop.time, 0
        self.enterContext(mock.patch.object(loop, "time", lambda: real() + skipped))
        own, other = (self.enterContext(end) for end in socket.socketpair())
        other.setblocking(False)
        async with RequestClient(own, version=2) as client:
            answer = asyncio.ensure_future(anext(client.get(name="1")))
            decoder, last = mixed.request_message_decoder(), None
            while not isinstance(last, mixed.Get):
                for last, _ in decoder.feed(await loop.sock_recv(other, 1000)):
                    if isinstance(last, mixed.Hello):
                        other.sendall(mixed.encode_response_message(mixed.Versions(last.id, 1, 2), 2))
            # This answer needs several reads.
            piece = mixed.Piece(last.id, 0, bytes(50_000), True)
            other.sendall(mixed.encode_response_message(piece, 2))
            skipped = 3600
            self.assertEqual(await answer, piece)
            other.close()

    async def test_a_call_whose_time_passed_while_the_loop_was_blocked_is_not_sent(self):
        loop = asyncio.get_running_loop()
        real, skipped = loop.time, 0
        self.enterContext(mock.patch.object(loop, "time", lambda: real() + skipped))
        own, other = (self.enterContext(end) for end in socket.socketpair())
        other.setblocking(False)
        async with RequestClient(own) as client:
            answer = asyncio.ensure_future(client.size(name="1"))
            await asyncio.sleep(0)
            [(hello, _)] = mixed.request_message_decoder().feed(await loop.sock_recv(other, 1000))
            other.sendall(mixed.encode_response_message(mixed.Versions(hello.id, 1, 2), 2))
            skipped = 3600
            with self.assertRaises(CallError) as caught:
                await answer
            self.assertEqual((caught.exception.code, caught.exception.outcome), ("ERR_TIMEOUT", "not-applied"))
            other.close()

    async def test_a_shared_answer_stays_as_it_is(self):
        async with RequestClient(self.address) as client:
            self.assertEqual(await client.erase(name="1"), mixed.Sized(1, 7))
        self.assertEqual(SHARED.id, 0)

    async def test_an_invalid_request_is_the_codecs_error_also_while_it_waits(self):
        async with RequestClient(self.address) as client:
            for _ in ("before the server has named its versions", "after that"):
                with self.assertRaises(mixed.WireError):
                    await client.size(name="x" * 256)
                self.assertEqual((await client.size(name="5")).size, 5)

    async def test_messages_are_handled_in_order_before_the_close_returns(self):
        names = [str(number) for number in range(2000)]
        async with RequestClient(self.address) as client:
            for name in names:
                await client.send(mixed.Touch(0, name))
        self.assertEqual(self.files.touched, names)

    async def test_a_message_without_a_handler_fails_the_close(self):
        client = await RequestClient(self.address, on_error=lambda _: None).connect()
        await client.send(mixed.Log(0))
        with self.assertRaisesRegex(PeerError, "ERR_PEER_LOST"):
            await client.close()
        self.assertIn("ERR_PEER_MESSAGE", self.errors)

    async def test_the_programs_own_sockets(self):
        path = os.path.join(self.enterContext(tempfile.TemporaryDirectory()), "socket")
        listener, connection = socket.socket(socket.AF_UNIX), socket.socket(socket.AF_UNIX)
        listener.bind(path)
        async with RequestServer(self.files, listener):
            connection.connect(path)
            async with RequestClient(connection) as client:
                self.assertEqual((await client.put(chunks(3), name="1")).size, 6)

    async def test_misuse_is_named(self):
        class Plain(Files):
            def size(self, request, context):
                return SHARED

        for error, problem, act in [
            (ValueError, "must be like tcp://", lambda: RequestClient("127.0.0.1:7100")),
            (TypeError, "timeout_ms is no option", lambda: RequestClient(self.address, timeout_ms=5)),
            (TypeError, "must be an ssl.SSLContext", lambda: RequestClient(self.address, tls=None)),
            (ValueError, "positive and finite", lambda: RequestClient(self.address, timeout=0)),
            (ValueError, r"one of \[1, 2\]", lambda: RequestClient(self.address, version=3)),
            (TypeError, "size must be an async def", lambda: RequestServer(Plain(), HERE)),
            (TypeError, "instance of RequestHandlers", lambda: RequestServer(Files, HERE)),
            (RuntimeError, "not connected", lambda: RequestClient(self.address).get(name="1")),
        ]:
            with self.subTest(problem), self.assertRaisesRegex(error, problem):
                act()

    async def test_random_timeouts_cancels_and_lost_connections(self):
        """No call gets another one's answer, none has two handlers, and one that was not applied has none."""
        chance, unapplied, outcomes = random.Random(SEED), [], Counter()

        async def call(client, name):
            timeout = chance.choice([0.001, 0.02, 10])
            match chance.randrange(4):
                case 0:
                    answers = [piece.data async for piece in client.get(name=name, timeout=timeout)]
                    self.assertEqual(answers, [f"{name}/{index}".encode() for index in range(20)])
                case 1:
                    self.assertEqual(
                        (await client.put(chunks(count := 1 + int(name) % 9), name=name)).size, 2 * count
                    )
                case _:
                    note = chance.choice([None, "0", "0.03"])
                    self.assertEqual((await client.size(name=name, note=note, timeout=timeout)).size, int(name))

        async def caller(client, first):
            for name in map(str, range(first, first + 40)):
                try:
                    async with asyncio.timeout(chance.choice([0, 0.005, None, None, None])):
                        await call(client, name)
                    outcomes["answer"] += 1
                    if chance.random() < 0.002:
                        await client.erase(name=name)
                except TimeoutError:
                    outcomes["cancelled"] += 1
                except CallError as error:
                    outcomes[error.outcome] += 1
                    unapplied.extend([name] if error.outcome == "not-applied" and "Erase" not in str(error) else [])

        options = {"reconnect": True, "in_flight_max": 50, "on_error": lambda error: outcomes.update([error.code])}
        async with RequestClient(self.address, **options) as client:
            await asyncio.gather(*(caller(client, 40 * number) for number in range(150)))
        await until(lambda: self.files.running == 0)
        self.assertEqual(set(self.files.started.values()), {1})
        self.assertEqual([name for name in unapplied if name in self.files.started], [])
        self.assertEqual(set(outcomes) - {"ERR_PEER_LOST"}, {"answer", "cancelled", "unknown", "not-applied"})
        self.assertEqual(set(self.errors) - {"ERR_PEER_LOST"}, set())


class WithThreads(Served):
    async def test_many_threads_and_a_close(self):
        def caller(client, first):
            try:
                for number in range(first, first + 100_000):
                    self.assertEqual(client.size(name=str(number)).size, number)
            except CallError as error:
                return error.code, error.outcome == "unknown" or str(number) not in self.files.started

        def run():
            with ThreadPoolExecutor(32) as pool, BlockingRequestClient(self.address) as client:
                callers = [pool.submit(caller, client, 100_000 * number) for number in range(32)]
                for number in range(300):
                    client.size(name=str(9_000_000 + number))
            return {future.result() for future in callers}

        self.assertEqual(await asyncio.to_thread(run), {("ERR_CLOSED", True)})
        self.assertEqual([thread for thread in threading.enumerate() if thread.name.startswith("hawser")], [])

    async def test_streams_in_both_directions(self):
        def run():
            answered = threading.Semaphore()

            def requests():
                for chunk in chunks(5):
                    answered.acquire()
                    yield chunk

            with BlockingRequestClient(self.address, on_message=lambda _: None) as client:
                for _ in client.watch(name="1"):
                    break
                # Each request waits for the answer to the one before.
                return [answered.release() or answer.index for answer in client.copy(requests())]

        self.assertEqual(await asyncio.to_thread(run), [0, 1, 2, 3, 4])
        self.assertEqual(self.files.running, 0)

    async def test_callbacks_can_log_in_and_send_but_not_wait(self):
        refusals = []

        def run():
            def on_message(_):
                client.send(mixed.Touch(0, "pushed"))
                try:
                    client.size(name="3")
                except RuntimeError as error:
                    refusals.append(str(error))

            client = BlockingRequestClient(
                self.address, on_message=on_message, on_connect=lambda own: own.size(name="1")
            )
            with client, client.watch(name="2") as answers:
                return [next(answers).name, next(answers).name]

        self.assertEqual(await asyncio.to_thread(run), ["before", "after"])
        self.assertEqual((list(self.files.started), self.files.touched), (["1", "2"], ["pushed"]))
        self.assertRegex(refusals[0], "cannot wait for its own client")

    async def test_an_upload_runs_its_iterator_in_the_callers_thread(self):
        def run():
            with (
                contextlib.closing(sqlite3.connect(":memory:")) as database,
                BlockingRequestClient(self.address) as client,
            ):
                rows = database.execute("values (x'01', 0), (x'0203', 1)")
                return client.put((mixed.Chunk(0, 0, *row) for row in rows), name="1").size

        self.assertEqual(await asyncio.to_thread(run), 3)

    async def test_closed_answers_do_not_look_complete(self):
        def run():
            with BlockingRequestClient(self.address) as client:
                with client.get(name="1") as pieces:
                    next(pieces)
                list(pieces)

        with self.assertRaisesRegex(CallError, "ERR_ABORTED"):
            await asyncio.to_thread(run)

    async def test_a_dropped_client_closes_after_its_stream(self):
        def run():
            pieces = BlockingRequestClient(self.address).get(name="1")
            gc.collect()
            return len(list(pieces))

        self.assertEqual(await asyncio.to_thread(run), 20)
        await until(lambda: not any(thread.name.startswith("hawser") for thread in threading.enumerate()))

    async def test_a_fork_an_exit_in_a_callback_and_a_forgotten_close(self):
        program = f"""
import os, sys, mixed
from mixed.calls import BlockingRequestClient, CallError
client = BlockingRequestClient("{self.address}")
if os.fork() == 0:
    try:
        client.size(name="1")
    except RuntimeError as error:
        sys.exit(print(error))
os.wait()
exiting = BlockingRequestClient("{self.address}", on_message=sys.exit)
for _ in range(2):
    try:
        list(exiting.watch(name="2"))
    except CallError as error:
        print(error.code)
client.send(mixed.Touch(0, "last"))
client.send(mixed.Log(0))
"""
        pipes = {"stdout": asyncio.subprocess.PIPE, "stderr": asyncio.subprocess.PIPE}
        child = await asyncio.create_subprocess_exec(sys.executable, "-BW", "ignore", "-c", program, **pipes)
        output, errors = await asyncio.wait_for(child.communicate(), 60)
        self.assertRegex(output.decode(), r"^the client belongs to the parent .*\nERR_CLOSED\nERR_CLOSED\n$")
        self.assertIn("may not have been handled", errors.decode())
        self.assertEqual(self.files.touched, ["last"])

    async def test_no_server_is_a_typed_error(self):
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            with self.assertRaisesRegex(CallError, "ERR_DISCONNECTED, outcome not-applied"):
                BlockingRequestClient(f"tcp://127.0.0.1:{unused.getsockname()[1]}")
