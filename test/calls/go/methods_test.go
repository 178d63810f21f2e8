package calls

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net"
	"runtime"
	"strings"
	"testing"
	"time"

	"check/mixed"
)

func TestFirstCall(t *testing.T) {
	forbidLeaks(t)
	server := must(mixed.ListenRequest(anyPort, &files{}))
	defer server.Close()
	client := must(mixed.DialRequest(t.Context(), server.Address()))
	defer client.Close()

	request := &mixed.Size{Name: "rope"}
	answer := must(client.Size(t.Context(), request))
	expectEqual(t, *answer.(*mixed.Sized), mixed.Sized{ID: 1, Size: sizeOf("rope")})
	expectEqual(t, request.ID, 0)
	refusal := must(client.Size(t.Context(), &mixed.Size{ID: 7, Name: "missing"}))
	expectEqual(t, *refusal.(*mixed.Missing), mixed.Missing{ID: 7})
	expectEqual(t, refusal.GetID(), 7)
}

// waiting returns handlers in which the name "wait" lasts until its context is done. They report its start and its end.
func waiting() (_ *files, started, stopped chan struct{}) {
	started, stopped = make(chan struct{}, 1), make(chan struct{}, 1)
	return &files{before: func(ctx context.Context, name string) error {
		if name == "wait" {
			started <- struct{}{}
			<-ctx.Done()
			stopped <- struct{}{}
		}
		return ctx.Err()
	}}, started, stopped
}

func TestCancelReachesCallerAndHandler(t *testing.T) {
	handlers, started, stopped := waiting()
	client := start(t, handlers, mixed.CallServerOptions{}, mixed.RequestClientOptions{})
	reason := errors.New("the user has left")
	ctx, cancel := context.WithCancelCause(t.Context())
	go func() {
		<-started
		cancel(reason)
	}()
	_, err := client.Size(ctx, &mixed.Size{Name: "wait"})
	expectFailure(t, err, mixed.CallAborted, mixed.CallUnknown)
	expectEqual(t, errors.Is(err, context.Canceled) && errors.Is(err, reason), true)
	receive(t, stopped)
	expectFailure(t, errorOf(client.Size(ctx, &mixed.Size{})), mixed.CallAborted, mixed.CallNotApplied)
}

func TestEachKindOfTimeLimitIsADeadline(t *testing.T) {
	const limit = 50 * time.Millisecond
	endless := &files{before: func(ctx context.Context, _ string) error {
		<-ctx.Done()
		return ctx.Err()
	}}
	client := start(t, endless, mixed.CallServerOptions{HandlerTimeout: time.Hour}, mixed.RequestClientOptions{Timeout: time.Hour})
	withDeadline, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	for _, ctx := range []context.Context{withDeadline, mixed.CallWithTimeout(t.Context(), limit)} {
		_, err := client.Size(ctx, &mixed.Size{})
		expectEqual(t, errors.Is(err, context.DeadlineExceeded), true)
		failed, _ := errors.AsType[*mixed.CallError](err)
		expectEqual(t, failed.Code, mixed.CallTimeout)
	}
}

func TestDeadlineReplacesTheClientsTimeout(t *testing.T) {
	slow := &files{before: func(context.Context, string) error {
		time.Sleep(100 * time.Millisecond)
		return nil
	}}
	client := start(t, slow, mixed.CallServerOptions{}, mixed.RequestClientOptions{Timeout: time.Millisecond})
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	expectEqual(t, errorOf(client.Size(ctx, &mixed.Size{})), nil)
}

func TestCancelEndsAStreamWhileItsLoopIsBusy(t *testing.T) {
	client := start(t, &files{}, mixed.CallServerOptions{}, mixed.RequestClientOptions{InFlightMax: 1})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var last error
	for _, last = range client.Watch(ctx, &mixed.Watch{}) {
		cancel()
		// This call gets the only place once the server has confirmed the cancel.
		expectSize(t, client, "next")
	}
	expectFailure(t, last, mixed.CallAborted, mixed.CallUnknown)
}

