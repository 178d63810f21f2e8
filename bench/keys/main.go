// Sends up to RATE commands a second by the client of hawser init, until it is ended or a command fails.
package main

import (
	"context"
	"log"
	"os"
	"strconv"
	"time"

	"example.com/hawser-client/members"
)

const callers = 128

func main() {
	service := members.FromEnvironment()
	rate, _ := strconv.Atoi(os.Getenv("RATE"))
	raise := members.Request{Kind: "command", Name: "Raise", Frame: []byte{1, 1}}
	for range callers {
		go func() {
			for due := time.Now(); ; due = due.Add(callers * time.Second / time.Duration(rate)) {
				time.Sleep(time.Until(due))
				// A caller makes up for a short delay only, so that the rate stays below the one that was asked for.
				if time.Since(due) > time.Second {
					due = time.Now().Add(-time.Second)
				}
				if _, err := service.Send(context.Background(), raise); err != nil {
					log.Fatal(err)
				}
			}
		}()
	}
	select {}
}
