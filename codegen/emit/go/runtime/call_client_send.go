package runtime

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// send writes the first request of a call, or fails the call. It returns false if the call waits on.
func (n *callConnection) send(call *callProgress, id callID) bool {
	c := n.client
	buffer := callNewBuffer()
	defer buffer.free()
	frame, err := n.requestFrame(buffer, call, id)
	if err != nil && c.isDealer && n.version != c.newestOf(call.flow) && call.number > n.startedBeforeQuestion {
		// The server may have been upgraded since it has answered.
		n.askForVersions()
		return false
	}
	if err == nil {
		err = n.link.write(frame, len(n.calls) == 0 && c.counts[callWaiting] == 1 && call.flow != nil && call.more == nil)
	}
	switch {
	case err != nil:
		c.finish(call, nil, err)
	case call.flow == nil:
		n.oneWaySent++
		n.areIDsShared = n.areIDsShared || id != callID{}
		c.finish(call, nil, nil)
	default:
		n.noteSent(call, id, len(frame))
	}
	return true
}

func (n *callConnection) noteSent(call *callProgress, id callID, bytes int) {
	n.client.dequeue(call)
	n.client.move(call, callSent)
	call.id, call.version, call.bytes = id, n.version, bytes+callOverheadBytes
	call.batch, call.oneWayBefore = n.batch, n.oneWaySent
	n.calls[call.key()] = call
	n.sentBytes += call.bytes
	if call.needsID {
		n.nextIDs[call.flow.match] = call.counted + 1
	}
	if call.more != nil {
		n.noteFollowUp(call)
		call.uploadDone = make(chan struct{})
		go n.upload(call)
	}
}

// requestFrame encodes a request in the connection's version.
func (n *callConnection) requestFrame(buffer *callBuffer, call *callProgress, id callID) ([]byte, error) {
	unsupported := func(reason string, cause error) error {
		return callFailure{CallUnsupported, n.explain(reason), cause}.notSent(call.ask.name)
	}
	if n.version == callNoVersion {
		return nil, unsupported("the two sides share no version", nil)
	}
	if call.flow != nil && !slices.Contains(call.flow.versions, n.version) {
		return nil, unsupported(fmt.Sprintf("version %d has no flow %s", n.version, call.flow.name), nil)
	}
	frame, err := call.ask.frame(buffer, call.message, callAssigned{version: n.version, id: id})
	if err == nil {
		return frame, nil
	}
	if invalid := n.client.checkRequest(call); invalid != nil {
		return nil, invalid
	}
	return nil, unsupported(fmt.Sprintf("version %d cannot express it", n.version), err)
}

// checkRequest finds out whether a request is valid at all.
func (c *callClient) checkRequest(call *callProgress) error {
	assigned := callAssigned{version: c.newestOf(call.flow), id: call.id}
	if call.needsID {
		assigned.id = call.flow.ids.idOf(call.flow.ids.min)
	}
	buffer := callNewBuffer()
	defer buffer.free()
	_, err := call.ask.frame(buffer, call.message, assigned)
	return err
}

// writeOwn sends a message of the runtime, even if the link is full. There is at most one for each call in flight.
func (n *callConnection) writeOwn(part *callPart, assigned callAssigned) {
	if err := callWriteOwn(n.link, part, assigned); err != nil {
		n.client.report(callProblem(CallPeerMessage, err, "%s cannot be sent", part.name))
	}
}

// upload takes the further requests of a call from the program, each when the link has taken the one before. It has its
// own goroutine, because the program's iterator may block while the call ends.
func (n *callConnection) upload(call *callProgress) {
	c := n.client
	run := func() error {
		position := uint64(0)
		for message, err := range call.more {
			if err != nil {
				return err
			}
			if wantsMore, err := n.sendMore(call, message, position); !wantsMore {
				return err
			}
			position++
		}
		return errors.New("they have ended without the message that ends them")
	}
	callGuarded(run, func(err error) {
		close(call.uploadDone)
		c.Lock()
		defer c.Unlock()
		if err != nil && !call.isSettled {
			c.abandon(call, fmt.Errorf("the further requests of %s have failed: %w", call.flow.name, err))
			c.sendWaiting()
		}
	})
}

func (n *callConnection) sendMore(call *callProgress, message any, position uint64) (wantsMore bool, _ error) {
	c := n.client
	part := callPartNamed(call.flow.more, c.table.requests.nameOf(message))
	if part == nil {
		return false, errors.New("one of them is nil")
	}
	buffer := callNewBuffer()
	defer buffer.free()
	frame, err := part.frame(buffer, message, callAssigned{call.version, call.id, call.flow.counter.at(position)})
	if err != nil {
		return false, err
	}
	isLast := part.ends(message)
	c.Lock()
	defer c.Unlock()
	for !call.isSettled && n.link.isFull() {
		c.changed.Wait()
	}
	if call.isSettled {
		return false, nil
	}
	if err := n.link.write(frame, false); err != nil {
		return false, err
	}
	call.hasEndedRequests = isLast
	c.startClock(call)
	return !isLast, nil
}

// awaitUpload lets the program's iterator return before a loop over all answers ends. After an early last answer it may
// wait for the body of that loop, so the call does not wait then.
func (p *callProgress) awaitUpload(ctx context.Context) {
	if p.hasEndedRequests {
		select {
		case <-p.uploadDone:
		case <-ctx.Done():
		}
	}
}
