package runtime

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"sync/atomic"
	"time"
)

// callOnce makes a call that has one answer. It and the next two functions are behind the generated methods.
func callOnce[Answer any](ctx context.Context, h callHandle, flow string, request any, more iter.Seq2[any, error]) (Answer, error) {
	var none Answer
	call, err := h.newCall(ctx, flow, request, more)
	if err == nil {
		err = h.start(ctx, call)
	}
	if err != nil {
		return none, err
	}
	err = h.client.await(ctx, call)
	// As with a loop of its own, the caller can then use whatever its iterator uses.
	if call.uploadDone != nil {
		<-call.uploadDone
	}
	if err != nil {
		return none, err
	}
	answer := call.answer.(Answer)
	if more == nil {
		call.free()
	}
	return answer, nil
}

// callSeveral returns the answers of a call that begins with the loop over them.
func callSeveral[Answer any](ctx context.Context, h callHandle, flow string, request any, more iter.Seq2[any, error]) iter.Seq2[Answer, error] {
	c := h.client
	call, invalid := h.newCall(ctx, flow, request, more)
	if invalid == nil {
		invalid = c.checkRequest(call)
	}
	if invalid == nil {
		// The program may reuse its request before the loop begins.
		call.message = callClone(reflect.ValueOf(request)).Interface()
	}
	var isUsed atomic.Bool
	return func(yield func(Answer, error) bool) {
		var none Answer
		err := invalid
		if isUsed.Swap(true) {
			err = fmt.Errorf("the answers of %s can be read only once", flow)
		} else if err == nil {
			err = h.start(ctx, call)
		}
		if err != nil {
			yield(none, err)
			return
		}
		defer c.abort(call, callFailure{CallAborted, "its loop was left", context.Canceled})
		// The server must learn of a cancel also while the body of the loop runs.
		defer context.AfterFunc(ctx, func() { c.abort(call, callFailureOf(ctx)) })()
		for {
			answer, err := c.nextAnswer(ctx, call)
			if err != nil {
				yield(none, err)
				return
			}
			if answer == nil {
				call.awaitUpload(ctx)
				return
			}
			if !yield(answer.(Answer), nil) {
				return
			}
		}
	}
}

// send returns when the link has taken a message that has no answer.
func (h callHandle) send(ctx context.Context, message any) error {
	table := h.client.table
	name := table.requests.nameOf(message)
	index := slices.IndexFunc(table.oneWay, func(one *callOneWay) bool { return one.part.name == name })
	if index == -1 {
		return errors.New("the message of Send is nil")
	}
	call := callNewProgress(nil, table.oneWay[index].part, message)
	if err := h.client.takeGivenID(call); err != nil {
		return err
	}
	if err := h.start(ctx, call); err != nil {
		return err
	}
	return h.client.await(ctx, call)
}

// callUntyped lets the runtime take the program's further requests, whatever their type.
func callUntyped[Message any](more iter.Seq2[Message, error]) iter.Seq2[any, error] {
	if more == nil {
		return nil
	}
	return func(yield func(any, error) bool) {
		more(func(message Message, err error) bool { return yield(message, err) })
	}
}

func (h callHandle) newCall(ctx context.Context, name string, request any, more iter.Seq2[any, error]) (*callProgress, error) {
	c := h.client
	flow := c.flows[name]
	switch {
	case flow == nil:
		reason := fmt.Sprintf("version %d has no such flow", c.newestOf(nil))
		return nil, callFailure{code: CallUnsupported, reason: reason}.notSent(name)
	case c.table.requests.nameOf(request) == "":
		return nil, fmt.Errorf("the request of %s is nil", name)
	case flow.more != nil && more == nil:
		return nil, fmt.Errorf("the further requests of %s are nil", name)
	case c.settings.OnMessage != nil && ctx.Value(callPushKey{c}) != nil:
		return nil, fmt.Errorf("%s has the context of OnMessage, and answers wait until that returns: use another goroutine and context", name)
	}
	call := callNewProgress(flow, flow.ask, request)
	call.more = more
	return call, c.takeGivenID(call)
}

func (h callHandle) start(ctx context.Context, call *callProgress) error {
	c := h.client
	if ctx.Err() != nil {
		return callFailureOf(ctx).notSent(call.ask.name)
	}
	if err := c.chooseTimeout(ctx, call); err != nil {
		return err
	}
	call.boundTo = h.connection
	isFromOnMessage := call.flow == nil && ctx.Value(callPushKey{c}) != nil
	c.Lock()
	defer c.Unlock()
	if obstacle := c.obstacleTo(call); obstacle != nil {
		return obstacle.notSent(call.ask.name)
	}
	// Calls that wait for answers cannot go on while OnMessage runs, so its messages must not wait behind them.
	mayBeFromOnMessage := call.flow == nil && len(c.turn) > 0 && c.connection != nil && c.connection.isSetUp
	call.isUrgent = h.connection != nil || isFromOnMessage || mayBeFromOnMessage
	c.admit(call)
	return nil
}

