package runtime

import (
	"container/list"
	"context"
	"fmt"
	"iter"
	"sync"
	"time"
)

// callState is described at [callClient].
type callState uint8

const (
	callWaiting callState = iota
	callSent
	callRefused
	callAbandoned
	callLost
	callOver
)

// callProgress is a call of a client, or a message of Send.
type callProgress struct {
	flow    *callFlow // nil for Send
	ask     *callPart
	message any
	more    iter.Seq2[any, error]
	boundTo *callConnection // set for the calls of OnConnect
	timeout time.Duration
	number  uint64 // its place among all calls of the client
	state   callState
	alarm   callAlarm[*callProgress]

	needsID, isQuiet, isUrgent, isRepeated bool

	// A waiting call knows its queue and its place, so that it can leave without a search.
	queue *list.List
	place *list.Element
	aside callAside

	// The connection sets these fields when it sends the call.
	id               callID
	counted          uint64 // the number in an id that the client has chosen
	version, bytes   int
	batch            uint64 // of the connection
	oneWayBefore     int
	hasEndedRequests bool
	uploadDone       chan struct{}
	// endlessAt is set for a stream that was left without a cancel: from then on it counts as blocking other calls.
	endlessAt time.Duration

	answerCount uint64
	unread      callFifo[callMessage]
	unreadBytes int

	// news wakes the caller. The result does not change once it is settled.
	news      chan struct{}
	isSettled bool
	answer    any
	err       error
}

// callSpareProgress has calls that are over. A call and its channel are most of the memory that a small call allocates.
var callSpareProgress = sync.Pool{New: func() any { return &callProgress{news: make(chan struct{}, 1)} }}

func callNewProgress(flow *callFlow, ask *callPart, message any) *callProgress {
	p := callSpareProgress.Get().(*callProgress)
	p.flow, p.ask, p.message, p.alarm.owner = flow, ask, message, p
	return p
}

// free is only for a call with one request, whose one answer has come.
func (p *callProgress) free() {
	// The notice is still there if the caller has woken for its context.
	select {
	case <-p.news:
	default:
	}
	*p = callProgress{news: p.news}
	callSpareProgress.Put(p)
}

func (p *callProgress) key() callKey { return callKey{p.flow.match, p.id} }

func (p *callProgress) errorOf(failure callFailure) error {
	if p.state == callWaiting || p.state == callRefused {
		return failure.notSent(p.ask.name)
	}
	return failure.unanswered(p.ask.name)
}

func (c *callClient) move(call *callProgress, state callState) {
	c.counts[call.state]--
	c.counts[state]++
	call.state = state
}

// settle gives the caller its result, unless it has one.
func (c *callClient) settle(call *callProgress, answer any, err error) {
	if call.isSettled {
		return
	}
	call.isSettled, call.answer, call.err, call.message = true, answer, err, nil
	if call.more != nil {
		c.changed.Broadcast()
	}
	callNotify(call.news)
}

// finish forgets a call, which frees its id. With an answer, nothing may touch the call afterwards: its caller reuses it.
func (c *callClient) finish(call *callProgress, answer any, err error) {
	c.alarms.clear(&call.alarm)
	if call.state == callWaiting {
		c.dequeue(call)
	} else {
		c.connection.countUnread(call, -call.unreadBytes)
		c.connection.releaseID(call)
	}
	c.move(call, callOver)
	// A waiting call may have been the one that was to take a free id.
	c.recallFor(call)
	c.settle(call, answer, err)
}

// abort is for a program that no longer waits for a call.
func (c *callClient) abort(call *callProgress, failure callFailure) {
	c.Lock()
	defer c.Unlock()
	if call.isSettled {
		return
	}
	if failure.code == CallTimeout {
		c.timeOut(call, failure.cause)
	} else {
		c.giveUp(call, failure)
	}
	c.sendWaiting()
}

func (c *callClient) giveUp(call *callProgress, failure callFailure) {
	if !call.isSettled {
		c.abandon(call, call.errorOf(failure))
	}
}

// abandon fails a call that has no result yet.
func (c *callClient) abandon(call *callProgress, err error) {
	if call.state != callSent {
		c.finish(call, nil, err)
		return
	}
	n, flow := c.connection, call.flow
	c.settle(call, nil, err)
	c.move(call, callAbandoned)
	n.countUnread(call, -call.unreadBytes)
	switch {
	case flow.cancel.isIn(call.version):
		n.noteFollowUp(call)
		n.writeOwn(flow.cancel.ask, callAssigned{version: call.version, id: call.id})
	case flow.isInOrder() && flow.more != nil && !call.hasEndedRequests && c.end == nil:
		// The server would wait for the rest, and could answer no later call before that.
		const cure = "always end them, if need be with a message that gives up"
		c.replaceConnection("a call of " + flow.name + " was left before the end of its requests; " + cure)
	case flow.isStream():
		call.endlessAt = callAfter(min(call.timeout, c.settings.Timeout))
	}
	c.startClock(call)
}

