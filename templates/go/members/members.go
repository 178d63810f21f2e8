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
	"log"
	chance "math/rand/v2"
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
	// A member answers within 10 s, if only to say that it has no leader.
	attemptTimeout = 15 * time.Second
	pollMs         = 10_000
	patience       = time.Minute
	// Nobody else can repeat a key that is made here, so the service may forget it after twice the patience.
	keyPrefix = "hawser-ttl-120s:"
)

// The default client keeps only two connections, so many goroutines would open one for each call.
var client = &http.Client{Transport: &http.Transport{
	Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: 1024, IdleConnTimeout: time.Minute,
}}

// wallClock also advances while this machine is suspended, unlike the clock of timeouts.
var wallClock = func() time.Time { return time.Now().Round(0) }

var errKeyExpired = errors.New("the command is not repeated, because its key may have expired")

// With these statuses a later attempt, or another member, may succeed.
var passing = []int{429, 502, 503, 504}

// Error says why a request has no answer.
type Error struct {
	Detail string `json:"detail"`
	// Code is ERR_UNAUTHORIZED for a wrong token, ERR_FORBIDDEN for a call that a rule forbids, and ERR_OVERLOADED
	// if the caller's share of a limit is used up.
	Code string `json:"code"`
	// Outcome is "not-applied", "unknown" or "applied".
	Outcome string `json:"outcome"`
	// RetryAfter is the pause that the server has asked for.
	RetryAfter time.Duration `json:"-"`

	isFinal, isUntrusted bool
}

func (e *Error) Error() string { return fmt.Sprintf("%s (%s)", e.Detail, e.Outcome) }

// Members has the HTTP addresses of a service. Goroutines may share it.
type Members struct {
	URLs  []string
	Token string
	next  atomic.Uint32
}

// FromEnvironment reads the variables URLS and TOKEN.
func FromEnvironment() *Members {
	urls := strings.Split(cmp.Or(os.Getenv("URLS"), "http://127.0.0.1:8080"), ",")
	m := &Members{URLs: urls, Token: strings.TrimSpace(os.Getenv("TOKEN"))}
	m.next.Store(chance.Uint32N(uint32(len(urls))))
	return m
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
	_, frame, err := m.post(ctx, path, header, request.Frame)
	return frame, err
}

// Attempt is one attempt at a job.
type Attempt struct {
	WorkID uint64
	// Number counts from 1, over all workers.
	Number uint64
	// WorkKey is the idempotency key for other services: the same in all attempts, and different in every store.
	// It is empty only if the server is of a release whose stores have no identity.
	WorkKey string

	kind string
}

func (a Attempt) path() string { return fmt.Sprintf("/work/%s/%d/%d", a.kind, a.WorkID, a.Number) }

type attemptName struct{}

// AttemptOf returns the attempt for which Work has called a worker's method with this context.
func AttemptOf(ctx context.Context) Attempt {
	attempt, _ := ctx.Value(attemptName{}).(Attempt)
	return attempt
}

// Work waits for a job, and does it. It returns after one job, or after a while without any.
// versions is the generated WorkVersions(), and do calls the generated DoWork.
func (m *Members) Work(ctx context.Context, kind string, versions []int, do func(context.Context, []byte) ([]byte, error)) error {
	header := http.Header{"Content-Type": {bytesType}}
	for _, version := range versions {
		header.Add("Work-Versions", strconv.Itoa(version))
	}
	job, frame, err := m.post(ctx, fmt.Sprintf("/work/%s?waitMs=%d", kind, pollMs), header, nil)
	if err != nil || job.StatusCode == http.StatusNoContent {
		return err
	}
	attempt := Attempt{WorkKey: job.Header.Get("Work-Key"), kind: kind}
	if _, err := fmt.Sscan(job.Header.Get("Work-Id")+" "+job.Header.Get("Work-Attempt"), &attempt.WorkID, &attempt.Number); err != nil {
		return fmt.Errorf("the job lacks Work-Id or Work-Attempt: %w", err)
	}
	end := "done"
	if frame, err = do(context.WithValue(ctx, attemptName{}, attempt), frame); err != nil {
		log.Printf("%s has failed: %v", kind, err)
		end, header = "failed", http.Header{"Content-Type": {"application/json"}}
		frame, _ = json.Marshal(map[string]string{"problem": err.Error()})
	}
	// A job that is done is reported even if the worker stops meanwhile.
	_, _, err = m.post(context.WithoutCancel(ctx), attempt.path()+"/"+end, header, frame)
	if problem := (*Error)(nil); errors.As(err, &problem) && problem.Code == "ERR_ATTEMPT_OVER" {
		return nil // An earlier report has counted, or the job has gone to another worker.
	}
	return err
}

