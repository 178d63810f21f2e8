"""Puts items into the warehouse, and asks how many there are: npm run client:python -- apples 5"""

from __future__ import annotations

import os
import sys

from generated import stock, zraft
from session import Session, SessionError
from zmtp_client import ZmtpClient, ZmtpError


def main(item: str = "apples", count: str = "1") -> None:
    host, port = os.environ.get("ADDRESS", "tcp://127.0.0.1:7000").removeprefix("tcp://").rsplit(":", 1)
    connection = ZmtpClient(host, int(port))
    session = Session(connection)
    session.submit(1, stock.encode_command_message(stock.Add(item, int(count)), 1))
    response = session.query("read", stock.encode_query_message(stock.Read(item), 1))
    found, _version = stock.decode_query_result_message(response.result)
    print(f"{item}: {found.count}")
    session.close()
    connection.close()


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except (OSError, ValueError, SessionError, ZmtpError, zraft.WireError) as error:
        sys.exit(str(error))