// startClock sets the time limit of a call's present state.
func (c *callClient) startClock(call *callProgress) {
	switch {
	case call.state == callAbandoned && call.endlessAt == 0:
		c.alarms.set(&call.alarm, c.settings.Timeout)
	case call.isSettled || call.timeout == callNever:
		c.alarms.clear(&call.alarm)
	default:
		c.alarms.set(&call.alarm, call.timeout)
	}
}

// checkTime is called when the time limit of a call is over.
func (c *callClient) checkTime(call *callProgress) {
	n := c.connection
	switch {
	case call.state == callAbandoned:
		c.move(call, callLost)
		n.sentBytes, call.bytes = n.sentBytes-call.bytes, 0
		if count := c.counts[callLost]; count > callLostMax {
			c.replaceConnection(fmt.Sprintf("the answers to %d calls never came", count))
		}
	case call.state != callSent || (call.unreadBytes == 0 && !call.isQuiet):
		c.timeOut(call, context.DeadlineExceeded)
	case n.hasPauseFailedCall && n.holdsMost(call):
		// A loop that is stuck would otherwise block the connection for ever.
		reason := fmt.Sprintf("none of its answers was taken for %v, and they have held up other calls", call.timeout)
		c.giveUp(call, callFailure{CallTimeout, reason, context.DeadlineExceeded})
	default:
		// The time limit is for the server, and not for a slow loop of the program.
		c.startClock(call)
	}
	c.sendWaiting()
}

func (c *callClient) timeOut(call *callProgress, cause error) {
	n := c.connection
	isBlocked := n != nil && call.state == callWaiting && n.isBlockedForGood(call)
	if n != nil {
		n.hasPauseFailedCall = n.isPaused()
	}
	c.giveUp(call, callFailure{CallTimeout, "its time is over" + c.hintAtTimeout(call), cause})
	if isBlocked {
		const cure = "set Reconnect, or give the flow a cancel"
		c.replaceConnection("calls that the program has given up hold the ids or places that " + call.flow.name + " needs; " + cure)
	}
}

func (c *callClient) hintAtTimeout(call *callProgress) string {
	n := c.connection
	switch {
	case n == nil:
		return ", and there is no connection: " + c.lastLoss
	case n.isPaused():
		return ", and the connection waits for a loop over answers"
	case len(c.turn) > 0:
		return ", and the connection waits for OnMessage"
	case call.state == callSent && c.isDealer:
		return c.hintAtSilence()
	case call.state == callSent:
		return ""
	case n.isAsking:
		return ", and no server has answered " + c.table.negotiation.ask.name
	case !n.isSetUp && !call.isUrgent:
		return ", and OnConnect is not over"
	case c.counts[callAbandoned]+c.counts[callLost] > 0:
		return ", and earlier calls still wait for their last answers"
	case n.isFull():
		return fmt.Sprintf(", and %d other calls are in flight (InFlightMax)", c.counts[callSent])
	}
	return ""
}

// isBlockedForGood reports whether only a new connection can give a waiting call the id or the place that it lacks.
func (n *callConnection) isBlockedForGood(waiting *callProgress) bool {
	c, flow := n.client, waiting.flow
	if flow == nil || c.counts[callAbandoned]+c.counts[callLost] == 0 {
		return false
	}
	now := callNow()
	areBlocking := func(isHolder func(*callProgress) bool) bool {
		hasStuck := false
		for _, call := range n.calls {
			if isStuck := call.state == callLost || (call.endlessAt != 0 && call.endlessAt <= now); isHolder(call) {
				if !isStuck && !(call.isQuiet && call.state == callSent) {
					return false
				}
				hasStuck = hasStuck || isStuck
			}
		}
		return hasStuck
	}
	if n.isFull() && areBlocking(func(call *callProgress) bool { return call.state != callLost }) {
		return true
	}
	_, hasID := n.freeID(waiting)
	return !hasID && areBlocking(func(call *callProgress) bool {
		return call.flow.match == flow.match && (waiting.needsID || call.id == waiting.id)
	})
}

func (c *callClient) replaceConnection(reason string) {
	c.report(callProblem(CallPeerStalled, nil, "%s", reason))
	c.disconnect(callFailure{code: CallDisconnected, reason: reason})
}

// callLostMax limits the calls whose ids a client keeps although their answers count as lost.
const callLostMax = 10_000
