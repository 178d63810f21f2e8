"""Answers each task of standard input with a line of JSON: python3 skipping.py FOLDER [count]"""

import asyncio
import contextlib
import cProfile
import gc
import importlib
import json
import sys
import weakref
from collections.abc import AsyncIterator
from typing import Any


def answer(task: Any) -> list[str]:
    package = importlib.import_module(task["protocol"])
    families = [name for name in ("packet", "reply") if hasattr(package, f"{name}_message_decoder")]
    found: list[str] = []
    on_skip = (lambda count, offset, _: found.append(f"{offset}+{count}")) if task["skips"] else None
    decoder = package.packet_message_decoder(on_skip=on_skip)
    messages = errors = 0
    for chunk in [*task["chunks"], None]:
        _ = decoder.finish() if chunk is None else decoder.feed(bytes.fromhex(chunk)) if chunk else decoder.pause()
        while errors < 3:
            family = families[messages % len(families)]
            try:
                message = decoder.read_as(getattr(package, f"{family}_message_decoder"))
            except package.WireError as error:
                found.append(error.code)
                is_missing = family == "reply" and task["protocol"] in ("openline", "opensized")
                messages, errors = messages + is_missing, errors + (not is_missing)
                continue
            if message is None:
                break
            frame = getattr(package, f"encode_{family}_message")(message)
            found.append(getattr(package, "to_line", bytes)(frame).hex())
            messages += 1
    return found


def calls(task: Any) -> int:
    importlib.import_module(task["protocol"]).packet_message_decoder()
    profile = cProfile.Profile()
    profile.runcall(answer, task)
    return sum(entry.callcount for entry in profile.getstats())


async def check_turns(turns: Any) -> None:
    """Readers of two families share a source whose frames have all come in one chunk."""
    reader = asyncio.StreamReader()
    reader.feed_data(bytes.fromhex("020107 00020161 0101"))
    reader.feed_eof()
    packets, replies = turns.read_packet_messages(reader), turns.read_reply_messages(reader)
    found = [await anext(one, None) for one in (packets, replies, packets, replies)]
    assert found == [turns.Data(b"\7"), turns.Text("a"), turns.Data(b""), None], found


async def check_error(package: Any, data: str, skips: bool, is_ended: bool) -> None:
    """The frames that a reader of another family has refused stay for the next reader."""
    reader = asyncio.StreamReader()
    reader.feed_data(bytes.fromhex(data * 2))
    if is_ended:
        reader.feed_eof()
    on_skip = print if skips else None
    first = await asyncio.gather(anext(package.read_reply_messages(reader, on_skip=on_skip)), return_exceptions=True)
    assert isinstance(first[0], package.WireError), first
    reader.feed_eof()
    found = [packet async for packet in package.read_packet_messages(reader, on_skip=on_skip)]
    assert found == [package.Data(b"\7")] * 2, found


async def check_pause(mqtt: Any) -> None:
    """A pause releases a read that a wrong length holds up."""
    reader = asyncio.StreamReader()
    reader.feed_data(bytes.fromhex("307f 3206000161000178"))
    packets = mqtt.read_packet_messages(reader, on_skip=lambda *_: None)
    waiting = asyncio.ensure_future(anext(packets))
    for _ in range(20):
        await asyncio.sleep(0)
    assert not waiting.done()
    packets.pause()
    assert (await asyncio.wait_for(waiting, 30)).packet_identifier == 1


async def check_timeouts(mqtt: Any, is_generator: bool) -> None:
    reader = asyncio.StreamReader()

    async def chunks() -> AsyncIterator[bytes]:
        while chunk := await reader.read(100):
            yield chunk

    source = chunks() if is_generator else reader
    reader.feed_data(bytes.fromhex("4002"))
    late = await asyncio.gather(asyncio.wait_for(anext(mqtt.read_packet_messages(source)), 0.01), return_exceptions=True)
    assert isinstance(late[0], TimeoutError), late
    reader.feed_data(bytes.fromhex("0007 d000 c000"))
    reader.feed_eof()
    async for packet in mqtt.read_packet_messages(source):
        assert packet == mqtt.Puback(7), packet
        break
    assert [packet async for packet in mqtt.read_packet_messages(source)] == [mqtt.Pingresp(), mqtt.Pingreq()]


async def check_release(mqtt: Any, data: str, skips: bool, is_reset: bool = False) -> None:
    """A source is freed after a reader has failed on it, or was left in the middle of it."""

    async def serve() -> weakref.ref[Any]:
        reader = asyncio.StreamReader()
        reader.feed_data(bytes.fromhex(data))
        packets = mqtt.read_packet_messages(reader, on_skip=(lambda *_: None) if skips else None)
        # The second read meets what the first has left.
        for _ in range(2):
            with contextlib.suppress(mqtt.WireError, TimeoutError):
                await asyncio.wait_for(anext(packets), 0.01)
            packets = mqtt.read_packet_messages(reader, on_skip=(lambda *_: None) if skips else None)
        if is_reset:
            reader.set_exception(ConnectionResetError())
        else:
            reader.feed_eof()
        return weakref.ref(reader)

    source = await serve()
    for _ in range(20):
        await asyncio.sleep(0)
    gc.collect()
    assert source() is None, (data, skips, is_reset)


async def check_reset(mqtt: Any) -> None:
    """An error of the source reaches the next read, also if none was waiting."""
    reader = asyncio.StreamReader()
    packets = mqtt.read_packet_messages(reader, on_skip=print)
    await asyncio.gather(asyncio.wait_for(anext(packets), 0.01), return_exceptions=True)
    reader.set_exception(ConnectionResetError())
    await asyncio.sleep(0)
    for _ in range(2):
        found = await asyncio.gather(anext(packets), return_exceptions=True)
        assert isinstance(found[0], ConnectionResetError), found


sys.path.insert(0, sys.argv[1])
for is_generator in (False, True):
    asyncio.run(check_timeouts(importlib.import_module("mqtt"), is_generator))
asyncio.run(check_turns(importlib.import_module("turns")))
asyncio.run(check_pause(importlib.import_module("mqtt")))
asyncio.run(check_reset(importlib.import_module("mqtt")))
# A wrong tag, a wrong length, a wrong value, and a reset within a frame.
for case in (("00", False), ("30ffffffffff", True), ("40020000", True), ("40", True, True)):
    asyncio.run(check_release(importlib.import_module("mqtt"), *case))
for is_ended in (False, True):
    asyncio.run(check_error(importlib.import_module("turns"), "020107", False, is_ended))
    for skips in (False, True):
        asyncio.run(check_error(importlib.import_module("openline"), "c00107c0", skips, is_ended))
        asyncio.run(check_error(importlib.import_module("opensized"), "020107", skips, is_ended))
for task in map(json.loads, sys.stdin):
    print(json.dumps(calls(task) if "count" in sys.argv[2:] else answer(task)))
