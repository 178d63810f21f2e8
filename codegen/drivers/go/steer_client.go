package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"os"
	"sync/atomic"
)

type steeredCall struct {
	ctx         context.Context
	cancel      context.CancelFunc
	reads, more *commands
	taken       atomic.Int64
}

// steerClient opens a client, and returns the function that follows the further commands.
func steerClient(f *family, first command) func(command) {
	client, err := f.connect(first)
	if err != nil {
		emit(withCode(event{"event": "error"}, err))
		return func(command) {}
	}
	emit(event{"event": "ready"})
	calls := map[int]*steeredCall{}
	// Send blocks, so the messages leave from one goroutine, which keeps their order.
	sends := newCommands()
	go sendAll(f, client, sends)
	return func(next command) {
		call := calls[next.Call]
		switch next.Action {
		case "call":
			call = &steeredCall{reads: newCommands(), more: newCommands()}
			call.ctx, call.cancel = context.WithCancel(context.Background())
			calls[next.Call] = call
			go call.run(f, client, next)
		case "send":
			sends.add(next)
		case "read":
			call.reads.add(next)
		case "more":
			call.more.add(next)
		case "cancel":
			call.cancel()
		case "count":
			emit(event{"event": "counted", "call": next.Call, "count": call.taken.Load()})
		case "close":
			go func() { emit(withCode(event{"event": "closed"}, client.Close())) }()
		}
	}
}

func sendAll(f *family, client any, sends *commands) {
	ctx := context.Background()
	for {
		next := must(sends.next(ctx))
		emitEnd(next.Call, f.send(ctx, client, f.requests.messageOf(*next.Hex)))
	}
}

func emitEnd(call int, err error) {
	if err == nil {
		emit(event{"event": "end", "call": call})
	} else {
		emit(withCode(event{"event": "failed", "call": call}, err))
	}
}

func (c *steeredCall) run(f *family, client any, start command) {
	ctx := c.ctx
	if start.TimeoutMs != 0 {
		ctx = withTimeout(ctx, milliseconds(start.TimeoutMs))
	}
	more := func(yield func(any, error) bool) {
		for {
			next, err := c.more.next(ctx)
			if err != nil {
				yield(nil, err)
			}
			if next.Hex == nil {
				return
			}
			if c.taken.Add(1); !yield(f.requests.messageOf(*next.Hex), nil) {
				return
			}
		}
	}
	answers, isStream := f.invoke(ctx, client, f.requests.messageOf(*start.Hex), start.KeepsID, more)
	for answer, err := range answers {
		if err != nil {
			emitEnd(start.Call, err)
			return
		}
		if emit(event{"event": "answer", "call": start.Call, "hex": f.answers.hexOf(answer)}); !isStream {
			return
		}
		// After a cancel the loop goes on to the client's error.
		_, _ = c.reads.next(ctx)
	}
	emitEnd(start.Call, nil)
}

// single makes an iterator of a method's results.
func single(answer any, err error) (_ messages, isStream bool) {
	return func(yield func(any, error) bool) { yield(answer, err) }, false
}

func clientOptionsOf[Client, Message any](f *family, first command) clientOptions[Client, Message] {
	given := first.Options
	options := clientOptions[Client, Message]{
		Version:      version(given.Version),
		Timeout:      milliseconds(given.TimeoutMs),
		CloseTimeout: milliseconds(given.CloseTimeoutMs),
		InFlightMax:  given.InFlightMax,
		WaitingMax:   given.WaitingMax,
		MaxSize:      given.MaxSize,
		Reconnect:    given.Reconnect,
		Delimiter:    given.Delimiter,
		OnError:      emitProblem,
		OnMessage: func(_ context.Context, message Message) {
			emit(event{"event": "message", "hex": f.answers.hexOf(message)})
		},
	}
	if given.Ca != "" {
		options.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		options.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(given.Ca)))
	}
	if given.OnConnect != nil {
		options.OnConnect = func(ctx context.Context, client Client) (err error) {
			answers, _ := f.invoke(ctx, client, f.requests.messageOf(*given.OnConnect), false, nil)
			for _, err = range answers {
			}
			return err
		}
	}
	return options
}
