package runtime

import (
	"fmt"
	"io"
	"slices"
	"strconv"
)

// CallVersion is a version of the protocol.
type CallVersion = uint32

// callTable has all that the calls of one family need to know about the schema. The generator writes it.
type callTable struct {
	versions          []int // oldest first
	requests, answers callCodec
	flows             []*callFlow // a flow has several entries if its ids differ between versions
	oneWay            []*callOneWay
	negotiation       *callNegotiation // nil without calls.versions
}

// callCodec is the codec of a family.
type callCodec struct {
	// nameOf returns the name of a message in the schema, or "" for nil.
	nameOf func(message any) string
	encode func(dst []byte, message any, version int) ([]byte, error)
	decode func(frame []byte) (message any, version int, err error)
	// frames cuts a stream into frames. A maxSize of 0 is that of the schema.
	frames func(reader io.Reader, maxSize int) func() ([]byte, error)
	// toLine is nil unless the schema has frame.line.
	toLine func(frame []byte) ([]byte, error)
}

// callFlow is a flow of the schema, in the versions that it lists.
type callFlow struct {
	name     string
	versions []int
	match    string     // the field with the id; without one, only the order pairs answers with calls
	ids      *callRange // nil if the caller gives each id
	counter  *callRange

	ask           *callPart
	more, answers []*callPart
	cancel        *callOwn
	failure       *callOwn

	hasSeveralAnswers, isQuiet bool

	// serve calls the handler, and returns its answer unless there are several.
	serve func(handlers any, request *callRequest) (any, error)
}

// callPart is a message in its role in a flow.
type callPart struct {
	name string
	// encode writes a copy of the message with the assigned id and count.
	encode func(dst []byte, message any, assigned callAssigned) ([]byte, error)
	id     func(message any) callID // nil without match
	count  func(message any) uint64 // nil if the message has no counter
	isLast func(message any) bool   // nil if it never ends its direction of the call
	own    any                      // the message itself, if the runtime sends it
}

// callOwn has the messages that the runtime sends by itself, and the versions that have them.
type callOwn struct {
	ask, answer *callPart
	versions    []int
}

// callOneWay is a request that has no answer.
type callOneWay struct {
	part *callPart
	// handlerIn returns nil if the program has no handler for the message.
	handlerIn func(handlers any) func(*callRequest) error
}

// callNegotiation has the messages of calls.versions.
type callNegotiation struct {
	ask, answer *callPart
	match       string
	id          callID // no call has it
	rangeIn     func(answer any) (oldest, newest int)
	// repeated has the start and the end of the version and of the id in the header.
	repeated [][2]int
}

// callID holds an id of any type, so that ids can be compared. A type uses either number or text.
type callID struct {
	number uint64
	text   string
	isNull bool
}

// callKey identifies a call on its connection. Flows with the same match share their ids, because they can share answers.
type callKey struct {
	match string
	id    callID
}

// callAssigned has what the runtime decides about a frame.
type callAssigned struct {
	version int
	id      callID
	count   uint64
}

// callRange has the values of an id or a counter. Both ends are included.
type callRange struct {
	min, max uint64
	isText   bool
}

func (r *callRange) idOf(number uint64) callID {
	if r.isText {
		return callID{text: strconv.FormatUint(number, 10)}
	}
	return callID{number: number}
}

// at returns the counter of the message at a position in its call.
func (r *callRange) at(position uint64) uint64 {
	if r == nil {
		return 0
	}
	return r.min + position%(r.max-r.min+1)
}

func (f *callFlow) isInOrder() bool { return f != nil && f.match == "" }

func (f *callFlow) isStream() bool { return f != nil && (f.hasSeveralAnswers || f.more != nil) }

func (o *callOwn) isIn(version int) bool { return o != nil && slices.Contains(o.versions, version) }

func (o *callOwn) isAnswer(name string) bool { return o != nil && o.answer.name == name }

func (p *callPart) idOf(message any) callID {
	if p.id == nil {
		return callID{}
	}
	return p.id(message)
}

func (p *callPart) ends(message any) bool { return p.isLast != nil && p.isLast(message) }

// frame encodes a message into the buffer. A custom function of the schema may panic, and must not do so under a lock.
func (p *callPart) frame(buffer *callBuffer, message any, assigned callAssigned) (_ []byte, err error) {
	defer callRecover(&err)
	buffer.bytes, err = p.encode(buffer.bytes[:0], message, assigned)
	return buffer.bytes, err
}

// read decodes a frame. A custom function that panics at the bytes of one peer must not end the process.
func (c *callCodec) read(frame []byte) (_ any, _ int, err error) {
	defer callRecover(&err)
	return c.decode(frame)
}

func callPartNamed(parts []*callPart, name string) *callPart {
	for _, part := range parts {
		if part.name == name {
			return part
		}
	}
	return nil
}

// callNameOf is for the generated nameOf. An interface that holds a nil pointer is not nil itself.
func callNameOf[Message any](message *Message, name string) string {
	if message == nil {
		return ""
	}
	return name
}

// callWriteOwn sends a message that has no field but its id.
func callWriteOwn(link callLink, part *callPart, assigned callAssigned) error {
	buffer := callNewBuffer()
	defer buffer.free()
	frame, err := part.frame(buffer, part.own, assigned)
	if err != nil {
		return err
	}
	return link.write(frame, false)
}

// gapBefore counts a message that has a counter, and says what is missing before it. It returns "" if nothing is.
func (f *callFlow) gapBefore(part *callPart, message any, position *uint64) string {
	if part.count == nil {
		return ""
	}
	found, expected := part.count(message), f.counter.at(*position)
	if *position++; found == expected {
		return ""
	}
	return fmt.Sprintf("messages are missing: the counter of %s is %d, and %d was due", part.name, found, expected)
}

// callOneWayOf describes a message whose handler a program has if its handlers implement Handler.
func callOneWayOf[Handler any](part *callPart, handle func(Handler, *callRequest) error) *callOneWay {
	handlerIn := func(handlers any) func(*callRequest) error {
		handler, isImplemented := handlers.(Handler)
		if !isImplemented {
			return nil
		}
		return func(r *callRequest) error { return handle(handler, r) }
	}
	return &callOneWay{part, handlerIn}
}
