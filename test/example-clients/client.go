// Takes the place of the example's main.go. cases.ts describes the arguments.
package main

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
	"time"
)

func main() {
	address, task := os.Args[1], os.Args[2]
	number, _ := strconv.Atoi(os.Args[3])
	CallTimeout, silenceMax = time.Hour, time.Hour
	if task == "wait" {
		CallTimeout = time.Duration(number) * time.Millisecond
	}
	if task == "idle" {
		silenceMax = time.Duration(number) * time.Millisecond
	}
	session, err := OpenWorker(address, map[string]string{task: "1"}, func(session *Session, payload []byte) {
		_, err := session.Submit(append([]byte("done "), payload...))
		check(err)
	})
	check(err)
	fmt.Println("ready")
	switch task {
	case "count":
		var group sync.WaitGroup
		for range number {
			group.Go(func() {
				_, err := session.Submit([]byte("count"))
				check(err)
			})
		}
		group.Wait()
	case "wait":
		_, err := session.Submit([]byte("count"))
		check(err)
	default:
		<-session.Done()
		check(session.Err())
	}
}

func check(err error) {
	if err != nil {
		fmt.Println(err)
		if errors.Is(err, ErrForbidden) {
			os.Exit(3)
		}
		os.Exit(1)
	}
}
