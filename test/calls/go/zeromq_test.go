package calls

import (
	"bytes"
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/pebbe/zmq4"

	"check/mixed"
)

// sockets returns a bound ROUTER and a DEALER that connects to it. Their context ends with the test, which it can only if
// all its sockets are closed.
func sockets(t *testing.T) (router, dealer *zmq4.Socket) {
	shared := must(zmq4.NewContext())
	t.Cleanup(func() {
		ended := make(chan error)
		go func() { ended <- shared.Term() }()
		expectEqual(t, receive(t, ended), nil)
	})
	router, dealer = must(shared.NewSocket(zmq4.ROUTER)), must(shared.NewSocket(zmq4.DEALER))
	expectEqual(t, router.Bind(anyPort), nil)
	expectEqual(t, dealer.Connect(must(router.GetLastEndpoint())), nil)
	return router, dealer
}

func TestScheduleOverZeroMQ(t *testing.T) {
	forEachRound(t, func(s *schedule) {
		router, dealer := sockets(s.t)
		s.record = &files{before: disturb(func(ctx context.Context) { mixed.RequestPeerOf(ctx).End() })}
		server := must(mixed.ServeRequestRouter(router, s.record, mixed.CallServerOptions{InFlightMax: 6, OnError: ignore[*mixed.CallPeerError]}))
		client := must(mixed.ConnectRequestDealer(dealer, mixed.RequestClientOptions{InFlightMax: 10}))
		expectSize(s.t, client, "first")
		// A DEALER does not notice that its server has closed.
		s.run(callFiles(client), s.interruptionOf(client, closers{server, client}))
		client.Close()
		server.Close()
		s.check(false)
	})
}

type closers []interface{ Close() error }

func (all closers) Close() error {
	for _, one := range all {
		one.Close()
	}
	return nil
}

func TestSocketsAreChecked(t *testing.T) {
	forbidLeaks(t)
	router, dealer := sockets(t)
	defer dealer.Close()
	expectMisuse(t, errorOf(mixed.ConnectRequestDealer(router)), "must be an open DEALER")
	expectMisuse(t, errorOf(mixed.ConnectRequestDealer(dealer, mixed.RequestClientOptions{Reconnect: true})), "not for a DEALER")
	expectEqual(t, dealer.SetIdentity("fixed"), nil)
	expectMisuse(t, errorOf(mixed.ConnectRequestDealer(dealer)), "has a routing id")
	expectMisuse(t, errorOf(mixed.ServeRequestRouter(router, &files{}, mixed.CallServerOptions{MaxSize: 1})), "not for ZeroMQ")
	server := must(mixed.ServeRequestRouter(router, &files{}))
	defer server.Close()
	expectMisuse(t, errorOf(mixed.ServeRequestRouter(router, &files{})), "belongs to another")
}

func TestRouterServesOthersWhileOnePeerDoesNotRead(t *testing.T) {
	forbidLeaks(t)
	router, dealer := sockets(t)
	silent := plainSocket(t, router, zmq4.DEALER)
	expectEqual(t, silent.SetRcvhwm(1), nil)
	expectEqual(t, silent.Connect(must(router.GetLastEndpoint())), nil)
	isBlocked := make(chan struct{})
	handlers := &files{before: func(ctx context.Context, name string) error {
		if name != "flood" {
			return nil
		}
		defer close(isBlocked)
		for piece := (&mixed.Piece{Data: make([]byte, 16<<10)}); ; {
			limited, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
			err := mixed.RequestPeerOf(ctx).Send(limited, piece)
			if cancel(); err != nil {
				return nil
			}
		}
	}}
	options := mixed.CallServerOptions{CloseTimeout: 50 * time.Millisecond, OnError: ignore[*mixed.CallPeerError]}
	server := must(mixed.ServeRequestRouter(router, handlers, options))
	defer server.Close()
	client := must(mixed.ConnectRequestDealer(dealer))
	defer client.Close()
	must(silent.SendBytes(frameOf(&mixed.Touch{Name: "flood"}), 0))
	receive(t, isBlocked)
	expectSize(t, client, "rope")
}

// plainSocket returns a socket of the test's own, which gives up after a while.
func plainSocket(t *testing.T, beside *zmq4.Socket, kind zmq4.Type) *zmq4.Socket {
	socket := must(must(beside.Context()).NewSocket(kind))
	t.Cleanup(func() { socket.Close() })
	expectEqual(t, errors.Join(socket.SetRcvtimeo(patience), socket.SetLinger(0)), nil)
	return socket
}

func frameOf(message mixed.RequestMessage) []byte {
	return must(mixed.AppendRequestMessage(nil, message, mixed.V2))
}

func answerIn(frame []byte) mixed.ResponseMessage {
	message, _, err := mixed.DecodeResponseMessage(frame)
	return must(message, err)
}

