"""Uses the example's session. cases.ts describes the arguments."""

import asyncio
import sys

from session import ForbiddenError, Session, SessionError


async def main(address: str, task: str, number: int) -> None:
    answer_seconds, call_seconds = (number / 1000 if task == own else 3600 for own in ("idle", "wait"))
    async with Session({"a": f"tcp://{address}"}, {task: "1"}, answer_seconds, call_seconds) as session:
        print("ready", flush=True)
        if task in ("count", "wait"):
            for _ in range(number if task == "count" else 1):
                await session.submit(b"count")
        else:
            async for payload in session.server_requests():
                await session.submit(b"done " + payload)


try:
    asyncio.run(main(sys.argv[1], sys.argv[2], int(sys.argv[3])))
except ForbiddenError as error:
    print(f"forbidden: {error}")
    sys.exit(3)
except SessionError as error:
    print(error)
    sys.exit(1)