func TestFailingHandlersCostOnlyTheirCalls(t *testing.T) {
	handlers := &files{before: func(_ context.Context, name string) error {
		switch name {
		case "panic":
			panic("on purpose")
		case "exit":
			runtime.Goexit()
		case "error":
			return errors.New("on purpose")
		case "nil pointer":
			return (*net.OpError)(nil)
		case "wrapped nil pointer":
			return fmt.Errorf("wrapped: %w", error((*net.OpError)(nil)))
		case "wrapped nil WireError":
			return fmt.Errorf("wrapped: %w", error((*mixed.WireError)(nil)))
		}
		return nil
	}}
	reported := make(problems, 10)
	client := start(t, handlers, mixed.CallServerOptions{OnError: reported.add}, mixed.RequestClientOptions{})
	expectHandlerFailure := func(err error) {
		t.Helper()
		expectFailure(t, err, mixed.CallHandlerFailed, mixed.CallUnknown)
		expectEqual(t, receive(t, reported), mixed.CallPeerHandler)
	}
	for _, name := range []string{"panic", "exit", "error", "nil pointer", "wrapped nil pointer", "wrapped nil WireError"} {
		expectHandlerFailure(errorOf(client.Size(t.Context(), &mixed.Size{Name: name})))
		var last error
		for _, last = range client.Get(t.Context(), &mixed.Get{Name: name}) {
		}
		expectHandlerFailure(last)
	}
	expectHandlerFailure(errorOf(client.Erase(t.Context(), &mixed.Erase{Name: "gives nil"})))
	expectSize(t, client, "rope")
}

func TestFailingRequestsFailTheirCall(t *testing.T) {
	client := start(t, &files{}, mixed.CallServerOptions{}, mixed.RequestClientOptions{InFlightMax: 1})
	cause := errors.New("the disk has failed")
	_, err := client.Put(t.Context(), &mixed.Put{}, func(yield func(*mixed.Chunk, error) bool) { yield(nil, cause) })
	expectEqual(t, errors.Is(err, cause), true)
	_, err = client.Put(t.Context(), &mixed.Put{}, func(func(*mixed.Chunk, error) bool) { panic("on purpose") })
	expectMisuse(t, err, "panic: on purpose")
	expectSize(t, client, "rope")
}

func TestUploadReturnsAfterItsIterator(t *testing.T) {
	client := start(t, &files{}, mixed.CallServerOptions{}, mixed.RequestClientOptions{})
	hasReturned := false
	must(client.Put(t.Context(), &mixed.Put{}, func(yield func(*mixed.Chunk, error) bool) {
		yield(&mixed.Chunk{Done: true}, nil)
		time.Sleep(50 * time.Millisecond)
		hasReturned = true
	}))
	expectEqual(t, hasReturned, true)
}

func TestFailedUploadReturnsAfterItsIterator(t *testing.T) {
	failing := &files{before: func(context.Context, string) error { return errors.New("on purpose") }}
	client := start(t, failing, mixed.CallServerOptions{OnError: make(problems).add}, mixed.RequestClientOptions{})
	hasReturned := false
	_, err := client.Put(t.Context(), &mixed.Put{}, func(func(*mixed.Chunk, error) bool) {
		time.Sleep(200 * time.Millisecond)
		hasReturned = true
	})
	expectEqual(t, err != nil && hasReturned, true)
}

func TestStreamTakesItsRequestAtOnceAndIsReadOnce(t *testing.T) {
	handlers := &files{}
	client := start(t, handlers, mixed.CallServerOptions{}, mixed.RequestClientOptions{})
	request := &mixed.Get{Name: "first"}
	answers := client.Get(t.Context(), request)
	request.Name = "second"
	for _, err := range answers {
		expectEqual(t, err, nil)
	}
	var last error
	for _, last = range answers {
	}
	expectMisuse(t, last, "only once")
	expectEqual(t, [2]int{handlers.timesHandled("first"), handlers.timesHandled("second")}, [2]int{1, 0})
}

// committing reports what each of two last answers has returned.
type committing struct {
	files
	wasTaken chan bool
}

func (c *committing) Get(context.Context, *mixed.Get) iter.Seq2[mixed.GetAnswer, error] {
	return func(yield func(mixed.GetAnswer, error) bool) {
		c.wasTaken <- yield(&mixed.Piece{Done: true}, nil)
		c.wasTaken <- yield(&mixed.Piece{Done: true}, nil)
	}
}

func TestHandlerRunsOnAfterItsLastAnswer(t *testing.T) {
	handlers, reported := &committing{wasTaken: make(chan bool, 2)}, make(problems, 1)
	client := start(t, handlers, mixed.CallServerOptions{OnError: reported.add}, mixed.RequestClientOptions{})
	for _, err := range client.Get(t.Context(), &mixed.Get{}) {
		expectEqual(t, err, nil)
	}
	expectEqual(t, [2]bool{receive(t, handlers.wasTaken), receive(t, handlers.wasTaken)}, [2]bool{true, false})
	expectEqual(t, receive(t, reported), mixed.CallPeerHandler)
}

type touchedByPointer struct{ mixed.RequestHandlers }

func (*touchedByPointer) OnTouch(context.Context, *mixed.Touch) error { return nil }