func (c *callClient) obstacleTo(call *callProgress) *callFailure {
	switch {
	case c.end != nil:
		return c.end
	case call.boundTo != nil && call.boundTo != c.connection:
		return &callFailure{code: CallDisconnected, reason: "the connection of this OnConnect has ended"}
	case call.boundTo == nil && c.counts[callWaiting] >= c.settings.WaitingMax:
		return &callFailure{code: CallOverloaded, reason: fmt.Sprintf("%d calls wait already (WaitingMax)", c.settings.WaitingMax)}
	}
	return nil
}

func (c *callClient) chooseTimeout(ctx context.Context, call *callProgress) error {
	flow := call.flow
	own, hasOwn := ctx.Value(callTimeoutKey{}).(time.Duration)
	_, hasDeadline := ctx.Deadline()
	switch {
	case hasOwn && own <= 0:
		return fmt.Errorf("the timeout of CallWithTimeout is %v: it must be positive", own)
	case hasOwn:
		call.timeout = own
	case hasDeadline && !flow.isStream():
		call.timeout = callNever
	default:
		call.timeout, call.isQuiet = c.settings.Timeout, flow != nil && flow.isQuiet
	}
	if !c.isDealer || !flow.isStream() {
		return nil
	}
	// A ROUTER drops messages at its high-water mark, and a reconnection loses some. Only a counter shows that within a
	// call. And only a time limit shows that a new server has none of the old one's calls.
	obstacle := callFailure{code: CallUnsupported}
	if call.isQuiet && !hasDeadline {
		obstacle.reason = "libzmq does not say when its server has restarted, so the call needs a deadline or CallWithTimeout"
	} else if flow.counter == nil || flow.counter.max-flow.counter.min < callCounterValuesMin-1 {
		obstacle.reason = "libzmq can lose some of a call's messages unnoticed, so the flow needs a counter of at least 16 bits"
	} else {
		return nil
	}
	return obstacle.notSent(call.ask.name)
}

// takeGivenID notes the id of the request, unless the client chooses it.
func (c *callClient) takeGivenID(call *callProgress) error {
	call.id = call.ask.idOf(call.message)
	if negotiation := c.table.negotiation; negotiation != nil && call.id == negotiation.id {
		return fmt.Errorf("%s.%s has the greatest id, which is reserved for %s", call.ask.name, negotiation.match, negotiation.ask.name)
	}
	flow := call.flow
	if flow == nil || flow.match == "" {
		return nil
	}
	if flow.ids != nil {
		call.needsID = call.id == callID{} || call.id.isNull
		return nil
	}
	// The answer has the decoder's form of the id, which differs if a scale rounds it or a text loses its padding.
	buffer := callNewBuffer()
	defer buffer.free()
	frame, err := call.ask.frame(buffer, call.message, callAssigned{version: c.newestOf(flow), id: call.id})
	if err != nil {
		return err
	}
	decoded, _, err := c.table.requests.read(frame)
	if err == nil && c.table.requests.nameOf(decoded) == call.ask.name {
		call.id = call.ask.idOf(decoded)
	}
	return err
}

// await waits for the only result of a call.
func (c *callClient) await(ctx context.Context, call *callProgress) error {
	if done := ctx.Done(); done == nil {
		<-call.news
	} else {
		select {
		case <-call.news:
		case <-done:
			c.abort(call, callFailureOf(ctx))
		}
	}
	return call.err
}

// nextAnswer returns nil after the last answer. A failure comes after the answers that had arrived before it, but a
// program whose context is done wants no more of them.
func (c *callClient) nextAnswer(ctx context.Context, call *callProgress) (any, error) {
	isDone := ctx.Err() != nil
	c.Lock()
	defer c.Unlock()
	for call.unread.isEmpty() && !call.isSettled {
		c.Unlock()
		<-call.news
		isDone = ctx.Err() != nil
		c.Lock()
	}
	if call.unread.isEmpty() {
		return nil, call.err
	}
	if isDone {
		return nil, callFailureOf(ctx).unanswered(call.ask.name)
	}
	answer := call.unread.pop()
	if call.state == callSent {
		c.connection.countUnread(call, -answer.bytes)
		c.startClock(call)
	}
	return answer.value, nil
}

// callCounterValuesMin is what a counter needs over libzmq. It would not show the loss of exactly that many messages.
const callCounterValuesMin = 1 << 16
