// The benchmark's server and client with hawser's calls, which have their default options.
package main

import (
	"context"
	"iter"
	"net"

	"hawser.bench/calls/generated/echo"
	"hawser.bench/calls/harness"
)

func main() {
	serve := func(listener net.Listener) { harness.Must(echo.ServeRequest(listener, handlers{})) }
	harness.Main(serve, func(hostAndPort string) harness.Client {
		return client{harness.Must(echo.DialRequest(context.Background(), "tcp://"+hostAndPort))}
	})
}

type handlers struct{}

func (handlers) Echo(_ context.Context, request *echo.Echo) (*echo.Echoed, error) {
	return &echo.Echoed{Accounts: request.Accounts}, nil
}

func (handlers) List(_ context.Context, request *echo.List) iter.Seq2[echo.ListAnswer, error] {
	return func(yield func(echo.ListAnswer, error) bool) {
		for index := range request.Count {
			if !yield(&echo.Listed{Account: accountOf(request.First + index)}, nil) {
				return
			}
		}
		yield(&echo.Done{}, nil)
	}
}

type client struct{ calls *echo.RequestClient }

func (c client) Echoes(count uint32) func(uint32) {
	accounts := make([]echo.Account, count)
	for index := range count {
		accounts[index] = accountOf(index + 1)
	}
	return func(number uint32) {
		accounts[0] = accountOf(number)
		answer := harness.Must(c.calls.Echo(context.Background(), &echo.Echo{Accounts: accounts}))
		harness.CheckCount(count, uint32(len(answer.Accounts)))
		for index := range answer.Accounts {
			check(accounts[index].Number, &answer.Accounts[index])
		}
	}
}

func (c client) List(first, count uint32) {
	taken := uint32(0)
	for answer, err := range c.calls.List(context.Background(), &echo.List{First: first, Count: count}) {
		if listed, isAccount := harness.Must(answer, err).(*echo.Listed); isAccount {
			check(first+taken, &listed.Account)
			taken++
		}
	}
	harness.CheckCount(count, taken)
}

func accountOf(number uint32) echo.Account {
	return echo.Account{Number: number, Name: harness.Holder, Balance: harness.Balance(number), IsOpen: true}
}

func check(expected uint32, got *echo.Account) {
	harness.Check(expected, got.Number, got.Name, got.Balance, got.IsOpen)
}
