// Command worker fetches ordered items until Ctrl+C or SIGTERM: npm run worker:go
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"example.com/hawser-client/generated/stock"
	"example.com/hawser-client/members"
)

const jobsAtOnce = 8

// supplier has a method for each job type. A job can come more than once, but only one result counts.
type supplier struct{}

func (supplier) Fetch(ctx context.Context, job *stock.Fetch) (*stock.Fetched, error) {
	// Give the key to the supplier as an idempotency key, so that a second attempt orders nothing twice.
	key := members.AttemptOf(ctx).WorkKey
	fmt.Printf("fetched %d %s with the key %s\n", job.Count, job.Item, key)
	return &stock.Fetched{Count: job.Count}, nil
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// The first signal lets running jobs finish, and after stop a second one ends the process.
	// The pause is there because one Ctrl+C can arrive twice: from the terminal, and passed on by npm.
	context.AfterFunc(ctx, func() { time.AfterFunc(500*time.Millisecond, stop) })
	service := members.FromEnvironment()
	do := func(ctx context.Context, frame []byte) ([]byte, error) { return stock.DoWork(ctx, supplier{}, frame) }
	for ctx.Err() == nil {
		if err := service.Work(ctx, "Fetch", stock.WorkVersions(), jobsAtOnce, do); err != nil {
			log.Print(err)
			time.Sleep(time.Second)
		}
	}
}
