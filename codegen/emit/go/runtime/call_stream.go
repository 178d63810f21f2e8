package runtime

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// callStream is a [callLink] over a byte stream. One goroutine reads. Another one writes, and exists only while frames wait.
type callStream struct {
	conn              net.Conn
	raw               syscall.RawConn // nil unless the connection is a plain socket
	inbound, outbound *callCodec
	maxSize           int
	events            callEvents
	isInputEmpty      bool // the last read has taken all that had arrived
	unfinished        callUnfinished

	full atomic.Bool
	// hasRead is closed at the end of the input, and hasWritten at that of the output.
	hasRead, hasWritten chan struct{}

	mutex       sync.Mutex
	pending     *callBuffer // nil if no frame waits
	isWriting   bool
	isWatched   bool // somebody waits for the event writable
	isEnding    bool
	hasSentEnd  bool
	isAnswered  bool // the peer's orderly end has come after the own one
	writeFailed error
}

func callNewStream(conn net.Conn, inbound, outbound *callCodec, maxSize int) *callStream {
	s := &callStream{conn: conn, inbound: inbound, outbound: outbound, maxSize: maxSize}
	s.hasRead, s.hasWritten = make(chan struct{}), make(chan struct{})
	// A type that embeds a socket may do more in its Write, and Windows has no write that never blocks.
	switch conn.(type) {
	case *net.TCPConn, *net.UnixConn:
		if runtime.GOOS != "windows" {
			s.raw, _ = conn.(syscall.Conn).SyscallConn()
		}
	}
	return s
}

func (s *callStream) start(events callEvents) {
	s.events = events
	go s.readAll()
}

// Read is for the decoder, which calls it only when it has no complete frame left.
func (s *callStream) Read(target []byte) (int, error) {
	s.events.drained()
	if s.isInputEmpty {
		// This read would find nothing yet, so the goroutines that the last frames have woken go first.
		runtime.Gosched()
	}
	s.unfinished.hold()
	count, err := s.conn.Read(target)
	s.unfinished.received += count
	s.isInputEmpty = count < len(target)
	return count, err
}

func (s *callStream) readAll() {
	next := s.inbound.frames(s, s.maxSize)
	frame, err := next()
	for ; err == nil; frame, err = next() {
		s.unfinished.release()
		s.events.received(frame)
	}
	s.unfinished.release()
	isOrderly := err == io.EOF
	if _, isBad := errors.AsType[*WireError](err); isBad {
		s.events.badFrame(err)
		s.events.drained()
		// The start of the next frame is unknown. Unread bytes would make the kernel reset the connection, and lose answers.
		_, err = io.Copy(io.Discard, s.conn)
	}
	s.mutex.Lock()
	s.isAnswered = isOrderly && s.hasSentEnd
	if s.writeFailed != nil || isOrderly {
		err = s.writeFailed
	}
	s.mutex.Unlock()
	close(s.hasRead)
	s.events.ended(err)
}

