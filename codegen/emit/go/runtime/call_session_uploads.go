package runtime

import (
	"cmp"
	"errors"
	"iter"
	"slices"
)

// callUpload has the further requests of a call that its handler has not taken.
type callUpload struct {
	unread     callFifo[callMessage]
	bytes      int
	count      uint64
	isComplete bool // only the marked request completes an upload
	err        error
	news       chan struct{}
}

func (r *callRequest) awaitsRequests() bool {
	return r.upload != nil && !r.upload.isComplete && !r.isOver
}

// openCall lets later frames reach a call. A client that repeats an id can no longer reach the earlier call.
func (s *callSession) openCall(r *callRequest) {
	if r.flow.cancel == nil && r.flow.more == nil {
		return
	}
	if s.open == nil {
		s.open = map[callKey]*callRequest{}
	}
	s.open[callKey{r.flow.match, r.id}] = r
	if r.flow.more != nil {
		r.upload = &callUpload{news: make(chan struct{}, 1)}
	}
}

// closeCall discards the call's unread requests, and ignores later ones. A handler that reads on gets the reason.
func (s *callSession) closeCall(r *callRequest, reason error) {
	if r.flow == nil || (r.flow.cancel == nil && r.flow.more == nil) {
		return
	}
	if key := (callKey{r.flow.match, r.id}); s.open[key] == r {
		delete(s.open, key)
	}
	if upload := r.upload; upload != nil && (reason != nil || !upload.isComplete || !upload.unread.isEmpty()) {
		s.countUpload(r, -upload.bytes)
		upload.unread, upload.err = callFifo[callMessage]{}, cmp.Or(upload.err, reason, callErrOver)
		callNotify(upload.news)
	}
}

var callErrOver = errors.New("the call is over")

func (s *callSession) countUpload(r *callRequest, bytes int) {
	if r.upload.bytes += bytes; r.place == 0 {
		s.waitingBytes += bytes
	} else {
		s.unreadBytes += bytes
	}
}

// takeFollowUp takes a frame that cancels or continues a call. One for a call that is over is ignored, because the call's
// last answer tells the client.
func (s *callSession) takeFollowUp(route callRoute, message callMessage) {
	r := s.open[callKey{route.flow.match, route.part.idOf(message.value)}]
	if r == nil || s.isDeaf {
		return
	}
	if cancel := r.flow.cancel; cancel != nil && cancel.ask.name == route.part.name {
		s.interrupt(r, callErrCancelled)
	} else if problem := s.addToUpload(r, route.part.name, message); problem != nil {
		s.report(problem)
		s.interrupt(r, problem)
	}
}

func (s *callSession) addToUpload(r *callRequest, name string, message callMessage) *CallPeerError {
	part, upload := callPartNamed(r.flow.more, name), r.upload
	if part == nil || upload.isComplete {
		return callProblem(CallPeerMessage, nil, "the call of %s does not expect %s", r.name, name)
	}
	if !s.canHoldMore(r) {
		return s.overflow("of the peer's requests wait, so the call of " + r.name + " fails")
	}
	if gap := r.flow.gapBefore(part, message.value, &upload.count); gap != "" {
		return callProblem(CallPeerDropped, nil, "the call of %s fails, because %s", r.name, gap)
	}
	upload.isComplete = part.ends(message.value)
	upload.unread.push(message)
	s.countUpload(r, message.bytes)
	callNotify(upload.news)
	if r.place != 0 && !r.isSending && r.alarm.place == 0 {
		s.startClock(r)
	}
	return nil
}

// canHoldMore avoids a deadlock: a pause for a waiting call would also hold up the uploads that it waits for.
func (s *callSession) canHoldMore(r *callRequest) bool {
	if s.isOverflowing() {
		return false
	}
	isFarFromPause := s.waitingBytes <= s.server.settings.QueueBytesMax/2
	return r.place != 0 || isFarFromPause || !slices.ContainsFunc(s.running, (*callRequest).awaitsRequests)
}

// callFurtherRequests returns what a handler iterates over. It ends without an error only after the marked request.
func callFurtherRequests[Message any](r *callRequest) iter.Seq2[Message, error] {
	return func(yield func(Message, error) bool) {
		for {
			message, err := r.peer.session.nextRequest(r)
			if err != nil {
				var none Message
				yield(none, err)
			}
			if message == nil || !yield(message.(Message), nil) {
				return
			}
		}
	}
}

func (s *callSession) nextRequest(r *callRequest) (any, error) {
	upload := r.upload
	s.Lock()
	defer s.Unlock()
	for upload.unread.isEmpty() && !upload.isComplete && upload.err == nil {
		s.Unlock()
		<-upload.news
		s.Lock()
	}
	if upload.unread.isEmpty() {
		// Another goroutine of the handler may wait too.
		callNotify(upload.news)
		return nil, upload.err
	}
	message := upload.unread.pop()
	s.countUpload(r, -message.bytes)
	if !r.isSending {
		s.startClock(r)
	}
	s.advance()
	return message.value, nil
}
