// Answers each task of a file with a line of JSON. The test writes the table of families beside this file.
package main

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
)

// family has the generated functions. Their types differ between packages.
type family struct{ decode, marshal, unmarshal, newDecoder, marshalIn, unmarshalIn any }

type task struct {
	Family, Kind, Hex string

	ChunkSize, Version int
}

// chunks gives bytes in pieces, with a timeout before each piece of a short stream.
type chunks struct {
	data *bytes.Reader

	size int

	isLate bool
}

func (c *chunks) Read(target []byte) (int, error) {
	if c.isLate = !c.isLate; c.isLate && c.data.Size() < 10_000 {
		return 0, os.ErrDeadlineExceeded
	}
	return c.data.Read(target[:min(len(target), c.size)])
}

func main() {
	file, _ := os.Open(os.Args[1])
	tasks, output := json.NewDecoder(file), json.NewEncoder(os.Stdout)
	for one := (task{}); tasks.Decode(&one) == nil; one = (task{}) {
		output.Encode(answers(families[one.Family], one))
	}
}

func answers(f family, one task) []string {
	data, _ := hex.DecodeString(one.Hex)
	if one.Version != 0 {
		f.marshal, f.unmarshal = withVersion(f.marshal, f.marshalIn, one.Version), withVersion(f.unmarshal, f.unmarshalIn, one.Version)
	}
	if one.Kind != "stream" {
		message, err := call(reflect.ValueOf(map[string]any{"frame": f.decode, "json": f.unmarshal}[one.Kind]), reflect.ValueOf(data))
		return []string{shown(f, message, err)}
	}
	var reader io.Reader = bytes.NewReader(data)
	if one.ChunkSize > 0 {
		reader = &chunks{data: bytes.NewReader(data), size: one.ChunkSize}
	}
	decode := reflect.ValueOf(f.newDecoder).Call([]reflect.Value{reflect.ValueOf(reader)})[0].MethodByName("Decode")
	// The lines are made at the end, when earlier messages must still be unchanged.
	var later []func() string
	for errorsLeft := min(one.ChunkSize, 1)*2 + 1; errorsLeft > 0; {
		message, err := call(decode)
		if err == io.EOF {
			break
		} else if err == os.ErrDeadlineExceeded {
			continue
		} else if err != nil {
			errorsLeft--
		}
		later = append(later, func() string { return shown(f, message, err) })
	}
	lines := []string{}
	for _, line := range later {
		lines = append(lines, line())
	}
	return lines
}

// withVersion returns a function of the type of plain, which calls versioned.
func withVersion(plain, versioned any, version int) any {
	function := reflect.ValueOf(versioned)
	return reflect.MakeFunc(reflect.TypeOf(plain), func(arguments []reflect.Value) []reflect.Value {
		return function.Call(append(arguments, reflect.ValueOf(version).Convert(function.Type().In(1))))
	}).Interface()
}

func call(function reflect.Value, arguments ...reflect.Value) (reflect.Value, error) {
	results := function.Call(arguments)
	err, _ := results[len(results)-1].Interface().(error)
	return results[0], err
}

func shown(f family, message reflect.Value, err error) string {
	if err == nil {
		if message, err = call(reflect.ValueOf(f.marshal), message); err == nil {
			return string(message.Bytes())
		}
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = err.(interface{ Unwrap() []error }).Unwrap()[1]
	}
	refused := reflect.ValueOf(err).Elem()
	return fmt.Sprintf("%s %s", refused.FieldByName("Code"), refused.FieldByName("Path"))
}
