package main

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"example.com/hawser-client/generated/zraft"
)

// Session outlives its connection: when the server comes back, the session continues, and requests without an answer
// are sent again. Any number of goroutines may use it.
type Session struct {
	ID string

	address string
	slots   chan struct{} // has an item for each call that waits
	done    chan struct{} // is closed when the session has ended

	mutex     sync.Mutex
	socket    *socket // nil while there is no connection
	version   zraft.ProtocolVersion
	keepAlive time.Duration
	ended     error

	requests      map[int64]*call
	queries       map[string]*call
	lastRequestID int64
	lastQueryID   int64

	inbox       [][]byte   // server requests that wait for the handler
	hasNews     *sync.Cond // wakes the handler's goroutine
	lastArrived int64
	lastHandled int64
}

// call waits for an answer.
type call struct {
	message zraft.ClientMessage
	answer  chan answer
}

type answer struct {
	result []byte
	err    error
	// Not zero if the server has not taken the call, which may be sent again after this time.
	retryAfter time.Duration
}

// rejected is the error for a session that the server does not create or continue.
type rejected struct{ reason zraft.RejectionReason }

func (r rejected) Error() string { return "the server refuses the session: " + r.reason.String() }

// ErrForbidden is wrapped in the error of a call that a rule of the service forbids for this caller. It was not
// applied.
var ErrForbidden = errors.New("forbidden")

// ErrShare is wrapped in the error of a call whose caller has used up its quota. It was not applied, and may succeed
// later.
var ErrShare = errors.New("quota exceeded")

// In version 2 of the protocol, the kind of a refusal is a prefix of its detail. The server escapes a handler's text
// that starts like one. From version 5 on, read the field refusal instead.
var marks = map[string]error{"[hawser:forbidden] ": ErrForbidden, "[hawser:share] ": ErrShare}

// ErrTimeout is the error of a call without an answer after CallTimeout. A command may have been applied or not.
var ErrTimeout = errors.New("the server has not answered in time")

// CallTimeout is how long Submit and Query wait, over any number of connections.
var CallTimeout = 20 * time.Second

const (
	retryDelay  = 200 * time.Millisecond
	resendDelay = 5 * time.Second
	// The server ends a session whose request ids run 65,536 ahead of the oldest one without an answer.
	callsMax = 1000
)

// Open creates a session. handle gets the server's requests, each once and in their order.
func Open(address string, handle func(payload []byte)) (*Session, error) {
	return OpenWorker(address, nil, func(_ *Session, payload []byte) { handle(payload) })
}

// OpenWorker creates a session that gets jobs for its capabilities. handle runs on a goroutine of its own, so it may
// take long, and may call the session. A request is acknowledged when handle returns.
func OpenWorker(address string, capabilities map[string]string, handle func(*Session, []byte)) (*Session, error) {
	s := &Session{
		address:  address,
		slots:    make(chan struct{}, callsMax),
		done:     make(chan struct{}),
		requests: map[int64]*call{},
		queries:  map[string]*call{},
	}
	s.hasNews = sync.NewCond(&s.mutex)
	nonce := rand.Int64N(1<<62) + 1
	// This capability says that the client speaks both versions of the protocol.
	announced := map[string]string{"zraft-versions": "1..2"}
	maps.Copy(announced, capabilities)
	if err := s.connect(&zraft.CreateSession{Capabilities: announced, Nonce: nonce}, nonce); err != nil {
		return nil, err
	}
	go s.run()
	go s.stayAlive()
	go s.work(handle)
	return s, nil
}

// Version is that of the protocol, as the server has chosen it.
func (s *Session) Version() zraft.ProtocolVersion {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.version
}

// Done is closed when the session has ended. Err then says why.
func (s *Session) Done() <-chan struct{} { return s.done }

// Err is nil until the session has ended.
func (s *Session) Err() error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.ended
}

// Submit has a command applied once, even if the connection ends before the answer comes.
func (s *Session) Submit(payload []byte) ([]byte, error) {
	return s.call(func(waiting *call) func() {
		s.lastRequestID++
		id := s.lastRequestID
		waiting.message = &zraft.ClientRequest{RequestID: id, Payload: payload, CreatedAt: time.Now().UnixMilli()}
		s.requests[id] = waiting
		return func() { delete(s.requests, id) }
	})
}

