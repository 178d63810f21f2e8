"""Asks a server over a pseudo-terminal, with noise before each response: python3 modbus-client.py FOLDER SEED"""

import importlib
import json
import os
import random
import select
import subprocess
import sys

sys.path.insert(0, sys.argv[1])
rtu = importlib.import_module("modbusrtu")

random.seed(sys.argv[2])
line, device = os.openpty()
server = subprocess.Popen([f"{sys.argv[1]}/server", os.ttyname(device)], stdout=subprocess.PIPE)
assert server.stdout is not None and server.stdout.readline() == b"ready\n"
skipped: list[int] = []
decoder = rtu.response_message_decoder(on_skip=lambda count, offset, reason: skipped.append(count))
noise = 0
try:
    for text in sys.stdin:
        noise += os.write(device, random.randbytes(random.randrange(1, 12)))
        os.write(line, rtu.encode_request_message(rtu.request_message_from_json(text)))
        while (response := decoder.read()) is None:
            if select.select([line], [], [], 0.02)[0]:
                decoder.feed(os.read(line, 256))
            else:
                assert server.poll() is None, "the server has ended"
                decoder.pause()
        print(rtu.response_message_to_json(response))
finally:
    server.kill()
print(json.dumps({"unreported": noise - sum(skipped)}))
