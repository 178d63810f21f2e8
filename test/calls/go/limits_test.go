package calls

import (
	"context"
	"errors"
	"iter"
	"sync"
	"testing"
	"time"

	"check/mixed"
	"check/shelf"
)

func TestLongStreamInBothDirections(t *testing.T) {
	client := start(t, &files{}, mixed.CallServerOptions{}, mixed.RequestClientOptions{})
	// This is more than all buffers on the way can hold, so each side must pause and go on.
	const count, size = 1000, 64 << 10
	chunks := func(yield func(*mixed.Chunk, error) bool) {
		data := make([]byte, size)
		for index := range count {
			if data[0] = byte(index); !yield(&mixed.Chunk{Data: data, Done: index == count-1}, nil) {
				return
			}
		}
	}
	taken := 0
	for copied, err := range client.Copy(t.Context(), &mixed.Copy{}, chunks) {
		expectEqual(t, err, nil)
		if taken == 0 {
			time.Sleep(200 * time.Millisecond)
		}
		expectEqual(t, len(copied.Data), size)
		expectEqual(t, copied.Data[0], byte(taken))
		taken++
	}
	expectEqual(t, taken, count)
}

// endlessFiles answers Get without an end.
type endlessFiles struct {
	files
	stopped chan struct{}
}

func (f *endlessFiles) Get(context.Context, *mixed.Get) iter.Seq2[mixed.GetAnswer, error] {
	return func(yield func(mixed.GetAnswer, error) bool) {
		defer close(f.stopped)
		for piece := (&mixed.Piece{Data: make([]byte, 64<<10)}); yield(piece, nil); {
		}
	}
}

func TestStuckLoopFailsOnceItHoldsUpOtherCalls(t *testing.T) {
	client := start(t, &endlessFiles{stopped: make(chan struct{})}, mixed.CallServerOptions{}, mixed.RequestClientOptions{})
	brief := mixed.CallWithTimeout(t.Context(), 500*time.Millisecond)
	var last error
	isFirst := true
	for _, last = range client.Get(brief, &mixed.Get{}) {
		if isFirst && last == nil {
			for errorOf(client.Size(brief, &mixed.Size{})) == nil {
			}
			expectSize(t, client, "after the pause")
		}
		isFirst = false
	}
	expectFailure(t, last, mixed.CallTimeout, mixed.CallUnknown)
	expectMisuse(t, last, "held up other calls")
}

func TestCallsWhoseAnswersNeverComeEndTheirConnection(t *testing.T) {
	forbidLeaks(t)
	release := make(chan struct{})
	handlers := &shelves{}
	handlers.record.before = func(context.Context, string) error {
		<-release
		return nil
	}
	server := must(shelf.ListenClient(anyPort, handlers, shelf.CallServerOptions{OnError: ignore[*shelf.CallPeerError]}))
	defer server.Close()
	defer close(release)
	reported := make(chan shelf.CallCode, 1)
	onError := func(problem *shelf.CallPeerError) { reported <- problem.Code }
	client := must(shelf.DialClient(t.Context(), server.Address(), shelf.ClientClientOptions{Timeout: 20 * time.Millisecond, OnError: onError}))
	// The flow has three ids.
	for endsAt := time.Now().Add(patience); len(reported) == 0 && time.Now().Before(endsAt); {
		_, _ = client.Take(t.Context(), &shelf.Take{Key: "never"})
	}
	expectEqual(t, receive(t, reported), shelf.CallPeerStalled)
	receive(t, client.Done())
}

func TestCloseCancelsCallsAfterItsTimeoutButAwaitsMessages(t *testing.T) {
	forbidLeaks(t)
	started, cancelled := make(chan struct{}, 2), make(chan struct{})
	hasFinished := false
	handlers := &files{before: func(ctx context.Context, name string) error {
		if started <- struct{}{}; name == "call" {
			<-ctx.Done()
			close(cancelled)
			return ctx.Err()
		}
		<-cancelled
		time.Sleep(100 * time.Millisecond)
		hasFinished = ctx.Err() == nil
		return nil
	}}
	reported := make(problems, 1)
	options := mixed.CallServerOptions{CloseTimeout: 50 * time.Millisecond, HandlerTimeout: time.Hour, OnError: reported.add}
	server := must(mixed.ListenRequest(anyPort, handlers, options))
	client := must(mixed.DialRequest(t.Context(), server.Address(), mixed.RequestClientOptions{OnError: ignore[*mixed.CallPeerError]}))
	defer client.Close()
	failed := make(chan error)
	go func() { failed <- errorOf(client.Size(t.Context(), &mixed.Size{Name: "call"})) }()
	receive(t, started)
	expectEqual(t, client.Send(t.Context(), &mixed.Touch{Name: "message"}), nil)
	receive(t, started)
	expectEqual(t, server.Close(), nil)
	expectEqual(t, hasFinished, true)
	expectEqual(t, receive(t, reported), mixed.CallPeerStalled)
	expectFailure(t, receive(t, failed), mixed.CallDisconnected, mixed.CallUnknown)
}

func TestBlockedHandlersDoNotHoldUpOthers(t *testing.T) {
	const count = 200
	var arrived, callers sync.WaitGroup
	arrived.Add(count)
	handlers := &files{before: func(context.Context, string) error {
		arrived.Done()
		arrived.Wait()
		return nil
	}}
	client := start(t, handlers, mixed.CallServerOptions{}, mixed.RequestClientOptions{Timeout: patience})
	results := make([]error, count)
	for index := range results {
		callers.Go(func() { _, results[index] = client.Size(t.Context(), &mixed.Size{}) })
	}
	callers.Wait()
	expectEqual(t, errors.Join(results...), nil)
}

func TestPeerThatDoesNotReadIsDropped(t *testing.T) {
	failed := make(chan error, 8)
	flood := func(ctx context.Context) error {
		peer, piece := mixed.RequestPeerOf(ctx), &mixed.Piece{Data: make([]byte, 64<<10)}
		for range cap(failed) {
			go func() {
				var err error
				for err == nil {
					err = peer.Send(context.Background(), piece)
				}
				failed <- err
			}()
		}
		return nil
	}
	reported := make(problems, 1)
	stuck := func(ctx context.Context, _ mixed.ResponseMessage) { <-ctx.Done() }
	serving := mixed.CallServerOptions{QueueBytesMax: 100 << 10, OnConnect: flood, OnError: reported.add}
	start(t, &files{}, serving, mixed.RequestClientOptions{OnMessage: stuck, OnError: ignore[*mixed.CallPeerError]})
	expectEqual(t, receive(t, reported), mixed.CallPeerOverflow)
	for range cap(failed) {
		expectFailure(t, receive(t, failed), mixed.CallDisconnected, mixed.CallNotApplied)
	}
}
