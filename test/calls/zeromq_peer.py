"""Stock pyzmq as the other side of typed calls: zeromq_peer.py ROLE [ADDRESS [FRAME...]], with frames in hex."""

import signal
import sys

import zmq

role, *arguments = sys.argv[1:]
context = zmq.Context()
context.linger = 0


def listening(kind: int) -> zmq.Socket:
    socket = context.socket(kind)
    socket.bind("tcp://127.0.0.1:*")
    print(socket.last_endpoint.decode(), flush=True)
    return socket


def connected(kind: int, **options: int) -> zmq.Socket:
    socket = context.socket(kind)
    socket.rcvtimeo = 60_000
    for name, value in options.items():
        setattr(socket, name, value)
    socket.connect(arguments[0])
    return socket


def call(socket: zmq.Socket, envelope: list[bytes]) -> None:
    for frame in arguments[1:]:
        socket.send_multipart([*envelope, bytes.fromhex(frame)])
        *returned, answer = socket.recv_multipart()
        assert returned == envelope
        print(answer.hex())


if role == "rep":
    # A Found has the bytes of its Get. The server stops after a minute without a request.
    server = listening(zmq.REP)
    while server.poll(60_000):
        server.send(server.recv())
elif role == "proxy":
    # The timeout of its sockets does not stop a proxy, so an alarm does.
    signal.alarm(600)
    zmq.proxy(listening(zmq.ROUTER), connected(zmq.DEALER))
elif role == "req":
    call(connected(zmq.REQ), [])
elif role == "correlating-req":
    call(connected(zmq.REQ, req_correlate=1, req_relaxed=1), [])
elif role == "probing-dealer":
    call(connected(zmq.DEALER, probe_router=1), [])
elif role == "probing-delimited-dealer":
    call(connected(zmq.DEALER, probe_router=1), [b""])
elif role == "flood":
    # Sends the first frame 3,000 times, and then calls with the second.
    dealer = connected(zmq.DEALER)
    message = bytes.fromhex(arguments.pop(1))
    for _ in range(3000):
        dealer.send(message)
    call(dealer, [])
