package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/pebbe/zmq4"

	"example.com/hawser-client/generated/zraft"
)

// Config says where a session finds its cluster, and how long it waits.
type Config struct {
	Members []Member
	// Capabilities make the session a worker, which gets jobs as server requests.
	Capabilities map[string]string
	// AnswerTimeout is when the session gives up a member. Default: 3 s.
	AnswerTimeout time.Duration
	// CallTimeout is when it gives up a call. Default: 60 s.
	CallTimeout time.Duration
	// Log gets each change of member. It may be nil.
	Log func(format string, arguments ...any)
}

// Member is a server of the cluster. Its address is like tcp://127.0.0.1:7000.
type Member struct{ Name, Address string }

var (
	// ErrForbidden is wrapped in the error of a call that a rule of the service forbids for this caller. It was not applied.
	ErrForbidden = errors.New("forbidden")
	// ErrShare is wrapped in the error of a call whose caller has used up its quota. It was not applied, and may succeed later.
	ErrShare = errors.New("quota exceeded")
	// ErrClosed is the error of a session after Close.
	ErrClosed = errors.New("the session is closed")
)

// Session finds the leader, and sends each request again until it is answered. Any goroutine may use it, and it makes one
// call at a time.
type Session struct {
	config  Config
	sockets *zmq4.Context
	ctx     context.Context // is done when the session has ended
	end     context.CancelCauseFunc
	inbox   inbox

	// calling guards the other fields.
	calling    sync.Mutex
	id         string
	member     int
	version    zraft.ProtocolVersion
	connection *connection // nil while there is none
	// A repeated CreateSession keeps its nonce, so that it creates no second session.
	nonce         int64
	lastCommandID int64
}

// Open creates a session.
func Open(config Config) (*Session, error) {
	if len(config.Members) == 0 {
		return nil, errors.New("the session has no members")
	}
	config.AnswerTimeout = cmp.Or(config.AnswerTimeout, 3*time.Second)
	config.CallTimeout = cmp.Or(config.CallTimeout, time.Minute)
	if config.Log == nil {
		config.Log = func(string, ...any) {}
	}
	sockets, err := zmq4.NewContext()
	if err != nil {
		return nil, err
	}
	s := &Session{config: config, sockets: sockets, version: zraft.V2, nonce: 1 + rand.Int64N(1<<62)}
	s.ctx, s.end = context.WithCancelCause(context.Background())
	s.inbox.news = make(chan struct{}, 1)
	if err := s.keepAlive(); err != nil {
		s.Close()
		return nil, err
	}
	go s.stayAlive()
	return s, nil
}

// Close ends the session. If the leader cannot be told, the session ends at its timeout.
func (s *Session) Close() {
	s.end(ErrClosed)
	s.calling.Lock()
	defer s.calling.Unlock()
	s.send(&zraft.CloseSession{Reason: zraft.CloseReasonClientShutdown})
	s.disconnect()
	// This waits up to a second for libzmq to send the last message.
	_ = s.sockets.Term()
}

// Submit returns a command's result. A repeated command keeps its id, so the cluster applies it once. After a timeout it
// may have been applied or not.
func (s *Session) Submit(payload []byte) ([]byte, error) {
	s.calling.Lock()
	defer s.calling.Unlock()
	s.lastCommandID++
	// No earlier command is pending, so the cluster may forget their results.
	id := s.lastCommandID
	request := &zraft.ClientRequest{RequestID: id, LowestPendingRequestID: id, Payload: payload, CreatedAt: time.Now().UnixMilli()}
	answer, err := call(s, (*zraft.ClientClient).Command, request)
	if err != nil {
		return nil, err
	}
	return answer.(*zraft.ClientResponse).Result, nil
}

// Query reads without changing anything.
func (s *Session) Query(payload []byte) ([]byte, error) {
	s.calling.Lock()
	defer s.calling.Unlock()
	answer, err := call(s, (*zraft.ClientClient).Query, &zraft.Query{Payload: payload, CreatedAt: time.Now().UnixMilli()})
	if err != nil {
		return nil, err
	}
	return answer.(*zraft.QueryResponse).Result, nil
}

