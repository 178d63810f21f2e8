//go:build ignore

// Answers each task of standard input with a line of JSON. The test writes the table of protocols beside this file.
package main

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
)

// chunks gives its texts as bytes, and a timeout for an empty one.
type chunks []string

func (c *chunks) Read(target []byte) (int, error) {
	if len(*c) == 0 {
		return 0, io.EOF
	}
	text := (*c)[0]
	if *c = (*c)[1:]; text == "" {
		return 0, os.ErrDeadlineExceeded
	}
	return hex.Decode(target, []byte(text))
}

type opener func(io.Reader, func(count, offset int64, reason string)) (next func() ([]byte, error), pause func())

func main() {
	for tasks := json.NewDecoder(os.Stdin); tasks.More(); {
		var task struct {
			Protocol string

			Chunks chunks
		}
		tasks.Decode(&task)
		found := []string{}
		next, pause := protocols[task.Protocol](&task.Chunks, func(count, offset int64, _ string) {
			found = append(found, fmt.Sprintf("%d+%d", offset, count))
		})
		for frame, err := next(); err != io.EOF; frame, err = next() {
			if err == os.ErrDeadlineExceeded {
				pause()
			} else if err != nil {
				panic(err)
			} else {
				found = append(found, hex.EncodeToString(frame))
			}
		}
		json.NewEncoder(os.Stdout).Encode(found)
	}
}
