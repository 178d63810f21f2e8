"""Has frames echoed, and prints their sizes: dealer.py ADDRESS bare|delimited [SERVER_KEY PUBLIC_KEY SECRET_KEY]"""

import sys

import zmq

address, form, *keys = sys.argv[1:]
envelope = [b""] if form == "delimited" else []
with zmq.Context() as context, context.socket(zmq.DEALER) as dealer:
    dealer.linger = 0
    dealer.rcvtimeo = 30_000
    dealer.heartbeat_ivl = 20
    dealer.heartbeat_timeout = 30_000
    if keys:
        dealer.curve_serverkey, dealer.curve_publickey, dealer.curve_secretkey = (key.encode() for key in keys)
    dealer.connect(address)
    for size in (1, 300, 100_000):
        dealer.send_multipart([*envelope, bytes(size)])
        for part in dealer.recv_multipart():
            print(len(part))
        # Heartbeats pass meanwhile, and none of them may come out as a message.
        if dealer.poll(100):
            sys.exit("an unexpected message")