func TestMisuseIsRefused(t *testing.T) {
	ctx := t.Context()
	client := start(t, &files{}, mixed.CallServerOptions{}, mixed.RequestClientOptions{})
	expectMisuse(t, errorOf(client.Size(ctx, nil)), "is nil")
	expectMisuse(t, errorOf(client.Put(ctx, &mixed.Put{}, nil)), "are nil")
	expectMisuse(t, client.Send(ctx, (*mixed.Touch)(nil)), "is nil")
	expectMisuse(t, errorOf(client.Size(ctx, &mixed.Size{ID: 255})), "reserved for Hello")
	expectMisuse(t, errorOf(client.Size(mixed.CallWithTimeout(ctx, 0), &mixed.Size{})), "must be positive")
	invalid, _ := errors.AsType[*mixed.WireError](errorOf(client.Size(ctx, &mixed.Size{Name: strings.Repeat("a", 256)})))
	expectEqual(t, invalid.Code, mixed.CodeTooLarge)

	expectMisuse(t, errorOf(mixed.DialRequest(ctx, "127.0.0.1:1")), "must be like tcp://")
	for words, options := range map[string][]mixed.RequestClientOptions{
		"InFlightMax is -1": {{InFlightMax: -1}},
		"Version is 3":      {{Version: 3}},
		"only for a DEALER": {{Delimiter: true}},
		"2 structs":         {{}, {}},
	} {
		expectMisuse(t, errorOf(mixed.DialRequest(ctx, anyPort, options...)), words)
	}
	expectMisuse(t, errorOf(mixed.ListenRequest(anyPort, nil)), "are nil")
	expectMisuse(t, errorOf(mixed.ListenRequest(anyPort, touchedByPointer{})), "handler of Touch: pass a pointer")
	expectMisuse(t, errorOf(mixed.ListenRequest(anyPort, &files{}, mixed.CallServerOptions{CloseTimeout: -1})), "CloseTimeout is")
	expectEqual(t, mixed.RequestPeerOf(ctx), nil)
}

// greeting returns handlers that send Welcome before they answer the name "greet".
func greeting() *files {
	return &files{before: func(ctx context.Context, name string) error {
		if name != "greet" {
			return nil
		}
		return mixed.RequestPeerOf(ctx).Send(ctx, &mixed.Welcome{})
	}}
}

func TestOnMessageMaySendAndCloseButNotCall(t *testing.T) {
	handlers := greeting()
	clients, results := make(chan *mixed.RequestClient, 1), make(chan error, 3)
	onMessage := func(ctx context.Context, _ mixed.ResponseMessage) {
		client := <-clients
		results <- errorOf(client.Size(ctx, &mixed.Size{}))
		// This call waits for the place of the one whose answer is behind the message.
		go client.Size(context.Background(), &mixed.Size{})
		time.Sleep(20 * time.Millisecond)
		results <- client.Send(context.Background(), &mixed.Touch{Name: "reply"})
		results <- client.Close()
	}
	options := mixed.RequestClientOptions{InFlightMax: 1, Timeout: time.Hour, CloseTimeout: time.Hour, OnMessage: onMessage}
	client := start(t, handlers, mixed.CallServerOptions{}, options)
	clients <- client
	go client.Size(t.Context(), &mixed.Size{Name: "greet"})
	expectMisuse(t, receive(t, results), "context of OnMessage")
	expectEqual(t, receive(t, results), nil)
	expectEqual(t, receive(t, results), nil)
	expectEqual(t, handlers.timesHandled("reply"), 1)
}

func TestPanicOfOnMessageIsReported(t *testing.T) {
	reported := make(problems, 1)
	onMessage := func(context.Context, mixed.ResponseMessage) { panic("on purpose") }
	client := start(t, greeting(), mixed.CallServerOptions{}, mixed.RequestClientOptions{OnMessage: onMessage, OnError: reported.add})
	expectSize(t, client, "greet")
	expectEqual(t, receive(t, reported), mixed.CallPeerHandler)
}

func TestUnpackedMessagesTakeEffectInTheirOrder(t *testing.T) {
	var pushed []string
	options := mixed.RequestClientOptions{
		Unpack: func(message mixed.ResponseMessage) []mixed.ResponseMessage {
			if _, isSized := message.(*mixed.Sized); isSized {
				return []mixed.ResponseMessage{&mixed.Changed{Name: "a"}, &mixed.Changed{Name: "b"}, message}
			}
			return []mixed.ResponseMessage{message}
		},
		OnMessage: func(_ context.Context, message mixed.ResponseMessage) {
			pushed = append(pushed, message.(*mixed.Changed).Name)
		},
	}
	expectSize(t, start(t, &files{}, mixed.CallServerOptions{}, options), "rope")
	expectEqual(t, strings.Join(pushed, ","), "a,b")
}
