// Command client puts items into the warehouse, or orders them, and asks how many there are:
//
//	npm run client:go -- apples 5 [order]
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"strconv"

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

func run(ctx context.Context, item, count, how string) error {
	number, err := strconv.ParseUint(count, 10, 64)
	if err != nil {
		return err
	}
	service := members.FromEnvironment()
	send := func(ctx context.Context, request stock.ServiceRequest) ([]byte, error) {
		return service.Send(ctx, members.Request(request))
	}
	client := stock.NewServiceClient(send, stock.V1)
	if how == "order" {
		_, err = client.Order(ctx, &stock.Order{Item: item, Count: number})
	} else {
		_, err = client.Add(ctx, &stock.Add{Item: item, Count: number})
	}
	if err != nil {
		return err
	}
	found, err := client.Read(ctx, &stock.Read{Item: item})
	if err != nil {
		return err
	}
	fmt.Printf("%s: %d\n", item, found.Count)
	return nil
}
