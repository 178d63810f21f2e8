package runtime

import (
	"context"
	"crypto/x509"
	"errors"
	"net"
)

// CallPeer is the client of one connection. Each connection has one, so a program can keep its state by this pointer, and
// drop that state at Done. Its methods are safe for concurrent use, also after the handler has returned.
type CallPeer[Message any] callPeer

type callPeer struct {
	session *callSession
	done    chan struct{}
}

// callIdentity is what a link knows about its peer.
type callIdentity struct {
	address     net.Addr
	certificate *x509.Certificate
}

// callRequestKey finds the request in a handler's context.
type callRequestKey struct{}

// CallVersionOf returns the version of the request whose handler has this context, or 0 for any other context.
func CallVersionOf(ctx context.Context) CallVersion {
	if request, isHandler := ctx.Value(callRequestKey{}).(*callRequest); isHandler {
		return CallVersion(request.version)
	}
	return 0
}

// callPeerOf returns nil unless the context is that of a handler for this table.
func callPeerOf[Message any](ctx context.Context, table *callTable) *CallPeer[Message] {
	if request, isHandler := ctx.Value(callRequestKey{}).(*callRequest); isHandler && request.peer.session.server.table == table {
		return (*CallPeer[Message])(request.peer)
	}
	return nil
}

// Address returns the peer's address, or nil for the peer of a ROUTER.
func (p *CallPeer[Message]) Address() net.Addr { return p.session.identity.address }

// Certificate returns the peer's TLS certificate, or nil. It is verified only if ClientAuth of the server's TLS says so.
func (p *CallPeer[Message]) Certificate() *x509.Certificate { return p.session.identity.certificate }

// Done returns a channel that is closed when nothing more can be sent to the peer.
func (p *CallPeer[Message]) Done() <-chan struct{} { return p.done }

// End takes no more messages from the peer, and closes its connection after the answers to its calls.
func (p *CallPeer[Message]) End() {
	p.session.step(func() { p.session.turnAway((*callPeer)(p)) })
}

// Send sends a message that answers no call, in the version of the peer's latest message. It returns when the connection
// has taken the message, so give it a deadline if a peer that does not read must not hold it up.
func (p *CallPeer[Message]) Send(ctx context.Context, message Message) error {
	return p.session.push(ctx, (*callPeer)(p), message)
}

func (s *callSession) push(ctx context.Context, peer *callPeer, message any) error {
	codec := &s.server.table.answers
	name := codec.nameOf(message)
	if name == "" {
		return errors.New("the message of Send is nil")
	}
	s.Lock()
	version := s.peerVersion
	s.Unlock()
	buffer := callNewBuffer()
	defer buffer.free()
	frame, err := codec.encode(buffer.bytes, message, version)
	if err != nil {
		return err
	}
	buffer.bytes = frame
	s.Lock()
	defer s.Unlock()
	isConnected := func() bool { return s.canSend() && s.peer == peer }
	if isConnected() && s.link.isFull() {
		s.awaitTurnToPush(ctx, len(frame)+callOverheadBytes, isConnected)
	}
	if ctx.Err() != nil {
		return callFailureOf(ctx).notSent(name)
	}
	if !isConnected() {
		return callFailure{code: CallDisconnected, reason: "the connection has ended"}.notSent(name)
	}
	return s.link.write(frame, false)
}

func (s *callSession) awaitTurnToPush(ctx context.Context, bytes int, isConnected func() bool) {
	if s.pushedBytes > s.server.settings.QueueBytesMax {
		s.report(s.overflow("wait for the peer, which reads too slowly"))
		s.lose()
		s.advance()
		return
	}
	defer context.AfterFunc(ctx, func() { s.step(s.changed.Broadcast) })()
	s.pushedBytes += bytes
	for isConnected() && s.link.isFull() && ctx.Err() == nil {
		s.changed.Wait()
	}
	s.pushedBytes -= bytes
}
