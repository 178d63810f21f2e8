package runtime

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"
)

// callConnection is a client's state for one link.
type callConnection struct {
	client  *callClient
	link    callLink
	ctx     context.Context // is done when the client gives the connection up
	cancel  context.CancelFunc
	pushCtx context.Context // for OnMessage
	callVersionChoice

	calls                  map[callKey]*callProgress // those that hold an id
	nextIDs                map[string]uint64         // by match
	sentBytes, unreadBytes int

	// batch counts the reads of the link. A frame cannot answer a request that has left after the frame's read.
	batch     uint64
	isInBatch bool

	oneWaySent, oneWayArrived int
	// areIDsShared says that a message of Send had an id that a call can have, so that a refusal may be meant for either.
	areIDsShared bool
	// followUpIDs have left in a cancel or a further request. That needs no answer, so its refusal can come when
	// another call has the id.
	followUpIDs map[callID]bool

	isSetUp, hasBegunSetUp bool
	isHealthy              bool
	hasPauseFailedCall     bool
	// hasFailed says that the link can give no evidence for messages any more.
	hasFailed bool
	// receipt gets the verdict of the server while the client closes.
	receipt chan bool
}

// callPushKey marks the context of a client's OnMessage.
type callPushKey struct{ client *callClient }

func (n *callConnection) isPresent() bool { return n.client.connection == n }

// isFull reports whether a further call must wait for a place.
func (n *callConnection) isFull() bool {
	c := n.client
	return c.counts[callSent]+c.counts[callAbandoned] >= c.settings.InFlightMax || n.sentBytes >= callInFlightBytesMax
}

func (n *callConnection) isPaused() bool {
	return !n.client.isDealer && n.unreadBytes > callUnreadBytesMax
}

func (n *callConnection) countUnread(call *callProgress, bytes int) {
	wasPaused := n.isPaused()
	call.unreadBytes += bytes
	n.unreadBytes += bytes
	if wasPaused && !n.isPaused() {
		n.hasPauseFailedCall = false
		n.client.changed.Broadcast()
	}
}

func (n *callConnection) holdsMost(call *callProgress) bool {
	for _, other := range n.calls {
		if other.unreadBytes > call.unreadBytes {
			return false
		}
	}
	return true
}

func (n *callConnection) releaseID(call *callProgress) {
	n.sentBytes, call.bytes = n.sentBytes-call.bytes, 0
	delete(n.calls, call.key())
}

func (n *callConnection) callsInOrder() []*callProgress {
	return slices.SortedFunc(maps.Values(n.calls), callOlderFirst)
}

func callOlderFirst(a, b *callProgress) int { return cmp.Compare(a.number, b.number) }

// beginSetUp starts the program's OnConnect once the version is known.
func (n *callConnection) beginSetUp() {
	if n.isSetUp || n.hasBegunSetUp || n.isAsking {
		return
	}
	n.hasBegunSetUp = true
	c := n.client
	run := func() error { return c.settings.OnConnect(n.ctx, callHandle{c, n}) }
	go callGuarded(run, func(err error) {
		c.Lock()
		defer c.Unlock()
		if err != nil && c.end == nil {
			c.report(callProblem(CallPeerHandler, err, "OnConnect failed"))
		}
		if !n.isPresent() {
			return
		}
		if n.isSetUp = err == nil; n.isSetUp {
			c.sendWaiting()
		} else {
			c.disconnect(callFailure{CallDisconnected, "OnConnect failed", err})
		}
	})
}

// release closes the link in the background. At the program's Close it first asks whether the messages of Send were handled.
func (n *callConnection) release(failure callFailure) {
	c := n.client
	n.cancel()
	unconfirmed := n.oneWaySent - n.oneWayArrived
	isClose := failure.code == CallClosed
	confirm := func() bool { return false }
	if isClose && unconfirmed > 0 && !c.isDealer && !n.hasFailed {
		confirm = n.askForReceipt()
	}
	go func() {
		isConfirmed := confirm()
		n.link.close()
		c.Lock()
		defer c.Unlock()
		if unconfirmed > 0 && !isConfirmed {
			c.doubt = callProblem(CallPeerLost, failure.cause, "the last %d of the messages of Send may not have been handled", unconfirmed)
			if !isClose {
				c.report(c.doubt)
			}
		}
		c.closing--
		c.finishIfClosed()
	}()
}

// askForReceipt returns the function that waits for it. A server answers the question for its versions only after the
// handlers of earlier messages. Without that question it does the same with the end of the stream.
func (n *callConnection) askForReceipt() func() bool {
	c := n.client
	timeout := c.settings.CloseTimeout
	if c.table.negotiation == nil {
		return func() bool {
			hasEnded := n.link.halfClose(timeout)
			c.Lock()
			defer c.Unlock()
			return hasEnded && !n.hasFailed
		}
	}
	if n.version == callNoVersion {
		return func() bool { return false }
	}
	n.receipt = make(chan bool, 1)
	n.writeQuestion(n.version)
	return func() bool {
		select {
		case isConfirmed := <-n.receipt:
			return isConfirmed
		case <-time.After(timeout):
			return false
		}
	}
}

// noteReceipt keeps the first verdict.
func (n *callConnection) noteReceipt(isConfirmed bool) {
	select {
	case n.receipt <- isConfirmed:
	default:
	}
}

// callInFlightBytesMax is the size of the unanswered requests from which calls wait. It is half of what a server queues.
const callInFlightBytesMax = 8 << 20
