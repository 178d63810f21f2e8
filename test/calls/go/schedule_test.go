package calls

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"check/mixed"
	"check/shelf"
)

var (
	seed   = flag.Uint64("seed", 1, "decides what each goroutine does")
	rounds = flag.Uint64("rounds", 6, "the number of schedules")
)

const callers, callsOfEach = 24, 40

// schedule has many goroutines make calls with random time limits and cancels, and checks what each outcome claims.
type schedule struct {
	t      *testing.T
	round  uint64
	record *files

	mutex    sync.Mutex
	outcomes map[string]error
}

// errLeft is for a loop that the caller has left on purpose.
var errLeft = errors.New("the loop was left")

// errSent is for a message without an answer that the connection has taken.
var errSent = errors.New("it was sent")

func forEachRound(t *testing.T, play func(*schedule)) {
	for round := range *rounds {
		t.Run(fmt.Sprint("round ", round), func(t *testing.T) {
			forbidLeaks(t)
			play(&schedule{t: t, round: round, outcomes: map[string]error{}})
		})
	}
}

// disturb delays some handlers, and lets others fail or end their connection. It depends only on the name.
func disturb(end func(context.Context)) func(context.Context, string) error {
	return func(ctx context.Context, name string) error {
		switch draw := sizeOf("disturb "+name) % 300; {
		case draw < 2:
			panic("on purpose")
		case draw < 3:
			end(ctx)
		case draw < 60:
			// It ignores its context, so its answer can be late.
			time.Sleep(time.Duration(draw) * 100 * time.Microsecond)
		}
		return nil
	}
}

// run calls interrupt once in mid-schedule.
func (s *schedule) run(call func(ctx context.Context, name string, random *rand.Rand) error, interrupt func()) {
	var group sync.WaitGroup
	for caller := range uint64(callers) {
		group.Go(func() {
			random := rand.New(rand.NewPCG(*seed, s.round*callers+caller))
			for index := range callsOfEach {
				if caller == 0 && index == callsOfEach/2 {
					interrupt()
				}
				name := fmt.Sprint(*seed, s.round, caller, index)
				ctx, cancel := limited(s.t.Context(), random)
				err := call(ctx, name, random)
				cancel()
				s.mutex.Lock()
				s.outcomes[name] = err
				s.mutex.Unlock()
			}
		})
	}
	group.Wait()
}

func limited(ctx context.Context, random *rand.Rand) (context.Context, context.CancelFunc) {
	limit := time.Duration(1+random.IntN(8000)) * time.Microsecond
	switch random.IntN(8) {
	case 0:
		return context.WithTimeout(ctx, limit)
	case 1:
		return shelf.CallWithTimeout(mixed.CallWithTimeout(ctx, limit), limit), func() {}
	case 2:
		ctx, cancel := context.WithCancel(ctx)
		time.AfterFunc(limit, cancel)
		return ctx, cancel
	}
	return context.WithCancel(ctx)
}

// check needs a closed server. isConfirmed says that the client's Close has vouched for all messages of Send.
func (s *schedule) check(isConfirmed bool) {
	answered := 0
	for name, err := range s.outcomes {
		least, most := 0, 1
		ofMixed, isOfMixed := errors.AsType[*mixed.CallError](err)
		ofShelf, isOfShelf := errors.AsType[*shelf.CallError](err)
		switch {
		case err == nil || (err == errSent && isConfirmed):
			least = 1
			answered++
		case isOfMixed && ofMixed.Outcome == mixed.CallNotApplied, isOfShelf && ofShelf.Outcome == shelf.CallNotApplied:
			most = 0
		case !isOfMixed && !isOfShelf && err != errLeft && err != errSent:
			s.t.Errorf("%s: %v", name, err)
		}
		if times := s.record.timesHandled(name); times < least || times > most {
			s.t.Errorf("%s was handled %d times, and its caller got: %v", name, times, err)
		}
	}
	if answered == 0 {
		s.t.Error("no call has got an answer")
	}
}

func expecting[Value comparable](got, expected Value) error {
	if got != expected {
		return fmt.Errorf("the answer has %v, expected %v", got, expected)
	}
	return nil
}

func callFiles(client *mixed.RequestClient) func(context.Context, string, *rand.Rand) error {
	return func(ctx context.Context, name string, random *rand.Rand) error {
		switch random.IntN(7) {
		case 0:
			return getFile(ctx, client, name, random.IntN(30))
		case 1:
			return putFile(ctx, client, name)
		case 2:
			// Copy has no name, so the record cannot show it.
			if err := copyFile(ctx, client, name); err != nil {
				return err
			}
		case 3:
			if err := client.Send(ctx, &mixed.Touch{Name: name}); err != nil {
				return err
			}
			return errSent
		}
		// Some calls give one of a few ids, so that they wait for each other.
		answer, err := client.Size(ctx, &mixed.Size{ID: uint8(max(0, random.IntN(8)-5)), Name: name})
		if err != nil {
			return err
		}
		return expecting(answer.(*mixed.Sized).Size, sizeOf(name))
	}
}

