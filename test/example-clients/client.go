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
	number, err := strconv.Atoi(os.Args[3])
	check(err)
	config := Config{Members: []Member{{"a", "tcp://" + address}}, Capabilities: map[string]string{task: "1"}}
	config.AnswerTimeout, config.CallTimeout = time.Hour, time.Hour
	if task == "wait" {
		config.CallTimeout, number = time.Duration(number)*time.Millisecond, 1
	}
	if task == "idle" {
		config.AnswerTimeout = time.Duration(number) * time.Millisecond
	}
	session, err := Open(config)
	check(err)
	defer session.Close()
	fmt.Println("ready")
	submit := func(command string) error {
		_, err := session.Submit([]byte(command))
		return err
	}
	if task == "count" || task == "wait" {
		var group sync.WaitGroup
		for range number {
			group.Go(func() { check(submit("count")) })
		}
		group.Wait()
	} else {
		check(session.Serve(func(payload []byte) error { return submit("done " + string(payload)) }))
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