func (s *callStream) write(frame []byte, isAlone bool) (err error) {
	if s.outbound.toLine != nil {
		if frame, err = s.outbound.toLine(frame); err != nil {
			return err
		}
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if isAlone && !s.isWriting && s.raw != nil {
		frame = frame[s.writeWithoutWaiting(frame):]
	}
	s.queue(frame)
	return nil
}

// writeWithoutWaiting returns how many bytes the kernel has taken. That saves a lone call the wake-up of the writer's
// thread. An error is left to the writer, which meets it again.
func (s *callStream) writeWithoutWaiting(frame []byte) (count int) {
	_ = s.raw.Write(func(descriptor uintptr) bool {
		count, _ = callSystemWrite(syscall.Write, descriptor, frame)
		return true
	})
	return max(count, 0)
}

// callSystemWrite compiles on all systems, although their descriptors have different types.
func callSystemWrite[Descriptor ~int | ~uintptr](write func(Descriptor, []byte) (int, error), descriptor uintptr, bytes []byte) (int, error) {
	return write(Descriptor(descriptor), bytes)
}

func (s *callStream) queue(bytes []byte) {
	if len(bytes) == 0 || s.isEnding || s.writeFailed != nil {
		return
	}
	if s.pending == nil {
		s.pending = callNewBuffer()
	}
	s.pending.bytes = append(s.pending.bytes, bytes...)
	if len(s.pending.bytes) >= callLinkBytesMax {
		s.full.Store(true)
	}
	s.startWriter()
}

func (s *callStream) startWriter() {
	if !s.isWriting {
		s.isWriting = true
		go s.writeAll()
	}
}

// writeAll leaves isWriting set after the end of the output, so that nothing writes again.
func (s *callStream) writeAll() {
	for {
		if !s.isFull() {
			// Other goroutines that are about to send can add their frames to this write.
			runtime.Gosched()
		}
		s.mutex.Lock()
		batch, isEnding := s.pending, s.isEnding
		hasNews := s.full.Swap(false) || (batch == nil && s.isWatched)
		s.pending, s.isWriting, s.isWatched = nil, batch != nil || isEnding, s.isWatched && batch != nil
		s.hasSentEnd = batch == nil && isEnding
		s.mutex.Unlock()
		if hasNews {
			s.events.writable()
		}
		if batch == nil {
			if isEnding {
				s.endOutput(s.closeWrite())
			}
			return
		}
		_, err := s.conn.Write(batch.bytes)
		batch.free()
		if err != nil {
			s.endOutput(err)
			return
		}
	}
}

func (s *callStream) closeWrite() error {
	if half, canHalfClose := s.conn.(interface{ CloseWrite() error }); canHalfClose {
		return half.CloseWrite()
	}
	return errors.Join(errors.ErrUnsupported, s.conn.Close())
}

func (s *callStream) endOutput(err error) {
	s.mutex.Lock()
	s.writeFailed, s.pending = err, nil
	s.full.Store(true)
	s.mutex.Unlock()
	close(s.hasWritten)
	if err != nil {
		// The reader usually fails by itself, after the frames that have arrived.
		if s.conn.SetReadDeadline(time.Now().Add(callLinger)) != nil {
			s.conn.Close()
		}
		s.events.broken(err)
	}
}

func (s *callStream) isFull() bool { return s.full.Load() }

func (s *callStream) isFlushed() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.isWatched = s.isWriting
	return !s.isWriting
}

func (s *callStream) halfClose(within time.Duration) bool {
	s.mutex.Lock()
	s.isEnding = true
	s.startWriter()
	s.mutex.Unlock()
	timeout := time.After(within)
	for _, end := range []chan struct{}{s.hasWritten, s.hasRead} {
		select {
		case <-end:
		case <-timeout:
			s.socket().Close()
			return false
		}
	}
	// The kernel reports a reset only once. If the writer has got that error, the reader sees an orderly end.
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.isAnswered && s.writeFailed == nil
}

func (s *callStream) close() {
	s.halfClose(callLinger)
	s.socket().Close()
}

func (s *callStream) reset() {
	socket := s.socket()
	lingering, canReset := socket.(interface{ SetLinger(seconds int) error })
	if canReset && socket != s.conn && socket.SetWriteDeadline(time.Now().Add(callLinger)) == nil {
		// Node takes a reset for an orderly end if it meets it while it ends its own side of TLS. This record is an error in
		// every version of TLS: the alert internal_error (RFC 8446, section 6), without encryption.
		_, _ = socket.Write([]byte{21, 3, 3, 0, 2, 2, 80})
	}
	if canReset && lingering.SetLinger(0) == nil {
		socket.Close()
		return
	}
	// A stream that ends within a frame has broken off too.
	s.mutex.Lock()
	s.queue(s.brokenFrame())
	s.mutex.Unlock()
	s.close()
}

// socket returns the connection beneath TLS.
func (s *callStream) socket() net.Conn {
	if secure, isSecure := s.conn.(*tls.Conn); isSecure {
		return secure.NetConn()
	}
	return s.conn
}

// brokenFrame returns a byte that is no complete message, if there is one.
func (s *callStream) brokenFrame() []byte {
	for value := range 256 {
		start := []byte{byte(value)}
		frame, err := s.outbound.frames(strings.NewReader(string(start)), 0)()
		if err == nil {
			_, _, err = s.outbound.read(frame)
		}
		if err != nil && err != io.EOF {
			return start
		}
	}
	return nil
}
