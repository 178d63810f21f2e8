//go:build ignore

// Answers each task of standard input with a line of JSON. The test writes the table of protocols beside this file.
package main

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
)

// chunks gives its texts as bytes, and a timeout for an empty one.
type chunks []string

func (c *chunks) Read(target []byte) (int, error) {
	if len(*c) == 0 {
		return 0, io.EOF
	}
	text := (*c)[0]
	size := min(len(text), 2*len(target))
	if (*c)[0] = text[size:]; size == len(text) {
		*c = (*c)[1:]
	}
	if text == "" {
		return 0, os.ErrDeadlineExceeded
	}
	return hex.Decode(target, []byte(text[:size]))
}

type opener func(io.Reader, func(count, offset int64, reason string)) (turns []func() ([]byte, error), pause func())

// codeOf finds the code of a WireError, which is another type in each package.
func codeOf(err error) string {
	if joined, isJoined := err.(interface{ Unwrap() []error }); isJoined && errors.Is(err, io.ErrUnexpectedEOF) {
		err = joined.Unwrap()[1]
	}
	return reflect.ValueOf(err).Elem().FieldByName("Code").String()
}

func main() {
	for tasks := json.NewDecoder(os.Stdin); tasks.More(); {
		var task struct {
			Protocol string

			Chunks chunks

			Skips bool
		}
		tasks.Decode(&task)
		found := []string{}
		onSkip := func(count, offset int64, _ string) { found = append(found, fmt.Sprintf("%d+%d", offset, count)) }
		if !task.Skips {
			onSkip = nil
		}
		turns, pause := protocols[task.Protocol](&task.Chunks, onSkip)
		for messages, faults := 0, 0; faults < 3; {
			frame, err := turns[messages%len(turns)]()
			if err == io.EOF {
				break
			} else if err == os.ErrDeadlineExceeded {
				pause()
			} else if err != nil {
				found = append(found, codeOf(err))
				if messages%2 == 1 && (task.Protocol == "openline" || task.Protocol == "opensized") {
					messages++
				} else {
					faults++
				}
			} else {
				found = append(found, hex.EncodeToString(frame))
				messages++
			}
		}
		json.NewEncoder(os.Stdout).Encode(found)
	}
}
