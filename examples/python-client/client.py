"""Runs the lines "set KEY VALUE", "get KEY" and "watch KEY" of its standard input on the key-value store."""

import asyncio
import os
import re
import sys

from generated import kv
from session import Session, SessionError


async def main(members: dict[str, str]) -> None:
    async with Session(members, log=lambda line: print(line, file=sys.stderr)) as session:
        printing = asyncio.create_task(print_notifications(session))
        while line := await asyncio.to_thread(sys.stdin.readline):
            print(await run(session, line.strip().split(maxsplit=2)), flush=True)
        printing.cancel()


async def run(session: Session, words: list[str]) -> str:
    match words:
        case ["set", key, value]:
            await session.submit(kv.encode_command_message(kv.Set(key, value)))
            return "ok"
        case ["watch", key]:
            await session.submit(kv.encode_command_message(kv.Watch(key)))
            return "ok"
        case ["get", key]:
            result = kv.decode_query_result_message(await session.query(kv.encode_query_message(kv.Get(key))))
            return result.value if isinstance(result, kv.Present) else "(not set)"
    return "write set KEY VALUE, get KEY or watch KEY"


async def print_notifications(session: Session) -> None:
    try:
        async for payload in session.server_requests():
            notification = kv.decode_notification_message(payload)
            print(f"{notification.key} is now {notification.value}", flush=True)
    except SessionError as error:
        print(error, file=sys.stderr)
        # An ordinary exit would wait for the thread that reads the next line.
        os._exit(1)


if __name__ == "__main__":
    if len(sys.argv) != 2 or not re.fullmatch(r"([^=,]+=tcp://[^,]+(,|$))+", sys.argv[1]):
        print("usage: client.py a=tcp://HOST:PORT,b=tcp://HOST:PORT", file=sys.stderr)
        sys.exit(2)
    try:
        asyncio.run(main(dict(member.split("=", 1) for member in sys.argv[1].rstrip(",").split(","))))
    except SessionError as error:
        sys.exit(str(error))
