"""One connection to a server, through a DEALER socket of pyzmq."""

import math

import zmq
from zmq.utils.monitor import recv_monitor_message


class Connection:
    """Raises ConnectionError when the connection has ended, which ZeroMQ would otherwise hide."""

    def __init__(self, host: str, port: int, timeout_seconds: float = 10) -> None:
        self.timeout_seconds = timeout_seconds
        self._socket: zmq.Socket[bytes] = zmq.Context.instance().socket(zmq.DEALER)
        # The server would not know the session on a connection that ZeroMQ opens by itself.
        self._socket.set(zmq.RECONNECT_IVL, -1)
        self._socket.set(zmq.LINGER, 0)
        self._events: zmq.Socket[bytes] = self._socket.get_monitor_socket(
            zmq.EVENT_HANDSHAKE_SUCCEEDED | zmq.EVENT_CLOSED | zmq.EVENT_DISCONNECTED
        )
        self._poller = zmq.Poller()
        self._poller.register(self._socket, zmq.POLLIN)
        self._poller.register(self._events, zmq.POLLIN)
        self._socket.connect(f"tcp://{host}:{port}")
        if problem := self._handshake_problem():
            self.close()
            raise ConnectionError(f"{host}:{port}: {problem}")

    def send(self, frame: bytes) -> None:
        try:
            self._socket.send(frame, zmq.DONTWAIT)
        except zmq.Again as error:
            raise ConnectionError("the server has closed the connection, or does not read") from error

    def poll(self, seconds: float) -> bytes | None:
        """The next frame, or None if none arrives within this time."""
        if not self._poller.poll(max(0, math.ceil(seconds * 1000))):
            return None
        try:
            return self._socket.recv(zmq.DONTWAIT)
        except zmq.Again as error:
            raise ConnectionError("the server has closed the connection") from error

    def close(self) -> None:
        self._socket.disable_monitor()
        self._events.close()
        self._socket.close()

    def _handshake_problem(self) -> str | None:
        if not self._events.poll(math.ceil(self.timeout_seconds * 1000)):
            return f"no connection within {self.timeout_seconds} s"
        event = recv_monitor_message(self._events)["event"]
        if event == zmq.EVENT_HANDSHAKE_SUCCEEDED:
            return None
        if event == zmq.EVENT_CLOSED:
            return "the connection was refused"
        return "the handshake failed; start the server with --accept-dealers, and without keys"
