package runtime

import (
	"sync"
	"time"
)

// callLink is what a client or server needs of a connection. Only halfClose, close and reset block.
type callLink interface {
	// start begins to receive. No event comes before it.
	start(events callEvents)
	// write queues a copy of the frame, even if the link is full. It fails only if the link cannot carry that frame.
	// isAlone says that no other frame is expected soon, so that waiting for some would only add delay.
	write(frame []byte, isAlone bool) error
	// isFull says that senders should wait for the event writable.
	isFull() bool
	// isFlushed says that all frames have left. If not, the event writable follows when they have.
	isFlushed() bool
	// halfClose sends the queued frames and an end, and reports whether the peer has replied with an orderly end in time.
	halfClose(within time.Duration) bool
	// close ends the link in order.
	close()
	// reset ends the link so that the peer does not take the end for a sign that its messages have arrived.
	reset()
}

// callEvents gets the events of a link, which holds no lock meanwhile.
type callEvents interface {
	received(frame []byte)
	// drained says that the link has delivered all frames that it has read. A stream pauses for as long as this blocks.
	drained()
	badFrame(cause error)
	writable()
	// broken says that nothing more can be sent. Frames that have arrived still follow.
	broken(cause error)
	// ended says that nothing more arrives. The cause is nil after an orderly end, when the peer may still read.
	ended(cause error)
}

// callBuffer has memory for frames. Buffers come from a pool, so that an idle connection keeps none.
type callBuffer struct{ bytes []byte }

var callBuffers = sync.Pool{New: func() any { return new(callBuffer) }}

func callNewBuffer() *callBuffer { return callBuffers.Get().(*callBuffer) }

func (b *callBuffer) free() {
	if cap(b.bytes) <= callPooledBytesMax {
		b.bytes = b.bytes[:0]
		callBuffers.Put(b)
	}
}

const (
	// callLinkBytesMax is the size of the queued frames at which a link is full.
	callLinkBytesMax = 64 << 10
	// callPooledBytesMax keeps a rare large frame from making the pool's buffers large.
	callPooledBytesMax = 1 << 20
	// callLinger is how long a closing link waits for its last bytes to leave, and for the peer's end.
	callLinger = time.Second
	// callConnectTimeout limits the time for a connection and its TLS handshake.
	callConnectTimeout = 20 * time.Second
	// callOverheadBytes is what each waiting message counts besides its frame, which limits the number of tiny ones.
	callOverheadBytes = 128
	// callUnreadBytesMax is the size of the messages that wait for the program's loops, above which reading pauses.
	callUnreadBytesMax = 1 << 20
	// callQueueBytesMax limits one call's unread answers where reading cannot pause. It is also a server's default.
	callQueueBytesMax = 16 << 20
)
