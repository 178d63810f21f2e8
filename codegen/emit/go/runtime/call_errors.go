package runtime

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
)

// CallCode is the kind of a [CallError] or a [CallPeerError].
type CallCode string

// The codes of [CallError].
const (
	// CallTimeout means that the call's time limit or the deadline of its context has passed.
	CallTimeout CallCode = "ERR_TIMEOUT"
	// CallAborted means that the call's context was cancelled.
	CallAborted CallCode = "ERR_ABORTED"
	// CallHandlerFailed means that the server has sent the schema's failure.
	CallHandlerFailed CallCode = "ERR_HANDLER_FAILED"
	// CallDisconnected means that there is no connection, or that it has ended.
	CallDisconnected CallCode = "ERR_DISCONNECTED"
	// CallClosed means that the program has closed the client.
	CallClosed CallCode = "ERR_CLOSED"
	// CallInvalidResult means that the flow's counter shows missing answers.
	CallInvalidResult CallCode = "ERR_INVALID_RESULT"
	// CallOverloaded means that WaitingMax calls wait, or that a DEALER has too many of the call's answers unread.
	CallOverloaded CallCode = "ERR_OVERLOADED"
	// CallUnsupported means that the connection's version or a DEALER cannot carry the call.
	CallUnsupported CallCode = "ERR_UNSUPPORTED"
)

// The codes of [CallPeerError].
const (
	// CallPeerFrame means that a frame is no message of the schema.
	CallPeerFrame CallCode = "ERR_PEER_FRAME"
	// CallPeerHandler means that a handler, OnConnect or OnMessage has failed.
	CallPeerHandler CallCode = "ERR_PEER_HANDLER"
	// CallPeerMessage means that a message answers no call, has no handler, or does not fit its call.
	CallPeerMessage CallCode = "ERR_PEER_MESSAGE"
	// CallPeerStalled means that abandoned calls block a client, or that a closing server has run out of time.
	CallPeerStalled CallCode = "ERR_PEER_STALLED"
	// CallPeerOverflow means that more than QueueBytesMax bytes wait for a peer, or from it.
	CallPeerOverflow CallCode = "ERR_PEER_OVERFLOW"
	// CallPeerLost means that the connection has failed, or that messages of Send may be lost.
	CallPeerLost CallCode = "ERR_PEER_LOST"
	// CallPeerDropped means that messages got no handler, or that an upload has a gap.
	CallPeerDropped CallCode = "ERR_PEER_DROPPED"
	// CallPeerRefused means that a TLS handshake has failed.
	CallPeerRefused CallCode = "ERR_PEER_REFUSED"
)

// CallOutcome says whether a failed call can have had an effect.
type CallOutcome string

// The outcomes of [CallError].
const (
	// CallNotApplied means that no handler can have run, so the call is safe to repeat.
	CallNotApplied CallOutcome = "not-applied"
	// CallUnknown means that a handler may have run.
	CallUnknown CallOutcome = "unknown"
)

// CallError reports a call without an answer. errors.AsType finds it. After a timeout errors.Is finds
// [context.DeadlineExceeded], and after a cancel [context.Canceled].
type CallError struct {
	Code    CallCode
	Outcome CallOutcome
	Problem string
	// Err is the cause, or nil.
	Err error
}

func (e *CallError) Error() string { return callErrorText(e.Problem, e.Err) }

// Unwrap returns the cause.
func (e *CallError) Unwrap() error { return e.Err }

// CallPeerError reports a problem of a connection.
type CallPeerError struct {
	Code    CallCode
	Problem string
	// Err is the cause, or nil.
	Err error
}

func (e *CallPeerError) Error() string { return callErrorText(e.Problem, e.Err) }

// Unwrap returns the cause.
func (e *CallPeerError) Unwrap() error { return e.Err }

func callErrorText(problem string, cause error) string {
	if cause == nil {
		return problem
	}
	return problem + ": " + cause.Error()
}

func callProblem(code CallCode, cause error, format string, arguments ...any) *CallPeerError {
	return &CallPeerError{Code: code, Problem: fmt.Sprintf(format, arguments...), Err: cause}
}

// callFailure is why calls fail. Each call adds its name and its outcome.
type callFailure struct {
	code   CallCode
	reason string
	cause  error
}

func (f callFailure) notSent(name string) *CallError {
	return &CallError{f.code, CallNotApplied, name + " was not sent: " + f.reason, f.cause}
}

func (f callFailure) refused(name string) *CallError {
	return &CallError{f.code, CallNotApplied, name + " was refused: " + f.reason, f.cause}
}

func (f callFailure) unanswered(name string) *CallError {
	return &CallError{f.code, CallUnknown, name + " has no answer: " + f.reason, f.cause}
}

// callFailureOf describes a context that is done.
func callFailureOf(ctx context.Context) callFailure {
	err := ctx.Err()
	failure := callFailure{CallAborted, "it was aborted", err}
	if errors.Is(err, context.DeadlineExceeded) {
		failure = callFailure{CallTimeout, "its time is over", err}
	}
	if cause := context.Cause(ctx); cause != err {
		failure.cause = fmt.Errorf("%w: %w", err, cause)
	}
	return failure
}

// callRecover turns a panic into an error. Defer it.
func callRecover(err *error) {
	if value := recover(); value != nil {
		*err = fmt.Errorf("panic: %v\n%s", value, debug.Stack())
	}
}

// callGuarded runs code of the program. It passes its error to done, also after a panic or runtime.Goexit.
func callGuarded(run func() error, done func(error)) {
	err := callErrExited
	defer func() { done(err) }()
	defer callRecover(&err)
	if err = run(); err != nil {
		// An error that holds a nil pointer panics when it is read. Later, that would end the process.
		_, _ = err.Error(), errors.Is(err, callErrExited)
	}
}

var callErrExited = errors.New("its goroutine has exited")
