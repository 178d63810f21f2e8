"""Takes items from the stock: client.py ITEM COUNT"""

import sys

import zmq

from generated import stock

request = stock.Take(id=1, item=sys.argv[1], count=int(sys.argv[2]))
with zmq.Context() as context, context.socket(zmq.DEALER) as dealer:
    dealer.linger = 0
    dealer.connect("tcp://127.0.0.1:7100")
    dealer.send(stock.encode_request_message(request, 1))
    if not dealer.poll(10_000):
        sys.exit("no answer within 10 s")
    answer, _version = stock.decode_response_message(dealer.recv())
    match answer:
        case stock.Taken(left=left):
            print(f"{left} left")
        case stock.TooFew(missing=missing):
            print(f"{missing} missing")
