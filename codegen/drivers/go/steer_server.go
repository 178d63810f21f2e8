package main

import (
	"context"
	"crypto/tls"
	"errors"
	"iter"
	"sync"
	"sync/atomic"
)

// steeredServer has the handlers that have started, by their numbers.
type steeredServer struct {
	family  *family
	mutex   sync.Mutex
	started []*steeredHandler
}

type steeredHandler struct {
	commands *commands
	yielded  atomic.Int64
}

const listenAddress = "tcp://127.0.0.1:0"

// steerServer starts a server, and returns the function that follows the further commands.
func steerServer(f *family, first command) func(command) {
	handlers := &steeredServer{family: f}
	running := must(f.serve(first, handlers))
	emit(event{"event": "ready", "address": running.Address()})
	return func(next command) {
		if next.Action == "close" {
			go func() { emit(withCode(event{"event": "closed"}, running.Close())) }()
			return
		}
		handlers.mutex.Lock()
		handler := handlers.started[next.Call]
		handlers.mutex.Unlock()
		if next.Action == "count" {
			emit(event{"event": "counted", "call": next.Call, "count": handler.yielded.Load()})
		} else {
			handler.commands.add(next)
		}
	}
}

// follow is the handler of every request. It yields the answers that its commands give.
func (s *steeredServer) follow(ctx context.Context, request any, more messages) messages {
	return func(yield func(any, error) bool) {
		f, own := s.family, &steeredHandler{commands: newCommands()}
		s.mutex.Lock()
		call := len(s.started)
		s.started = append(s.started, own)
		s.mutex.Unlock()
		emit(event{"event": "request", "call": call, "hex": f.requests.hexOf(request), "version": versionOf(ctx)})
		read, stop := iter.Pull2(more)
		defer stop()
		var err error
		for err == nil {
			var next command
			switch next, err = own.commands.next(ctx); next.Action {
			case "finish":
				return
			case "fail":
				err = errors.New("the handler was told to fail")
			case "leave":
				f.leave(ctx)
			case "push":
				err = f.push(ctx, f.answers.messageOf(*next.Hex))
			case "read":
				err = s.emitMore(call, read)
			case "answer":
				if own.yielded.Add(1); !yield(f.answers.messageOf(*next.Hex), nil) {
					emitIfAborted(ctx, call)
					return
				}
			}
		}
		emitIfAborted(ctx, call)
		yield(nil, err)
	}
}

func emitIfAborted(ctx context.Context, call int) {
	if ctx.Err() != nil {
		emit(event{"event": "aborted", "call": call})
	}
}

func (s *steeredServer) emitMore(call int, read func() (any, error, bool)) error {
	message, err, isThere := read()
	if !isThere {
		emit(event{"event": "end", "call": call})
	} else if err == nil {
		emit(event{"event": "more", "call": call, "hex": s.family.requests.hexOf(message)})
	}
	return err
}

// firstOf is for a handler that has at most one answer.
func firstOf[Answer any](answers messages) (none Answer, _ error) {
	for answer, err := range converted[Answer](answers) {
		return answer, err
	}
	return none, nil
}

func serverOptionsOf(f *family, first command) serverOptions {
	given := first.Options
	options := serverOptions{
		InFlightMax:    given.InFlightMax,
		HandlerTimeout: milliseconds(given.HandlerTimeoutMs),
		CloseTimeout:   milliseconds(given.CloseTimeoutMs),
		QueueBytesMax:  given.QueueBytesMax,
		MaxSize:        given.MaxSize,
		OnError:        emitProblem,
	}
	if given.Cert != "" {
		options.TLS = &tls.Config{Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(given.Cert, given.Key))}}
	}
	if given.OnConnect != nil {
		options.OnConnect = func(ctx context.Context) error { return f.push(ctx, f.answers.messageOf(*given.OnConnect)) }
	}
	return options
}
