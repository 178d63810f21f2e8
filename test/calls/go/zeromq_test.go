package calls

import (
	"context"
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
	silent := must(must(router.Context()).NewSocket(zmq4.DEALER))
	defer silent.Close()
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
	must(silent.SendBytes(must(mixed.AppendRequestMessage(nil, &mixed.Touch{Name: "flood"}, mixed.V2)), 0))
	receive(t, isBlocked)
	expectSize(t, client, "rope")
}
