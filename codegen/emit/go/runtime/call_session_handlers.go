package runtime

import (
	"context"
	"errors"
	"fmt"
	"iter"
)

// callRequest is an entry of a session's queue, and then the context of its handler.
type callRequest struct {
	context.Context
	cancel context.CancelCauseFunc

	kind           callKind
	flow           *callFlow // nil unless it is a call
	name           string
	message        any // for a receipt, the frame that answers
	id             callID
	version, bytes int
	peer           *callPeer
	upload         *callUpload
	alarm          callAlarm[*callRequest]

	// verdict is why a waiting call gets no handler. It is answered at its turn, so that the answers keep their order.
	verdict     error
	place       int // its index in running plus 1, or 0
	answerCount uint64

	// isOver says that the caller has all that it gets. The handler may still run.
	isOver bool
	// isMute says that its peer was given up, although the ROUTER could still send to it.
	isMute bool

	isStopping, isSending, isBehindGap bool
}

type callKind uint8

const (
	callKindCall callKind = iota
	callKindOneWay
	callKindSetUp
	callKindReceipt
)

// Value implements [context.Context].
func (r *callRequest) Value(key any) any {
	if key == (callRequestKey{}) {
		return r
	}
	return r.Context.Value(key)
}

// keepSpareWorker makes sure that a goroutine is on its way to the ready requests, so that none waits for a handler that
// blocks. Quick handlers share a goroutine, which saves each of them the growing of a new stack.
func (s *callSession) keepSpareWorker() {
	if !s.hasSpareWorker && !s.ready.isEmpty() {
		s.hasSpareWorker = true
		go s.work()
	}
}

func (s *callSession) work() {
	buffer := callNewBuffer()
	defer buffer.free()
	s.Lock()
	for s.hasSpareWorker = false; !s.ready.isEmpty(); s.Lock() {
		r := s.ready.pop()
		s.keepSpareWorker()
		s.Unlock()
		s.run(r, buffer)
	}
	s.Unlock()
}

func (s *callSession) run(r *callRequest, buffer *callBuffer) {
	var last []byte
	handle := func() error {
		switch r.kind {
		case callKindSetUp:
			return s.server.settings.OnConnect(r)
		case callKindOneWay:
			return s.server.oneWay[r.name](r)
		}
		answer, err := r.flow.serve(s.server.handlers, r)
		if err == nil && !r.flow.hasSeveralAnswers {
			last, _, err = s.answerFrame(buffer, r, answer)
		}
		return err
	}
	callGuarded(handle, func(err error) {
		s.Lock()
		defer s.Unlock()
		if err == nil && !r.isOver && r.flow != nil {
			err = s.link.write(last, s.isLastWork())
		}
		// A handler that was told to stop usually returns the error of its context.
		if err != nil && !(r.isOver && r.Err() != nil && callIsStop(r, err)) {
			s.failHandler(r, err)
		}
		s.finish(r, nil)
		s.advance()
	})
}

// isLastWork reports whether the one running handler is all that the connection has to do.
func (s *callSession) isLastWork() bool { return len(s.running) == 1 && s.queue.isEmpty() }

func callIsStop(r *callRequest, err error) bool {
	return err == callErrNoLastAnswer || errors.Is(err, context.Canceled) || errors.Is(err, context.Cause(r))
}

var callErrNoLastAnswer = errors.New("its answers have ended without one that ends the call")

// answerFrame encodes the next answer of a call. Only the handler's goroutine calls it.
func (s *callSession) answerFrame(buffer *callBuffer, r *callRequest, answer any) (frame []byte, isLast bool, err error) {
	part := callPartNamed(r.flow.answers, s.server.table.answers.nameOf(answer))
	if part == nil {
		return nil, false, errors.New("its answer is nil")
	}
	frame, err = part.frame(buffer, answer, callAssigned{r.version, r.id, r.flow.counter.at(r.answerCount)})
	if part.count != nil {
		r.answerCount++
	}
	return frame, part.ends(answer), err
}

// callSendAll sends the answers of a handler that has several, each when the link has taken the one before.
func callSendAll[Answer any](r *callRequest, answers iter.Seq2[Answer, error]) error {
	if answers == nil {
		return callErrNoLastAnswer
	}
	buffer := callNewBuffer()
	defer buffer.free()
	s, hasSentLast := r.peer.session, false
	for answer, err := range answers {
		if err != nil {
			return err
		}
		if hasSentLast {
			return errors.New("it has given an answer after the one that ends the call")
		}
		frame, isLast, err := s.answerFrame(buffer, r, answer)
		if err != nil {
			return err
		}
		if goesOn, err := s.sendAnswer(r, frame, isLast); !goesOn {
			return err
		}
		hasSentLast = isLast
	}
	if hasSentLast {
		return nil
	}
	return callErrNoLastAnswer
}

