// Package members calls a service over HTTP, at whichever of its members answers.
package members

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	random "math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	bytesType = "application/octet-stream"
	jsonType  = "application/json"
	// A member answers within 10 s, if only to say that it has no leader.
	attemptTimeout = 15 * time.Second
	patience       = time.Minute
	// Nobody else can repeat a key that is made here, so the service may forget it after twice the patience.
	keyPrefix = "hawser-ttl-120s:"
)

// The default client keeps only two connections, so many goroutines would open one for each call.
var client = &http.Client{Transport: &http.Transport{
	Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: 1024, IdleConnTimeout: time.Minute,
	ExpectContinueTimeout: time.Second,
}}

// wallClock also advances while this machine is suspended, unlike the clock of timeouts.
var wallClock = func() time.Time { return time.Now().Round(0) }

var errKeyExpired = errors.New("the command is not repeated, because its key may have expired")

// With these statuses a later attempt, or another member, may succeed.
var passing = []int{421, 429, 502, 503, 504}

// Error says why a request has no answer.
type Error struct {
	Detail string `json:"detail"`
	// Code is ERR_UNAUTHORIZED for a wrong token, ERR_FORBIDDEN for a call that a rule forbids, and ERR_OVERLOADED if the
	// caller's quota is used up.
	Code string `json:"code"`
	// Outcome is "not-applied", "unknown" or "applied".
	Outcome string `json:"outcome"`
	// RetryAfter is the pause that the server has asked for.
	RetryAfter time.Duration `json:"-"`

	status               int
	isFinal, isUntrusted bool
}

func (e *Error) Error() string { return fmt.Sprintf("%s (%s)", e.Detail, e.Outcome) }

// Members has the HTTP addresses of a service. Goroutines may share it.
type Members struct {
	URLs  []string
	Token string
	// Insecure allows the token with an http:// URL of another machine.
	Insecure bool
	next     atomic.Uint32
}

// FromEnvironment reads the variables URLS, TOKEN and INSECURE.
func FromEnvironment() *Members {
	urls := strings.Split(cmp.Or(os.Getenv("URLS"), "http://127.0.0.1:8080"), ",")
	m := &Members{URLs: urls, Token: strings.TrimSpace(os.Getenv("TOKEN")), Insecure: os.Getenv("INSECURE") == "1"}
	m.next.Store(random.Uint32N(uint32(len(urls))))
	return m
}

func leavesMachineInClearText(request *http.Request) bool {
	host := request.URL.Hostname()
	return request.URL.Scheme == "http" && host != "localhost" && !net.ParseIP(host).IsLoopback()
}

type keyName struct{}

// WithKey gives the command of this context a key of your own, which another process can repeat.
func WithKey(ctx context.Context, key string) context.Context {
	return context.WithValue(ctx, keyName{}, key)
}

// Request has the fields of the generated ServiceRequest. This package imports nothing generated, so it serves any protocol.
type Request struct {
	Kind, Name string
	Frame      []byte
}

// Send carries a call of the generated ServiceClient. All attempts at a command have one key, so it is applied once.
func (m *Members) Send(ctx context.Context, request Request) ([]byte, error) {
	path, header := "/queries/"+request.Name, http.Header{"Content-Type": {bytesType}}
	if request.Kind == "command" {
		key, _ := ctx.Value(keyName{}).(string)
		path = "/commands/" + request.Name
		header.Set("Idempotency-Key", strconv.Quote(cmp.Or(key, keyPrefix+rand.Text())))
	}
	ctx, tries, stop := startTries(ctx, patience, request.Kind == "command")
	defer stop()
	_, frame, err := m.repeat(ctx, tries, path, header, request.Frame)
	return frame, err
}

// tries remembers what the attempts at one request have shown.
type tries struct {
	hasKeys, isBegin, isUnknown bool
	repeatBy                    time.Time
	pause                       time.Duration
	// gaveUpAfter is the error after which there was no time for another attempt.
	gaveUpAfter *Error
}

// limitAttempt returns the context of one attempt.
func (t *tries) limitAttempt(ctx context.Context) (context.Context, context.CancelFunc) {
	if !t.isBegin {
		return context.WithTimeout(ctx, attemptTimeout)
	}
	// A member answers begin from memory while the jobs' time runs, so a late answer is taken as lost.
	timeout := time.Second
	if t.isUnknown {
		timeout *= 2
	}
	// The member may agree although the worker stops meanwhile, and the attempts then count.
	return context.WithTimeout(context.WithoutCancel(ctx), timeout)
}

// startTries also returns a context that ends with the time for all attempts.
func startTries(ctx context.Context, limit time.Duration, hasKeys bool) (context.Context, *tries, context.CancelFunc) {
	ctx, stop := context.WithTimeout(ctx, limit)
	return ctx, &tries{hasKeys: hasKeys, repeatBy: wallClock().Add(limit), pause: 50 * time.Millisecond}, stop
}

