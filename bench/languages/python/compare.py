"""Compares hawser's codec for Python with protobuf: compare.py ROUNDS MILLISECONDS. It prints the figures as JSON.

Encoding begins with plain values and ends with bytes. Decoding ends with every field read once. All take turns, in another
order in each round. What counts is the processor's time of this thread.
"""

import json
import random
import statistics
import sys
import time
from collections.abc import Callable
from typing import Any

from generated import messages_pb2 as pb
from generated import zraft

NONCE = 81985529216486895
NOW = 1767225600000
SESSION = "0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21"
ADDRESS = "tcp://10.0.0.1:7000"
PAIRS = {"resize": "2", "region": "eu"}
HELD = 16

Encode = Callable[[], bytes]
Decode = Callable[[bytes], object]
Cases = dict[str, tuple[Encode, Decode]]


def cases(
    create: tuple[Encode, Decode],
    created: tuple[Encode, Decode],
    request: Callable[[bytes], bytes],
    read_request: Decode,
    response: tuple[Encode, Decode],
    batch: tuple[Encode, Decode],
) -> Cases:
    found = {"CreateSession": create, "SessionCreated": created}
    for name, size in (("16 B", 16), ("4 KiB", 4096), ("64 KiB", 65536)):
        payload = bytes(size)
        found[f"ClientRequest {name}"] = (lambda payload=payload: request(payload), read_request)
    return {**found, "ClientResponse": response, f"Batch of {HELD}": batch}


PAYLOAD = bytes(16)


def request_fields(m: Any) -> object:
    return m.request_id, m.lowest_pending_request_id, m.payload, m.created_at


def created_fields(m: Any) -> object:
    members = [(member.member_id, member.address) for member in m.members]
    return m.session_id, m.nonce, m.session_timeout, members, m.leader_id, m.server_time


def hawser() -> Cases:
    encode_client, encode_server = zraft.encode_client_message, zraft.encode_server_message
    decode_client, decode_server = zraft.decode_client_message, zraft.decode_server_message

    def create(frame: bytes) -> object:
        m: Any = decode_client(frame)[0]
        return m.capabilities, m.nonce, m.session_timeout

    def response(frame: bytes) -> object:
        m: Any = decode_server(frame)[0]
        return m.request_id, m.result, m.commit_index

    def batch(frame: bytes) -> object:
        m: Any = decode_client(frame)[0]
        return [request_fields(item) for item in m.items]

    def created() -> bytes:
        members = [zraft.Member("node-1", ADDRESS)]
        return encode_server(zraft.SessionCreated(SESSION, NONCE, 90000, members, "node-1", NOW), 2)

    return cases(
        (lambda: encode_client(zraft.CreateSession(PAIRS, NONCE, 90000), 2), create),
        (created, lambda frame: created_fields(decode_server(frame)[0])),
        lambda payload: encode_client(zraft.ClientRequest(12, 12, payload, NOW), 2),
        lambda frame: request_fields(decode_client(frame)[0]),
        (lambda: encode_server(zraft.ClientResponse(12, PAYLOAD, 7), 2), response),
        (
            lambda: encode_client(
                zraft.ClientBatch([zraft.ClientRequest(12, 12, PAYLOAD, NOW) for _ in range(HELD)]), 2
            ),
            batch,
        ),
    )


def protobuf() -> Cases:
    client, server = pb.ClientMessage, pb.ServerMessage

    def request(payload: bytes) -> Any:
        body = pb.ClientRequest(request_id=12, lowest_pending_request_id=12, payload=payload, created_at=NOW)
        return client(client_request=body)

    def create() -> bytes:
        body = pb.CreateSession(capabilities=PAIRS, nonce=NONCE, session_timeout=90000)
        return client(create_session=body).SerializeToString()

    def read_create(frame: bytes) -> object:
        m = client.FromString(frame).create_session
        return dict(m.capabilities), m.nonce, m.session_timeout

    def created() -> bytes:
        body = pb.SessionCreated(
            session_id=SESSION,
            nonce=NONCE,
            session_timeout=90000,
            members=[pb.Member(member_id="node-1", address=ADDRESS)],
            leader_id="node-1",
            server_time=NOW,
        )
        return server(session_created=body).SerializeToString()

    def response() -> bytes:
        return server(
            client_response=pb.ClientResponse(request_id=12, result=PAYLOAD, commit_index=7)
        ).SerializeToString()

    def read_response(frame: bytes) -> object:
        m = server.FromString(frame).client_response
        return m.request_id, m.result, m.commit_index

    def batch() -> bytes:
        return client(batch=pb.ClientBatch(items=[request(PAYLOAD) for _ in range(HELD)])).SerializeToString()

    def read_batch(frame: bytes) -> object:
        return [request_fields(item.client_request) for item in client.FromString(frame).batch.items]

    return cases(
        (create, read_create),
        (created, lambda frame: created_fields(server.FromString(frame).session_created)),
        lambda payload: request(payload).SerializeToString(),
        lambda frame: request_fields(client.FromString(frame).client_request),
        (response, read_response),
        (batch, read_batch),
    )


def nanoseconds(work: Callable[..., object], arguments: tuple[Any, ...], milliseconds: float) -> float:
    times = 0
    start = time.thread_time_ns()
    elapsed = 0
    while elapsed < milliseconds * 1e6:
        for _ in range(50):
            work(*arguments)
        times += 50
        elapsed = time.thread_time_ns() - start
    return elapsed / times


def main(rounds: int, milliseconds: float) -> None:
    libraries = {"hawser": hawser(), "protobuf": protobuf()}
    runs: list[tuple[tuple[str, str, str], Callable[..., object], tuple[Any, ...]]] = []
    for library, found in libraries.items():
        for case, (encode, decode) in found.items():
            frame = encode()
            runs.append(((case, "encode", library), encode, ()))
            runs.append(((case, "decode", library), decode, (frame,)))
    measured: dict[tuple[str, str, str], list[float]] = {key: [] for key, *_ in runs}
    turns = list(runs)
    for _ in range(rounds):
        random.shuffle(turns)
        for key, work, arguments in turns:
            measured[key].append(nanoseconds(work, arguments, milliseconds))
    names = ("case", "direction", "library")
    print(json.dumps([{**dict(zip(names, key)), "nanoseconds": statistics.median(measured[key])} for key, *_ in runs]))


if __name__ == "__main__":
    main(int(sys.argv[1]), float(sys.argv[2]))
