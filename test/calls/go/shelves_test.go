package calls

import (
	"context"
	"iter"
	"testing"

	"check/shelf"
)

// shelves implements the flows of shelf.yaml that have one answer. It has no handler for Put.
type shelves struct{ record files }

func (s *shelves) Get(ctx context.Context, request *shelf.Get) (shelf.GetAnswer, error) {
	return &shelf.Found{Key: request.Key}, s.record.begin(ctx, request.Key)
}

func (s *shelves) Take(ctx context.Context, request *shelf.Take) (*shelf.Found, error) {
	return &shelf.Found{Key: request.Key}, s.record.begin(ctx, request.Key)
}

func (s *shelves) Peek(ctx context.Context, request *shelf.Peek) (*shelf.Peeked, error) {
	return &shelf.Peeked{Key: request.Key}, s.record.begin(ctx, request.Key)
}

func (s *shelves) Load(ctx context.Context, request *shelf.Load) (*shelf.Loaded, error) {
	return &shelf.Loaded{Data: request.Data}, s.record.begin(ctx, string(request.Data))
}

func (s *shelves) Find(context.Context, *shelf.Find) (*shelf.Located, error) {
	return &shelf.Located{}, nil
}

func (s *shelves) Close2(context.Context, *shelf.Close) (*shelf.Closed, error) {
	return &shelf.Closed{}, nil
}

func (s *shelves) Sum(context.Context, *shelf.Sum) (*shelf.Total, error) { return &shelf.Total{}, nil }

func (s *shelves) Prove(context.Context, *shelf.Prove) (*shelf.Proven, error) {
	return &shelf.Proven{}, nil
}

func (s *shelves) List(context.Context, *shelf.List) iter.Seq2[shelf.ListAnswer, error] {
	return func(yield func(shelf.ListAnswer, error) bool) { yield(&shelf.Missing{}, nil) }
}

func (s *shelves) Dump(context.Context, *shelf.Dump) iter.Seq2[shelf.DumpAnswer, error] {
	return func(yield func(shelf.DumpAnswer, error) bool) { yield(&shelf.Dumped{}, nil) }
}

func (s *shelves) OnNote(ctx context.Context, message *shelf.Note) error {
	return s.record.begin(ctx, message.Key)
}

func TestEachKindOfIDComesBack(t *testing.T) {
	forbidLeaks(t)
	ctx := t.Context()
	server := must(shelf.ListenClient(anyPort, &shelves{}))
	defer server.Close()
	client := must(shelf.DialClient(ctx, server.Address()))
	defer client.Close()
	expectEqual(t, must(client.Load(ctx, &shelf.Load{Ticket: 1<<64 - 1})).Ticket, 1<<64-1)
	expectEqual(t, must(client.Find(ctx, &shelf.Find{Item: [16]byte{15: 9}})).Item, [16]byte{15: 9})
	expectEqual(t, must(client.Close2(ctx, &shelf.Close{})).Label, "1")
	expectEqual(t, must(client.Close2(ctx, &shelf.Close{Label: "mine"})).Label, "mine")
	expectEqual(t, string(must(client.Prove(ctx, &shelf.Prove{Nonce: []byte{0, 255}})).Nonce), "\x00\xff")
	expectEqual(t, must(client.Sum(ctx, &shelf.Sum{})).Serial, 1)

	older := must(shelf.DialClient(ctx, server.Address(), shelf.ClientClientOptions{Version: shelf.V1}))
	defer older.Close()
	expectEqual(t, must(older.Sum(ctx, &shelf.Sum{})).Serial, 0)
	expectMisuse(t, errorOf(older.Close2(ctx, &shelf.Close{})), "version 1 has no such flow")
}
