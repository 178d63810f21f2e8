// The adapter through which hawser conform --calls steers a generated client or server. It uses only the typed methods
// and handlers. steer_glue.go, which the driver writes, connects it with the package of one schema.
package main

import (
	"bufio"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"log"
	"os"
	"sync"
	"time"
)

// family has the functions of the package for one family that asks.
type family struct {
	requests, answers codec
	connect           func(first command) (io.Closer, error)
	// invoke makes the call that a request begins, and says whether it has several answers.
	invoke func(ctx context.Context, client, request any, keepsID bool, more messages) (_ messages, isStream bool)
	send   func(ctx context.Context, client, message any) error
	serve  func(first command, handlers *steeredServer) (*server, error)
	push   func(ctx context.Context, message any) error
	leave  func(ctx context.Context)
}

type messages = iter.Seq2[any, error]

// codec reads and writes frames of the newest version.
type codec struct {
	decode func(frame []byte) (any, error)
	encode func(message any) ([]byte, error)
}

func (c codec) messageOf(text string) any { return must(c.decode(must(hex.DecodeString(text)))) }

func (c codec) hexOf(message any) string { return hex.EncodeToString(must(c.encode(message))) }

type command struct {
	Action, Family, Link, Address string
	Call                          int
	Hex                           *string
	Count                         *int
	TimeoutMs                     float64
	KeepsID                       bool
	Options                       struct {
		Version, InFlightMax, WaitingMax, MaxSize, QueueBytesMax int
		TimeoutMs, CloseTimeoutMs, HandlerTimeoutMs              float64
		Reconnect, Delimiter                                     bool
		Ca, Cert, Key                                            string
		OnConnect                                                *string
	}
}

type event map[string]any

var families = map[string]*family{}

func main() {
	input := json.NewDecoder(bufio.NewReader(os.Stdin))
	var follow func(command)
	for {
		var next command
		if err := input.Decode(&next); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		switch next.Action {
		case "connect":
			follow = steerClient(families[next.Family], next)
		case "serve":
			follow = steerServer(families[next.Family], next)
		default:
			follow(next)
		}
	}
}

var printing sync.Mutex

func emit(fields event) {
	printing.Lock()
	defer printing.Unlock()
	must(os.Stdout.Write(append(must(json.Marshal(fields)), '\n')))
}

func emitProblem(problem *peerError) { emit(event{"event": "error", "code": problem.Code}) }

// withCode adds the code and the outcome of an error to an event.
func withCode(fields event, err error) event {
	if failed, isCall := errors.AsType[*callError](err); isCall {
		fields["code"], fields["outcome"] = failed.Code, failed.Outcome
	} else if problem, isPeer := errors.AsType[*peerError](err); isPeer {
		fields["code"] = problem.Code
	} else if invalid, isWire := errors.AsType[*wireError](err); isWire {
		fields["code"] = invalid.Code
	} else if err != nil {
		fields["code"] = "ERR_INVALID_ARGUMENT"
	}
	return fields
}

// commands has those that a call has yet to follow. Adding one never blocks.
type commands struct {
	mutex   sync.Mutex
	waiting []command
	added   chan struct{}
}

func newCommands() *commands { return &commands{added: make(chan struct{}, 1)} }

func (c *commands) add(next command) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.waiting = append(c.waiting, next)
	select {
	case c.added <- struct{}{}:
	default:
	}
}

// next returns each command as many times as its count says.
func (c *commands) next(ctx context.Context) (command, error) {
	for ctx.Err() == nil {
		if first, isThere := c.take(); isThere {
			return first, nil
		}
		select {
		case <-c.added:
		case <-ctx.Done():
		}
	}
	return command{}, ctx.Err()
}

func (c *commands) take() (first command, isThere bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if len(c.waiting) == 0 {
		return first, false
	}
	if first = c.waiting[0]; first.Count != nil && *first.Count > 1 {
		*first.Count--
	} else {
		c.waiting = c.waiting[1:]
	}
	return first, true
}

// converted gives the messages of an iterator another type.
func converted[To, From any](from iter.Seq2[From, error]) iter.Seq2[To, error] {
	return func(yield func(To, error) bool) {
		for message, err := range from {
			var to To
			if err == nil {
				to = any(message).(To)
			}
			if !yield(to, err) {
				return
			}
		}
	}
}

func milliseconds(count float64) time.Duration {
	return time.Duration(count * float64(time.Millisecond))
}

func must[Value any](value Value, err error) Value {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
