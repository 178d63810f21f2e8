package main

import (
	"context"
	"sync"

	"example.com/hawser-client/generated/zraft"
)

// Serve passes the server's requests to handle, each once and in order, until handle fails or the session ends. A request
// is acknowledged when handle returns nil. handle may take long, and may call the session.
func (s *Session) Serve(handle func(payload []byte) error) error {
	// Once the session has ended, the requests that wait may belong to another one.
	for s.ctx.Err() == nil {
		request := s.inbox.first()
		if request == nil {
			select {
			case <-s.inbox.news:
			case <-s.ctx.Done():
			}
			continue
		}
		if err := handle(request.Payload); err != nil {
			return err
		}
		s.inbox.removeFirst()
		s.acknowledge()
	}
	return context.Cause(s.ctx)
}

// acknowledge may be lost. The server then repeats the request, and that makes it due again.
func (s *Session) acknowledge() {
	s.calling.Lock()
	defer s.calling.Unlock()
	if id := s.inbox.takeDueAck(); id != 0 {
		s.send(&zraft.ServerRequestAck{RequestID: id})
	}
}

// inbox has the server's requests that are not handled yet. Their ids count from 1.
type inbox struct {
	news chan struct{}

	mutex         sync.Mutex
	waiting       []*zraft.ServerRequest
	lastHandledID int64
	isAckDue      bool
}

func (b *inbox) add(request *zraft.ServerRequest) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if request.RequestID != b.lastHandledID+int64(len(b.waiting))+1 {
		b.isAckDue = true
		return
	}
	b.waiting = append(b.waiting, request)
	select {
	case b.news <- struct{}{}:
	default:
	}
}

func (b *inbox) first() *zraft.ServerRequest {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if len(b.waiting) == 0 {
		return nil
	}
	return b.waiting[0]
}

func (b *inbox) removeFirst() {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.lastHandledID, b.waiting, b.isAckDue = b.lastHandledID+1, b.waiting[1:], true
}

// takeDueAck returns 0 if none is due.
func (b *inbox) takeDueAck() (id int64) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if b.isAckDue {
		id, b.isAckDue = b.lastHandledID, false
	}
	return id
}
