//go:build ignore

package coap

import (
	"errors"
	"fmt"
)

// CodeValue has a class of three bits and a detail of five, as people write them: 4.04.
type CodeValue = string

// CoapOption is an option with its number.
type CoapOption struct {
	Number int
	Value  []byte
}

// OptionsValue goes by rising number.
type OptionsValue = []CoapOption

// PayloadValue is never empty.
type PayloadValue = []byte

func readCode(frame []byte, at, end int) (CodeValue, int, error) {
	if at >= end {
		return "", at, errors.New("is cut off")
	}
	return fmt.Sprintf("%d.%02d", frame[at]>>5, frame[at]&31), at + 1, nil
}

func appendCode(frame []byte, value CodeValue, memory map[string]int) ([]byte, error) {
	var class, detail int
	// Sscanf passes over signs, spaces and what follows, so the code must also be written as it is read.
	_, err := fmt.Sscanf(value, "%1d.%2d", &class, &detail)
	if err != nil || value != fmt.Sprintf("%d.%02d", class&7, detail&31) {
		return frame, errors.New("is no code such as 4.04")
	}
	return append(frame, byte(class<<5|detail)), nil
}

// readOptions reads up to the end or to the byte ff before the payload. Each option begins with two numbers of four bits.
func readOptions(frame []byte, at, end int) (OptionsValue, int, error) {
	found := OptionsValue{}
	number := 0
	for at < end && frame[at] != 0xff {
		step, length := int(frame[at]>>4), int(frame[at]&15)
		if step == 15 || length == 15 {
			return nil, at, errors.New("has f in the head of an option, which is reserved")
		}
		lengthAt := at + 1 + max(0, step-12)
		valueAt := lengthAt + max(0, length-12)
		if valueAt > end {
			return nil, at, errors.New("ends within the head of an option")
		}
		number += extended(frame, at+1, step)
		length = extended(frame, lengthAt, length)
		if length > end-valueAt {
			return nil, at, fmt.Errorf("option %d has %d bytes, %d are left", number, length, end-valueAt)
		}
		at = valueAt + length
		found = append(found, CoapOption{number, frame[valueAt:at:at]})
	}
	return found, at, nil
}

func appendOptions(frame []byte, value OptionsValue, memory map[string]int) ([]byte, error) {
	last := 0
	for _, option := range value {
		if option.Number < last {
			return frame, fmt.Errorf("option %d stands behind %d; they go by rising number", option.Number, last)
		}
		step := option.Number - last
		// Four bits and two bytes hold no more.
		if max(step, len(option.Value)) > 0xffff+269 {
			return frame, fmt.Errorf("option %d with %d bytes does not fit", option.Number, len(option.Value))
		}
		frame = append(frame, byte(shortened(step)<<4|shortened(len(option.Value))))
		frame = appendExtended(appendExtended(frame, step), len(option.Value))
		frame = append(frame, option.Value...)
		last = option.Number
	}
	return frame, nil
}

func readPayload(frame []byte, at, end int) (PayloadValue, int, error) {
	if end-at < 2 {
		return nil, at, errors.New("is empty behind its marker")
	}
	return frame[at+1 : end : end], end, nil
}

func appendPayload(frame []byte, value PayloadValue, memory map[string]int) ([]byte, error) {
	if len(value) == 0 {
		return frame, errors.New("is empty; leave it out")
	}
	return append(append(frame, 0xff), value...), nil
}

func extended(frame []byte, at, short int) int {
	switch short {
	case 13:
		return int(frame[at]) + 13
	case 14:
		return int(frame[at])<<8 + int(frame[at+1]) + 269
	}
	return short
}

func shortened(number int) int {
	if number < 13 {
		return number
	}
	if number < 269 {
		return 13
	}
	return 14
}

func appendExtended(frame []byte, number int) []byte {
	switch shortened(number) {
	case 13:
		return append(frame, byte(number-13))
	case 14:
		return append(frame, byte((number-269)>>8), byte(number-269))
	}
	return frame
}
