"""Puts items into the warehouse, or orders them, and asks how many there are.

npm run client:python -- apples[,pears] 5 [order]
"""

import sys

from generated import stock
from generated.stock import service
from members import Members, ServiceError


def main(names: str = "apples", count: str = "1", how: str = "add") -> None:
    members = Members.from_environment()
    client = service.Client(members.send)
    items = names.split(",")
    command = stock.Order if how == "order" else stock.Add
    commands = [command(item=item, count=int(count)) for item in items]
    if len(commands) == 1:
        client.submit(commands[0])
    else:
        submit_all(members, commands)
    for item in items:
        print(f"{item}: {client.query(stock.Read(item=item)).count}")


def submit_all(members: Members, commands: list[stock.Order | stock.Add]) -> None:
    """Sends the commands in one request. `service.answer_to` would decode the answer to each."""
    requests = [
        service.Request("command", type(one).__name__, stock.encode_command_message(one, service.NEWEST_VERSION))
        for one in commands
    ]
    answers = zip(commands, members.send_all(requests), strict=True)
    failures = [f"{command.item}: {answer}" for command, answer in answers if isinstance(answer, ServiceError)]
    if failures:
        sys.exit("\n".join(failures))


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except (ValueError, ServiceError, stock.WireError) as error:
        sys.exit(str(error))
