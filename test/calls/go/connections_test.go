package calls

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"net"
	"path/filepath"
	"testing"
	"time"

	"check/mixed"
	"check/shelf"
)

func TestProgramsOwnConnection(t *testing.T) {
	forbidLeaks(t)
	near, far := net.Pipe()
	handlers := &files{}
	server := must(mixed.ServeRequestConn(far, handlers))
	client := must(mixed.ConnectRequest(near))
	expectSize(t, client, "rope")
	expectEqual(t, client.Send(t.Context(), &mixed.Touch{Name: "last"}), nil)
	expectEqual(t, client.Close(), nil)
	expectEqual(t, handlers.timesHandled("last"), 1)
	expectEqual(t, server.Wait(), nil)
}

func dialUnix(ctx context.Context, path string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "unix", path)
}

func TestProgramsOwnListenerWithReconnection(t *testing.T) {
	forbidLeaks(t)
	path := filepath.Join(t.TempDir(), "s")
	logIn := func(ctx context.Context, client *mixed.RequestClient) error {
		return errorOf(client.Size(ctx, &mixed.Size{Name: "login"}))
	}
	reported := make(problems, 1)
	options := mixed.RequestClientOptions{Dial: dialUnix, Reconnect: true, OnConnect: logIn, OnError: reported.add}
	client := must(mixed.DialRequest(t.Context(), path, options))
	defer client.Close()
	for range 2 {
		expectEqual(t, receive(t, reported), mixed.CallPeerLost)
		handlers := &files{}
		server := must(mixed.ServeRequest(must(net.Listen("unix", path)), handlers))
		expectSize(t, client, "rope")
		expectEqual(t, handlers.timesHandled("login"), 1)
		for len(reported) > 0 {
			<-reported
		}
		expectEqual(t, server.Close(), nil)
	}
}

func TestFailedListenerEndsItsServer(t *testing.T) {
	forbidLeaks(t)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	server := must(mixed.ServeRequest(listener, &files{}, mixed.CallServerOptions{OnError: ignore[*mixed.CallPeerError]}))
	client := must(mixed.DialRequest(t.Context(), server.Address()))
	expectSize(t, client, "rope")
	listener.Close()
	expectEqual(t, errors.Is(server.Wait(), net.ErrClosed), true)
	receive(t, client.Done())
	expectFailure(t, errorOf(client.Size(t.Context(), &mixed.Size{})), mixed.CallDisconnected, mixed.CallNotApplied)
}

func TestPeerIsOneObjectUntilItsConnectionEnds(t *testing.T) {
	peers := make(chan *mixed.RequestPeer, 3)
	note := func(ctx context.Context) error {
		peers <- mixed.RequestPeerOf(ctx)
		return nil
	}
	handlers := &files{before: func(ctx context.Context, _ string) error { return note(ctx) }}
	client := start(t, handlers, mixed.CallServerOptions{OnConnect: note}, mixed.RequestClientOptions{})
	expectSize(t, client, "rope")
	peer := receive(t, peers)
	expectEqual(t, receive(t, peers), peer)
	expectEqual(t, peer.Address().(*net.TCPAddr).IP.IsLoopback(), true)
	client.Close()
	receive(t, peer.Done())
	expectFailure(t, peer.Send(t.Context(), &mixed.Welcome{}), mixed.CallDisconnected, mixed.CallNotApplied)
}

// selfSigned returns a certificate for 127.0.0.1, and the pool that trusts it.
func selfSigned(name string) ([]tls.Certificate, *x509.CertPool) {
	key := ed25519.NewKeyFromSeed([]byte(rand.Text() + rand.Text())[:ed25519.SeedSize])
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Now().Add(time.Hour),
	}
	encoded := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	pool := x509.NewCertPool()
	pool.AddCert(must(x509.ParseCertificate(encoded)))
	return []tls.Certificate{{Certificate: [][]byte{encoded}, PrivateKey: key}}, pool
}

func TestTLSVerifiesBothSides(t *testing.T) {
	forbidLeaks(t)
	ofServer, servers := selfSigned("server")
	ofClient, clients := selfSigned("ann")
	names, reported := make(chan string, 1), make(problems, 2)
	handlers := &files{before: func(ctx context.Context, _ string) error {
		names <- mixed.RequestPeerOf(ctx).Certificate().Subject.CommonName
		return nil
	}}
	serving := &tls.Config{Certificates: ofServer, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert}
	server := must(mixed.ListenRequest(anyPort, handlers, mixed.CallServerOptions{TLS: serving, OnError: reported.add}))
	defer server.Close()
	dial := func(config *tls.Config) (*mixed.RequestClient, error) {
		return mixed.DialRequest(t.Context(), server.Address(), mixed.RequestClientOptions{TLS: config})
	}
	client := must(dial(&tls.Config{RootCAs: servers, Certificates: ofClient}))
	defer client.Close()
	expectSize(t, client, "rope")
	expectEqual(t, receive(t, names), "ann")
	for _, config := range []*tls.Config{{RootCAs: clients}, {RootCAs: servers, ServerName: "other.invalid"}} {
		expectFailure(t, errorOf(dial(config)), mixed.CallDisconnected, mixed.CallNotApplied)
		expectEqual(t, receive(t, reported), mixed.CallPeerRefused)
	}
}