func TestDealerAsksAgainAndSendsItsDelimiter(t *testing.T) {
	forbidLeaks(t)
	router, dealer := sockets(t)
	defer router.Close()
	expectEqual(t, router.SetRcvtimeo(patience), nil)
	client := must(mixed.ConnectRequestDealer(dealer, mixed.RequestClientOptions{Delimiter: true}))
	defer client.Close()
	answered := make(chan error)
	go func() { answered <- errorOf(client.Size(t.Context(), &mixed.Size{ID: 5})) }()
	// The first question is lost.
	must(router.RecvMessageBytes(0))
	for isQuestion := true; isQuestion; {
		parts := must(router.RecvMessageBytes(0))
		expectEqual(t, len(parts), 3)
		expectEqual(t, len(parts[1]), 0)
		var answer mixed.ResponseMessage = &mixed.Sized{ID: 5}
		if isQuestion = bytes.Equal(parts[2], frameOf(&mixed.Hello{ID: 255})); isQuestion {
			answer = &mixed.Versions{ID: 255, Oldest: 1, Newest: 2}
		}
		must(router.SendMessage(parts[0], "", must(mixed.AppendResponseMessage(nil, answer, mixed.V2))))
	}
	expectEqual(t, receive(t, answered), nil)
}

func TestRouterForgetsTheOldestOfManyEnvelopes(t *testing.T) {
	forbidLeaks(t)
	router, dealer := sockets(t)
	dealer.Close()
	// Each request of this socket has an envelope of its own.
	asking := plainSocket(t, router, zmq4.REQ)
	expectEqual(t, errors.Join(asking.SetReqCorrelate(1), asking.Connect(must(router.GetLastEndpoint()))), nil)
	peers := make(chan *mixed.RequestPeer, 1)
	server := must(mixed.ServeRequestRouter(router, &files{before: func(ctx context.Context, name string) error {
		if name == "0" {
			peers <- mixed.RequestPeerOf(ctx)
		}
		return nil
	}}))
	defer server.Close()
	for index := range 10_001 {
		name := strconv.Itoa(index)
		must(asking.SendBytes(frameOf(&mixed.Size{ID: 1, Name: name}), 0))
		expectEqual(t, answerIn(must(asking.RecvBytes(0))).(*mixed.Sized).Size, sizeOf(name))
	}
	receive(t, receive(t, peers).Done())
}

func TestRouterDropsAFloodAndThenStartsAnew(t *testing.T) {
	forbidLeaks(t)
	router, dealer := sockets(t)
	defer dealer.Close()
	expectEqual(t, dealer.SetRcvtimeo(patience), nil)
	handlers, started, stopped := waiting()
	reported := make(problems, 4)
	server := must(mixed.ServeRequestRouter(router, handlers, mixed.CallServerOptions{InFlightMax: 1, QueueBytesMax: 1, OnError: reported.add}))
	defer server.Close()
	// An empty message is the probe of a peer, and no bad frame.
	must(dealer.SendBytes(nil, 0))
	must(dealer.SendBytes(frameOf(&mixed.Size{ID: 1, Name: "wait"}), 0))
	receive(t, started)
	for id := range uint8(2) {
		must(dealer.SendBytes(frameOf(&mixed.Size{ID: 2 + id, Name: "flood"}), 0))
	}
	expectEqual(t, receive(t, reported), mixed.CallPeerOverflow)
	expectEqual(t, receive(t, reported), mixed.CallPeerDropped)
	receive(t, stopped)
	must(dealer.SendBytes(frameOf(&mixed.Size{ID: 9}), 0))
	expectEqual(t, answerIn(must(dealer.RecvBytes(0))).GetID(), 9)
	expectEqual(t, handlers.timesHandled("flood"), 0)
}

func TestBadFrameDoesNotGetARequestPastOnConnect(t *testing.T) {
	forbidLeaks(t)
	router, dealer := sockets(t)
	defer dealer.Close()
	expectEqual(t, dealer.SetRcvtimeo(patience), nil)
	decide, handlers, reported := make(chan error), &files{}, make(problems, 4)
	options := mixed.CallServerOptions{OnConnect: func(context.Context) error { return <-decide }, OnError: reported.add}
	server := must(mixed.ServeRequestRouter(router, handlers, options))
	defer server.Close()
	must(dealer.SendBytes(frameOf(&mixed.Size{ID: 1}), 0))
	must(dealer.SendBytes([]byte{1}, 0))
	expectEqual(t, receive(t, reported), mixed.CallPeerFrame)
	decide <- errors.New("not you")
	_, isFailure := answerIn(must(dealer.RecvBytes(0))).(*mixed.Failed)
	expectEqual(t, isFailure, true)
}

func TestDealerFailsAStreamThatIsNotRead(t *testing.T) {
	forbidLeaks(t)
	router, dealer := sockets(t)
	stopped := make(chan struct{})
	server := must(mixed.ServeRequestRouter(router, &endlessFiles{stopped: stopped}))
	defer server.Close()
	client := must(mixed.ConnectRequestDealer(dealer))
	defer client.Close()
	var last error
	for _, last = range client.Get(t.Context(), &mixed.Get{}) {
		receive(t, stopped)
	}
	expectFailure(t, last, mixed.CallOverloaded, mixed.CallUnknown)
}
