//go:build ignore

package runtime

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pebbe/zmq4"
)

// callDealer is a [callLink] over a DEALER. One goroutine owns the socket. Another one delivers the answers, because
// OnMessage may wait for a Send.
type callDealer struct {
	callOutbox
	socket  *callSocket
	batches chan [][][]byte
	failure error // of the socket; it is set before batches is closed
	// isBehind says that the owner waits for the other goroutine to take a batch.
	isBehind atomic.Bool
	closesAt atomic.Int64 // 0 while the link is open
	closed   chan struct{}
}

// callConnectDealer opens a client for a DEALER.
func callConnectDealer[Client, Message any](
	table *callTable, dealer *zmq4.Socket, wrap func(callHandle) Client, options []CallClientOptions[Client, Message],
) (none Client, _ error) {
	settings, err := callClientSettingsOf(options, wrap, true)
	if err != nil {
		return none, err
	}
	c, err := callNewClient(table, settings, true)
	if err != nil {
		return none, err
	}
	socket, err := callTakeSocket(dealer, zmq4.DEALER)
	if err != nil {
		return none, err
	}
	d := &callDealer{socket: socket, batches: make(chan [][][]byte, 1), closed: make(chan struct{})}
	if d.announce = socket.wake; settings.Delimiter {
		d.envelope = [][]byte{nil}
	}
	c.attach(d)
	return wrap(callHandle{client: c}), nil
}

func (d *callDealer) start(events callEvents) {
	d.events = events
	go d.deliverAll()
	go func() {
		d.failure = d.own()
		d.socket.close()
		close(d.batches)
		close(d.closed)
	}()
}

// own moves messages until the link closes or the socket fails.
func (d *callDealer) own() error {
	for {
		// A frame that was written before the close must be seen by the flush.
		closesAt := time.Duration(d.closesAt.Load())
		isFlushed, err := d.flush(d.socket)
		if err != nil {
			return err
		}
		timeout := time.Duration(-1)
		if closesAt != 0 {
			if timeout = closesAt - callNow(); isFlushed || timeout <= 0 {
				return nil
			}
		}
		d.isBehind.Store(true)
		hasCapacity := len(d.batches) == 0
		d.isBehind.Store(!hasCapacity)
		if err := d.socket.wait(hasCapacity, !isFlushed, timeout); err != nil {
			return err
		}
		if !hasCapacity {
			continue
		}
		batch, err := d.socket.receive()
		if len(batch) > 0 {
			d.batches <- batch
		}
		if err != nil {
			return err
		}
	}
}

func (d *callDealer) deliverAll() {
	for batch := range d.batches {
		if d.isBehind.Load() {
			d.socket.wake()
		}
		for _, parts := range batch {
			if len(parts) == len(d.envelope)+1 && (len(parts) == 1 || len(parts[0]) == 0) {
				d.events.received(parts[len(parts)-1])
			} else {
				d.events.badFrame(fmt.Errorf("the message has %d parts: it must have one, after an empty one with Delimiter", len(parts)))
			}
		}
		d.events.drained()
	}
	d.events.ended(d.failure)
}

func (d *callDealer) close() {
	d.closesAt.Store(int64(callAfter(callLinger)))
	d.socket.wake()
	<-d.closed
}

func (d *callDealer) reset() { d.close() }