func getFile(ctx context.Context, client *mixed.RequestClient, name string, leaveAt int) error {
	index := 0
	for answer, err := range client.Get(ctx, &mixed.Get{Name: name}) {
		if err == nil {
			err = expecting(string(answer.(*mixed.Piece).Data), string(dataOf(name, index)))
		}
		if err != nil {
			return err
		}
		if index++; index == leaveAt {
			return errLeft
		}
	}
	return expecting(index, piecesOf(name))
}

func contentOf(name string) []byte {
	var all []byte
	for chunk := range chunksOf(name) {
		all = append(all, chunk.Data...)
	}
	return all
}

func putFile(ctx context.Context, client *mixed.RequestClient, name string) error {
	answer, err := client.Put(ctx, &mixed.Put{Name: name}, chunksOf(name))
	if err != nil {
		return err
	}
	return expecting(answer.Size, crc32.ChecksumIEEE(contentOf(name)))
}

func copyFile(ctx context.Context, client *mixed.RequestClient, name string) error {
	var all bytes.Buffer
	for copied, err := range client.Copy(ctx, &mixed.Copy{}, chunksOf(name)) {
		if err != nil {
			return err
		}
		all.Write(copied.Data)
	}
	return expecting(all.String(), string(contentOf(name)))
}

// interruptionOf closes the client in some rounds, and the server in others.
func (s *schedule) interruptionOf(client, server interface{ Close() error }) func() {
	return []func(){func() {}, func() { client.Close() }, func() { server.Close() }}[s.round%3]
}

// reconnects is false if the server closes, because all later calls would wait for their timeouts.
func (s *schedule) reconnects() bool { return s.round%3 != 2 }

func TestScheduleWithCancelsAndStreams(t *testing.T) {
	forEachRound(t, func(s *schedule) {
		s.record = &files{before: disturb(func(ctx context.Context) { mixed.RequestPeerOf(ctx).End() })}
		serving := mixed.CallServerOptions{InFlightMax: 6, OnError: ignore[*mixed.CallPeerError]}
		server := must(mixed.ListenRequest(anyPort, s.record, serving))
		calling := mixed.RequestClientOptions{InFlightMax: 10, Reconnect: s.reconnects(), OnError: ignore[*mixed.CallPeerError]}
		client := must(mixed.DialRequest(s.t.Context(), server.Address(), calling))
		expectSize(s.t, client, "first")
		s.run(callFiles(client), s.interruptionOf(client, server))
		isConfirmed := client.Close() == nil
		server.Close()
		s.check(isConfirmed)
	})
}

func TestScheduleWithFewIDsAndNoCancel(t *testing.T) {
	forEachRound(t, func(s *schedule) {
		handlers := &shelves{}
		s.record = &handlers.record
		s.record.before = disturb(func(context.Context) {})
		server := must(shelf.ListenClient(anyPort, handlers, shelf.CallServerOptions{OnError: ignore[*shelf.CallPeerError]}))
		calling := shelf.ClientClientOptions{InFlightMax: 5, Reconnect: s.reconnects(), OnError: ignore[*shelf.CallPeerError]}
		client := must(shelf.DialClient(s.t.Context(), server.Address(), calling))
		s.outcomes["first"] = errorOf(client.Take(s.t.Context(), &shelf.Take{Key: "first"}))
		s.run(callShelves(client), s.interruptionOf(client, server))
		isConfirmed := client.Close() == nil
		server.Close()
		s.check(isConfirmed)
	})
}

func callShelves(client *shelf.ClientClient) func(context.Context, string, *rand.Rand) error {
	return func(ctx context.Context, name string, random *rand.Rand) error {
		switch random.IntN(4) {
		case 0:
			if err := client.Send(ctx, &shelf.Note{Key: name}); err != nil {
				return err
			}
			return errSent
		case 1:
			peeked, err := client.Peek(ctx, &shelf.Peek{Key: name})
			if err != nil {
				return err
			}
			return expecting(peeked.Key, name)
		case 2:
			answer, err := client.Get(ctx, &shelf.Get{Key: name})
			if err != nil {
				return err
			}
			return expecting(answer.(*shelf.Found).Key, name)
		}
		found, err := client.Take(ctx, &shelf.Take{ID: uint8(random.IntN(4)), Key: name})
		if err != nil {
			return err
		}
		return expecting(found.Key, name)
	}
}
