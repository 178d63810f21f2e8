// These tests use the generated calls of mixed.yaml, shelf.yaml and awkward.yaml as a program would. calls.slow.test.ts runs them.
package calls

import (
	"context"
	"errors"
	"hash/crc32"
	"iter"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"check/mixed"
)

const anyPort = "tcp://127.0.0.1:0"

// patience is far beyond what any step needs. Only a failing test waits that long.
const patience = 20 * time.Second

// files implements the flows of mixed.yaml. Each answer follows from its request, so a client can check it.
type files struct {
	// before runs at the start of each handler that gets a name.
	before func(ctx context.Context, name string) error

	mutex   sync.Mutex
	handled map[string]int
}

func (f *files) begin(ctx context.Context, name string) error {
	f.mutex.Lock()
	if f.handled == nil {
		f.handled = map[string]int{}
	}
	f.handled[name]++
	f.mutex.Unlock()
	if f.before == nil {
		return nil
	}
	return f.before(ctx, name)
}

func (f *files) timesHandled(name string) int {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return f.handled[name]
}

func sizeOf(name string) uint32 { return crc32.ChecksumIEEE([]byte(name)) }

func dataOf(name string, index int) []byte { return []byte(name + "/" + strconv.Itoa(index)) }

// piecesOf is the number of answers to Get, and of chunks in an upload.
func piecesOf(name string) int { return int(sizeOf(name)%20) + 1 }

func (f *files) Size(ctx context.Context, request *mixed.Size) (mixed.SizeAnswer, error) {
	if request.Name == "missing" {
		return &mixed.Missing{}, nil
	}
	return &mixed.Sized{Size: sizeOf(request.Name)}, f.begin(ctx, request.Name)
}

func (f *files) Erase(ctx context.Context, request *mixed.Erase) (*mixed.Sized, error) {
	return nil, f.begin(ctx, request.Name)
}

func (f *files) Put(ctx context.Context, request *mixed.Put, more iter.Seq2[*mixed.Chunk, error]) (*mixed.Sized, error) {
	if err := f.begin(ctx, request.Name); err != nil {
		return nil, err
	}
	var all []byte
	for chunk, err := range more {
		if err != nil {
			return nil, err
		}
		all = append(all, chunk.Data...)
	}
	return &mixed.Sized{Size: crc32.ChecksumIEEE(all)}, nil
}

func (f *files) Get(ctx context.Context, request *mixed.Get) iter.Seq2[mixed.GetAnswer, error] {
	return func(yield func(mixed.GetAnswer, error) bool) {
		if err := f.begin(ctx, request.Name); err != nil {
			yield(nil, err)
			return
		}
		count := piecesOf(request.Name)
		for index := 0; index < count && yield(&mixed.Piece{Data: dataOf(request.Name, index), Done: index == count-1}, nil); index++ {
		}
	}
}

func (f *files) Copy(_ context.Context, _ *mixed.Copy, more iter.Seq2[*mixed.Chunk, error]) iter.Seq2[*mixed.Copied, error] {
	return func(yield func(*mixed.Copied, error) bool) {
		for chunk, err := range more {
			if err != nil {
				yield(nil, err)
				return
			}
			copied := &mixed.Copied{Data: chunk.Data, Progress: mixed.Progress{State: mixed.StateRunning}}
			if chunk.Done {
				copied.Progress.State = mixed.StateFinished
			}
			if !yield(copied, nil) {
				return
			}
		}
	}
}

func (f *files) Watch(ctx context.Context, request *mixed.Watch) iter.Seq2[*mixed.Changed, error] {
	return func(yield func(*mixed.Changed, error) bool) {
		if yield(&mixed.Changed{Name: request.Name}, nil) {
			<-ctx.Done()
		}
	}
}

func (f *files) OnTouch(ctx context.Context, message *mixed.Touch) error {
	return f.begin(ctx, message.Name)
}

func chunksOf(name string) iter.Seq2[*mixed.Chunk, error] {
	return func(yield func(*mixed.Chunk, error) bool) {
		count := piecesOf(name)
		for index := 0; index < count && yield(&mixed.Chunk{Data: dataOf(name, index), Done: index == count-1}, nil); index++ {
		}
	}
}

// problems collects the codes that OnError gets.
type problems chan mixed.CallCode

func (p problems) add(problem *mixed.CallPeerError) {
	select {
	case p <- problem.Code:
	default:
	}
}

func ignore[Problem any](Problem) {}

// must panics at an error of the set-up.
func must[Value any](value Value, err error) Value {
	if err != nil {
		panic(err)
	}
	return value
}

// start serves handlers at a free port, and connects a client. Both close with the test, and must leave no goroutine.
func start(t *testing.T, handlers mixed.RequestHandlers, serving mixed.CallServerOptions, calling mixed.RequestClientOptions) *mixed.RequestClient {
	forbidLeaks(t)
	server := must(mixed.ListenRequest(anyPort, handlers, serving))
	t.Cleanup(func() { server.Close() })
	client := must(mixed.DialRequest(t.Context(), server.Address(), calling))
	t.Cleanup(func() { client.Close() })
	return client
}

var generatedCode = regexp.MustCompile(`check/(mixed|shelf)\.`)

// forbidLeaks fails the test if a goroutine of the generated packages outlasts it.
func forbidLeaks(t *testing.T) {
	t.Cleanup(func() {
		stacks := make([]byte, 1<<22)
		for endsAt := time.Now().Add(patience); ; time.Sleep(5 * time.Millisecond) {
			all := stacks[:runtime.Stack(stacks, true)]
			if !generatedCode.Match(all) {
				return
			}
			if time.Now().After(endsAt) {
				t.Fatalf("goroutines are left:\n%s", all)
			}
		}
	})
}

func receive[Value any](t *testing.T, values <-chan Value) Value {
	t.Helper()
	select {
	case value := <-values:
		return value
	case <-time.After(patience):
		t.Fatal("nothing has come")
		panic("not reached")
	}
}

func expectEqual[Value comparable](t *testing.T, got, expected Value) {
	t.Helper()
	if got != expected {
		t.Fatalf("got %v, expected %v", got, expected)
	}
}

func expectSize(t *testing.T, client *mixed.RequestClient, name string) {
	t.Helper()
	answer, err := client.Size(t.Context(), &mixed.Size{Name: name})
	expectEqual(t, err, nil)
	expectEqual(t, answer.(*mixed.Sized).Size, sizeOf(name))
}

func expectFailure(t *testing.T, err error, code mixed.CallCode, outcome mixed.CallOutcome) {
	t.Helper()
	if failed, isCall := errors.AsType[*mixed.CallError](err); !isCall || failed.Code != code || failed.Outcome != outcome {
		t.Fatalf("got %#v, expected %s and %s", err, code, outcome)
	}
}

func expectMisuse(t *testing.T, err error, words string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), words) {
		t.Fatalf("got %v, expected an error with %q", err, words)
	}
}

func errorOf[Value any](_ Value, err error) error { return err }
