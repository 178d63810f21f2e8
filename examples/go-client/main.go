// Command hawser-client watches, sets and reads a key of the key-value store, before and after the server was killed:
//
//	go run . [HOST:PORT]
package main

import (
	"bufio"
	"fmt"
	"os"
	"time"

	"example.com/hawser-client/generated/kv"
)

func main() {
	address := "127.0.0.1:7000"
	if len(os.Args) > 1 {
		address = os.Args[1]
	}
	if err := run(address); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(address string) error {
	news := make(chan string, 16)
	session, err := Open(address, func(payload []byte) {
		if message, err := kv.DecodeNotificationMessage(payload); err == nil {
			notification := message.(*kv.Notification)
			news <- notification.Key + " is now " + notification.Value
		}
	})
	if err != nil {
		return err
	}
	defer session.Close()
	fmt.Printf("session %s, version %d\n", session.ID, session.Version())
	if err := submit(session, &kv.Watch{Key: "greeting"}); err != nil {
		return err
	}
	if err := greet(session, news, "hello"); err != nil {
		return err
	}
	fmt.Println("Kill the server and start it again. Then press Enter.")
	bufio.NewReader(os.Stdin).ReadString('\n')
	if err := greet(session, news, "bonjour"); err != nil {
		return err
	}
	fmt.Printf("still session %s\n", session.ID)
	return nil
}

// greet sets the key, waits for the server's request that says so, and reads the key.
func greet(session *Session, news <-chan string, greeting string) error {
	if err := submit(session, &kv.Set{Key: "greeting", Value: greeting}); err != nil {
		return err
	}
	select {
	case text := <-news:
		fmt.Printf("the server says: %s\n", text)
	case <-time.After(CallTimeout):
		return ErrTimeout
	}
	query, err := kv.AppendQueryMessage(nil, &kv.Get{Key: "greeting"})
	if err != nil {
		return err
	}
	result, err := session.Query(query)
	if err != nil {
		return err
	}
	found, err := kv.DecodeQueryResultMessage(result)
	if err != nil {
		return err
	}
	if present, ok := found.(*kv.Present); ok {
		fmt.Printf("greeting is %s\n", present.Value)
	}
	return nil
}

func submit(session *Session, command kv.CommandMessage) error {
	payload, err := kv.AppendCommandMessage(nil, command)
	if err != nil {
		return err
	}
	_, err = session.Submit(payload)
	return err
}
