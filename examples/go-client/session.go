package main

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"example.com/hawser-client/generated/zraft"
)

// Session outlives its connection: when the server comes back, the session goes on, and requests without an answer are sent again.
type Session struct {
	ID string

	address string
	handle  func(payload []byte)

	mutex     sync.Mutex
	socket    *socket // nil while there is no connection
	version   zraft.ProtocolVersion
	requests  map[int64]*call
	queries   map[string]*call
	lastID    int64
	lastWork  int64
	keepAlive time.Duration
	ended     error
}

// call waits for an answer.
type call struct {
	message zraft.ClientMessage
	answer  chan answer
}

type answer struct {
	result []byte
	err    error
}

// rejected is the error for a session that the server does not create or continue.
type rejected struct{ reason zraft.RejectionReason }

func (r rejected) Error() string { return "the server refuses the session: " + r.reason.String() }

const retryDelay = 200 * time.Millisecond

// Open creates a session. handle gets the server's requests, each once and in their order.
func Open(address string, handle func(payload []byte)) (*Session, error) {
	s := &Session{address: address, handle: handle, requests: map[int64]*call{}, queries: map[string]*call{}}
	nonce := rand.Int64N(1<<62) + 1
	// The capabilities say that the client speaks both versions of the protocol.
	capabilities := map[string]string{"zraft-versions": "1..2"}
	if err := s.connect(&zraft.CreateSession{Capabilities: capabilities, Nonce: nonce}, nonce); err != nil {
		return nil, err
	}
	go s.run()
	go s.stayAlive()
	return s, nil
}

// Version is that of the protocol, as the server has chosen it.
func (s *Session) Version() zraft.ProtocolVersion {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.version
}

// Submit has a command applied once, even if the connection ends before the answer comes.
func (s *Session) Submit(payload []byte) ([]byte, error) {
	s.mutex.Lock()
	s.lastID++
	id := s.lastID
	request := &zraft.ClientRequest{RequestID: id, Payload: payload, CreatedAt: time.Now().UnixMilli()}
	waiting := &call{request, make(chan answer, 1)}
	s.requests[id] = waiting
	return s.wait(waiting)
}

// Query reads without changing anything.
func (s *Session) Query(payload []byte) ([]byte, error) {
	s.mutex.Lock()
	s.lastID++
	id := strconv.FormatInt(s.lastID, 10)
	waiting := &call{&zraft.Query{CorrelationID: id, Payload: payload, CreatedAt: time.Now().UnixMilli()}, make(chan answer, 1)}
	s.queries[id] = waiting
	return s.wait(waiting)
}

// Close ends the session for good.
func (s *Session) Close() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.send(&zraft.CloseSession{Reason: zraft.CloseReasonClientShutdown})
	s.end(errors.New("the session is closed"))
}

// wait sends a call, lets the mutex go, and waits for the answer.
func (s *Session) wait(waiting *call) ([]byte, error) {
	if s.ended != nil {
		s.mutex.Unlock()
		return nil, s.ended
	}
	s.send(waiting.message)
	s.mutex.Unlock()
	found := <-waiting.answer
	return found.result, found.err
}

// send needs the mutex. Without a connection nothing is sent: the next one gets every request that has no answer.
func (s *Session) send(message zraft.ClientMessage) {
	if s.socket == nil {
		return
	}
	if request, ok := message.(*zraft.ClientRequest); ok {
		request.LowestPendingRequestID = slices.Min(slices.Collect(maps.Keys(s.requests)))
	}
	frame, err := zraft.AppendClientMessage(nil, message, s.version)
	if err == nil {
		err = s.socket.send(frame)
	}
	if err != nil {
		s.socket.close()
	}
}

// run reads messages, and continues the session on a new connection when one ends.
func (s *Session) run() {
	for {
		s.receive()
		s.mutex.Lock()
		s.socket.close()
		s.socket = nil
		ended := s.ended
		s.mutex.Unlock()
		for ended == nil {
			time.Sleep(retryDelay)
			nonce := rand.Int64N(1<<62) + 1
			err := s.connect(&zraft.ContinueSession{SessionID: s.ID, Nonce: nonce}, nonce)
			if err == nil {
				break
			}
			s.mutex.Lock()
			var refusal rejected
			if errors.As(err, &refusal) && refusal.reason == zraft.RejectionReasonSessionExpired {
				s.end(err)
			}
			ended = s.ended
			s.mutex.Unlock()
		}
		if ended != nil {
			return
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
	s.keepAlive = 3 * time.Second
	if timeout > 0 {
		s.keepAlive = time.Duration(timeout) * time.Millisecond / 3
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
		if batch, ok := message.(*zraft.ServerBatch); ok {
			for _, item := range batch.Items {
				s.take(item)
			}
		} else {
			s.take(message)
		}
	}
}

func (s *Session) take(message zraft.ServerMessage) {
	switch message := message.(type) {
	case *zraft.ClientResponse:
		s.answer(s.requestCall(message.RequestID), answer{result: message.Result})
	case *zraft.RequestError:
		s.answer(s.requestCall(message.RequestID), answer{err: fmt.Errorf("the command is refused: %+v", message.Reason)})
	case *zraft.QueryResponse:
		s.answer(s.queryCall(message.CorrelationID), answer{result: message.Result})
	case *zraft.QueryError:
		s.answer(s.queryCall(message.CorrelationID), answer{err: fmt.Errorf("the query is refused: %+v", message.Reason)})
	case *zraft.ServerRequest:
		// The server repeats a request until it is acknowledged.
		if message.RequestID == s.lastWork+1 {
			s.lastWork++
			s.handle(message.Payload)
		}
		s.mutex.Lock()
		s.send(&zraft.ServerRequestAck{RequestID: s.lastWork})
		s.mutex.Unlock()
	}
}

func (s *Session) requestCall(id int64) *call {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	waiting := s.requests[id]
	delete(s.requests, id)
	return waiting
}

func (s *Session) queryCall(id string) *call {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	waiting := s.queries[id]
	delete(s.queries, id)
	return waiting
}

func (s *Session) answer(waiting *call, given answer) {
	// A request that was sent twice can have two answers.
	if waiting != nil {
		waiting.answer <- given
	}
}

// end needs the mutex. Calls that still wait get the error.
func (s *Session) end(err error) {
	s.ended = err
	if s.socket != nil {
		s.socket.close()
	}
	for _, waiting := range s.requests {
		waiting.answer <- answer{err: err}
	}
	for _, waiting := range s.queries {
		waiting.answer <- answer{err: err}
	}
	clear(s.requests)
	clear(s.queries)
}
