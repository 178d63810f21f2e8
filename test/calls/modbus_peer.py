"""pymodbus as the other side of typed calls: modbus_peer.py server|client PORT"""

import asyncio
import json
import sys

from pymodbus.client import ModbusTcpClient
from pymodbus.server import ModbusTcpServer
from pymodbus.simulator import DataType, SimData, SimDevice


async def serve(port: int) -> None:
    """Register N holds 1000 + N. The server stops at the end of its standard input."""
    registers = SimData(0, values=list(range(1000, 1100)), datatype=DataType.REGISTERS)
    server = ModbusTcpServer(SimDevice(1, registers), address=("127.0.0.1", port))
    await server.serve_forever(background=True)
    print("listening", flush=True)
    await asyncio.to_thread(sys.stdin.read)


def call(port: int) -> None:
    with ModbusTcpClient("127.0.0.1", port=port, timeout=30, retries=0) as client:
        results = {
            "written": client.write_registers(2, [7, 8], device_id=9).count,
            "read": client.read_holding_registers(1, count=3, device_id=9).registers,
            "outside": client.read_holding_registers(500, device_id=9).exception_code,
            "unlisted": client.read_exception_status(device_id=9).exception_code,
        }
    print(json.dumps(results))


if sys.argv[1] == "server":
    asyncio.run(serve(int(sys.argv[2])))
else:
    call(int(sys.argv[2]))
