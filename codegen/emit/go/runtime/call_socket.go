//go:build ignore

package runtime

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/pebbe/zmq4"
)

// callSocket is a socket of libzmq, which only one goroutine may use. Other goroutines wake that owner through a pair of
// sockets within the process.
type callSocket struct {
	socket, alarm *zmq4.Socket

	mutex  sync.Mutex
	bell   *zmq4.Socket // nil after the close
	isRung bool
}

var (
	callOwnedSockets sync.Map
	callAlarmCount   atomic.Uint64
)

// callTakeSocket takes a socket over from the program.
func callTakeSocket(socket *zmq4.Socket, kind zmq4.Type) (_ *callSocket, err error) {
	if socket == nil {
		return nil, errors.New("the socket is nil")
	}
	if _, isOwned := callOwnedSockets.LoadOrStore(socket, nil); isOwned {
		return nil, errors.New("the socket belongs to another client or server")
	}
	s := &callSocket{socket: socket}
	if err = s.prepare(kind); err != nil {
		s.closeAlarm()
		return nil, err
	}
	return s, nil
}

func (s *callSocket) prepare(kind zmq4.Type) error {
	if found, err := s.socket.GetType(); err != nil || found != kind {
		return errors.Join(fmt.Errorf("the socket must be an open %v", kind), err)
	}
	if kind == zmq4.ROUTER {
		// A send to a full peer must fail. It would otherwise be dropped silently.
		if err := s.socket.SetRouterMandatory(1); err != nil {
			return err
		}
	} else if id, err := s.socket.GetIdentity(); err != nil || id != "" {
		return errors.Join(errors.New("the socket has a routing id, so it can get the answers for an earlier socket: leave it out"), err)
	}
	shared, err := s.socket.Context()
	if err != nil {
		return err
	}
	if s.alarm, err = shared.NewSocket(zmq4.PAIR); err != nil {
		return err
	}
	if s.bell, err = shared.NewSocket(zmq4.PAIR); err != nil {
		return err
	}
	// The pointer tells this package from other generated ones in the process.
	address := fmt.Sprintf("inproc://calls-%p-%d", &callAlarmCount, callAlarmCount.Add(1))
	return errors.Join(s.bell.SetLinger(0), s.alarm.Bind(address), s.bell.Connect(address))
}

// wake ends the owner's present or next wait. Any goroutine may call it.
func (s *callSocket) wake() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.bell != nil && !s.isRung {
		// This fails only if the program ends the context of libzmq, which also ends the wait.
		_, err := s.bell.SendBytes(nil, zmq4.DONTWAIT)
		s.isRung = err == nil
	}
}

// wait returns when the socket can do one of the wanted things, after wake, or after the timeout unless that is negative.
func (s *callSocket) wait(wantsInput, wantsOutput bool, timeout time.Duration) error {
	var events zmq4.State
	if wantsInput {
		events |= zmq4.POLLIN
	}
	if wantsOutput {
		events |= zmq4.POLLOUT
	}
	poller := zmq4.NewPoller()
	poller.Add(s.alarm, zmq4.POLLIN)
	poller.Add(s.socket, events)
	ready, err := poller.PollAll(timeout)
	if err != nil || ready[0].Events == 0 {
		return err
	}
	_, err = s.alarm.RecvBytes(0)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.isRung = false
	return err
}

// receive returns the parts of some messages that have arrived.
func (s *callSocket) receive() (messages [][][]byte, _ error) {
	for bytes := 0; bytes < callLinkBytesMax; {
		parts, err := s.socket.RecvMessageBytes(zmq4.DONTWAIT)
		if zmq4.AsErrno(err) == zmq4.Errno(syscall.EAGAIN) {
			break
		} else if err != nil {
			return messages, err
		}
		messages = append(messages, parts)
		bytes += len(parts[len(parts)-1]) + callOverheadBytes
	}
	return messages, nil
}

// send returns false if libzmq's queue is full. It says so at the first part.
func (s *callSocket) send(envelope [][]byte, frame []byte) (isTaken bool, err error) {
	for _, part := range envelope {
		if _, err = s.socket.SendBytes(part, zmq4.DONTWAIT|zmq4.SNDMORE); err != nil {
			break
		}
	}
	if err == nil {
		_, err = s.socket.SendBytes(frame, zmq4.DONTWAIT)
	}
	if zmq4.AsErrno(err) == zmq4.Errno(syscall.EAGAIN) {
		return false, nil
	}
	return err == nil, err
}

// callIsUnreachable reports whether a ROUTER has said that its peer has left.
func callIsUnreachable(err error) bool {
	return zmq4.AsErrno(err) == zmq4.EHOSTUNREACH || zmq4.AsErrno(err) == zmq4.Errno(syscall.EHOSTUNREACH)
}

func (s *callSocket) close() {
	// By default libzmq keeps its context from ending until every frame is delivered.
	if linger, err := s.socket.GetLinger(); err == nil && linger < 0 {
		_ = s.socket.SetLinger(callLinger)
	}
	s.socket.Close()
	s.closeAlarm()
}

func (s *callSocket) closeAlarm() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, socket := range []*zmq4.Socket{s.bell, s.alarm} {
		if socket != nil {
			socket.Close()
		}
	}
	s.bell = nil
	callOwnedSockets.Delete(s.socket)
}

// callOutbox has the frames that wait for the owner of a socket. It is most of a [callLink].
type callOutbox struct {
	envelope [][]byte
	events   callEvents
	// announce tells the owner that an empty outbox has got a frame.
	announce func()

	mutex     sync.Mutex
	frames    callFifo[[]byte]
	bytes     int
	isBlocked bool // libzmq has refused the first frame
	isWatched bool // somebody waits for the event writable
}

func (o *callOutbox) write(frame []byte, _ bool) error {
	o.mutex.Lock()
	wasEmpty := o.frames.isEmpty()
	o.frames.push(append([]byte(nil), frame...))
	o.bytes += len(frame) + callOverheadBytes
	o.mutex.Unlock()
	if wasEmpty {
		o.announce()
	}
	return nil
}

func (o *callOutbox) isFull() bool {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	isFull := o.isBlocked || o.bytes >= callLinkBytesMax
	o.isWatched = o.isWatched || isFull
	return isFull
}

func (o *callOutbox) isFlushed() bool {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.isWatched = o.isWatched || !o.frames.isEmpty()
	return o.frames.isEmpty()
}

// halfClose gives no evidence, because libzmq does not say what has arrived.
func (o *callOutbox) halfClose(time.Duration) bool { return false }

func (o *callOutbox) discard() {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.frames, o.bytes, o.isBlocked = callFifo[[]byte]{}, 0, false
}

// flush hands frames to libzmq, and reports whether that has taken all. Only the owner of the socket calls it.
func (o *callOutbox) flush(socket *callSocket) (isDone bool, err error) {
	o.mutex.Lock()
	for isDone = true; isDone && !o.frames.isEmpty(); {
		if isDone, err = socket.send(o.envelope, o.frames.all()[0]); isDone {
			o.bytes -= len(o.frames.pop()) + callOverheadBytes
		}
	}
	hasNews := isDone && o.isWatched
	o.isBlocked, o.isWatched = !isDone, o.isWatched && !isDone
	o.mutex.Unlock()
	if hasNews {
		o.events.writable()
	}
	return isDone, err
}
