package runtime

import (
	"slices"
	"time"
)

// callEnding has what decides how a connection ends.
//
// If a family has messages without an answer, and no calls.versions, a client takes an orderly end for a sign that they
// were handled. The server then ends in order only in reply to the client's end, and otherwise resets the connection.
type callEnding struct {
	hasPeerEnded  bool
	refusesOneWay bool
	// isDeaf says that a message without an answer, or a frame that may have been one, got no handler. Any later answer
	// would confirm it, so the session takes nothing more.
	isDeaf bool
	// hasGap says that an answer without an id is missing, so the client would take the next such answer for it.
	// hasUnreadGap says so for the requests that come from now on.
	hasGap, hasUnreadGap bool
	hasHadInOrder        bool

	droppedCalls, droppedOneWay int

	linger               *time.Timer
	isCut, hasLinkClosed bool
}

// beginToEnd takes no more calls. A quiet call would never end by itself.
func (s *callSession) beginToEnd() {
	if s.phase == callPhaseOpen {
		s.phase = callPhaseEnding
		s.endCalls(func(r *callRequest) bool { return r.flow.isQuiet })
	}
}

// isRenewable reports whether the session goes on with a new peer where a connection would end.
func (s *callSession) isRenewable() bool { return s.server.isRouter && s.phase == callPhaseOpen }

func (s *callSession) renew() {
	s.endCalls(func(r *callRequest) bool { return r.flow.isQuiet || r.awaitsRequests() })
	s.reportDropped()
	close(s.peer.done)
	s.meetPeer()
	s.changed.Broadcast()
}

// turnAway takes no more messages from the peer. The requests that have waited for OnConnect are turned away too.
func (s *callSession) turnAway(peer *callPeer) {
	if s.alone != nil && s.alone.kind == callKindSetUp && s.alone.peer == peer {
		isBehindDrop := false
		s.dropWaiting(func(r *callRequest) bool {
			isBehindDrop = isBehindDrop || r.kind == callKindOneWay
			return isBehindDrop && r.peer == peer
		})
		s.endCalls(func(r *callRequest) bool { return r.place == 0 && r.peer == peer })
	}
	switch {
	case peer != s.peer:
	case s.isRenewable():
		s.renew()
	default:
		s.refusesOneWay = true
		s.beginToEnd()
	}
}

// takeNothingMore is for a message that got no handler. The earlier requests are still answered.
func (s *callSession) takeNothingMore() {
	if s.isRenewable() {
		// The frame may have been a request without an id.
		s.hasUnreadGap = true
		s.renew()
		return
	}
	s.isDeaf = true
	s.beginToEnd()
	s.endCalls((*callRequest).awaitsRequests)
}

func (s *callSession) endCalls(isAffected func(*callRequest) bool) {
	for _, r := range slices.Concat(s.running, s.queue.all()) {
		if r.flow != nil && isAffected(r) {
			s.interrupt(r, callProblem(CallPeerDropped, nil, "the connection has ended before the call of %s", r.name))
		}
	}
}

func (s *callSession) drop(r *callRequest) {
	switch r.kind {
	case callKindCall:
		s.droppedCalls++
		s.closeCall(r, callErrOver)
	case callKindOneWay:
		s.droppedOneWay++
		if !s.isDeaf && !s.isRenewable() {
			s.takeNothingMore()
		}
	}
	// A request that is dropped as it comes leaves no gap for the earlier ones.
	s.hasUnreadGap = s.hasUnreadGap || r.flow.isInOrder()
}

func (s *callSession) dropWaiting(isDropped func(*callRequest) bool) {
	var kept callFifo[*callRequest]
	var dropped []*callRequest
	for _, r := range s.queue.all() {
		if isDropped(r) {
			dropped = append(dropped, r)
		} else {
			kept.push(r)
		}
	}
	s.queue = kept
	for _, r := range dropped {
		s.waitingBytes -= r.bytes
		s.drop(r)
	}
}

func (s *callSession) dropBehindGap(r *callRequest) {
	if !s.server.isRouter {
		s.drop(r)
		return
	}
	s.closeCall(r, callErrOver)
	const problem = "%s has no id, and its answer would be taken for an earlier one that is missing; the peer needs a new socket and routing id"
	s.report(callProblem(CallPeerDropped, nil, problem, r.name))
}

