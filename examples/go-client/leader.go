package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/pebbe/zmq4"

	"example.com/hawser-client/generated/zraft"
)

// connection is a session's client for one member. The session's methods in this file need its lock.
type connection struct {
	client *zraft.ClientClient
	// notice is set if the member has closed the connection.
	notice atomic.Pointer[zraft.SessionClosed]
}

// connect tries to create or continue the session at one member. It returns an error only if no other member can help.
func (s *Session) connect(ctx context.Context) error {
	if err := s.dial(); err != nil {
		return err
	}
	answer, err := s.handshake(ctx)
	if err != nil {
		return s.leaveAfter(err)
	}
	switch member := s.config.Members[s.member].Name; answer := answer.(type) {
	case *zraft.SessionCreated:
		s.id = answer.SessionID
		s.config.Log("session %s starts at %s", s.id, member)
	case *zraft.SessionContinued:
		s.config.Log("session %s continues at %s", s.id, member)
	case *zraft.SessionRejected:
		return s.takeRejection(ctx, answer)
	}
	return nil
}

func (s *Session) dial() error {
	dealer, err := s.sockets.NewSocket(zmq4.DEALER)
	if err != nil {
		return err
	}
	own := &connection{}
	options := zraft.ClientClientOptions{
		Version:   s.version,
		Timeout:   s.config.AnswerTimeout,
		Unpack:    itemsOf,
		OnMessage: func(_ context.Context, message zraft.ServerMessage) { s.receive(own, message) },
		OnError:   func(problem *zraft.CallPeerError) { s.config.Log("%v", problem) },
	}
	if err = dealer.Connect(s.config.Members[s.member].Address); err == nil {
		own.client, err = zraft.ConnectClientDealer(dealer, options)
	}
	if err != nil {
		return errors.Join(err, dealer.Close())
	}
	s.connection = own
	return nil
}

func itemsOf(message zraft.ServerMessage) []zraft.ServerMessage {
	if batch, isBatch := message.(*zraft.ServerBatch); isBatch {
		return batch.Items
	}
	return []zraft.ServerMessage{message}
}

// receive runs without the lock, because a call holds that while it waits for the messages behind this one.
func (s *Session) receive(from *connection, message zraft.ServerMessage) {
	switch message := message.(type) {
	case *zraft.ServerRequest:
		s.inbox.add(message)
	case *zraft.SessionClosed:
		// The present or next call fails, and the handshake after it shows whether the session still exists.
		from.notice.Store(message)
		_ = from.client.Close()
	}
}

func (s *Session) handshake(ctx context.Context) (zraft.ServerMessage, error) {
	if s.id != "" {
		return s.connection.client.Continue(ctx, &zraft.ContinueSession{SessionID: s.id, Nonce: s.nonce})
	}
	capabilities := map[string]string{"zraft-versions": fmt.Sprintf("%d..%[1]d", s.version)}
	maps.Copy(capabilities, s.config.Capabilities)
	return s.connection.client.Create(ctx, &zraft.CreateSession{Capabilities: capabilities, Nonce: s.nonce})
}

func (s *Session) takeRejection(ctx context.Context, rejected *zraft.SessionRejected) error {
	s.leave("says "+rejected.Reason.String(), rejected.LeaderID)
	passing := []zraft.RejectionReason{
		zraft.RejectionReasonNotLeader, zraft.RejectionReasonOverloaded, zraft.RejectionReasonClusterUnavailable,
	}
	if rejected.Reason == zraft.RejectionReasonUnsupportedVersion && s.version == zraft.V2 {
		s.version = zraft.V1
	} else if !slices.Contains(passing, rejected.Reason) {
		// A new session would not recognize the commands of this one, and could apply one twice.
		return fmt.Errorf("no session: %v", rejected.Reason)
	}
	var wanted zraft.Millis
	if rejected.RetryAfter != nil {
		wanted = *rejected.RetryAfter
	}
	pauseBeforeRetry(ctx, wanted)
	return nil
}

// leaveAfter gives a member up after a call without an answer. It returns other errors, such as that of an invalid request.
func (s *Session) leaveAfter(err error) error {
	if _, isUnanswered := errors.AsType[*zraft.CallError](err); !isUnanswered {
		return err
	}
	if notice := s.connection.notice.Load(); notice != nil {
		s.leave("says "+notice.Reason.String(), notice.LeaderID)
	} else if s.ctx.Err() == nil {
		s.leave("does not answer", nil)
	}
	return nil
}

// leave closes the connection, and chooses the leader if it is known, or else the next member.
func (s *Session) leave(reason string, leader *zraft.MemberID) {
	members, former := s.config.Members, s.member
	s.member = slices.IndexFunc(members, func(member Member) bool { return leader != nil && member.Name == *leader })
	if s.member == -1 {
		s.member = (former + 1) % len(members)
	}
	s.config.Log("%s %s, next is %s", members[former].Name, reason, members[s.member].Name)
	s.disconnect()
}

func (s *Session) disconnect() {
	if s.connection != nil {
		// The only error says that a DEALER cannot know whether the messages of send have arrived.
		_ = s.connection.client.Close()
		s.connection = nil
	}
}

// send is for messages whose loss does no harm.
func (s *Session) send(message zraft.ClientOneWay) {
	if s.connection != nil {
		_ = s.connection.client.Send(context.Background(), message)
	}
}
