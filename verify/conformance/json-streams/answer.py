"""Answers each task of a file with a line of JSON: python3 answer.py FOLDER TASKS"""

import asyncio
import importlib
import json
import sys
from collections.abc import Iterator
from typing import Any


async def read_all(read: Any, data: bytes, found: list[Any]) -> None:
    reader = asyncio.StreamReader()
    reader.feed_data(data)
    reader.feed_eof()
    async for item in read(reader):
        found.append(item)


def answers(package: Any, task: Any) -> Iterator[str]:
    name, data, size = task["python"], bytes.fromhex(task["hex"]), task["chunkSize"]
    to_json = getattr(package, f"{name}_to_json")
    options = {"version": task["version"]} if "version" in task else {}

    def shown(item: Any) -> str:
        return str(to_json(item[0] if isinstance(item, tuple) else item, **options))

    if task["kind"] == "frame":
        yield shown(getattr(package, f"decode_{name}")(data))
    elif task["kind"] == "json":
        yield shown(getattr(package, f"{name}_from_json")(data, **options))
    elif size == 0:
        found: list[Any] = []
        try:
            asyncio.run(read_all(getattr(package, f"read_{name}s"), data, found))
        finally:
            yield from map(shown, found)
    else:
        decoder = getattr(package, f"{name}_decoder")()
        chunks = (bytearray(data[at : at + size]) for at in range(0, len(data), size))
        for _ in range(3):
            try:
                yield from map(shown, iter(decoder.read, None))
                for chunk in chunks:
                    yield from map(shown, decoder.feed(chunk))
                decoder.end()
                return
            except package.WireError as error:
                yield f"{error.code} {error.path}"


def main() -> None:
    sys.path.insert(0, sys.argv[1])
    with open(sys.argv[2], encoding="utf-8") as lines:
        for task in map(json.loads, lines):
            package = importlib.import_module(task["package"])
            found = []
            try:
                for answer in answers(package, task):
                    found.append(answer)
            except package.WireError as error:
                found.append(f"{error.code} {error.path}")
            print(json.dumps(found))


main()
