"""Answers each task of standard input with a line of JSON: python3 skipping.py FOLDER"""

import asyncio
import importlib
import json
import sys
from collections.abc import AsyncIterator
from typing import Any


def skipping(package: Any, chunks: list[str]) -> list[str]:
    found: list[str] = []
    decoder = package.packet_message_decoder(on_skip=lambda count, offset, _: found.append(f"{offset}+{count}"))
    for chunk in [*chunks, None]:
        read = decoder.finish() if chunk is None else decoder.feed(bytes.fromhex(chunk)) if chunk else decoder.pause()
        for message in read:
            frame = package.encode_packet_message(message)
            found.append(getattr(package, "to_line", bytes)(frame).hex())
    return found


async def check_timeouts(mqtt: Any, is_generator: bool) -> None:
    reader = asyncio.StreamReader()

    async def chunks() -> AsyncIterator[bytes]:
        while chunk := await reader.read(100):
            yield chunk

    source = chunks() if is_generator else reader
    reader.feed_data(bytes.fromhex("4002"))
    late = await asyncio.gather(asyncio.wait_for(anext(mqtt.read_packet_messages(source)), 0.01), return_exceptions=True)
    assert isinstance(late[0], asyncio.TimeoutError), late
    reader.feed_data(bytes.fromhex("0007 d000 c000"))
    reader.feed_eof()
    async for packet in mqtt.read_packet_messages(source):
        assert packet == mqtt.Puback(7), packet
        break
    assert [packet async for packet in mqtt.read_packet_messages(source)] == [mqtt.Pingresp(), mqtt.Pingreq()]


sys.path.insert(0, sys.argv[1])
for is_generator in (False, True):
    asyncio.run(check_timeouts(importlib.import_module("mqtt"), is_generator))
for task in map(json.loads, sys.stdin):
    print(json.dumps(skipping(importlib.import_module(task["protocol"]), task["chunks"])))