// shelf.yaml has no calls.versions, so only the end of the stream confirms its messages. The server has no handler for Put.
func TestCloseConfirmsOnlyHandledMessages(t *testing.T) {
	ofServer, servers := selfSigned("server")
	for _, kind := range []string{"tcp", "tls", "unix"} {
		t.Run(kind, func(t *testing.T) {
			forbidLeaks(t)
			serving := shelf.CallServerOptions{OnError: ignore[*shelf.CallPeerError]}
			calling := shelf.ClientClientOptions{OnError: ignore[*shelf.CallPeerError]}
			network, place := "tcp", "127.0.0.1:0"
			if kind == "unix" {
				network, place, calling.Dial = kind, filepath.Join(t.TempDir(), "s"), dialUnix
			} else if kind == "tls" {
				serving.TLS, calling.TLS = &tls.Config{Certificates: ofServer}, &tls.Config{RootCAs: servers}
			}
			handlers := &shelves{}
			server := must(shelf.ServeClient(must(net.Listen(network, place)), handlers, serving))
			defer server.Close()
			if kind != "unix" {
				place = server.Address()
			}
			closeAfter := func(message shelf.ClientOneWay) error {
				client := must(shelf.DialClient(t.Context(), place, calling))
				expectEqual(t, client.Send(t.Context(), message), nil)
				return client.Close()
			}
			expectEqual(t, closeAfter(&shelf.Note{Key: "kept"}), nil)
			expectEqual(t, handlers.record.timesHandled("kept"), 1)
			lost, _ := errors.AsType[*shelf.CallPeerError](closeAfter(&shelf.Put{}))
			expectEqual(t, lost != nil && lost.Code == shelf.CallPeerLost, true)
		})
	}
}

func TestServersOnConnectTurnsWaitingRequestsAway(t *testing.T) {
	decide, handlers, reported := make(chan error), &files{}, make(problems, 4)
	serving := mixed.CallServerOptions{OnConnect: func(context.Context) error { return <-decide }, OnError: reported.add}
	client := start(t, handlers, serving, mixed.RequestClientOptions{OnError: ignore[*mixed.CallPeerError]})
	expectEqual(t, client.Send(t.Context(), &mixed.Touch{Name: "early"}), nil)
	time.AfterFunc(50*time.Millisecond, func() { decide <- errors.New("not you") })
	expectEqual(t, errorOf(client.Size(t.Context(), &mixed.Size{Name: "early"})) != nil, true)
	expectEqual(t, receive(t, reported), mixed.CallPeerHandler)
	expectMisuse(t, client.Close(), "may not have been handled")
	expectEqual(t, handlers.timesHandled("early"), 0)
}

func TestClientsOnConnectHoldsCallsAndCanEndTheConnection(t *testing.T) {
	cause, handlers := errors.New("the password is wrong"), &files{}
	onConnect := func(ctx context.Context, client *mixed.RequestClient) error {
		time.Sleep(50 * time.Millisecond)
		return errors.Join(errorOf(client.Size(ctx, &mixed.Size{Name: "login"})), cause)
	}
	client := start(t, handlers, mixed.CallServerOptions{}, mixed.RequestClientOptions{OnConnect: onConnect, OnError: ignore[*mixed.CallPeerError]})
	_, err := client.Size(t.Context(), &mixed.Size{Name: "held"})
	expectFailure(t, err, mixed.CallDisconnected, mixed.CallNotApplied)
	expectEqual(t, errors.Is(err, cause), true)
	expectEqual(t, handlers.timesHandled("login"), 1)
}

func TestOlderVersionRefusesWhatItCannotSay(t *testing.T) {
	forbidLeaks(t)
	near, far := net.Pipe()
	defer far.Close()
	client := must(mixed.ConnectRequest(near))
	defer client.Close()
	hello, _, err := mixed.NewRequestMessageDecoder(far).Decode()
	expectEqual(t, err, nil)
	must(far.Write(must(mixed.AppendResponseMessage(nil, &mixed.Versions{ID: hello.GetID(), Oldest: 1, Newest: 1}, mixed.V2))))
	_, err = client.Size(t.Context(), &mixed.Size{Note: new("only in version 2")})
	expectFailure(t, err, mixed.CallUnsupported, mixed.CallNotApplied)
	expectMisuse(t, err, "the client has the versions 1 to 2, and the server version 1")
}
