package runtime

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// wireStreamStep is one step on the way to the end of a frame. It has the properties of all kinds. The generator writes them.
type wireStreamStep struct {
	op, order, path, problem string

	code WireErrorCode

	bits, size, times, more int64

	register, target int

	byte byte

	isSigned, isPrefix bool

	bytes []byte

	texts [][]int

	// Each range is the least number, the greatest, and the target.
	ranges [][3]int64
}

// wireStream cuts what a reader gives into frames.
type wireStream struct {
	reader io.Reader

	steps []wireStreamStep

	// data has the bytes that no frame has taken. Messages keep parts of its memory, so bytes are only ever added.
	data []byte

	// readErr came with the last bytes, and counts when more are needed.
	readErr error

	maxSize int64

	// isRefused says that the first frame was reported already, and is dropped when it is complete.
	isRefused bool

	// bit is the position, and mark that of the last number or text, in bits from the start of the frame.
	bit, mark int64

	// size is that of the frame, as soon as it is known; else -1.
	size int64

	number int64

	registers map[int]int64

	stack []int64

	// count is the number of bytes that the reader has given.
	count int64

	isPaused, isEnded bool

	walk *wireStreamWalk

	// On a line no delimiter begins in data before searched, and the first bytes of a piece that is too large are only counted.
	searched int

	dropped int64
}

// wireStreamFamily says how the frames of a family end, and what tells them from other bytes. The generator writes it.
type wireStreamFamily struct {
	steps []wireStreamStep

	line *wireStreamLine

	marker []byte

	markerOffset int64

	checkedBits int

	isOpening bool

	check func(frame []byte) (isUnlisted bool, err error)
}

type wireStreamSkip = func(count, offset int64, reason string)

// next returns the next frame of a family.
func (s *wireStream) next(family *wireStreamFamily, maxSize int, onSkip wireStreamSkip) ([]byte, error) {
	if family.line != nil {
		return s.lineFrame(family, min(int64(maxSize), maxSafe), onSkip)
	}
	if onSkip == nil {
		s.steps, s.walk = family.steps, nil
		return s.frame(maxSize)
	}
	if s.walk == nil {
		s.walk, s.isRefused, s.isEnded = &wireStreamWalk{wireStream: s}, false, false
	}
	return s.walk.nextFrame(family, min(int64(maxSize), maxSafe), onSkip)
}

// opening returns the next frame if it is one of this family. Other bytes give an error, and stay.
func (s *wireStream) opening(family *wireStreamFamily, maxSize int, onSkip wireStreamSkip) ([]byte, error) {
	trial := wireStream{reader: &wireStreamCopy{stream: s}}
	frame, err := trial.next(family, maxSize, nil)
	if err == nil {
		_, err = family.check(frame)
	}
	if err != nil {
		return nil, err
	}
	if s.walk != nil && onSkip != nil {
		s.walk.endLoss(false, onSkip)
		s.walk.confirmed = 0
		s.walk.drop(trial.offset())
	} else {
		s.data, s.walk = s.data[trial.offset():], nil
	}
	s.searched, s.dropped, s.isRefused = 0, 0, false
	return frame, nil
}

// wireStreamCopy reads the bytes of a stream, and leaves them there.
type wireStreamCopy struct {
	stream *wireStream

	at int
}

func (c *wireStreamCopy) Read(target []byte) (int, error) {
	s := c.stream
	if c.at == len(s.data) {
		refusedSize := s.size
		err := s.more()
		if s.size = refusedSize; err != nil {
			return 0, err
		} else if c.at == len(s.data) {
			return 0, io.EOF
		}
	}
	count := copy(target, s.data[c.at:])
	c.at += count
	return count, nil
}

// offset is where data begins in the stream.
func (s *wireStream) offset() int64 {
	return s.count - int64(len(s.data))
}

// more reads at least one byte, or notes the end of the stream.
func (s *wireStream) more() error {
	s.size, s.maxSize = -1, maxSafe
	if err := s.fill(int64(len(s.data)) + 1); !s.isEnded {
		return err
	}
	return nil
}

// wireStreamBlock is the smallest buffer. Small frames share one.
const wireStreamBlock = 16 << 10

// wireStreamShort stops the walk through a frame that is too short for its header, which the decoder will say.
type wireStreamShort struct{ error }

