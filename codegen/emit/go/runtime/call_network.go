package runtime

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"
)

// callDial opens a client for an address.
func callDial[Client, Message any](
	ctx context.Context, table *callTable, address string, wrap func(callHandle) Client, options []CallClientOptions[Client, Message],
) (none Client, _ error) {
	settings, err := callClientSettingsOf(options, wrap, false)
	if err != nil {
		return none, err
	}
	target, err := callHostAndPort(address)
	if err != nil && settings.Dial == nil {
		return none, err
	}
	if settings.TLS != nil && settings.TLS.ServerName == "" {
		settings.TLS = settings.TLS.Clone()
		settings.TLS.ServerName, _, _ = net.SplitHostPort(target)
	}
	c, err := callNewClient(table, settings, false)
	if err != nil {
		return none, err
	}
	open := func(ctx context.Context) (callLink, error) {
		return c.openStream(ctx, func(ctx context.Context) (net.Conn, error) {
			if settings.Dial != nil {
				return settings.Dial(ctx, address)
			}
			return new(net.Dialer).DialContext(ctx, "tcp", target)
		})
	}
	if settings.Reconnect {
		c.lastLoss = "the first attempt is not over"
		go c.stayConnected(open)
		return wrap(callHandle{client: c}), nil
	}
	link, err := open(ctx)
	if err != nil {
		return none, &CallError{CallDisconnected, CallNotApplied, "there is no connection to " + address, err}
	}
	c.attach(link)
	return wrap(callHandle{client: c}), nil
}

// callConnect opens a client for a connection of the program.
func callConnect[Client, Message any](
	table *callTable, conn net.Conn, wrap func(callHandle) Client, given []CallClientOptions[Client, Message],
) (none Client, _ error) {
	options, err := callOnly(given)
	switch {
	case err != nil:
		return none, err
	case conn == nil:
		return none, errors.New("the connection is nil")
	case options.Reconnect || options.Dial != nil:
		return none, errors.New("the options Reconnect and Dial are not for one given connection: dial an address instead")
	}
	options.Dial = func(context.Context, string) (net.Conn, error) { return conn, nil }
	return callDial(context.Background(), table, "the peer", wrap, []CallClientOptions[Client, Message]{options})
}

func (c *callClient) openStream(ctx context.Context, dial func(context.Context) (net.Conn, error)) (callLink, error) {
	ctx, cancel := context.WithTimeout(ctx, callConnectTimeout)
	defer cancel()
	conn, err := dial(ctx)
	if err != nil {
		return nil, err
	}
	if c.settings.TLS != nil {
		conn = tls.Client(conn, c.settings.TLS)
	}
	if err := callHandshake(ctx, conn); err != nil {
		return nil, err
	}
	return callNewStream(conn, &c.table.answers, &c.table.requests, c.settings.MaxSize), nil
}

// callHandshake completes TLS, and closes the connection if that fails. TCP_NODELAY and a keep-alive of 15 s are the
// defaults of the package net.
func callHandshake(ctx context.Context, conn net.Conn) error {
	secure, isSecure := conn.(*tls.Conn)
	if !isSecure {
		return nil
	}
	err := secure.HandshakeContext(ctx)
	if err != nil {
		secure.NetConn().Close()
	}
	return err
}

func callHostAndPort(address string) (string, error) {
	target, isTCP := strings.CutPrefix(address, "tcp://")
	if _, port, err := net.SplitHostPort(target); err != nil || port == "" || !isTCP {
		return "", fmt.Errorf("the address is %q: it must be like tcp://127.0.0.1:7100", address)
	}
	return target, nil
}

// callListen starts a server at an address.
func callListen(table *callTable, address string, handlers any, options []CallServerOptions) (*CallServer, error) {
	target, err := callHostAndPort(address)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", target)
	if err != nil {
		return nil, err
	}
	server, err := callServe(table, listener, handlers, options)
	if err != nil {
		listener.Close()
	}
	return server, err
}

// callServe starts a server for a listener.
func callServe(table *callTable, listener net.Listener, handlers any, options []CallServerOptions) (*CallServer, error) {
	if listener == nil {
		return nil, errors.New("the listener is nil")
	}
	s, err := callNewServer(table, handlers, options)
	if err != nil {
		return nil, err
	}
	s.address = listener.Addr().Network() + "://" + listener.Addr().String()
	s.stopAccepting = func() { listener.Close() }
	go s.acceptAll(listener)
	return s, nil
}

// callServeConn starts a server for one connection, which closes with it.
func callServeConn(table *callTable, conn net.Conn, handlers any, options []CallServerOptions) (*CallServer, error) {
	if conn == nil {
		return nil, errors.New("the connection is nil")
	}
	s, err := callNewServer(table, handlers, options)
	if err != nil {
		return nil, err
	}
	go func() {
		if session := s.accept(conn); session != nil {
			<-session.closed
		}
		s.closeFor(nil)
	}()
	return s, nil
}

func (s *CallServer) acceptAll(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err == nil {
			go s.accept(conn)
			continue
		}
		if s.ctx.Err() != nil {
			return
		}
		problem := callProblem(CallPeerLost, err, "the listener failed")
		callReport(s.settings.OnError, problem)
		// For example, the process has too many open files.
		if failure, isKnown := err.(interface{ Temporary() bool }); !isKnown || !failure.Temporary() {
			s.closeFor(problem)
			return
		}
		select {
		case <-s.ctx.Done():
		case <-time.After(callAcceptPause):
		}
	}
}

// accept returns nil if the connection is not served.
func (s *CallServer) accept(conn net.Conn) *callSession {
	if s.settings.TLS != nil {
		conn = tls.Server(conn, s.settings.TLS)
	}
	ctx, cancel := context.WithTimeout(s.ctx, callConnectTimeout)
	defer cancel()
	if err := callHandshake(ctx, conn); err != nil {
		if s.ctx.Err() == nil {
			callReport(s.settings.OnError, callProblem(CallPeerRefused, err, "the TLS handshake with %v failed", conn.RemoteAddr()))
		}
		return nil
	}
	identity := callIdentity{address: conn.RemoteAddr()}
	if secure, isSecure := conn.(*tls.Conn); isSecure {
		if chain := secure.ConnectionState().PeerCertificates; len(chain) > 0 {
			identity.certificate = chain[0]
		}
	}
	link := callNewStream(conn, &s.table.requests, &s.table.answers, s.settings.MaxSize)
	link.unfinished.evict = func(cause error) { link.events.broken(cause) }
	session := s.add(link, identity)
	if session == nil {
		link.reset()
	}
	return session
}

const callAcceptPause = 250 * time.Millisecond
