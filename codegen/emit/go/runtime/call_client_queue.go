package runtime

import (
	"container/list"
	"maps"
	"slices"
)

// callAside names the queue of the calls that wait for one id, or with a flow for any id of that flow.
//
// Requests leave in order, but a call whose id is taken steps aside. The oldest call of such a queue returns to its old
// place when an id is free, so no step scans the waiting calls.
type callAside struct {
	key  callKey
	flow *callFlow
}

// admit takes a new call, and sends it if it need not wait.
func (c *callClient) admit(call *callProgress) {
	c.started++
	call.number = c.started
	c.counts[callWaiting]++
	c.startClock(call)
	if c.counts[callWaiting] == 1 && c.trySend(call) {
		return
	}
	c.enqueue(call, c.queueOf(call))
	c.sendWaiting()
	if call.state != callWaiting {
		return
	}
	// An invalid request fails now, and not only if it gets its turn.
	if err := c.checkRequest(call); err != nil {
		c.finish(call, nil, err)
		c.sendWaiting()
	}
}

// sendWaiting sends all calls that can leave now.
func (c *callClient) sendWaiting() {
	if c.connection == nil {
		return
	}
	c.connection.beginSetUp()
	for _, queue := range [...]*list.List{&c.urgent, &c.waiting} {
		for queue.Len() > 0 && c.trySend(queue.Front().Value.(*callProgress)) {
		}
	}
}

// trySend returns false if the call must stay where it is, and so holds up later ones.
func (c *callClient) trySend(call *callProgress) bool {
	n := c.connection
	if n == nil || n.isAsking || !(n.isSetUp || call.isUrgent) || n.link.isFull() {
		return false
	}
	if call.flow == nil {
		return n.send(call, call.id)
	}
	id, isFree := n.freeID(call)
	if !isFree {
		c.stepAside(call)
		return true
	}
	return !n.isFull() && n.send(call, id)
}

func (c *callClient) queueOf(call *callProgress) *list.List {
	if call.isUrgent {
		return &c.urgent
	}
	return &c.waiting
}

// enqueue keeps a queue in the order of the calls. A call that is not the newest is one of the oldest.
func (c *callClient) enqueue(call *callProgress, queue *list.List) {
	call.queue = queue
	if last := queue.Back(); last == nil || last.Value.(*callProgress).number < call.number {
		call.place = queue.PushBack(call)
		return
	}
	next := queue.Front()
	for next.Value.(*callProgress).number < call.number {
		next = next.Next()
	}
	call.place = queue.InsertBefore(call, next)
}

func (c *callClient) dequeue(call *callProgress) {
	if call.queue == nil {
		return
	}
	call.queue.Remove(call.place)
	if call.queue.Len() == 0 && call.queue != c.queueOf(call) {
		delete(c.aside, call.aside)
	}
	call.queue, call.place, call.aside = nil, nil, callAside{}
}

func (c *callClient) stepAside(call *callProgress) {
	c.dequeue(call)
	if call.aside = (callAside{key: call.key()}); call.needsID {
		call.aside = callAside{flow: call.flow}
	}
	if c.aside[call.aside] == nil {
		c.aside[call.aside] = list.New()
	}
	c.enqueue(call, c.aside[call.aside])
}

// recallFor brings back the calls that may be able to take the id of one that is over. If they cannot, they step aside again.
func (c *callClient) recallFor(over *callProgress) {
	if len(c.aside) == 0 || over.flow == nil {
		return
	}
	c.recall(callAside{key: over.key()})
	for _, flow := range c.table.flows {
		if flow.match == over.flow.match {
			c.recall(callAside{flow: flow})
		}
	}
}

func (c *callClient) recall(aside callAside) {
	if queue := c.aside[aside]; queue != nil {
		call := queue.Front().Value.(*callProgress)
		c.dequeue(call)
		c.enqueue(call, c.queueOf(call))
	}
}

// waitingCalls returns all waiting calls. It also brings back those that have stepped aside, for the next connection.
func (c *callClient) waitingCalls() []*callProgress {
	var calls []*callProgress
	for _, queue := range append(slices.Collect(maps.Values(c.aside)), &c.urgent, &c.waiting) {
		for place := queue.Front(); place != nil; place = place.Next() {
			calls = append(calls, place.Value.(*callProgress))
		}
	}
	slices.SortFunc(calls, callOlderFirst)
	for _, call := range calls {
		c.dequeue(call)
	}
	for _, call := range calls {
		// The next connection must have its OnConnect first.
		call.isUrgent = false
		c.enqueue(call, &c.waiting)
	}
	return calls
}

// freeID returns the id that a call can take now. Counting round delays the reuse of an id for as long as possible.
func (n *callConnection) freeID(call *callProgress) (callID, bool) {
	if !call.needsID {
		return call.id, n.calls[call.key()] == nil
	}
	ids, match := call.flow.ids, call.flow.match
	number := n.nextIDs[match]
	for range ids.max - ids.min + 1 {
		if number < ids.min || number > ids.max {
			number = ids.min
		}
		if id := ids.idOf(number); n.calls[callKey{match, id}] == nil {
			call.counted = number
			return id, true
		}
		number++
	}
	return callID{}, false
}