// frame returns the next frame. After an error nothing is lost, so a read that has timed out can be repeated.
func (s *wireStream) frame(maxSize int) ([]byte, error) {
	// Positions in bits must not overflow.
	s.maxSize = min(int64(maxSize), maxSafe)
	if s.isRefused {
		if err := s.fill(s.size); err != nil {
			return nil, err
		}
		s.data, s.isRefused = s.data[s.size:], false
	}
	s.bit, s.size, s.stack = 0, -1, s.stack[:0]
	clear(s.registers)
	if err := s.fill(1); err != nil {
		return nil, err
	}
	for next := 0; next != -1; {
		var err error
		if next, err = s.step(&s.steps[next], next+1); err == (wireStreamShort{}) {
			break
		} else if err != nil {
			_, isFault := err.(*WireError)
			s.isRefused = isFault && s.size != -1
			return nil, err
		}
	}
	if err := s.fill(s.size); err != nil {
		return nil, err
	}
	frame := s.data[:s.size:s.size]
	if s.data = s.data[s.size:]; s.size > wireStreamBlock && int64(len(s.data)) < s.size {
		// An idle connection must not keep a large frame in memory.
		s.data = append([]byte(nil), s.data...)
	}
	return frame, nil
}

// step returns the index of the next step, or -1 at the end.
func (s *wireStream) step(step *wireStreamStep, next int) (int, error) {
	switch step.op {
	case "read":
		return next, s.read(step)
	case "branch":
		for _, one := range step.ranges {
			if one[0] <= s.number && s.number <= one[1] {
				return int(one[2]), nil
			}
		}
		return step.target, nil
	case "skip":
		s.bit += step.bits
	case "take":
		s.bit = min(s.bit+s.product(s.number, step.size)*8, wireStreamBeyond*8)
	case "align":
		unit := step.size * 8
		s.bit += (unit - s.bit%unit) % unit
	case "scale":
		if s.number = s.product(s.number, step.times) - step.more; s.number < 0 {
			return 0, lengthOutOfRange(step.path, int(s.mark/8), s.number, "the smallest is 0")
		}
	case "length":
		return next, s.endAt(s.bit/8 + s.number)
	case "end":
		if s.size != -1 {
			return -1, nil
		}
		return -1, s.endAt((s.bit + 7) / 8)
	case "varint":
		return next, s.varint(step)
	case "expect":
		return next, s.expect(step)
	case "until":
		return next, s.until(step.byte)
	case "mark":
		s.mark = s.bit
	case "match":
		return next, s.match(step)
	case "refuse":
		problem := strings.Replace(step.problem, "{}", strconv.FormatInt(s.number, 10), 1)
		return 0, &WireError{Code: step.code, Path: step.path, Offset: int(s.mark / 8), Problem: problem}
	default:
		return s.control(step, next)
	}
	return next, nil
}

// control has the steps for registers, calls and loops.
func (s *wireStream) control(step *wireStreamStep, next int) (int, error) {
	switch step.op {
	case "store", "restore":
		if s.registers == nil {
			s.registers = map[int]int64{}
		}
		if s.registers[step.register] = s.number; step.op == "restore" {
			s.registers[step.register] = s.pop()
		}
	case "load":
		s.number = s.registers[step.register]
	case "save":
		s.stack = append(s.stack, s.registers[step.register])
	case "call":
		s.stack = append(s.stack, int64(next))
		return step.target, nil
	case "return":
		return int(s.pop()), nil
	case "last":
		s.stack[len(s.stack)-2] = 1
	default:
		at, rounds, isStuck := s.bit, s.number, false
		if step.op == "next" {
			isStuck = s.pop() == at
			rounds = s.pop() - 1
		}
		if needed := at/8 + s.product(rounds, step.size); needed > s.maxSize {
			return 0, s.tooLarge("at least ", needed)
		}
		goesOn := rounds > 0 && !isStuck
		if goesOn {
			s.stack = append(s.stack, rounds, at)
		}
		if goesOn == (step.op == "next") {
			return step.target, nil
		}
	}
	return next, nil
}

// wireStreamBeyond replaces all greater numbers, so that sums do not overflow. No frame is so large.
const wireStreamBeyond = 1 << 56

func (s *wireStream) product(number, factor int64) int64 {
	limit := wireStreamBeyond / max(factor, 1)
	return max(-limit, min(number, limit)) * factor
}

func (s *wireStream) pop() int64 {
	last := s.stack[len(s.stack)-1]
	s.stack = s.stack[:len(s.stack)-1]
	return last
}

func (s *wireStream) read(step *wireStreamStep) error {
	if err := s.require(step.bits); err != nil {
		return err
	}
	s.mark = s.bit
	var number uint64
	if rest := s.data[s.bit/8:]; step.order == "lowFirst" {
		number = littleBitsAt(rest, int(s.bit%8), int(step.bits))
	} else if step.bits%8 != 0 {
		number = bigBitsAt(rest, int(s.bit%8), int(step.bits))
	} else {
		for at := int64(0); at < step.bits; at += 8 {
			if step.order == "little" {
				number |= uint64(s.byteAt(s.bit+at)) << at
			} else {
				number = number<<8 | uint64(s.byteAt(s.bit+at))
			}
		}
	}
	s.bit += step.bits
	if s.number = int64(min(number, wireStreamBeyond)); step.isSigned {
		s.number = s.product(signed(number, int(step.bits)), 1)
	}
	return nil
}

