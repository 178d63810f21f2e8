// Command client puts items into the warehouse, or orders them, and asks how many there are:
//
//	npm run client:go -- apples[,pears] 5 [order]
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"

	"example.com/hawser-client/generated/stock"
	"example.com/hawser-client/members"
)

func main() {
	flag.Parse()
	if err := run(context.Background(), cmp.Or(flag.Arg(0), "apples"), cmp.Or(flag.Arg(1), "1"), flag.Arg(2)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, names, count, how string) error {
	number, err := strconv.ParseInt(count, 10, 64)
	if err != nil {
		return err
	}
	service := members.FromEnvironment()
	send := func(ctx context.Context, request stock.ServiceRequest) ([]byte, error) {
		return service.Send(ctx, members.Request(request))
	}
	client := stock.NewServiceClient(send, stock.NewestVersion)
	items := strings.Split(names, ",")
	switch {
	case len(items) > 1:
		err = submitAll(ctx, service, items, number, how)
	case how == "order":
		_, err = client.Order(ctx, &stock.Order{Item: names, Count: number})
	default:
		_, err = client.Add(ctx, &stock.Add{Item: names, Count: number})
	}
	if err != nil {
		return err
	}
	for _, item := range items {
		found, err := client.Read(ctx, &stock.Read{Item: item})
		if err != nil {
			return err
		}
		fmt.Printf("%s: %d\n", item, found.Count)
	}
	return nil
}

// submitAll sends a command for each item, in one request. stock.DecodeAddAnswer would decode the answer to each.
func submitAll(ctx context.Context, service *members.Members, items []string, count int64, how string) (err error) {
	commands := make([]members.Command, len(items))
	for at, item := range items {
		var command stock.CommandMessage = &stock.Add{Item: item, Count: count}
		if how == "order" {
			command = &stock.Order{Item: item, Count: count}
		}
		if commands[at].Frame, err = stock.AppendCommandMessage(nil, command, stock.NewestVersion); err != nil {
			return err
		}
	}
	for at, result := range service.SendAll(ctx, commands) {
		if result.Err != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", items[at], result.Err))
		}
	}
	return err
}
