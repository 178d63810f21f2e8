"""The other side of rtcm.slow.test.ts. Each line that it prints has a frame, and the values that pyrtcm reads in it."""

import json
import random
import sys
from typing import Any

from pyrtcm import RTCM_DATA_FIELDS, RTCM_PAYLOADS_GET, RTCMMessage, RTCMReader


def random_bits(layout: dict[str, Any], numbers: dict[str, int]) -> str:
    """Fills pyrtcm's own description of a message with random numbers."""
    bits = ""
    for name, content in layout.items():
        if isinstance(content, tuple):
            repeats, group = content
            count = numbers[repeats[0] if isinstance(repeats, tuple) else repeats]
            bits += "".join(random_bits(group, numbers) for _ in range(count))
            continue
        kind, size, _, description = RTCM_DATA_FIELDS[name]
        edges = [0, 1, 2 ** (size - 1), 2**size - 1]
        number = random.choice(edges) if random.random() < 0.3 else random.getrandbits(size)
        if name.startswith("DF001"):
            number = 0
        elif "Counter" in description:
            number %= 32
        elif kind == "CHA":
            number = random.randint(32, 126)
        bits += format(numbers.setdefault(name, number) if name == "DF002" else number, f"0{size}b")
        numbers[name] = number
    return bits


def show(frame: bytes) -> None:
    values = {name: value for name, value in vars(RTCMReader.parse(frame)).items() if name.startswith("DF")}
    print(json.dumps({"hex": frame.hex(), "values": values}))


def write(seed: str, numbers: list[str]) -> None:
    random.seed(seed)
    for number in numbers * 100:
        bits = random_bits(RTCM_PAYLOADS_GET[number], {"DF002": int(number)})
        bits += "0" * (-len(bits) % 8)
        show(RTCMMessage(payload=int(bits, 2).to_bytes(len(bits) // 8, "big")).serialize())


if sys.argv[1] == "write":
    write(sys.argv[2], sys.argv[3:])
else:
    for line in sys.stdin:
        show(bytes.fromhex(line))
