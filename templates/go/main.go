// Command client puts items into the warehouse, and asks how many there are: npm run client:go -- apples 5
package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"

	"example.com/hawser-client/generated/stock"
)

func main() {
	item, count := "apples", "1"
	if len(os.Args) > 1 {
		item = os.Args[1]
	}
	if len(os.Args) > 2 {
		count = os.Args[2]
	}
	if err := run(item, count); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(item, count string) error {
	number, err := strconv.ParseUint(count, 10, 64)
	if err != nil {
		return err
	}
	address := "127.0.0.1:7000"
	if given := os.Getenv("ADDRESS"); given != "" {
		address = strings.TrimPrefix(given, "tcp://")
	}
	command, err := stock.AppendCommandMessage(nil, &stock.Add{Item: item, Count: number}, 1)
	if err != nil {
		return err
	}
	query, err := stock.AppendQueryMessage(nil, &stock.Read{Item: item}, 1)
	if err != nil {
		return err
	}
	// A service that sends requests to its clients needs a function here that takes them. A worker uses OpenWorker.
	session, err := Open(address, func([]byte) {})
	if err != nil {
		return err
	}
	defer session.Close()
	if _, err := session.Submit(command); err != nil {
		return err
	}
	result, err := session.Query(query)
	if err != nil {
		return err
	}
	found, _, err := stock.DecodeQueryResultMessage(result)
	if err != nil {
		return err
	}
	fmt.Printf("%s: %d\n", item, found.(*stock.Stock).Count)
	return nil
}
