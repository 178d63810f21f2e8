// Package harness has what the programs of both stacks share: their commands, the measuring, and the checks of answers.
package harness

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Client makes calls as a user of a toolkit would.
type Client interface {
	// Echoes returns a function that sends count accounts, and checks the answer. Only the first account changes, so that
	// making the request costs next to nothing.
	Echoes(count uint32) func(number uint32)
	// List asks for count accounts, and checks each.
	List(first, count uint32)
}

// Holder is the name in every account.
const Holder = "The holder of an account"

// Balance returns that of the account with a number.
func Balance(number uint32) int32 { return 1_000_000 - int32(number) }

// Check ends the program unless these are the fields of the account with the expected number.
func Check(expected, number uint32, name string, balance int32, isOpen bool) {
	if number != expected || name != Holder || balance != Balance(expected) || !isOpen {
		log.Fatalf("an answer has the account {%d %q %d %v} instead of number %d", number, name, balance, isOpen, expected)
	}
}

// CheckCount ends the program unless a call has got all its accounts.
func CheckCount(expected, got uint32) {
	if got != expected {
		log.Fatalf("a call got %d accounts instead of %d", got, expected)
	}
}

// Must ends the program at an error.
func Must[Value any](value Value, err error) Value {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// Main follows the arguments "server" or "client PORT", until the end of the input. serve must not block.
func Main(serve func(net.Listener), connect func(hostAndPort string) Client) {
	input := bufio.NewScanner(os.Stdin)
	if os.Args[1] == "server" {
		listener := Must(net.Listen("tcp", "127.0.0.1:0"))
		serve(listener)
		fmt.Println(listener.Addr().(*net.TCPAddr).Port)
		for input.Scan() {
			fmt.Println(processorTime().Microseconds())
		}
		return
	}
	client := connect("127.0.0.1:" + os.Args[2])
	fmt.Println("ready")
	for input.Scan() {
		var inFlight, accounts, answers uint32
		var durationMs float64
		Must(fmt.Sscan(input.Text(), &inFlight, &accounts, &answers, &durationMs))
		measure(client, inFlight, accounts, answers, time.Duration(durationMs*float64(time.Millisecond)))
	}
}

func measure(client Client, inFlight, accounts, answers uint32, duration time.Duration) {
	var calls atomic.Uint32
	var isOver atomic.Bool
	var callers sync.WaitGroup
	startedAt, usedBefore := time.Now(), processorTime()
	time.AfterFunc(duration, func() { isOver.Store(true) })
	for range inFlight {
		call := func(number uint32) { client.List(number, answers) }
		if answers == 1 {
			call = client.Echoes(accounts)
		}
		callers.Go(func() {
			for !isOver.Load() {
				call(calls.Add(1))
			}
		})
	}
	callers.Wait()
	elapsedMs := float64(time.Since(startedAt)) / float64(time.Millisecond)
	fmt.Println(uint64(calls.Load())*uint64(answers), elapsedMs, (processorTime() - usedBefore).Microseconds())
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		log.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