func (s *Session) stayAlive() {
	for s.ctx.Err() == nil {
		pause(s.ctx, min(s.config.AnswerTimeout, time.Second))
		if err := s.keepAlive(); err != nil {
			s.end(err)
		}
		s.acknowledge()
	}
}

func (s *Session) keepAlive() error {
	s.calling.Lock()
	defer s.calling.Unlock()
	_, err := call(s, (*zraft.ClientClient).KeepAlive, &zraft.KeepAlive{Timestamp: time.Now().UnixMilli()})
	return err
}

// call repeats a request until the leader answers it. A refusal becomes an error. It needs the lock.
func call[Request any, Answer zraft.ServerMessage](
	s *Session, method func(*zraft.ClientClient, context.Context, Request) (Answer, error), request Request,
) (none Answer, _ error) {
	ctx, cancel := context.WithTimeout(s.ctx, s.config.CallTimeout)
	defer cancel()
	// Without this, the deadline would also be the time that one member gets.
	ctx = zraft.CallWithTimeout(ctx, s.config.AnswerTimeout)
	for ctx.Err() == nil {
		if s.connection == nil {
			if err := s.connect(ctx); err != nil {
				return none, err
			}
			continue
		}
		answer, err := method(s.connection.client, ctx, request)
		if err != nil {
			if err := s.leaveAfter(err); err != nil {
				return none, err
			}
			continue
		}
		if isFinal, err := s.takeRefusal(ctx, answer); isFinal {
			return answer, err
		}
	}
	if s.ctx.Err() != nil {
		return none, context.Cause(s.ctx)
	}
	hint := ""
	if s.id == "" {
		hint = "; do the members run with --accept-dealers, and without keys?"
	}
	return none, fmt.Errorf("the server has not answered within %v%s", s.config.CallTimeout, hint)
}

// takeRefusal returns false if the request must be sent again.
func (s *Session) takeRefusal(ctx context.Context, answer zraft.ServerMessage) (isFinal bool, _ error) {
	var reason any
	switch answer := answer.(type) {
	case *zraft.RequestError:
		reason = answer.Reason
	case *zraft.QueryError:
		reason = answer.Reason
	default:
		return true, nil
	}
	switch reason := reason.(type) {
	case *zraft.RequestFailureNotLeader:
		s.leave("no longer leads", reason.LeaderID)
	case *zraft.QueryFailureNotLeader:
		s.leave("no longer leads", reason.LeaderID)
	case *zraft.RequestFailureOverloaded:
		pauseBeforeRetry(ctx, reason.RetryAfter)
	case *zraft.QueryFailureOverloaded:
		pauseBeforeRetry(ctx, reason.RetryAfter)
	case *zraft.RequestFailureInvalidRequest:
		return true, errorOf(reason.Detail)
	case *zraft.QueryFailureInvalidRequest:
		return true, errorOf(reason.Detail)
	default:
		return true, fmt.Errorf("refused: %T%+v", reason, reason)
	}
	return false, nil
}

// In version 2 of the protocol, the kind of a refusal is a prefix of its detail. The server escapes a handler's text
// that starts like one. From version 5 on, read the field refusal instead.
var marks = map[string]error{"[hawser:forbidden] ": ErrForbidden, "[hawser:share] ": ErrShare}

func errorOf(detail string) error {
	for mark, err := range marks {
		if why, isMarked := strings.CutPrefix(detail, mark); isMarked {
			return fmt.Errorf("%w: %s", err, why)
		}
	}
	return fmt.Errorf("refused: %s", detail)
}

func pauseBeforeRetry(ctx context.Context, wanted zraft.Millis) {
	pause(ctx, max(100*time.Millisecond, time.Duration(wanted)*time.Millisecond))
}

func pause(ctx context.Context, duration time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(duration):
	}
}
