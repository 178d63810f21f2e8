package runtime

import (
	"log/slog"
	"sync"
)

// callMonitor is the lock of a client, or of a server's connection. Code of the program never runs under it: such work
// waits until Unlock.
type callMonitor struct {
	mutex   sync.Mutex
	changed sync.Cond // for goroutines that wait for a link or a pause
	after   []func()
	onError func(*CallPeerError)
}

func (m *callMonitor) init(onError func(*CallPeerError)) {
	m.changed.L, m.onError = m, onError
}

func (m *callMonitor) Lock() { m.mutex.Lock() }

func (m *callMonitor) Unlock() {
	after := m.after
	m.after = nil
	m.mutex.Unlock()
	for _, run := range after {
		run()
	}
}

func (m *callMonitor) afterUnlock(run func()) { m.after = append(m.after, run) }

func (m *callMonitor) report(problem *CallPeerError) {
	m.afterUnlock(func() { callReport(m.onError, problem) })
}

// callReport passes a problem to the program, or else to the default logger.
func callReport(onError func(*CallPeerError), problem *CallPeerError) {
	if onError == nil {
		slog.Warn(problem.Error(), "code", problem.Code)
		return
	}
	run := func() error {
		onError(problem)
		return nil
	}
	callGuarded(run, func(err error) {
		if err != nil {
			slog.Error("OnError failed", "error", err, "problem", problem.Error())
		}
	})
}

// callNotify wakes the goroutine that waits on a channel of capacity 1, or lets its next wait return at once.
func callNotify(news chan struct{}) {
	select {
	case news <- struct{}{}:
	default:
	}
}

// callFifo is a queue that reuses its memory.
type callFifo[Item any] struct {
	items []Item
	head  int
}

// callMessage is a message that waits for a loop of the program.
type callMessage struct {
	value any
	bytes int
}

func (q *callFifo[Item]) all() []Item { return q.items[q.head:] }

func (q *callFifo[Item]) isEmpty() bool { return q.head == len(q.items) }

func (q *callFifo[Item]) push(item Item) {
	if len(q.items) == cap(q.items) && q.head > len(q.items)/2 {
		count := copy(q.items, q.all())
		clear(q.items[count:])
		q.items, q.head = q.items[:count], 0
	}
	q.items = append(q.items, item)
}

func (q *callFifo[Item]) pop() Item {
	var none Item
	item := q.items[q.head]
	q.items[q.head] = none
	if q.head++; q.isEmpty() {
		q.items, q.head = q.items[:0], 0
		// An idle connection must not keep the memory of an earlier flood.
		if cap(q.items) > 1024 {
			q.items = nil
		}
	}
	return item
}