func (s *wireStream) varint(step *wireStreamStep) error {
	s.mark = s.bit
	var number uint64
	for at := range step.size {
		if err := s.require(at*8 + 8); err != nil {
			return err
		}
		next := s.byteAt(s.bit + at*8)
		if number |= uint64(next&0x7f) << (at * 7); at == 9 && next > 1 {
			number |= 1 << 63
		}
		if next < 0x80 {
			s.bit += at*8 + 8
			if s.number = int64(min(number, wireStreamBeyond)); step.isSigned {
				s.number = s.product(int64(number>>1)^-int64(number&1), 1)
			}
			return nil
		}
	}
	return fail(CodeOutOfRange, step.path, int(s.bit/8), "takes more than %d bytes", step.size)
}

func (s *wireStream) expect(step *wireStreamStep) error {
	for at, expected := range step.bytes {
		if err := s.require(int64(at)*8 + 8); err != nil {
			return err
		}
		if found := s.byteAt(s.bit + int64(at)*8); found != expected {
			return fail(step.code, step.path, int(s.bit/8), "begins with % x, expected % x", append(step.bytes[:at:at], found), step.bytes)
		}
	}
	s.bit += int64(len(step.bytes)) * 8
	return nil
}

func (s *wireStream) until(terminator byte) error {
	for {
		if err := s.require(8); err != nil {
			return err
		}
		if s.bit += 8; s.byteAt(s.bit-8) == terminator {
			return nil
		}
	}
}

func (s *wireStream) match(step *wireStreamStep) error {
	if err := s.require(0); err != nil {
		return err
	}
	size := int((s.bit - s.mark) / 8)
	s.number = int64(slices.IndexFunc(step.texts, func(text []int) bool {
		isSame := len(text) == size || (step.isPrefix && len(text) < size)
		for at := 0; isSame && at < len(text); at++ {
			isSame = int(s.byteAt(s.mark+int64(at)*8)) == text[at]
		}
		return isSame
	}))
	return nil
}

// byteAt returns eight bits. After a flag of a bit-packed version they are in two bytes.
func (s *wireStream) byteAt(bit int64) byte {
	if bit&7 == 0 {
		return s.data[bit>>3]
	}
	return s.data[bit>>3]<<(bit&7) | s.data[bit>>3+1]>>(8-bit&7)
}

func (s *wireStream) require(bits int64) error {
	needed := (s.bit + bits + 7) >> 3
	if s.size != -1 && needed > s.size {
		return wireStreamShort{}
	}
	if needed > s.maxSize {
		return s.tooLarge("at least ", needed)
	}
	return s.fill(needed)
}

func (s *wireStream) endAt(size int64) error {
	if size > s.maxSize {
		return s.tooLarge("", size)
	}
	s.size = size
	return nil
}

func (s *wireStream) tooLarge(atLeast string, size int64) error {
	return fail(CodeTooLarge, "frame", 0, "has %s%d bytes, maxSize is %d", atLeast, size, s.maxSize)
}

// fill reads until so many bytes of the frame are there, and no longer.
func (s *wireStream) fill(needed int64) error {
	for idle := 0; int64(len(s.data)) < needed; {
		if err := s.readErr; err != nil {
			s.readErr = nil
			return s.ended(err, needed)
		}
		if len(s.data) == cap(s.data) {
			s.grow()
		}
		var count int
		count, s.readErr = s.reader.Read(s.data[len(s.data):cap(s.data)])
		s.data = s.data[:len(s.data)+count]
		s.count += int64(count)
		if idle++; count > 0 {
			idle, s.isPaused = 0, false
		} else if idle == 100 && s.readErr == nil {
			return io.ErrNoProgress
		}
	}
	return nil
}

// grow follows the bytes that have arrived, because announcing a size costs a peer nothing.
func (s *wireStream) grow() {
	have := int64(len(s.data))
	size := min(have*4, s.maxSize)
	if s.size != -1 && s.size <= have*16 {
		size = s.size
	}
	s.data = append(make([]byte, 0, max(size, wireStreamBlock)), s.data...)
}

// ended tells an end within a frame from one between frames.
func (s *wireStream) ended(err error, needed int64) error {
	if s.isEnded = err == io.EOF; !s.isEnded || len(s.data) == 0 {
		return err
	}
	size := "at least " + shown(needed)
	if s.size != -1 {
		size = shown(s.size)
	}
	cut := fail(CodeTruncated, "frame", 0, "needs %s bytes, the stream ends after %d", size, len(s.data))
	return fmt.Errorf("%w: %w", io.ErrUnexpectedEOF, cut)
}