// sendAnswer lets a handler go on after its last answer too. One that is told to stop would roll its work back.
func (s *callSession) sendAnswer(r *callRequest, frame []byte, isLast bool) (goesOn bool, _ error) {
	s.Lock()
	defer s.Unlock()
	if r.isOver {
		return false, nil
	}
	if err := s.link.write(frame, isLast && s.isLastWork()); err != nil {
		return false, err
	}
	if isLast {
		s.setOver(r, nil)
		s.startClock(r)
		s.advance()
		return true, nil
	}
	for r.isSending = true; !r.isOver && s.link.isFull(); {
		s.alarms.clear(&r.alarm)
		s.changed.Wait()
	}
	if r.isSending = false; r.place != 0 {
		s.startClock(r)
	}
	return !r.isOver, nil
}

// startClock gives a handler its time for the next message. A quiet call has a time limit only for stopping, and while
// its unread requests pause the connection.
func (s *callSession) startClock(r *callRequest) {
	isPausing := r.upload != nil && r.upload.bytes > callUnreadBytesMax
	if r.flow == nil || !r.flow.isQuiet || r.isOver || isPausing {
		s.alarms.set(&r.alarm, s.server.settings.HandlerTimeout)
	} else {
		s.alarms.clear(&r.alarm)
	}
}

func (s *callSession) timeOut(r *callRequest) {
	task := "for one message"
	if r.isOver {
		task = "to stop"
	}
	reason := fmt.Errorf("it took more than %v %s (HandlerTimeout): %w", s.server.settings.HandlerTimeout, task, context.DeadlineExceeded)
	s.failHandler(r, reason)
	s.finish(r, reason)
	s.advance()
}

func (s *callSession) failHandler(r *callRequest, cause error) {
	what := "the handler of " + r.name
	if r.kind == callKindSetUp {
		what = r.name
	}
	why := ""
	if refused, _ := errors.AsType[*WireError](cause); refused != nil && refused.Code == CodeNotInVersion {
		why = ", because the caller's version cannot carry its answer. Give a new field ignorable: true and a new enum value olderAs, or check CallVersionOf(ctx)"
	}
	problem := callProblem(CallPeerHandler, cause, "%s failed%s", what, why)
	s.report(problem)
	switch {
	case r.isOver:
	case r.kind == callKindSetUp:
		s.turnAway(r.peer)
	case r.kind == callKindCall:
		s.setOver(r, cause)
		s.sendVerdict(r, problem)
	}
}

// interrupt ends a call before its handler does. Unless the call is quiet, its handler keeps its place until it stops.
func (s *callSession) interrupt(r *callRequest, verdict error) {
	if r.isOver || r.verdict != nil {
		return
	}
	if r.place == 0 {
		s.closeCall(r, verdict)
		r.verdict = verdict
		return
	}
	s.setOver(r, verdict)
	r.cancel(verdict)
	if r.flow.isQuiet {
		r.isStopping = true
		s.stopping++
		s.startClock(r)
	}
	s.sendVerdict(r, verdict)
}

// sendVerdict gives a call the answer of its cancel, or the schema's failure. It returns whether the caller gets one.
func (s *callSession) sendVerdict(r *callRequest, verdict error) bool {
	own := r.flow.failure
	if verdict == callErrCancelled && r.flow.cancel.isIn(r.version) {
		own = r.flow.cancel
	}
	if s.canSend() && !r.isMute && own.isIn(r.version) {
		err := callWriteOwn(s.link, own.answer, callAssigned{version: r.version, id: r.id})
		if err == nil {
			return true
		}
		s.report(callProblem(CallPeerMessage, err, "%s cannot be sent", own.answer.name))
	}
	// Only the end of the connection can tell the caller.
	s.hasGap = s.hasGap || r.flow.isInOrder()
	if !s.server.isRouter {
		s.beginToEnd()
	}
	return false
}

var callErrCancelled = fmt.Errorf("the client has cancelled the call: %w", context.Canceled)

// setOver is for a running request. A handler that reads further requests gets the reason.
func (s *callSession) setOver(r *callRequest, reason error) {
	if r.isOver {
		return
	}
	r.isOver = true
	s.unfinished--
	s.closeCall(r, reason)
	if r.isSending {
		s.changed.Broadcast()
	}
}

// finish frees the place of a handler, and ends its context.
func (s *callSession) finish(r *callRequest, reason error) {
	if r.place == 0 {
		return
	}
	s.setOver(r, reason)
	r.cancel(reason)
	s.alarms.clear(&r.alarm)
	last := len(s.running) - 1
	s.running[r.place-1], s.running[last].place = s.running[last], r.place
	s.running[last], r.place = nil, 0
	s.running = s.running[:last]
	if r.isStopping {
		s.stopping--
	}
	if s.alone == r {
		s.alone = nil
	}
	if s.inOrder == r {
		s.inOrder = nil
	}
}
