// Command hawser-client runs the lines "set KEY VALUE", "get KEY" and "watch KEY" of its standard input on the key-value
// store:
//
//	go run . a=tcp://HOST:PORT,b=tcp://HOST:PORT
package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"os"
	"regexp"
	"strings"

	"example.com/hawser-client/generated/kv"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 || !regexp.MustCompile(`^([^=,]+=tcp://[^,]+(,|$))+$`).MatchString(os.Args[1]) {
		log.Print("usage: hawser-client a=tcp://HOST:PORT,b=tcp://HOST:PORT")
		os.Exit(2)
	}
	config := Config{Log: log.Printf}
	for member := range strings.SplitSeq(strings.TrimSuffix(os.Args[1], ","), ",") {
		name, address, _ := strings.Cut(member, "=")
		config.Members = append(config.Members, Member{name, address})
	}
	if err := runAll(config); err != nil {
		log.Fatal(err)
	}
}

func runAll(config Config) error {
	session, err := Open(config)
	if err != nil {
		return err
	}
	defer session.Close()
	go printNotifications(session)
	input := bufio.NewScanner(os.Stdin)
	for input.Scan() {
		result, err := run(session, input.Text())
		if err != nil {
			return err
		}
		fmt.Println(result)
	}
	return input.Err()
}

// words matches a verb, a key, and the rest of the line.
var words = regexp.MustCompile(`^\s*(\S*)\s*(\S*)\s*(.*?)\s*$`)

func run(session *Session, line string) (string, error) {
	found := words.FindStringSubmatch(line)
	switch verb, key, value := found[1], found[2], found[3]; {
	case verb == "set" && value != "":
		return "ok", submit(session, &kv.Set{Key: key, Value: value})
	case verb == "watch" && key != "" && value == "":
		return "ok", submit(session, &kv.Watch{Key: key})
	case verb == "get" && key != "" && value == "":
		return get(session, key)
	}
	return "write set KEY VALUE, get KEY or watch KEY", nil
}

func submit(session *Session, command kv.CommandMessage) error {
	payload, err := kv.AppendCommandMessage(nil, command)
	if err != nil {
		return err
	}
	_, err = session.Submit(payload)
	return err
}

func get(session *Session, key string) (string, error) {
	query, err := kv.AppendQueryMessage(nil, &kv.Get{Key: key})
	if err != nil {
		return "", err
	}
	payload, err := session.Query(query)
	if err != nil {
		return "", err
	}
	result, err := kv.DecodeQueryResultMessage(payload)
	if present, isPresent := result.(*kv.Present); isPresent {
		return present.Value, nil
	}
	return "(not set)", err
}

func printNotifications(session *Session) {
	err := session.Serve(func(payload []byte) error {
		message, err := kv.DecodeNotificationMessage(payload)
		if notification, isNotification := message.(*kv.Notification); isNotification {
			fmt.Printf("%s is now %s\n", notification.Key, notification.Value)
		}
		return err
	})
	if !errors.Is(err, ErrClosed) {
		log.Fatal(err)
	}
}