// Extend lets the attempt of this context last at least this long from now, and returns the time that it has left.
// If the attempt has ended, the error is an *Error with the code ERR_ATTEMPT_OVER.
func (m *Members) Extend(ctx context.Context, timeout time.Duration) (time.Duration, error) {
	path := fmt.Sprintf("%s/extend?timeoutMs=%d", AttemptOf(ctx).path(), timeout.Milliseconds())
	response, _, err := m.post(ctx, path, http.Header{"Content-Type": {bytesType}}, nil)
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(response.Header.Get("Work-Timeout-Ms") + "ms")
}

// post repeats a request until it has its answer. A refusal is an answer, whatever its status.
func (m *Members) post(ctx context.Context, path string, header http.Header, body []byte) (*http.Response, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	isUnknown, repeatBy, untrusted := false, wallClock().Add(patience), map[uint32]bool{}
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		at := m.next.Load()
		url := strings.TrimRight(strings.TrimSpace(m.URLs[at%uint32(len(m.URLs))]), "/") + path
		var content sizedReader = bytes.NewReader(body)
		if isUnknown && header.Get("Idempotency-Key") != "" {
			content = repetition{content, repeatBy}
		}
		response, answer, problem := m.once(ctx, url, header, content)
		if problem == nil {
			return response, answer, nil
		}
		if isUnknown = isUnknown || problem.Outcome == "unknown"; isUnknown && problem.Outcome != "applied" {
			problem.Outcome = "unknown"
		}
		if problem.isUntrusted {
			untrusted[at%uint32(len(m.URLs))] = true
			problem.isFinal = len(untrusted) == len(m.URLs)
		}
		if deadline, _ := ctx.Deadline(); problem.isFinal || problem.RetryAfter > time.Until(deadline) {
			return nil, nil, problem
		}
		m.next.CompareAndSwap(at, at+1)
		select {
		case <-time.After(max(problem.RetryAfter, chance.N(pause))):
		case <-ctx.Done():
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
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, content)
	if err != nil || !strings.HasPrefix(request.URL.Scheme, "http") {
		return nil, nil, &Error{Detail: url + " is no URL like http://127.0.0.1:8080", Outcome: "not-applied", isFinal: true}
	}
	request.Header, request.ContentLength = header.Clone(), content.Size()
	// Without this, net/http repeats a request with a key by itself, and hides that its outcome is unknown.
	request.GetBody = nil
	if m.Token != "" {
		request.Header.Set("Authorization", "Bearer "+m.Token)
	}
	response, err := client.Do(request)
	if dial := (*net.OpError)(nil); errors.As(err, &dial) && dial.Op == "dial" {
		return nil, nil, &Error{Detail: err.Error(), Outcome: "not-applied"}
	}
	if errors.As(err, new(*tls.CertificateVerificationError)) {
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
	if response.StatusCode == http.StatusNoContent || response.Header.Get("Content-Type") == bytesType {
		return response, body, nil
	}
	// The error of a proxy is no JSON, and says nothing about the outcome.
	problem := &Error{Detail: "the answer has the status " + response.Status, Outcome: "unknown"}
	_ = json.Unmarshal(body, problem)
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
	problem.RetryAfter, problem.isFinal = time.Duration(seconds)*time.Second, !slices.Contains(passing, response.StatusCode)
	return nil, nil, problem
}