func (s *callSession) reportDropped() {
	if s.droppedCalls+s.droppedOneWay > 0 {
		const problem = "the connection has ended, and %d calls and %d messages without an answer got no handler"
		s.report(callProblem(CallPeerDropped, nil, problem, s.droppedCalls, s.droppedOneWay))
	}
	s.droppedCalls, s.droppedOneWay = 0, 0
}

// lose gives up a peer that has gone, or that exceeds a limit.
func (s *callSession) lose() {
	if !s.isRenewable() {
		s.release(false)
		return
	}
	s.link.reset()
	s.hasGap = s.hasGap || s.hasHadInOrder
	s.dropWaiting(func(r *callRequest) bool { return r.kind != callKindOneWay && r.kind != callKindSetUp })
	for _, r := range s.running {
		r.isMute = true
	}
	s.endCalls(func(*callRequest) bool { return true })
	s.renew()
}

// callPatience is how long a connection may pause until a quiet call ends.
const callPatience = time.Minute

// missesCancels reports whether the input pauses until a quiet call ends, although the cancel that would end it may be unread.
func (s *callSession) missesCancels() bool {
	return s.waitingBytes > s.server.settings.QueueBytesMax && s.mustPause() && !s.hasPlace() &&
		!slices.ContainsFunc(s.running, func(r *callRequest) bool { return r.flow == nil || !r.flow.isQuiet }) &&
		slices.ContainsFunc(s.running, func(r *callRequest) bool { return r.flow.cancel != nil })
}

// limitPause gives the peer up if its cancels stay unread for too long.
func (s *callSession) limitPause(hasProgressed bool) {
	missesCancels := s.missesCancels()
	if s.blocked != nil && (hasProgressed || !missesCancels) {
		s.blocked.Stop()
		s.blocked = nil
	}
	if s.blocked != nil || !missesCancels {
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(callPatience, func() {
		s.step(func() {
			if s.blocked == timer {
				s.report(s.overflow("wait behind quiet calls, whose cancels cannot be read"))
				s.lose()
			}
		})
	})
	s.blocked = timer
}

// runOutOfTime ends the calls of a closing server. Their handlers are cancelled, and nobody waits for them.
func (s *callSession) runOutOfTime() {
	isBusy := s.canSend() && (s.unfinished > 0 || !s.queue.isEmpty() || !s.link.isFlushed())
	if isBusy {
		s.report(callProblem(CallPeerStalled, nil, "the connection was still busy after %v (CloseTimeout)", s.server.settings.CloseTimeout))
	}
	s.isCut = true
	s.release(!s.mayMislead())
}

func (s *callSession) mayMislead() bool {
	table := s.server.table
	return len(table.oneWay) > 0 && table.negotiation == nil && !s.server.isRouter
}

func (s *callSession) isConfirmable() bool { return s.hasPeerEnded && !s.isDeaf && s.droppedCalls == 0 }

func (s *callSession) moveTowardEnd() {
	isIdle := s.queue.isEmpty() && s.unfinished == 0
	switch {
	case s.phase == callPhaseLost && isIdle && s.hasLinkClosed && (s.isCut || len(s.running) == 0):
		s.close()
	case s.phase != callPhaseEnding || !isIdle || s.isInBatch || !s.link.isFlushed():
	case !s.mayMislead() || s.isConfirmable():
		s.release(true)
	case s.linger == nil:
		// A reset discards what the client has not read. And the client may be about to end its side.
		s.linger = time.AfterFunc(callLinger, func() { s.step(s.endLinger) })
	}
}

func (s *callSession) endLinger() {
	if !s.isConfirmable() {
		s.release(false)
	}
}

// release closes the link in the background. Only messages without an answer get handlers after that.
func (s *callSession) release(isOrderly bool) {
	if !s.canSend() {
		return
	}
	s.phase = callPhaseLost
	s.dropWaiting(func(r *callRequest) bool { return r.kind != callKindOneWay && r.kind != callKindSetUp })
	s.endCalls(func(*callRequest) bool { return true })
	close(s.peer.done)
	s.changed.Broadcast()
	if s.linger != nil {
		s.linger.Stop()
	}
	go func() {
		if isOrderly {
			s.link.close()
		} else {
			s.link.reset()
		}
		s.step(func() { s.hasLinkClosed = true })
	}()
}

func (s *callSession) close() {
	s.phase = callPhaseClosed
	for len(s.running) > 0 {
		s.finish(s.running[0], nil)
	}
	s.alarms.stop()
	s.reportDropped()
	s.afterUnlock(func() {
		s.server.forget(s)
		close(s.closed)
	})
}
