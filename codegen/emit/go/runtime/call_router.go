//go:build ignore

package runtime

import (
	"container/list"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pebbe/zmq4"
)

// callRouter gives each envelope of a ROUTER a session of its own. The envelope is all parts before the last, and answers
// repeat it. Nothing tells a proxy's address from the request id of a REQ, so each request of such a REQ is a peer.
type callRouter struct {
	server *CallServer
	socket *callSocket

	// Only the owner of the socket uses these.
	peers map[string]*callRouterPeer
	// recent has the peers, the one that has been silent for longest first. Envelopes that may have a request id are in
	// passing instead, so that their number does not displace the other peers.
	recent, passing list.List
	blocked         map[*callRouterPeer]struct{}
	retryAt         time.Duration

	mutex     sync.Mutex
	announced []*callRouterPeer
	isClosing bool
}

// callRouterPeer is the [callLink] of an envelope.
type callRouterPeer struct {
	callOutbox
	key     string
	session *callSession
	place   *list.Element
	// libzmq does not say when a peer has capacity again, so the owner tries after growing pauses.
	pause, retryAt time.Duration
}

func (p *callRouterPeer) start(events callEvents) { p.events = events }

func (p *callRouterPeer) close() { p.discard() }

func (p *callRouterPeer) reset() { p.discard() }

// callServeRouter starts a server for a ROUTER.
func callServeRouter(table *callTable, router *zmq4.Socket, handlers any, options []CallServerOptions) (*CallServer, error) {
	s, err := callNewServer(table, handlers, options)
	if err != nil {
		return nil, err
	}
	if s.settings.TLS != nil || s.settings.MaxSize != 0 {
		return nil, callErrSocketOptions
	}
	socket, err := callTakeSocket(router, zmq4.ROUTER)
	if err != nil {
		return nil, err
	}
	r := &callRouter{server: s, socket: socket, peers: map[string]*callRouterPeer{}, blocked: map[*callRouterPeer]struct{}{}}
	closed := make(chan struct{})
	s.isRouter = true
	// The address is empty if the socket has none yet.
	s.address, _ = router.GetLastEndpoint()
	s.closeSocket = func() {
		r.mutex.Lock()
		r.isClosing = true
		r.mutex.Unlock()
		socket.wake()
		<-closed
	}
	go func() {
		err := r.own()
		socket.close()
		close(closed)
		if err != nil {
			r.fail(callProblem(CallPeerLost, err, "the socket failed"))
		}
	}()
	return s, nil
}

func (r *callRouter) fail(problem *CallPeerError) {
	callReport(r.server.settings.OnError, problem)
	r.server.forEachSession(func(session *callSession) { session.release(false) })
	r.server.closeFor(problem)
}

// own moves messages until the server has closed or the socket fails.
func (r *callRouter) own() error {
	for {
		r.mutex.Lock()
		announced, isClosing := r.announced, r.isClosing
		r.announced = nil
		r.mutex.Unlock()
		if isClosing {
			return nil
		}
		for _, peer := range append(announced, r.dueForRetry()...) {
			if err := r.flush(peer); err != nil {
				return err
			}
		}
		timeout := time.Duration(-1)
		if len(r.blocked) > 0 {
			timeout = max(r.retryAt-callNow(), time.Millisecond)
		}
		if err := r.socket.wait(true, false, timeout); err != nil {
			return err
		}
		messages, err := r.socket.receive()
		for _, parts := range messages {
			r.deliver(parts[:len(parts)-1], parts[len(parts)-1])
		}
		if err != nil {
			return err
		}
	}
}

func (r *callRouter) dueForRetry() (due []*callRouterPeer) {
	now := callNow()
	if now < r.retryAt {
		return nil
	}
	r.retryAt = callNever
	for peer := range r.blocked {
		if peer.retryAt <= now {
			due = append(due, peer)
		} else {
			r.retryAt = min(r.retryAt, peer.retryAt)
		}
	}
	return due
}

