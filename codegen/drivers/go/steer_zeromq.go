package main

import "github.com/pebbe/zmq4"

func dealerAt(address string) *zmq4.Socket {
	dealer := must(zmq4.NewSocket(zmq4.DEALER))
	return must(dealer, dealer.Connect(address))
}

func boundRouter() *zmq4.Socket {
	router := must(zmq4.NewSocket(zmq4.ROUTER))
	return must(router, router.Bind(listenAddress))
}
