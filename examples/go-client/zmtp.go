package main

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"example.com/hawser-client/generated/zmtpcommand"
	"example.com/hawser-client/generated/zmtpgreeting"
)

// socket is a ZeroMQ CLIENT socket with one connection: ZMTP 3.1 with the mechanism NULL (https://rfc.zeromq.org/spec/37/).
type socket struct {
	connection net.Conn
	reader     *bufio.Reader
	writing    sync.Mutex
}

// Flags of a frame.
const (
	isLong    = 2
	isCommand = 4
)

const frameSizeMax = 64 << 20

// silenceMax ends a connection on which nothing arrives, because a machine that has lost its power closes nothing.
var silenceMax = 10 * time.Second

// impatientReader fails after silenceMax without a byte.
type impatientReader struct{ net.Conn }

func (r impatientReader) Read(bytes []byte) (int, error) {
	if err := r.SetReadDeadline(time.Now().Add(silenceMax)); err != nil {
		return 0, err
	}
	return r.Conn.Read(bytes)
}

// dial connects to a SERVER socket.
func dial(address string) (*socket, error) {
	connection, err := net.DialTimeout("tcp", address, silenceMax)
	if err != nil {
		return nil, err
	}
	s := &socket{connection: connection, reader: bufio.NewReader(impatientReader{connection})}
	if err = s.greet(); err == nil {
		err = s.handshake()
	}
	if err != nil {
		connection.Close()
		return nil, err
	}
	return s, nil
}

func (s *socket) close() { s.connection.Close() }

// send sends a message in one frame.
func (s *socket) send(body []byte) error { return s.write(0, body) }

// receive returns the next message, and answers heartbeats on the way.
func (s *socket) receive() ([]byte, error) {
	for {
		flags, body, err := s.read()
		if err != nil || flags&isCommand == 0 {
			return body, err
		}
		command, err := zmtpcommand.DecodeCommandMessage(body)
		if err != nil {
			return nil, err
		}
		switch command := command.(type) {
		case *zmtpcommand.Ping:
			err = s.command(&zmtpcommand.Pong{Context: command.Context})
		case *zmtpcommand.Failure:
			err = fmt.Errorf("the server refuses the connection: %s", command.Reason)
		}
		if err != nil {
			return nil, err
		}
	}
}

// greet exchanges the first 64 bytes.
func (s *socket) greet() error {
	greeting := zmtpgreeting.Greeting{
		Padding:      make([]byte, 8),
		SignatureEnd: 0x7f,
		Major:        3,
		Minor:        1,
		Mechanism:    append([]byte("NULL"), make([]byte, 16)...),
		Filler:       make([]byte, 31),
	}
	ours, err := zmtpgreeting.AppendGreetingMessage(nil, &greeting)
	if err != nil {
		return err
	}
	if _, err := s.connection.Write(ours); err != nil {
		return err
	}
	theirs := make([]byte, len(ours))
	if _, err := io.ReadFull(s.reader, theirs); err != nil {
		return err
	}
	answer, err := zmtpgreeting.DecodeGreetingMessage(theirs)
	if err != nil {
		return fmt.Errorf("the other side does not speak ZMTP 3: %w", err)
	}
	if mechanism := strings.TrimRight(string(answer.(*zmtpgreeting.Greeting).Mechanism), "\x00"); mechanism != "NULL" {
		return fmt.Errorf("the server wants the mechanism %s", mechanism)
	}
	return nil
}

// handshake says what kind of socket this is, and checks the other one.
func (s *socket) handshake() error {
	properties := []zmtpcommand.Property{{Name: "Socket-Type", Value: []byte("CLIENT")}}
	if err := s.command(&zmtpcommand.Ready{Properties: properties}); err != nil {
		return err
	}
	flags, body, err := s.read()
	if err != nil {
		return err
	}
	answer, err := zmtpcommand.DecodeCommandMessage(body)
	if err != nil {
		return err
	}
	ready, ok := answer.(*zmtpcommand.Ready)
	if flags&isCommand == 0 || !ok {
		return fmt.Errorf("the server answers with %T instead of READY", answer)
	}
	for _, property := range ready.Properties {
		if strings.EqualFold(property.Name, "Socket-Type") && string(property.Value) == "SERVER" {
			return nil
		}
	}
	return errors.New("the other side is not a SERVER socket")
}

func (s *socket) command(command zmtpcommand.CommandMessage) error {
	body, err := zmtpcommand.AppendCommandMessage(nil, command)
	if err != nil {
		return err
	}
	return s.write(isCommand, body)
}

func (s *socket) write(flags byte, body []byte) error {
	head := []byte{flags, byte(len(body))}
	if len(body) > 255 {
		head = binary.BigEndian.AppendUint64([]byte{flags | isLong}, uint64(len(body)))
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	// A server that reads nothing must not block the sender forever. Each piece that is sent shows that the server is
	// alive.
	for piece := range slices.Chunk(append(head, body...), 64<<10) {
		s.connection.SetWriteDeadline(time.Now().Add(silenceMax))
		if _, err := s.connection.Write(piece); err != nil {
			return err
		}
	}
	return nil
}

func (s *socket) read() (flags byte, body []byte, err error) {
	if flags, err = s.reader.ReadByte(); err != nil {
		return 0, nil, err
	}
	head := make([]byte, 8)
	if flags&isLong != 0 {
		_, err = io.ReadFull(s.reader, head)
	} else {
		head[7], err = s.reader.ReadByte()
	}
	if err != nil {
		return 0, nil, err
	}
	size := binary.BigEndian.Uint64(head)
	if size > frameSizeMax {
		return 0, nil, fmt.Errorf("a frame of %d bytes is too long", size)
	}
	body = make([]byte, size)
	_, err = io.ReadFull(s.reader, body)
	return flags, body, err
}
