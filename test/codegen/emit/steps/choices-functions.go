//go:build ignore

package choices

import "errors"

// BackwardsValue stands on the wire from back to front, in ASCII.
type BackwardsValue = string

func readBackwards(frame []byte, at, end int) (BackwardsValue, int, error) {
	if at >= end || at+1+int(frame[at]) > end {
		return "", at, errors.New("does not end")
	}
	stop := at + 1 + int(frame[at])
	text := []rune{}
	for index := stop - 1; index > at; index-- {
		text = append(text, rune(frame[index]))
	}
	return string(text), stop, nil
}

func appendBackwards(frame []byte, value BackwardsValue, memory map[string]int) ([]byte, error) {
	letters := []rune(value)
	if len(letters) > 255 {
		return frame, errors.New("has more than 255 characters")
	}
	frame = append(frame, byte(len(letters)))
	for index := len(letters) - 1; index >= 0; index-- {
		frame = append(frame, byte(letters[index]))
	}
	return frame, nil
}

// xor is that of both halves of all bytes.
func xor(data []byte) []byte {
	sum := make([]byte, 2)
	for index, each := range data {
		sum[index&1] ^= each
	}
	return sum
}
