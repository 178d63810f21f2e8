package runtime

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"
)

// CallClientOptions has the options of a client. A field that is zero has its default.
type CallClientOptions[Client, Message any] struct {
	// Version is that of all requests. Default: the newest that the server has if the schema has calls.versions, or else
	// the newest.
	Version CallVersion

	// Timeout limits each call, including its wait to be sent, and then each further message. For a call with one request
	// and one answer, a deadline of its context replaces it. Default: 30 s.
	Timeout time.Duration

	// CloseTimeout is how long Close waits for evidence that the messages of Send were handled. Default: 30 s.
	CloseTimeout time.Duration

	// InFlightMax limits the calls that are sent and not answered. Further calls wait. Default: 256.
	InFlightMax int

	// WaitingMax limits the calls that wait to be sent. Further calls fail with [CallOverloaded]. Default: 10,000.
	WaitingMax int

	// MaxSize is the size of the largest frame that a stream accepts. Default: that of the schema.
	MaxSize int

	// Reconnect makes the client connect in the background, and again after 0.1 to 30 s when its connection ends. Sent
	// calls then fail, and the others wait.
	Reconnect bool

	// TLS turns TLS on. The host of the address must be in the server's certificate, unless ServerName has another one.
	TLS *tls.Config

	// Dial opens each connection in place of TCP, for example to a Unix socket. It gets the address as it was given.
	Dial func(ctx context.Context, address string) (net.Conn, error)

	// Delimiter makes a DEALER put an empty part before each request and expect one before each answer, as REP needs.
	Delimiter bool

	// OnConnect runs for each new connection, for example to log in. Only the calls of its client argument leave before
	// it returns, and they fail once that connection has ended. An error ends the connection.
	OnConnect func(ctx context.Context, client Client) error

	// OnMessage gets the messages that answer no call, one at a time. Later answers wait until it returns, so it may
	// Send, but a call needs another goroutine and another context. Default: the messages are reported to OnError.
	OnMessage func(ctx context.Context, message Message)

	// Unpack is for a protocol with batches: it returns the messages that an arrived one stands for, which is the message
	// itself if it is no batch. They take effect in their order, as if they had arrived one by one.
	Unpack func(message Message) []Message

	// OnError gets the problems of the connection, from any goroutine. Default: a warning of [log/slog].
	OnError func(problem *CallPeerError)
}

// CallServerOptions has the options of a server. A field that is zero has its default.
type CallServerOptions struct {
	// InFlightMax limits the running handlers of one connection. Default: 256.
	InFlightMax int

	// HandlerTimeout limits the time of a handler for each message. Then its context is done, its call fails, and its
	// place is free. Default: 60 s.
	HandlerTimeout time.Duration

	// CloseTimeout is how long Close lets calls go on. Default: 10 s.
	CloseTimeout time.Duration

	// QueueBytesMax limits one peer's waiting requests, and the messages that wait in its Send. Default: 16 MiB.
	QueueBytesMax int

	// MaxSize is the size of the largest frame that a stream accepts. Default: that of the schema.
	MaxSize int

	// TLS turns TLS on.
	TLS *tls.Config

	// OnConnect gets a handler's context for each new connection, for example to greet. Requests wait until it returns,
	// and get no handler if it fails or ends the connection.
	OnConnect func(ctx context.Context) error

	// OnError gets the problems of all connections, from any goroutine. Default: a warning of [log/slog].
	OnError func(problem *CallPeerError)
}

// CallWithTimeout returns a context whose calls have this time limit in place of the client's Timeout. Unlike a deadline
// it starts anew with each message of a stream, and it also holds for a quiet flow.
func CallWithTimeout(ctx context.Context, timeout time.Duration) context.Context {
	return context.WithValue(ctx, callTimeoutKey{}, timeout)
}

type callTimeoutKey struct{}

// callClientSettings has the options of a client without their type parameters.
type callClientSettings = CallClientOptions[callHandle, any]

// callClientSettingsOf checks the options, and fills in the defaults. wrap makes the generated client.
func callClientSettingsOf[Client, Message any](
	given []CallClientOptions[Client, Message], wrap func(callHandle) Client, isDealer bool,
) (callClientSettings, error) {
	o, err := callOnly(given)
	settings := callClientSettings{
		Version:      o.Version,
		Timeout:      callOption(&err, "Timeout", o.Timeout, 30*time.Second),
		CloseTimeout: callOption(&err, "CloseTimeout", o.CloseTimeout, 30*time.Second),
		InFlightMax:  callOption(&err, "InFlightMax", o.InFlightMax, 256),
		WaitingMax:   callOption(&err, "WaitingMax", o.WaitingMax, 10_000),
		MaxSize:      callOption(&err, "MaxSize", o.MaxSize, 0),
		Reconnect:    o.Reconnect,
		TLS:          o.TLS,
		Dial:         o.Dial,
		Delimiter:    o.Delimiter,
		OnError:      o.OnError,
	}
	if o.OnConnect != nil {
		settings.OnConnect = func(ctx context.Context, handle callHandle) error { return o.OnConnect(ctx, wrap(handle)) }
	}
	if o.OnMessage != nil {
		settings.OnMessage = func(ctx context.Context, message any) { o.OnMessage(ctx, message.(Message)) }
	}
	if o.Unpack != nil {
		settings.Unpack = func(message any) (items []any) {
			for _, item := range o.Unpack(message.(Message)) {
				items = append(items, item)
			}
			return items
		}
	}
	if isDealer && (o.Reconnect || o.OnConnect != nil || o.CloseTimeout != 0 || o.Dial != nil) {
		err = errors.New("the options Reconnect, OnConnect, CloseTimeout and Dial are not for a DEALER, because libzmq hides its connections")
	} else if isDealer && (o.TLS != nil || o.MaxSize != 0) {
		err = callErrSocketOptions
	} else if !isDealer && o.Delimiter {
		err = errors.New("the option Delimiter is only for a DEALER")
	}
	return settings, err
}

func callServerSettingsOf(given []CallServerOptions) (CallServerOptions, error) {
	o, err := callOnly(given)
	o.InFlightMax = callOption(&err, "InFlightMax", o.InFlightMax, 256)
	o.HandlerTimeout = callOption(&err, "HandlerTimeout", o.HandlerTimeout, time.Minute)
	o.CloseTimeout = callOption(&err, "CloseTimeout", o.CloseTimeout, 10*time.Second)
	o.QueueBytesMax = callOption(&err, "QueueBytesMax", o.QueueBytesMax, callQueueBytesMax)
	o.MaxSize = callOption(&err, "MaxSize", o.MaxSize, 0)
	return o, err
}

var callErrSocketOptions = errors.New("the options TLS and MaxSize are not for ZeroMQ: set CURVE and SetMaxmsgsize on the socket")

// callOnly takes the options from a variadic parameter, which lets a program leave them out.
func callOnly[Options any](given []Options) (options Options, err error) {
	if len(given) > 1 {
		return options, fmt.Errorf("%d structs of options were given: put all options into one", len(given))
	}
	if len(given) == 1 {
		options = given[0]
	}
	return options, nil
}

func callOption[Number int | time.Duration](err *error, name string, given, usual Number) Number {
	if given < 0 {
		*err = fmt.Errorf("the option %s is %v: it must be positive, or 0 for its default", name, given)
	}
	return cmp.Or(given, usual)
}
