// The benchmark's server and client with grpc-go.
//
// As gRPC's guide to performance advises, all calls share one connection and one stub. Two further options make it faster
// than its defaults here: the server keeps goroutines for its handlers, and large fixed windows replace the pings with
// which both sides would estimate the bandwidth.
package main

import (
	"context"
	"io"
	"log"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"hawser.bench/calls/generated/pb"
	"hawser.bench/calls/harness"
)

const (
	windowBytes = 16 << 20
	// workers is the most calls that a shape has in flight.
	workers = 64
)

func main() { harness.Main(serve, connect) }

func serve(listener net.Listener) {
	server := grpc.NewServer(
		grpc.NumStreamWorkers(workers), grpc.StaticStreamWindowSize(windowBytes), grpc.StaticConnWindowSize(windowBytes),
	)
	pb.RegisterEchoesServer(server, handlers{})
	go func() { log.Fatal(server.Serve(listener)) }()
}

func connect(hostAndPort string) harness.Client {
	conn := harness.Must(grpc.NewClient(
		hostAndPort, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy(),
		grpc.WithStaticStreamWindowSize(windowBytes), grpc.WithStaticConnWindowSize(windowBytes),
	))
	return client{pb.NewEchoesClient(conn)}
}

type handlers struct{ pb.UnimplementedEchoesServer }

func (handlers) Echo(_ context.Context, page *pb.Page) (*pb.Page, error) {
	return &pb.Page{Accounts: page.Accounts}, nil
}

func (handlers) List(request *pb.Range, stream grpc.ServerStreamingServer[pb.Account]) error {
	for index := range request.Count {
		if err := stream.Send(accountOf(request.First + index)); err != nil {
			return err
		}
	}
	return nil
}

type client struct{ calls pb.EchoesClient }

func (c client) Echoes(count uint32) func(uint32) {
	accounts := make([]*pb.Account, count)
	for index := range count {
		accounts[index] = accountOf(index + 1)
	}
	return func(number uint32) {
		accounts[0] = accountOf(number)
		answer := harness.Must(c.calls.Echo(context.Background(), &pb.Page{Accounts: accounts}))
		harness.CheckCount(count, uint32(len(answer.Accounts)))
		for index, account := range answer.Accounts {
			check(accounts[index].Number, account)
		}
	}
}

func (c client) List(first, count uint32) {
	stream := harness.Must(c.calls.List(context.Background(), &pb.Range{First: first, Count: count}))
	for taken := uint32(0); ; taken++ {
		account, err := stream.Recv()
		if err == io.EOF {
			harness.CheckCount(count, taken)
			return
		}
		check(first+taken, harness.Must(account, err))
	}
}

func accountOf(number uint32) *pb.Account {
	return &pb.Account{Number: number, Name: harness.Holder, Balance: harness.Balance(number), IsOpen: true}
}

func check(expected uint32, got *pb.Account) {
	harness.Check(expected, got.Number, got.Name, got.Balance, got.IsOpen)
}
