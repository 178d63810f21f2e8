package runtime

import (
	"context"
	"errors"
	"slices"
	"time"
)

// callSession is the server's side of one connection.
//
// Requests wait in one queue, in the order of the wire. A handler starts only while a place is free and the peer reads its
// answers. Calls without an id run one at a time, because only the order identifies their answers. No request starts while
// OnConnect or the handler of a message without an answer runs, so an answer confirms all earlier messages.
//
// A connection that is ending starts no handler for a new call, and closes after the answers to those that it has. One that
// is lost cannot send, but still starts the handlers of the messages without an answer that it has taken.
//
// A ROUTER can neither pause nor disconnect a peer. Where a connection would end, its session gets a new [CallPeer] and
// goes on, so that the limits and the order still hold.
type callSession struct {
	callMonitor
	server   *CallServer
	link     callLink
	identity callIdentity
	alarms   callAlarms[*callRequest]
	closed   chan struct{}

	phase       callPhase
	peer        *callPeer
	peerVersion int // of its latest message
	needsSetUp  bool

	queue   callFifo[*callRequest]
	running []*callRequest
	ready   callFifo[*callRequest]   // the running requests that no goroutine has taken yet
	open    map[callKey]*callRequest // the calls that a later frame can cancel or continue
	// alone is the running request that holds up all later ones, and inOrder the one that holds up those without an id.
	alone, inOrder *callRequest
	unfinished     int // running requests that are not over
	stopping       int // running quiet calls that are over

	waitingBytes int // of the queue, with the further requests of its calls
	unreadBytes  int // of further requests that running handlers have not taken
	pushedBytes  int

	blocked *time.Timer // runs while missesCancels holds and no request starts

	isInBatch, isPaused, hasSpareWorker bool
	callEnding
}

type callPhase uint8

const (
	callPhaseOpen callPhase = iota
	callPhaseEnding
	callPhaseLost
	callPhaseClosed
)

func callNewSession(server *CallServer, link callLink, identity callIdentity) *callSession {
	// A session that begins during a stop must not end before it has read its first frames.
	s := &callSession{server: server, link: link, identity: identity, closed: make(chan struct{}), isInBatch: true}
	s.init(server.settings.OnError)
	s.alarms = callAlarms[*callRequest]{lock: s, ring: s.timeOut}
	s.peerVersion = server.table.versions[0]
	s.meetPeer()
	return s
}

func (s *callSession) meetPeer() {
	s.peer = &callPeer{session: s, done: make(chan struct{})}
	s.needsSetUp = s.server.settings.OnConnect != nil
}

func (s *callSession) canSend() bool { return s.phase <= callPhaseEnding }

// step changes the session under its lock, and then does what has become possible.
func (s *callSession) step(change func()) {
	s.Lock()
	defer s.Unlock()
	change()
	s.advance()
}

// received and the next five methods implement [callEvents].
func (s *callSession) received(frame []byte) {
	table := s.server.table
	message, version, err := table.requests.read(frame)
	name := table.requests.nameOf(message)
	bytes := len(frame) + callOverheadBytes
	var reply []byte
	if negotiation := table.negotiation; negotiation != nil && (err != nil || name == negotiation.ask.name) {
		reply, version, err = callRangeFrame(table, frame, err)
	}
	if err != nil {
		s.badFrame(err)
		return
	}
	flow := s.server.flowOf(name, version)
	s.Lock()
	defer s.Unlock()
	s.isInBatch, s.peerVersion = true, version
	switch {
	case reply != nil:
		s.take(&callRequest{kind: callKindReceipt, message: reply, version: version, bytes: bytes})
		s.queueSetUp()
	case flow != nil:
		s.queueSetUp()
		s.take(&callRequest{flow: flow, name: name, message: message, id: flow.ask.idOf(message), version: version, bytes: bytes})
	case s.server.followUps[name].part != nil:
		s.takeFollowUp(s.server.followUps[name], callMessage{message, bytes})
	default:
		s.queueSetUp()
		s.take(&callRequest{kind: callKindOneWay, name: name, message: message, version: version, bytes: bytes})
	}
	s.advance()
}

func (s *callSession) drained() {
	s.Lock()
	defer s.Unlock()
	s.isInBatch = false
	s.advance()
	for s.isPaused = s.mustPause(); s.isPaused; s.isPaused = s.mustPause() {
		s.changed.Wait()
	}
}

func (s *callSession) writable() { s.step(s.changed.Broadcast) }

func (s *callSession) badFrame(cause error) {
	s.step(func() {
		if !s.isDeaf && s.canSend() {
			s.report(callProblem(CallPeerFrame, cause, "the peer sent a bad frame"))
			s.takeNothingMore()
		}
	})
}

func (s *callSession) broken(cause error) {
	s.step(func() {
		if s.canSend() && cause != nil {
			s.report(callProblem(CallPeerLost, cause, "the connection failed"))
		}
		s.lose()
	})
}

func (s *callSession) ended(cause error) {
	if cause != nil {
		s.broken(cause)
		return
	}
	s.step(func() {
		s.hasPeerEnded, s.isInBatch = true, false
		s.beginToEnd()
		s.endCalls((*callRequest).awaitsRequests)
	})
}

func (s *callSession) mustPause() bool {
	isFull := s.waitingBytes > s.server.settings.QueueBytesMax || s.unreadBytes > callUnreadBytesMax
	return isFull && s.canSend() && !s.server.isRouter
}

