package runtime

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// received and the next five methods implement [callEvents].
func (n *callConnection) received(frame []byte) {
	c := n.client
	message, version, err := c.table.answers.read(frame)
	items := []any{message}
	if err == nil && c.settings.Unpack != nil {
		items, err = c.unpack(message)
	}
	if err != nil {
		n.badFrame(err)
		return
	}
	for _, item := range items {
		n.take(item, version, len(frame)/len(items)+callOverheadBytes)
	}
}

// drained sends the calls for which the batch has made way. Earlier, the rest of the batch could have been a surplus answer.
func (n *callConnection) drained() {
	c := n.client
	c.Lock()
	defer c.Unlock()
	n.isInBatch = false
	c.sendWaiting()
	for n.isPresent() && n.isPaused() {
		c.changed.Wait()
	}
}

func (n *callConnection) writable() {
	c := n.client
	c.Lock()
	defer c.Unlock()
	c.sendWaiting()
	c.changed.Broadcast()
}

func (n *callConnection) badFrame(cause error) {
	c := n.client
	c.Lock()
	defer c.Unlock()
	n.hasFailed = true
	n.noteReceipt(false)
	if n.isPresent() {
		c.report(callProblem(CallPeerFrame, cause, "the server sent a bad frame"))
		c.disconnect(callFailure{CallDisconnected, "the server sent a bad frame", cause})
	}
}

// broken waits for the end of the input, because that may still have answers. The link stays full meanwhile.
func (n *callConnection) broken(error) {}

func (n *callConnection) ended(cause error) {
	c := n.client
	c.Lock()
	defer c.Unlock()
	n.noteReceipt(false)
	if n.isPresent() {
		c.disconnect(callFailure{CallDisconnected, "the connection has ended" + c.hintAtSilence(), cause})
	}
}

func (c *callClient) unpack(message any) (items []any, err error) {
	defer callRecover(&err)
	items = c.settings.Unpack(message)
	if slices.ContainsFunc(items, func(item any) bool { return c.table.answers.nameOf(item) == "" }) {
		return nil, errors.New("a message of Unpack is nil")
	}
	return items, nil
}

func (n *callConnection) take(message any, version, bytes int) {
	c := n.client
	name := c.table.answers.nameOf(message)
	route, isAnswer := c.routes[name]
	negotiation := c.table.negotiation
	isRange := negotiation != nil && name == negotiation.answer.name
	c.Lock()
	defer c.Unlock()
	if !n.isPresent() {
		if isRange {
			// With another id it refuses one of the messages.
			n.noteReceipt(negotiation.answer.idOf(message) == negotiation.id)
		}
		return
	}
	if !n.isInBatch {
		n.isInBatch = true
		n.batch++
	}
	n.isHealthy = n.isSetUp
	switch {
	case isRange:
		n.takeRange(message, version)
	case !isAnswer || !n.takeAnswer(route, message, bytes):
		n.passOn(name, message, route.flow.isInOrder())
	}
}

// takeAnswer returns false if the message answers no call.
func (n *callConnection) takeAnswer(route callRoute, message any, bytes int) bool {
	c, name := n.client, route.part.name
	call := n.calls[callKey{route.flow.match, route.part.idOf(message)}]
	if call == nil || call.batch == n.batch {
		return false
	}
	flow := call.flow
	part := callPartNamed(flow.answers, name)
	if part == nil && !flow.failure.isAnswer(name) && !flow.cancel.isAnswer(name) {
		return false
	}
	if !c.isDealer {
		// A connection keeps its order, so an answer shows that all messages before its request have arrived.
		n.oneWayArrived = max(n.oneWayArrived, call.oneWayBefore)
	}
	var err error
	if !call.isSettled {
		err = call.failureIn(part, name, message)
	}
	switch isLast := part == nil || part.ends(message); {
	case isLast:
		if err == nil && !call.isSettled && flow.hasSeveralAnswers {
			call.unread.push(callMessage{value: message})
		}
		c.finish(call, message, err)
	case call.isSettled:
		c.startClock(call)
	case err != nil:
		c.abandon(call, err)
	case c.isDealer && call.unreadBytes > callQueueBytesMax:
		reason := fmt.Sprintf("%d bytes of its answers are unread, and a DEALER cannot pause", callQueueBytesMax)
		c.giveUp(call, callFailure{code: CallOverloaded, reason: reason})
	default:
		call.unread.push(callMessage{message, bytes})
		n.countUnread(call, bytes)
		callNotify(call.news)
	}
	return true
}

// failureIn counts an answer, and returns nil if it is one for the program. The part is nil for a server's own answer.
func (p *callProgress) failureIn(part *callPart, name string, answer any) error {
	switch {
	case part == nil && p.flow.failure.isAnswer(name):
		return p.errorOf(callFailure{code: CallHandlerFailed, reason: "the server has sent " + name})
	case part == nil:
		return p.errorOf(callFailure{CallAborted, "the server has sent " + name, context.Canceled})
	}
	if gap := p.flow.gapBefore(part, answer, &p.answerCount); gap != "" {
		return p.errorOf(callFailure{code: CallInvalidResult, reason: gap})
	}
	return nil
}

// passOn takes a message that answers no call. The link's reader waits until OnMessage has returned.
func (n *callConnection) passOn(name string, message any, isSurplus bool) {
	c := n.client
	if c.settings.OnMessage != nil {
		c.afterUnlock(func() { n.runOnMessage(name, message) })
	}
	if isSurplus {
		reason := name + " answers no call. It has no id, so earlier calls may have wrong answers"
		c.report(callProblem(CallPeerMessage, nil, "%s", reason))
		c.disconnect(callFailure{code: CallDisconnected, reason: reason})
	} else if c.settings.OnMessage == nil {
		c.report(callProblem(CallPeerMessage, nil, "%s answers no call, and there is no OnMessage", name))
	}
}

// runOnMessage uses another goroutine, so that the reader can go on to the receipt if OnMessage calls Close.
func (n *callConnection) runOnMessage(name string, message any) {
	c := n.client
	c.turn <- struct{}{}
	done := make(chan struct{})
	run := func() error {
		c.settings.OnMessage(n.pushCtx, message)
		return nil
	}
	go callGuarded(run, func(err error) {
		if err != nil {
			callReport(c.onError, callProblem(CallPeerHandler, err, "OnMessage failed for %s", name))
		}
		<-c.turn
		close(done)
	})
	select {
	case <-done:
	case <-n.ctx.Done():
	}
}
