package calls

import (
	"context"
	"iter"
	"net/netip"
	"testing"

	awkward "check/context"
)

// oddities implements the flows of awkward.yaml.
type oddities struct{}

func (oddities) Close2(_ context.Context, request *awkward.CallError) iter.Seq2[awkward.CloseAnswer2, error] {
	return func(yield func(awkward.CloseAnswer2, error) bool) {
		for code := request.Codes[0]["first"][0]; code >= 5 && yield(&awkward.CloseAnswer{Server: awkward.CallServer{State: awkward.CallClosed, Code: code}}, nil); code-- {
		}
	}
}

func (oddities) Done2(context.Context, *awkward.CallWithTimeout) (*awkward.CallVersion, error) {
	return &awkward.CallVersion{}, nil
}

func (oddities) ReadByte2(context.Context, *awkward.DialCall) (*awkward.CallCode, error) {
	return &awkward.CallCode{}, nil
}

func (oddities) Send2(_ context.Context, _ *awkward.CallHandlers, more iter.Seq2[awkward.SendMore2, error]) (*awkward.CallClientOptions, error) {
	answer := &awkward.CallClientOptions{}
	for _, err := range more {
		if err != nil {
			return nil, err
		}
		answer.GetLevel++
	}
	return answer, nil
}

func (oddities) OnTouch(context.Context, *awkward.Weigh) (*awkward.Weighed, error) {
	return &awkward.Weighed{}, nil
}

func (oddities) Calls(context.Context, *awkward.Maybe) (*awkward.Perhaps, error) {
	return &awkward.Perhaps{}, nil
}

func TestUnusualIDsAndMarks(t *testing.T) {
	ctx := t.Context()
	server := must(awkward.ListenCall(anyPort, oddities{}))
	defer server.Close()
	client := must(awkward.DialCall2(ctx, server.Address()))
	defer client.Close()

	var codes []byte
	first := []byte{7}
	answers := client.Close2(ctx, &awkward.CallError{Codes: []map[string][]byte{{"first": first}}})
	// The call has a deep copy of its request.
	first[0] = 6
	for answer, err := range answers {
		closed := must(answer, err).(*awkward.CloseAnswer)
		codes = append(codes, closed.Server.Code)
		// An id that the program leaves out is counted, although the field has a default.
		expectEqual(t, *closed.IDOrDefault, 1)
	}
	expectEqual(t, string(codes), "\x07\x06\x05")
	place := netip.MustParseAddr("127.0.0.1")
	expectEqual(t, must(client.Done2(ctx, &awkward.CallWithTimeout{Place: place})).Place, place)
	expectEqual(t, must(client.ReadByte2(ctx, &awkward.DialCall{Kind2: awkward.CallClosed})).Kind2, awkward.CallClosed)
	expectEqual(t, must(client.OnTouch(ctx, &awkward.Weigh{Weight: 0.1})).Weight, 0.1)
	expectEqual(t, *must(client.Calls(ctx, &awkward.Maybe{Slot: new(int16(-7))})).Slot, -7)
	counted := must(client.Send2(ctx, &awkward.CallHandlers{Flag: true}, func(yield func(awkward.SendMore2, error) bool) {
		_ = yield(&awkward.Last{Word: "more"}, nil) && yield(&awkward.SendMore{Word: "end"}, nil) && yield(&awkward.Last{}, nil)
	}))
	expectEqual(t, counted.Flag, true)
	expectEqual(t, counted.GetLevel, 2)
}

func TestAccessorGivesTheDefaultForNil(t *testing.T) {
	expectEqual(t, awkward.CallMessage(&awkward.Touch{GetLevel: 1}).GetLevel2(), 3)
	expectEqual(t, awkward.CallMessage(&awkward.Touch{LevelOrDefault: new(uint8(0))}).GetLevel2(), 0)
	expectEqual(t, awkward.CallMessage(&awkward.Touch{GetLevel: 1}).GetGetLevel(), 1)
}
