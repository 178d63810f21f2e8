package runtime

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"
)

// CallServer is a running server. Its methods are safe for concurrent use.
type CallServer struct {
	table    *callTable
	handlers any
	settings CallServerOptions
	address  string
	isRouter bool

	// The keys of these maps are the names of requests.
	flows     map[string][]*callFlow
	followUps map[string]callRoute // the messages that cancel or continue calls
	oneWay    map[string]func(*callRequest) error

	stopAccepting, closeSocket func()

	ctx      context.Context // is done when the server begins to close
	cancel   context.CancelFunc
	stopping sync.Once
	idle     chan struct{} // is closed when a closing server has no connection left
	done     chan struct{}
	failure  error

	mutex    sync.Mutex
	sessions map[*callSession]struct{}
	isOver   bool // no connection is taken any more
}

// Address returns where the server listens, such as tcp://127.0.0.1:7100. It is empty for one given connection.
func (s *CallServer) Address() string { return s.address }

// Close stops the server, and returns as Wait does. New calls fail, and quiet ones end at once. Other calls get
// CloseTimeout, and are then cancelled. Messages without an answer that the server has taken still get their handlers.
// Close waits for handlers and for OnError, so those must call it in a new goroutine.
func (s *CallServer) Close() error {
	s.closeFor(nil)
	return s.Wait()
}

// Wait returns when the server has closed. The error is nil unless its listener or socket has failed.
func (s *CallServer) Wait() error {
	<-s.done
	return s.failure
}

func callNewServer(table *callTable, handlers any, options []CallServerOptions) (*CallServer, error) {
	settings, err := callServerSettingsOf(options)
	if err != nil {
		return nil, err
	}
	if handlers == nil {
		return nil, errors.New("the handlers are nil")
	}
	s := &CallServer{table: table, handlers: handlers, settings: settings, stopAccepting: func() {}, closeSocket: func() {}}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.idle, s.done, s.sessions = make(chan struct{}), make(chan struct{}), map[*callSession]struct{}{}
	s.flows, s.followUps, s.oneWay = map[string][]*callFlow{}, map[string]callRoute{}, map[string]func(*callRequest) error{}
	for _, flow := range table.flows {
		s.flows[flow.ask.name] = append(s.flows[flow.ask.name], flow)
		for _, part := range flow.more {
			s.followUps[part.name] = callRoute{flow, part}
		}
		if flow.cancel != nil {
			s.followUps[flow.cancel.ask.name] = callRoute{flow, flow.cancel.ask}
		}
	}
	for _, message := range table.oneWay {
		name := message.part.name
		s.oneWay[name] = message.handlerIn(handlers)
		if s.oneWay[name] == nil && message.handlerIn(reflect.New(reflect.TypeOf(handlers)).Interface()) != nil {
			return nil, fmt.Errorf("only *%T has the handler of %s: pass a pointer", handlers, name)
		}
	}
	return s, nil
}

// flowOf returns nil if the message begins no call in this version.
func (s *CallServer) flowOf(name string, version int) *callFlow {
	for _, flow := range s.flows[name] {
		if slices.Contains(flow.versions, version) {
			return flow
		}
	}
	return nil
}

// add begins to serve a link. It returns nil if it is too late for that.
func (s *CallServer) add(link callLink, identity callIdentity) *callSession {
	session := callNewSession(s, link, identity)
	session.Lock()
	defer session.Unlock()
	s.mutex.Lock()
	isOver := s.isOver
	if !isOver {
		s.sessions[session] = struct{}{}
	}
	s.mutex.Unlock()
	if isOver {
		return nil
	}
	link.start(session)
	if s.ctx.Err() != nil {
		session.beginToEnd()
	}
	if s.table.negotiation == nil {
		session.queueSetUp()
	}
	session.advance()
	return session
}

// forget removes a connection that has closed. With nil it only checks whether any is left.
func (s *CallServer) forget(session *callSession) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	delete(s.sessions, session)
	if len(s.sessions) == 0 && s.ctx.Err() != nil && s.sessions != nil {
		s.sessions, s.isOver = nil, true
		close(s.idle)
	}
}

// closeFor closes the server once. The failure is that of its listener or socket.
func (s *CallServer) closeFor(failure error) {
	s.stopping.Do(func() {
		s.failure = failure
		s.cancel()
		s.stopAccepting()
		timeout := time.After(s.settings.CloseTimeout)
		s.forEachSession((*callSession).beginToEnd)
		s.forget(nil)
		select {
		case <-s.idle:
		case <-timeout:
			s.mutex.Lock()
			s.isOver = true
			s.mutex.Unlock()
			s.forEachSession((*callSession).runOutOfTime)
			<-s.idle
		}
		s.closeSocket()
		close(s.done)
	})
}

func (s *CallServer) forEachSession(act func(*callSession)) {
	s.mutex.Lock()
	sessions := slices.Collect(maps.Keys(s.sessions))
	s.mutex.Unlock()
	for _, session := range sessions {
		session.step(func() { act(session) })
	}
}
