package members

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"
)

const (
	// A server takes this many items in one request.
	batchItemsMax = 256
	// By default nginx refuses a body of more than 1 MB. This leaves room for what surrounds the items.
	batchBytesMax = 990_000
)

// Command is one of the commands of SendAll.
type Command struct {
	// Frame is what the generated AppendCommandMessage returns.
	Frame []byte
	// Key is a key of your own, which another process can repeat. It may be empty.
	Key string
}

// Result has the frame of an answer, or an error.
type Result struct {
	Frame []byte
	Err   error
}

// SendAll carries commands in few requests, and returns a result for each. Each is applied once. They are not a
// transaction. They keep their order, except that one which must be retried comes after others. Once the time for
// retries has run out for one request, the later commands are not sent.
func (m *Members) SendAll(ctx context.Context, commands []Command) []Result {
	items := make([]any, len(commands))
	for at, command := range commands {
		items[at] = map[string]any{"frame": frame(command.Frame), "idempotencyKey": cmp.Or(command.Key, keyPrefix+rand.Text())}
	}
	return m.postAll(ctx, list{path: "/commands/batch", name: "commands", limit: patience, hasKeys: true}, items)
}

// list says where and how items are sent.
type list struct {
	path, name string
	// others are the other fields of the body.
	others           map[string]any
	limit            time.Duration
	hasKeys, isBegin bool
}

// frame is written in JSON as hexadecimal digits.
type frame []byte

func (f frame) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, f), nil }

func (f *frame) UnmarshalText(text []byte) (err error) {
	*f, err = hex.AppendDecode(nil, text)
	return err
}

type outcome struct {
	Status            int
	Frame             frame
	Problem           *Error
	RetryAfterSeconds int
}

// postAll divides items into requests, and returns the result of each item.
func (m *Members) postAll(ctx context.Context, to list, items []any) []Result {
	var results []Result
	for _, batch := range batchesOf(items) {
		ended, cause := m.postBatch(ctx, to, batch)
		results = append(results, ended...)
		if cause != nil {
			detail := "not sent, because an earlier request has failed: " + cause.Detail
			unsent := &Error{Detail: detail, Code: cause.Code, Outcome: "not-applied", RetryAfter: cause.RetryAfter}
			return append(results, slices.Repeat([]Result{{Err: unsent}}, len(items)-len(results))...)
		}
	}
	return results
}

// batchesOf divides items so that each list fits into a request.
func batchesOf(items []any) (batches [][]json.RawMessage) {
	size := 0
	for at, item := range items {
		text, _ := json.Marshal(item)
		length := len(text) + len(",")
		if at == 0 || len(batches[len(batches)-1]) == batchItemsMax || size+length > batchBytesMax {
			batches, size = append(batches, nil), 0
		}
		batches[len(batches)-1], size = append(batches[len(batches)-1], text), size+length
	}
	return batches
}

// postBatch sends items in one request, and repeats those that may yet succeed. If its time runs out, it also returns the cause.
func (m *Members) postBatch(ctx context.Context, to list, items []json.RawMessage) ([]Result, *Error) {
	ctx, tries, stop := startTries(ctx, to.limit, to.hasKeys)
	defer stop()
	tries.isBegin = to.isBegin
	results, pending := make([]Result, len(items)), make([]int, len(items))
	for at := range pending {
		pending[at] = at
	}
	for len(pending) > 0 {
		member := m.next.Load()
		outcomes, err := m.outcomesOf(ctx, tries, to, items, pending)
		var again []int
		var problems []*Error
		for index, at := range pending {
			if err != nil {
				results[at] = Result{Err: err}
			} else if outcome := outcomes[index]; outcome.Problem == nil {
				results[at] = Result{Frame: outcome.Frame}
			} else {
				outcome.Problem.RetryAfter = time.Duration(outcome.RetryAfterSeconds) * time.Second
				outcome.Problem.status = outcome.Status
				tries.settle(outcome.Problem)
				results[at] = Result{Err: outcome.Problem}
				if slices.Contains(passing, outcome.Status) {
					again, problems = append(again, at), append(problems, outcome.Problem)
				}
			}
		}
		if slices.ContainsFunc(problems, func(problem *Error) bool { return problem.Code != "ERR_OVERLOADED" }) {
			m.next.CompareAndSwap(member, member+1)
		}
		if len(again) > 0 && !tries.waitAfter(ctx, problems...) {
			break
		}
		pending = again
	}
	return results, tries.gaveUpAfter
}

func (m *Members) outcomesOf(ctx context.Context, tries *tries, to list, items []json.RawMessage, chosen []int) ([]outcome, error) {
	sent := make([]json.RawMessage, len(chosen))
	for index, at := range chosen {
		sent[index] = items[at]
	}
	fields := map[string]any{to.name: sent}
	maps.Copy(fields, to.others)
	body, _ := json.Marshal(fields)
	_, body, err := m.repeat(ctx, tries, to.path, http.Header{"Content-Type": {jsonType}}, body)
	if err != nil {
		return nil, err
	}
	var answer struct{ Outcomes []outcome }
	if json.Unmarshal(body, &answer) != nil || len(answer.Outcomes) != len(chosen) {
		return nil, &Error{Detail: fmt.Sprintf("the answer does not have %d outcomes", len(chosen)), Outcome: "unknown"}
	}
	return answer.Outcomes, nil
}
