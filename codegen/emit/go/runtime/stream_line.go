package runtime

import (
	"bytes"
	"fmt"
	"io"
)

// wireStreamLine says what stands between frames. The kind is slip, hdlc, cobs or delimiter.
type wireStreamLine struct {
	kind string

	delimiter, escaped []byte
}

// lineFrame returns the next frame of a line. With onSkip it reports what is no message, and goes on.
func (s *wireStream) lineFrame(family *wireStreamFamily, maxSize int64, onSkip wireStreamSkip) ([]byte, error) {
	line := family.line
	tooLarge := func() error {
		return fail(CodeTooLarge, "frame", 0, "has more bytes than maxSize, which is %d", maxSize)
	}
	for {
		var frame []byte
		var err error
		size := len(s.data)
		if end := bytes.Index(s.data[s.searched:], line.delimiter); end != -1 {
			end += s.searched
			size = end + len(line.delimiter)
			if s.dropped > 0 || int64(end) > 2*maxSize {
				err = tooLarge()
			} else if end == 0 && line.kind != "delimiter" {
				s.data = s.data[size:]
				continue
			} else if frame, err = line.unescaped(s.data[:end:end]); int64(len(frame)) > maxSize {
				err = tooLarge()
			}
		} else {
			// No escaping takes more than two bytes for one.
			if s.searched = max(0, size-len(line.delimiter)+1); s.dropped+int64(s.searched) > 2*maxSize {
				s.data, s.dropped, s.searched = s.data[s.searched:], s.dropped+int64(s.searched), 0
			}
			if s.dropped > 0 && !s.isRefused && onSkip == nil {
				s.isRefused = true
				return nil, tooLarge()
			}
			if !s.isEnded {
				if err := s.more(); err != nil {
					return nil, err
				}
				continue
			}
			if size = len(s.data); s.dropped == 0 && size == 0 {
				s.isEnded = false
				return nil, io.EOF
			}
			err = fail(CodeTruncated, "frame", 0, "needs a delimiter, the stream ends after %d bytes", s.dropped+int64(size))
			if onSkip == nil {
				s.isEnded = false
				return nil, fmt.Errorf("%w: %w", io.ErrUnexpectedEOF, err)
			}
		}
		count, isReported := s.dropped+int64(size), s.isRefused
		s.data, s.dropped, s.searched, s.isRefused = s.data[size:], 0, 0, false
		if err == nil && onSkip != nil {
			_, err = family.check(frame)
		}
		if err != nil && onSkip != nil {
			onSkip(count, s.offset()-count, err.Error())
		} else if !isReported {
			return frame, err
		}
	}
}

func (line *wireStreamLine) unescaped(piece []byte) ([]byte, error) {
	if line.kind == "delimiter" {
		return piece, nil
	}
	frame := make([]byte, 0, len(piece))
	for at := 0; at < len(piece); at++ {
		switch next := piece[at]; {
		case line.kind == "cobs":
			if at+int(next) > len(piece) {
				return nil, fail(CodeTruncated, "frame", at, "ends within a block of COBS")
			}
			frame = append(frame, piece[at+1:at+int(next)]...)
			if at += int(next) - 1; next < 0xff && at+1 < len(piece) {
				frame = append(frame, 0)
			}
		case next != line.lead():
			frame = append(frame, next)
		case at+1 == len(piece):
			return nil, fail(CodeTruncated, "frame", at, "ends within an escape")
		case line.kind == "hdlc":
			at++
			frame = append(frame, piece[at]^0x20)
		case piece[at+1] == 0xdc || piece[at+1] == 0xdd:
			at++
			frame = append(frame, "\xc0\xdb"[piece[at]-0xdc])
		default:
			return nil, fail(CodeOutOfRange, "frame", at, "has the escape db %02x, expected db dc or db dd", piece[at+1])
		}
	}
	return frame, nil
}

// lead is the byte that begins an escape.
func (line *wireStreamLine) lead() byte {
	if line.kind == "hdlc" {
		return 0x7d
	}
	return 0xdb
}

// carrying returns the bytes that carry a frame on the line.
func (line *wireStreamLine) carrying(frame []byte) ([]byte, error) {
	target := make([]byte, 1, len(frame)+len(frame)/8+len(line.delimiter)+2)
	switch {
	case line.kind == "delimiter":
		target = append(append(target[:0], frame...), line.delimiter...)
		if at := bytes.Index(target, line.delimiter); at < len(frame) {
			return nil, fail(CodeInvalidValue, "frame", at, "contains the delimiter of its line")
		}
		return target, nil
	case line.kind == "cobs":
		block := 0
		for at, next := range frame {
			if next != 0 {
				target = append(target, next)
			}
			if next == 0 || (len(target)-block == 0xff && at+1 < len(frame)) {
				target[block], block = byte(len(target)-block), len(target)
				target = append(target, 0)
			}
		}
		target[block] = byte(len(target) - block)
		return append(target, 0), nil
	case len(frame) == 0:
		return nil, fail(CodeInvalidValue, "frame", 0, "is empty, which readers take for an idle line")
	}
	flag, lead := line.delimiter[0], line.lead()
	target[0] = flag
	for _, next := range frame {
		switch {
		case next != flag && next != lead && bytes.IndexByte(line.escaped, next) == -1:
			target = append(target, next)
		case line.kind == "hdlc":
			target = append(target, lead, next^0x20)
		case next == flag:
			target = append(target, lead, 0xdc)
		default:
			target = append(target, lead, 0xdd)
		}
	}
	return append(target, flag), nil
}