// Query reads without changing anything.
func (s *Session) Query(payload []byte) ([]byte, error) {
	return s.call(func(waiting *call) func() {
		s.lastQueryID++
		id := strconv.FormatInt(s.lastQueryID, 10)
		waiting.message = &zraft.Query{CorrelationID: id, Payload: payload, CreatedAt: time.Now().UnixMilli()}
		s.queries[id] = waiting
		return func() { delete(s.queries, id) }
	})
}

// Close ends the session for good.
func (s *Session) Close() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.send(&zraft.CloseSession{Reason: zraft.CloseReasonClientShutdown})
	s.end(errors.New("the session is closed"))
}

// call sends a request until it is answered. register gives the call its message and its place, and returns a function that
// takes it away again. Both run with the mutex.
func (s *Session) call(register func(*call) (forget func())) ([]byte, error) {
	timeout := time.After(CallTimeout)
	select {
	case s.slots <- struct{}{}:
		defer func() { <-s.slots }()
	case <-timeout:
		return nil, ErrTimeout
	}
	waiting := &call{answer: make(chan answer, 1)}
	s.mutex.Lock()
	forget := register(waiting)
	err := s.send(waiting.message)
	s.mutex.Unlock()
	defer s.locked(forget)
	resend := time.NewTimer(resendDelay)
	for err == nil {
		select {
		case found := <-waiting.answer:
			if found.retryAfter == 0 {
				return found.result, found.err
			}
			resend.Reset(found.retryAfter)
		case <-resend.C:
			s.locked(func() { err = s.send(waiting.message) })
			resend.Reset(resendDelay)
		case <-timeout:
			err = ErrTimeout
		case <-s.done:
			err = s.Err()
		}
	}
	return nil, err
}

func (s *Session) locked(action func()) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	action()
}

// send needs the mutex. Without a connection nothing is sent: the next one gets every request that has no answer. The error
// is that of a message that can never be sent.
func (s *Session) send(message zraft.ClientMessage) error {
	if request, ok := message.(*zraft.ClientRequest); ok {
		request.LowestPendingRequestID = slices.Min(slices.Collect(maps.Keys(s.requests)))
	}
	frame, err := zraft.AppendClientMessage(nil, message, s.version)
	if err == nil && s.socket != nil && s.socket.send(frame) != nil {
		s.socket.close()
	}
	return err
}

// run reads messages, and continues the session on a new connection when one ends.
func (s *Session) run() {
	for s.Err() == nil {
		s.receive()
		// Closing comes first, because it frees a sender that has the mutex and waits for a silent server.
		s.socket.close()
		s.locked(func() { s.socket = nil })
		for s.Err() == nil {
			time.Sleep(retryDelay)
			nonce := rand.Int64N(1<<62) + 1
			err := s.connect(&zraft.ContinueSession{SessionID: s.ID, Nonce: nonce}, nonce)
			if err == nil {
				break
			}
			if err == (rejected{zraft.RejectionReasonSessionExpired}) || err == (rejected{zraft.RejectionReasonUnauthorized}) {
				s.locked(func() { s.end(err) })
			}
		}
	}
}

// connect opens a connection with the first message, which is in version 1: every server understands it.
func (s *Session) connect(opening zraft.ClientMessage, nonce int64) error {
	socket, err := dial(s.address)
	if err != nil {
		return err
	}
	frame, err := zraft.AppendClientMessage(nil, opening, zraft.V1)
	if err == nil {
		err = socket.send(frame)
	}
	for err == nil {
		if frame, err = socket.receive(); err != nil {
			break
		}
		var message zraft.ServerMessage
		var version zraft.ProtocolVersion
		if message, version, err = zraft.DecodeServerMessage(frame); err != nil {
			break
		}
		switch message := message.(type) {
		case *zraft.SessionCreated:
			if message.Nonce == nonce {
				s.ID = message.SessionID
				s.begin(socket, version, message.SessionTimeout)
				return nil
			}
		case *zraft.SessionContinued:
			if message.Nonce == nonce {
				s.begin(socket, version, message.SessionTimeout)
				return nil
			}
		case *zraft.SessionRejected:
			err = rejected{message.Reason}
		}
	}
	socket.close()
	return err
}