func (r *callRouter) flush(peer *callRouterPeer) error {
	isDone, err := peer.flush(r.socket)
	if callIsUnreachable(err) {
		peer.discard()
		peer.events.broken(nil)
	} else if err != nil {
		return err
	}
	if isDone || err != nil {
		delete(r.blocked, peer)
		peer.pause = 0
		return nil
	}
	peer.pause = min(max(2*peer.pause, callRetryPauseMin), callRetryPauseMax)
	peer.retryAt = callAfter(peer.pause)
	r.blocked[peer], r.retryAt = struct{}{}, min(r.retryAt, peer.retryAt)
	return nil
}

func (r *callRouter) deliver(envelope [][]byte, frame []byte) {
	var invalid error
	if len(envelope) > callEnvelopePartsMax || slices.ContainsFunc(envelope, func(part []byte) bool { return len(part) > callRoutingIDBytesMax }) {
		invalid = fmt.Errorf("the message has %d parts, and no valid envelope", len(envelope)+1)
		envelope = envelope[:1]
	} else if len(frame) == 0 {
		// A peer with probe_router begins with an empty message.
		if _, _, err := r.server.table.requests.read(frame); err != nil {
			return
		}
	}
	session := r.sessionOf(envelope)
	if session == nil {
		return
	}
	if invalid == nil {
		session.received(frame)
	} else {
		session.badFrame(invalid)
	}
	session.drained()
}

// sessionOf returns nil if the server is about to close its socket.
func (r *callRouter) sessionOf(envelope [][]byte) *callSession {
	key := make([]byte, 0, 64)
	for _, part := range envelope {
		key = append(append(key, byte(len(part))), part...)
	}
	order := &r.recent
	if len(envelope) > 2 {
		order = &r.passing
	}
	if peer := r.peers[string(key)]; peer != nil {
		if r.server.ctx.Err() == nil || peer.session.keepOpen() {
			order.MoveToBack(peer.place)
			return peer.session
		}
		delete(r.peers, peer.key)
		order.Remove(peer.place)
	}
	peer := &callRouterPeer{key: string(key)}
	peer.envelope, peer.announce = envelope, func() { r.announce(peer) }
	if peer.session = r.server.add(peer, callIdentity{}); peer.session == nil {
		return nil
	}
	r.peers[peer.key], peer.place = peer, order.PushBack(peer)
	if order.Len() > callRouterPeersMax {
		r.forget(order.Remove(order.Front()).(*callRouterPeer))
	}
	return peer.session
}

// forget lets a session end after its answers. If its peer does not read them, it would never end.
func (r *callRouter) forget(peer *callRouterPeer) {
	delete(r.peers, peer.key)
	peer.session.ended(nil)
	if _, isBlocked := r.blocked[peer]; isBlocked {
		peer.session.broken(fmt.Errorf("the peer does not read, and %d others have sent since it did", callRouterPeersMax))
	}
}

// keepOpen reports whether the session of a closing server can still answer, and keeps it so until it is drained.
func (s *callSession) keepOpen() bool {
	s.Lock()
	defer s.Unlock()
	s.isInBatch = true
	return s.canSend()
}

func (r *callRouter) announce(peer *callRouterPeer) {
	r.mutex.Lock()
	r.announced = append(r.announced, peer)
	r.mutex.Unlock()
	r.socket.wake()
}

const (
	// callRouterPeersMax limits the remembered peers, because a ROUTER does not say when one has left.
	callRouterPeersMax = 10_000
	// callEnvelopePartsMax limits the parts before the frame. Each proxy on the way adds one.
	callEnvelopePartsMax = 16
	// callRoutingIDBytesMax is the longest routing id of ZMTP (RFC 37).
	callRoutingIDBytesMax = 255
	callRetryPauseMin     = 2 * time.Millisecond
	callRetryPauseMax     = 128 * time.Millisecond
)