// settle gives the error of one attempt the outcome of all attempts so far.
func (t *tries) settle(problem *Error) {
	if t.isUnknown && problem.Outcome != "applied" {
		problem.Outcome = "unknown"
	}
}

// waitAfter pauses before the next attempt. It returns false if there is no time for one.
func (t *tries) waitAfter(ctx context.Context, problems ...*Error) bool {
	pause := random.N(t.pause)
	t.pause = min(2*t.pause, 2*time.Second)
	for _, problem := range problems {
		t.isUnknown = t.isUnknown || problem.Outcome == "unknown"
		if deadline, _ := ctx.Deadline(); problem.RetryAfter > time.Until(deadline) {
			t.gaveUpAfter = problem
			return false
		}
		pause = max(pause, problem.RetryAfter)
	}
	select {
	case <-time.After(pause):
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		t.gaveUpAfter = problems[0]
	}
	return t.gaveUpAfter == nil
}

// post sends a request without a body.
func (m *Members) post(ctx context.Context, path string, header http.Header) (*http.Response, []byte, error) {
	ctx, tries, stop := startTries(ctx, patience, false)
	defer stop()
	return m.repeat(ctx, tries, path, header, nil)
}

// repeat sends a request until it has its answer. A refusal is an answer, whatever its status.
func (m *Members) repeat(ctx context.Context, tries *tries, path string, header http.Header, body []byte) (*http.Response, []byte, error) {
	untrusted := map[uint32]bool{}
	for {
		at := m.next.Load()
		url := strings.TrimRight(strings.TrimSpace(m.URLs[at%uint32(len(m.URLs))]), "/") + path
		var content sizedReader = bytes.NewReader(body)
		if tries.isUnknown && tries.hasKeys {
			content = repetition{content, tries.repeatBy}
		}
		attempt, cancel := tries.limitAttempt(ctx)
		response, answer, problem := m.once(attempt, url, header, content)
		cancel()
		if problem == nil {
			return response, answer, nil
		}
		tries.settle(problem)
		if problem.isUntrusted {
			untrusted[at%uint32(len(m.URLs))] = true
			problem.isFinal = len(untrusted) == len(m.URLs)
		}
		if problem.isFinal {
			return nil, nil, problem
		}
		m.next.CompareAndSwap(at, at+1)
		if !tries.waitAfter(ctx, problem) {
			return nil, nil, problem
		}
	}
}

type sizedReader interface {
	io.Reader
	Size() int64
}

// repetition is the body of a command that may have been applied. It checks the time when the connection is ready.
type repetition struct {
	sizedReader
	sendBy time.Time
}

func (r repetition) Read(target []byte) (int, error) {
	if wallClock().After(r.sendBy) {
		return 0, errKeyExpired
	}
	return r.sizedReader.Read(target)
}

func (m *Members) once(ctx context.Context, url string, header http.Header, content sizedReader) (*http.Response, []byte, *Error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, content)
	if err != nil || !strings.HasPrefix(request.URL.Scheme, "http") {
		return nil, nil, &Error{Detail: url + " is no URL like http://127.0.0.1:8080", Outcome: "not-applied", isFinal: true}
	}
	request.Header, request.ContentLength = header.Clone(), content.Size()
	// Without this, net/http repeats a request with a key by itself, and hides that its outcome is unknown.
	request.GetBody = nil
	// A proxy may refuse a long body and hang up. If the body were under way, net/http could miss that answer.
	if request.ContentLength > batchBytesMax {
		request.Header.Set("Expect", "100-continue")
	}
	if m.Token != "" {
		if !m.Insecure && leavesMachineInClearText(request) {
			detail := "the token would travel to " + request.URL.Host + " in clear text: use https://, or set INSECURE=1"
			return nil, nil, &Error{Detail: detail, Outcome: "not-applied", isFinal: true}
		}
		request.Header.Set("Authorization", "Bearer "+m.Token)
	}
	response, err := client.Do(request)
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
		return nil, nil, &Error{Detail: err.Error(), Outcome: "not-applied"}
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return nil, nil, &Error{Detail: err.Error(), Outcome: "not-applied", isUntrusted: true}
	}
	var body []byte
	if err == nil {
		defer response.Body.Close()
		body, err = io.ReadAll(response.Body)
	}
	if err != nil {
		return nil, nil, &Error{Detail: err.Error(), Outcome: "unknown", isFinal: errors.Is(err, errKeyExpired)}
	}
	status, contentType := response.StatusCode, response.Header.Get("Content-Type")
	if status == http.StatusNoContent || contentType == bytesType || (status == http.StatusOK && contentType == jsonType) {
		return response, body, nil
	}
	// The error of a proxy is not JSON, and only 413 tells the outcome.
	problem := &Error{Detail: "the answer has the status " + response.Status, Outcome: "unknown", status: status}
	if status == http.StatusRequestEntityTooLarge {
		problem.Outcome = "not-applied"
	}
	_ = json.Unmarshal(body, problem)
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
	problem.RetryAfter, problem.isFinal = time.Duration(seconds)*time.Second, !slices.Contains(passing, status)
	return nil, nil, problem
}