// begin uses a connection, and sends again what has no answer yet.
func (s *Session) begin(socket *socket, version zraft.ProtocolVersion, timeout zraft.Millis) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.socket, s.version = socket, version
	if s.ended != nil {
		socket.close()
		return
	}
	// The answers to keep-alives also show that the server is there.
	s.keepAlive = silenceMax / 3
	if timeout > 0 {
		s.keepAlive = min(s.keepAlive, time.Duration(timeout)*time.Millisecond/3)
	}
	for _, id := range slices.Sorted(maps.Keys(s.requests)) {
		s.send(s.requests[id].message)
	}
	for _, waiting := range s.queries {
		s.send(waiting.message)
	}
}

func (s *Session) stayAlive() {
	for {
		s.mutex.Lock()
		delay, ended := s.keepAlive, s.ended
		s.send(&zraft.KeepAlive{Timestamp: time.Now().UnixMilli()})
		s.mutex.Unlock()
		if ended != nil {
			return
		}
		time.Sleep(delay)
	}
}

// work hands the server's requests to the handler. It hands over none once the session has ended, because the server
// then gives the jobs to another session.
func (s *Session) work(handle func(*Session, []byte)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for s.ended == nil {
		if len(s.inbox) == 0 {
			s.hasNews.Wait()
			continue
		}
		payload := s.inbox[0]
		s.inbox = s.inbox[1:]
		s.mutex.Unlock()
		handle(s, payload)
		s.mutex.Lock()
		s.lastHandled++
		s.send(&zraft.ServerRequestAck{RequestID: s.lastHandled})
	}
}

// receive takes messages until the connection ends.
func (s *Session) receive() {
	for {
		frame, err := s.socket.receive()
		if err != nil {
			return
		}
		message, _, err := zraft.DecodeServerMessage(frame)
		if err != nil {
			return
		}
		s.locked(func() { s.take(message) })
	}
}

// take needs the mutex.
func (s *Session) take(message zraft.ServerMessage) {
	switch message := message.(type) {
	case *zraft.ServerBatch:
		for _, item := range message.Items {
			s.take(item)
		}
	case *zraft.ClientResponse:
		s.requests[message.RequestID].give(answer{result: message.Result})
	case *zraft.RequestError:
		s.requests[message.RequestID].give(refusal("command", message.Reason))
	case *zraft.QueryResponse:
		s.queries[message.CorrelationID].give(answer{result: message.Result})
	case *zraft.QueryError:
		s.queries[message.CorrelationID].give(refusal("query", message.Reason))
	case *zraft.ServerRequest:
		// The server repeats a request until it is acknowledged.
		if message.RequestID == s.lastArrived+1 {
			s.lastArrived++
			s.inbox = append(s.inbox, message.Payload)
			s.hasNews.Signal()
		} else if message.RequestID <= s.lastHandled {
			s.send(&zraft.ServerRequestAck{RequestID: s.lastHandled})
		}
	case *zraft.SessionClosed:
		// The next connection finds out whether the session still exists.
		s.socket.close()
	}
}

// refusal turns the reason of a RequestError or QueryError into an answer.
func refusal(what string, reason any) answer {
	detail := ""
	switch reason := reason.(type) {
	case *zraft.RequestFailureInvalidRequest:
		detail = reason.Detail
	case *zraft.QueryFailureInvalidRequest:
		detail = reason.Detail
	case *zraft.RequestFailureOverloaded:
		return answer{retryAfter: max(retryDelay, time.Duration(reason.RetryAfter)*time.Millisecond)}
	case *zraft.QueryFailureOverloaded:
		return answer{retryAfter: max(retryDelay, time.Duration(reason.RetryAfter)*time.Millisecond)}
	}
	for mark, err := range marks {
		if why, isMarked := strings.CutPrefix(detail, mark); isMarked {
			return answer{err: fmt.Errorf("%w: %s", err, why)}
		}
	}
	return answer{err: fmt.Errorf("the %s is refused: %T%+v", what, reason, reason)}
}

// give never waits. A request that was sent twice can have two answers, and its caller may have given up.
func (c *call) give(given answer) {
	if c == nil {
		return
	}
	select {
	case <-c.answer:
	default:
	}
	c.answer <- given
}

// end needs the mutex. Calls that still wait get the error.
func (s *Session) end(err error) {
	if s.ended != nil {
		return
	}
	s.ended = err
	close(s.done)
	s.hasNews.Signal()
	if s.socket != nil {
		s.socket.close()
	}
}
