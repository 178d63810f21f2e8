"""Takes items from the stock: client.py ITEM COUNT"""

import sys

import zmq

from generated import stock
from generated.stock.call_zeromq import Dealer
from generated.stock.calls import BlockingRequestClient

socket = zmq.Context.instance().socket(zmq.DEALER)
socket.connect("tcp://127.0.0.1:7100")
with BlockingRequestClient(Dealer(socket)) as client:
    match client.take(item=sys.argv[1], count=int(sys.argv[2])):
        case stock.Taken(left=left):
            print(f"{left} left")
        case stock.TooFew(missing=missing):
            print(f"{missing} missing")
