"""Sets a key of the key-value store, twice by one request, and reads it: python3 client.py [HOST:PORT]"""

import sys

from connection import Connection
from generated import kv, zraft
from session import Session, SessionError


def main(address: str = "127.0.0.1:7000") -> int:
    host, port = address.rsplit(":", 1)
    connection = Connection(host, int(port))
    session = Session(connection)
    print(f"session {session.session_id}, version {session.version}")

    hello = kv.encode_command_message(kv.Set("greeting", "hello"))
    first = session.submit(1, hello)
    print(f"request 1 set greeting to hello, answer {first}")
    session.submit(2, kv.encode_command_message(kv.Set("greeting", "bonjour")))
    print("request 2 set greeting to bonjour")

    again = session.submit(1, hello)
    print(f"request 1, sent again, answer {again}")

    value = value_of(session, "read-1", "greeting")
    # Version 2 says where in the log the command was applied: that cannot be the same by chance.
    is_once = value == "bonjour" and again == first
    print(f"greeting is {value}: request 1 was applied {'once' if is_once else 'again'}")
    print(f"nobody is {value_of(session, 'read-2', 'nobody')}")
    print(f"closed: {session.close().name}")
    connection.close()
    return 0 if is_once else 1


def value_of(session: Session, correlation_id: str, key: str) -> str | None:
    """The value of a key; None if the store does not have it."""
    response = session.query(correlation_id, kv.encode_query_message(kv.Get(key)))
    result = kv.decode_query_result_message(response.result)
    return result.value if isinstance(result, kv.Present) else None


if __name__ == "__main__":
    try:
        sys.exit(main(*sys.argv[1:]))
    except (OSError, SessionError, zraft.WireError) as error:
        sys.exit(f"{error}")
