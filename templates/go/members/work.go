package members

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"runtime/debug"
	"strconv"
	"time"
)

const (
	pollMs = 10_000
	// A reservation lasts for 5 s at most. One more second is for an agreement whose answer is lost.
	beginPatience = 6 * time.Second
	// A service keeps no more of the text that says why a job has failed.
	problemLengthMax = 1000
)

// Attempt is one attempt at a job.
type Attempt struct {
	WorkID uint64
	// Number counts from 1, over all workers.
	Number uint64
	// WorkKey is the idempotency key for other services: the same in all attempts, and different in every store.
	// It is empty only if the server is of a release whose stores have no identity.
	WorkKey string

	kind, receipt string
}

func (a Attempt) path() string { return fmt.Sprintf("/work/%s/%d/%d", a.kind, a.WorkID, a.Number) }

type attemptName struct{}

// AttemptOf returns the attempt for which Work has called a worker's method with this context.
func AttemptOf(ctx context.Context) Attempt {
	attempt, _ := ctx.Value(attemptName{}).(Attempt)
	return attempt
}

// Work does up to count jobs at once, each in a goroutine, and takes more as slots become free. It returns when it has
// no job left, so call it in a loop. The error says why it could not ask for one. Once ctx ends it takes no more jobs,
// but finishes and reports those that it has. Their contexts do not end. versions is the generated WorkVersions(), and
// do calls the generated DoWork.
func (m *Members) Work(ctx context.Context, kind string, versions []int, count int, do func(context.Context, []byte) ([]byte, error)) error {
	lasting := context.WithoutCancel(ctx)
	ended, reported := make(chan report, count), make(chan struct{}, count)
	turn := make(chan struct{}, 1)
	run := func(job reservedJob) {
		ended <- doJob(lasting, Attempt{WorkID: job.WorkID, Number: job.Attempt, WorkKey: job.WorkKey, kind: kind, receipt: job.Receipt}, job.Frame, do)
		// The jobs that end while a report is in flight share the next request. They wait only briefly, because its answer
		// may be lost, and their own time runs.
		select {
		case turn <- struct{}{}:
			defer func() { <-turn }()
		case <-time.After(time.Second):
		}
		reports := drain(ended)
		m.report(lasting, kind, reports...)
		for range reports {
			reported <- struct{}{}
		}
	}
	for running := 0; ; {
		jobs, err := m.begin(ctx, kind, versions, count-running)
		if err != nil && ctx.Err() == nil {
			if running == 0 {
				return err
			}
			log.Print(err)
			time.Sleep(time.Second)
		}
		for _, job := range jobs {
			running++
			go run(job)
		}
		for running > 0 && (running == count || len(reported) > 0 || ctx.Err() != nil) {
			<-reported
			running--
		}
		if running == 0 {
			return nil
		}
	}
}

// drain takes the reports that are there now.
func drain(ended <-chan report) (reports []any) {
	for {
		select {
		case one := <-ended:
			reports = append(reports, one)
		default:
			return reports
		}
	}
}

// report has either a Frame or a Problem.
type report struct {
	WorkID  uint64  `json:"workId"`
	Attempt uint64  `json:"attempt"`
	Frame   *frame  `json:"frame,omitempty"`
	Problem *string `json:"problem,omitempty"`
	// IsResultInvalid says that the job has run, so that the service need not repeat it.
	IsResultInvalid bool `json:"isResultInvalid,omitempty"`
	// Receipt lets a restored service tell this attempt from a new one with the same number.
	Receipt string `json:"receipt,omitempty"`
}

// failed prints why a job has failed, and returns the report that says so.
func (r report) failed(kind, problem string, isResultInvalid bool) report {
	problem = fmt.Sprintf("%.*s", problemLengthMax, problem)
	log.Printf("%s %d has failed: %s", kind, r.WorkID, problem)
	return report{WorkID: r.WorkID, Attempt: r.Attempt, Problem: &problem, IsResultInvalid: isResultInvalid, Receipt: r.Receipt}
}

// doJob returns the report on a job. A panic fails only this job.
func doJob(ctx context.Context, attempt Attempt, job []byte, do func(context.Context, []byte) ([]byte, error)) (ended report) {
	ended = report{WorkID: attempt.WorkID, Attempt: attempt.Number, Receipt: attempt.receipt}
	defer func() {
		if cause := recover(); cause != nil {
			ended = ended.failed(attempt.kind, fmt.Sprintf("panic: %v\n%s", cause, debug.Stack()), false)
		}
	}()
	result, err := do(context.WithValue(ctx, attemptName{}, attempt), job)
	if err != nil {
		var invalid interface{ IsResultInvalid() bool }
		return ended.failed(attempt.kind, err.Error(), errors.As(err, &invalid) && invalid.IsResultInvalid())
	}
	ended.Frame = (*frame)(&result)
	return ended
}

func (m *Members) report(ctx context.Context, kind string, reports ...any) {
	to := list{path: "/work/" + kind + "/report", name: "reports", limit: patience}
	for at, result := range m.postAll(ctx, to, reports) {
		problem, ok := errors.AsType[*Error](result.Err)
		// With this code an earlier report has counted, or the job has gone to another worker.
		if !ok || problem.Code == "ERR_ATTEMPT_OVER" {
			continue
		}
		sent := reports[at].(report)
		isRefused := problem.status == http.StatusBadRequest || problem.status == http.StatusRequestEntityTooLarge
		switch {
		case isRefused && len(reports) > 1:
			// The cause may be another report of the same request.
			m.report(ctx, kind, sent)
		case isRefused && sent.Frame != nil:
			m.report(ctx, kind, sent.failed(kind, "the result is refused: "+problem.Detail, true))
		default:
			log.Printf("the report on %s %d has failed: %v", kind, sent.WorkID, problem)
		}
	}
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
	WorkID, Attempt  uint64
	WorkKey, Receipt string
	Frame            frame
}

// begin reserves jobs, and returns those that may start. The others go to other workers, and lose no attempt.
func (m *Members) begin(ctx context.Context, kind string, versions []int, count int) ([]reservedJob, error) {
	header := http.Header{}
	for _, version := range versions {
		header.Add("Work-Versions", strconv.Itoa(version))
	}
	path := fmt.Sprintf("/work/%s/reserve?count=%d&waitMs=%d&frames=true", kind, min(count, batchItemsMax), pollMs)
	response, body, err := m.post(ctx, path, header)
	if err != nil || response.StatusCode == http.StatusNoContent || ctx.Err() != nil {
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
	to := list{path: "/work/" + kind + "/begin", name: "workIds", others: others, limit: beginPatience, isBegin: true}
	var begun []reservedJob
	for at, result := range m.postAll(ctx, to, workIDs) {
		if result.Err == nil {
			begun = append(begun, taken.Jobs[at])
		} else {
			log.Printf("%s %d was not started: %v", kind, taken.Jobs[at].WorkID, result.Err)
		}
	}
	return begun, nil
}
