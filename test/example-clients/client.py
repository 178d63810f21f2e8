"""Uses the example's session. cases.ts describes the arguments."""

import sys

from connection import Connection
from session import ForbiddenError, Session, SessionError


def main(address: str, task: str, number: int) -> None:
    host, port = address.split(":")
    connection = Connection(host, int(port), number / 1000 if task == "idle" else 3600)
    session = Session(connection, {task: "1"}, number / 1000 if task == "wait" else 3600)
    print("ready", flush=True)
    if task in ("count", "wait"):
        for request_id in range(1, 1 + (number if task == "count" else 1)):
            session.submit(request_id, b"count")
    else:
        for request_id, payload in enumerate(session.server_requests(), 1):
            session.submit(request_id, b"done " + payload)


try:
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]))
except ForbiddenError as error:
    print(f"forbidden: {error}")
    sys.exit(3)
except (OSError, SessionError) as error:
    print(error)
    sys.exit(1)
