package runtime

import (
	"container/list"
	"fmt"
	"sync"
)

// callUnfinished counts the bytes of a frame whose end has not arrived, against a limit for all servers of the package. An
// ordinary frame is complete long before peers could send that many bytes, so it is never the oldest.
//
// Only the goroutine that reads its connection calls its methods.
type callUnfinished struct {
	// evict must end the connection. It is nil for a client, which chooses its servers.
	evict    func(error)
	received int

	// The pool's lock guards these.
	counted int
	place   *list.Element
}

var callUnfinishedPool struct {
	sync.Mutex
	frames list.List // of *callUnfinished, oldest first
	bytes  int
}

// hold counts the received bytes, before the connection waits for more.
func (u *callUnfinished) hold() {
	if u.evict == nil || u.received <= callUnfinishedFreeBytes {
		return
	}
	pool := &callUnfinishedPool
	pool.Lock()
	defer pool.Unlock()
	if u.place == nil {
		u.place = pool.frames.PushBack(u)
	}
	pool.bytes += u.received - u.counted
	u.counted = u.received
	for pool.bytes > callUnfinishedBytesMax && pool.frames.Len() > 1 {
		oldest := pool.frames.Front().Value.(*callUnfinished)
		oldest.leavePool()
		go oldest.evict(fmt.Errorf("the unfinished frames of all connections exceed %d bytes", callUnfinishedBytesMax))
	}
}

// release is for a frame that is complete, and for a connection that has ended.
func (u *callUnfinished) release() {
	if u.evict != nil && u.received > callUnfinishedFreeBytes {
		callUnfinishedPool.Lock()
		defer callUnfinishedPool.Unlock()
		u.leavePool()
	}
	u.received = 0
}

func (u *callUnfinished) leavePool() {
	if u.place != nil {
		callUnfinishedPool.frames.Remove(u.place)
		callUnfinishedPool.bytes -= u.counted
		u.place, u.counted = nil, 0
	}
}

const (
	callUnfinishedBytesMax = 256 << 20
	// callUnfinishedFreeBytes costs less than the connection itself, so a peer with short frames is never closed.
	callUnfinishedFreeBytes = 4096
)
