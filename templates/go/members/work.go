package members

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"strconv"
	"time"
)

const (
	pollMs = 10_000
	// A reservation lasts for 5 s at most, but the answer of a member that has agreed in time may have been lost.
	beginPatience = attemptTimeout + 5*time.Second
)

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

// Work waits for up to count jobs, and does each in a goroutine. It returns when all have ended, or after a while without any.
// versions is the generated WorkVersions(), and do calls the generated DoWork.
func (m *Members) Work(ctx context.Context, kind string, versions []int, count int, do func(context.Context, []byte) ([]byte, error)) error {
	jobs, err := m.begin(ctx, kind, versions, count)
	ended := make(chan map[string]any, len(jobs))
	for _, job := range jobs {
		go func() {
			report := map[string]any{"workId": job.WorkID, "attempt": job.Attempt}
			attempt := Attempt{WorkID: job.WorkID, Number: job.Attempt, WorkKey: job.WorkKey, kind: kind}
			if result, err := do(context.WithValue(ctx, attemptName{}, attempt), job.Frame); err == nil {
				report["frame"] = frame(result)
			} else {
				log.Printf("%s has failed: %v", kind, err)
				report["problem"] = err.Error()
			}
			ended <- report
		}()
	}
	for left := len(jobs); left > 0; {
		// The report on a quick job must not wait for a slow one.
		reports := []any{<-ended}
		for len(ended) > 0 {
			reports = append(reports, <-ended)
		}
		left -= len(reports)
		// A job that is done is reported even if the worker stops meanwhile.
		to := list{path: "/work/" + kind + "/report", name: "reports", limit: patience}
		for _, result := range m.postAll(context.WithoutCancel(ctx), to, reports) {
			// With this code an earlier report has counted, or the job has gone to another worker.
			if problem := (*Error)(nil); !errors.As(result.Err, &problem) || problem.Code != "ERR_ATTEMPT_OVER" {
				err = errors.Join(err, result.Err)
			}
		}
	}
	return err
}

// Extend lets the attempt of this context last at least this long from now, and returns the time that it has left.
// If the attempt has ended, the error is an *Error with the code ERR_ATTEMPT_OVER.
func (m *Members) Extend(ctx context.Context, timeout time.Duration) (time.Duration, error) {
	path := fmt.Sprintf("%s/extend?timeoutMs=%d", AttemptOf(ctx).path(), timeout.Milliseconds())
	response, _, err := m.post(ctx, path, http.Header{})
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(response.Header.Get("Work-Timeout-Ms") + "ms")
}

type reservedJob struct {
	WorkID, Attempt uint64
	WorkKey         string
	Frame           frame
}

// begin reserves jobs, and returns those that may begin. The others go to other workers, and lose no attempt.
func (m *Members) begin(ctx context.Context, kind string, versions []int, count int) ([]reservedJob, error) {
	header := http.Header{}
	for _, version := range versions {
		header.Add("Work-Versions", strconv.Itoa(version))
	}
	response, body, err := m.post(ctx, fmt.Sprintf("/work/%s/reserve?count=%d&waitMs=%d&frames=true", kind, count, pollMs), header)
	if err != nil || response.StatusCode == http.StatusNoContent {
		return nil, err
	}
	var taken struct {
		Reservation string
		Jobs        []reservedJob
	}
	if err := json.Unmarshal(body, &taken); err != nil {
		return nil, fmt.Errorf("the reservation cannot be read: %w", err)
	}
	workIDs := make([]any, len(taken.Jobs))
	for at, job := range taken.Jobs {
		workIDs[at] = job.WorkID
	}
	others := map[string]any{"reservation": taken.Reservation}
	to := list{path: "/work/" + kind + "/begin", name: "workIds", others: others, limit: beginPatience}
	var begun []reservedJob
	// The member may agree although the worker stops meanwhile, and the attempts then count.
	for at, result := range m.postAll(context.WithoutCancel(ctx), to, workIDs) {
		if result.Err == nil {
			begun = append(begun, taken.Jobs[at])
		} else {
			log.Printf("%s %d is not begun: %v", kind, taken.Jobs[at].WorkID, result.Err)
		}
	}
	return begun, nil
}
