from generated.ping.calls import BlockingRequestClient

with BlockingRequestClient("tcp://127.0.0.1:7100") as client:
    print(client.ping(text="hello").text)