// isOverflowing is only for a ROUTER, which cannot pause.
func (s *callSession) isOverflowing() bool {
	return s.server.isRouter && s.waitingBytes+s.unreadBytes > s.server.settings.QueueBytesMax
}

func (s *callSession) overflow(what string) *CallPeerError {
	return callProblem(CallPeerOverflow, nil, "more than %d bytes %s (QueueBytesMax)", s.server.settings.QueueBytesMax, what)
}

// callRangeFrame returns the answer to the question for the versions, or to a frame whose version or tag is unknown. It has
// the same bytes in all versions, and repeats the version and the id of the request, so that every client can read it.
func callRangeFrame(table *callTable, request []byte, unread error) (reply []byte, version int, err error) {
	negotiation := table.negotiation
	var code WireErrorCode
	if refused, isWire := errors.AsType[*WireError](unread); isWire {
		code = refused.Code
	}
	isShort := slices.ContainsFunc(negotiation.repeated, func(bytes [2]int) bool { return bytes[1] > len(request) })
	if unread != nil && (isShort || (code != CodeUnsupportedVersion && code != CodeUnknownDiscriminator)) {
		return nil, 0, unread
	}
	version = table.versions[len(table.versions)-1]
	if reply, err = negotiation.answer.encode(nil, negotiation.answer.own, callAssigned{version: version, id: negotiation.id}); err != nil {
		return nil, 0, err
	}
	for _, bytes := range negotiation.repeated {
		copy(reply[bytes[0]:], request[bytes[0]:bytes[1]])
	}
	if _, known, err := table.answers.read(reply); err == nil {
		version = known
	}
	return reply, version, nil
}

// take puts a request into the queue, or drops it.
func (s *callSession) take(r *callRequest) {
	switch {
	case s.isDeaf || !s.canSend() || (r.kind == callKindOneWay && s.refusesOneWay):
		s.drop(r)
	case r.kind == callKindOneWay && s.server.oneWay[r.name] == nil:
		s.report(callProblem(CallPeerMessage, nil, "%s has no handler", r.name))
		if !s.server.isRouter {
			s.takeNothingMore()
		}
	case s.isOverflowing():
		s.report(s.overflow("of the peer's requests wait for handlers"))
		s.drop(r)
		s.dropWaiting(func(*callRequest) bool { return true })
		s.lose()
	default:
		s.enqueue(r)
	}
}

func (s *callSession) queueSetUp() {
	if s.needsSetUp && s.canSend() {
		s.needsSetUp = false
		s.enqueue(&callRequest{kind: callKindSetUp, name: "OnConnect", version: s.peerVersion})
	}
}

func (s *callSession) enqueue(r *callRequest) {
	r.peer, r.isBehindGap = s.peer, s.hasUnreadGap
	s.queue.push(r)
	s.waitingBytes += r.bytes
	if r.flow == nil {
		return
	}
	s.hasHadInOrder = s.hasHadInOrder || r.flow.isInOrder()
	if s.phase == callPhaseOpen {
		s.openCall(r)
	} else {
		r.verdict = callProblem(CallPeerDropped, nil, "%s came while the connection was closing", r.name)
	}
}

// advance starts what can start, and moves toward the end if that is due.
func (s *callSession) advance() {
	hasStarted := false
	for s.startNext() {
		hasStarted = true
	}
	s.limitPause(hasStarted)
	if s.phase != callPhaseOpen {
		s.moveTowardEnd()
	}
	if s.isPaused && !s.mustPause() {
		s.changed.Broadcast()
	}
}

func (s *callSession) startNext() bool {
	if s.queue.isEmpty() || s.alone != nil || (s.canSend() && s.link.isFull()) {
		return false
	}
	r := s.queue.all()[0]
	isBehindGap := r.flow.isInOrder() && (s.hasGap || r.isBehindGap)
	needsHandler := !isBehindGap && r.verdict == nil && r.kind != callKindReceipt
	if (r.flow.isInOrder() && s.inOrder != nil) || (needsHandler && !s.hasPlace()) {
		return false
	}
	s.queue.pop()
	s.waitingBytes -= r.bytes
	switch {
	case needsHandler:
		s.start(r)
	case isBehindGap:
		s.dropBehindGap(r)
	case r.kind == callKindReceipt:
		if err := s.link.write(r.message.([]byte), false); err != nil {
			s.report(callProblem(CallPeerMessage, err, "the server's versions cannot be sent"))
		}
	case !s.sendVerdict(r, r.verdict):
		s.drop(r)
	}
	return true
}

func (s *callSession) hasPlace() bool {
	return len(s.running)-min(s.stopping, callStoppingMax) < s.server.settings.InFlightMax
}

func (s *callSession) start(r *callRequest) {
	r.Context, r.cancel = context.WithCancelCause(context.Background())
	r.alarm.owner = r
	s.running = append(s.running, r)
	r.place = len(s.running)
	s.unfinished++
	if r.upload != nil {
		s.waitingBytes -= r.upload.bytes
		s.unreadBytes += r.upload.bytes
	}
	if r.flow == nil {
		s.alone = r
	} else if r.flow.isInOrder() {
		s.inOrder = r
	}
	s.startClock(r)
	s.ready.push(r)
	s.keepSpareWorker()
}

// callStoppingMax limits the handlers of cancelled quiet calls that need no place while they stop.
const callStoppingMax = 10_000
