// Command check tests generated packages. Each line of its input is a case in JSON, and each line of its output has that
// case's problem. The problem - says that Go has no such message.
package main

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"net/netip"
	"os"
	"reflect"
	"strconv"
	"strings"
)

// codec is a family of messages of a generated package.
type codec struct {
	decode func(frame []byte) (any, int, error)
	encode func(dst []byte, message any, version int) ([]byte, error)
	types  map[string]reflect.Type
	// Custom functions may give nil for an empty slice. Generated code never does.
	hasFunctions bool
}

type testCase struct {
	Codec, Hex string
	Version    int
	Message    *typed
	Code, Path string
	Offset     int
	DecodeOnly bool
	EncodeOnly bool
	IsVaried   bool
}

type typed struct {
	Type  string
	Value any
}

// unknownValue is what build panics with if a type of Go cannot hold a value.
type unknownValue struct{}

func main() {
	decoder, encoder := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for decoder.More() {
		var one testCase
		if err := decoder.Decode(&one); err != nil {
			panic(err)
		}
		if err := encoder.Encode(map[string]string{"problem": problemOf(&one)}); err != nil {
			panic(err)
		}
	}
}

func problemOf(one *testCase) (problem string) {
	defer func() {
		if caught := recover(); caught == (unknownValue{}) {
			problem = "-"
		} else if caught != nil {
			problem = fmt.Sprintf("panics with %v on %s", caught, one.Hex)
		}
	}()
	codec := codecs[one.Codec]
	var wanted reflect.Value
	if one.Message != nil {
		wanted = codec.build(codec.types[one.Message.Type], one.Message.Value)
	}
	// What stands before the frame must not matter.
	before := append(make([]byte, 0, 5+len(one.Hex)%64), "begin"...)
	if one.Message != nil && one.Code != "" {
		written, err := codec.encode(before, wanted.Interface(), one.Version)
		if err == nil {
			return fmt.Sprintf("%s is written as %x, expected %s", shownValue(wanted.Interface()), written, expectedError(one))
		}
		return difference(err, one)
	}
	frame, _ := hex.DecodeString(one.Hex)
	found, version, err := codec.decode(frame)
	if err != nil {
		return difference(err, one)
	}
	if one.Code != "" {
		return fmt.Sprintf("is read as %s, expected %s: %s", shownValue(found), expectedError(one), one.Hex)
	}
	isCompared := wanted.IsValid() && !one.EncodeOnly
	if !wanted.IsValid() {
		wanted = reflect.ValueOf(found)
	}
	if version != one.Version || isCompared && !codec.same(reflect.ValueOf(found), wanted) {
		return fmt.Sprintf("is read as %s, expected %s", shownValue(found), shownValue(wanted.Interface()))
	}
	if one.DecodeOnly {
		return ""
	}
	written, err := codec.encode(before, wanted.Interface(), one.Version)
	if err != nil {
		return fmt.Sprintf("%s is not written: %v", shownValue(found), err)
	}
	if string(written[:5]) != "begin" {
		return "the frame has replaced what stood before it"
	}
	if one.IsVaried {
		message := wanted.Interface()
		if problem := codec.problemOfNil(&message, reflect.ValueOf(&message).Elem(), one.Version); problem != "" {
			return problem
		}
	}
	if bytes.Equal(written[5:], frame) {
		return ""
	}
	// Entries of a map go by the order of their keys. The bytes say the same then, and only padding can change their number.
	again, _, err := codec.decode(written[5:])
	nonZeros := func(all []byte) int { return len(all) - bytes.Count(all, []byte{0}) }
	isAsLong := len(written[5:]) == len(frame) || nonZeros(written[5:]) == nonZeros(frame)
	if isAsLong && err == nil && hasMap(wanted) && codec.same(reflect.ValueOf(again), wanted) {
		return ""
	}
	return fmt.Sprintf("%s is written as %x, expected %x", shownValue(found), written[5:], frame)
}

// problemOfNil replaces each pointer to a struct that an interface in a message holds by one that is nil. Encoders must refuse it.
func (c *codec) problemOfNil(message *any, value reflect.Value, version int) (problem string) {
	switch value.Kind() {
	case reflect.Interface:
		held := value.Elem()
		if held.Kind() != reflect.Pointer || held.Type().Elem().Kind() != reflect.Struct || held.IsNil() {
			return ""
		}
		value.Set(reflect.Zero(held.Type()))
		written, err := c.encode(nil, *message, version)
		value.Set(held)
		if err == nil && value.NumMethod() > 0 {
			if usual, _ := c.encode(nil, *message, version); !bytes.Equal(usual, written) || version == 0 {
				return fmt.Sprintf("a nil %s is written as %x", held.Type(), written)
			}
		}
		return c.problemOfNil(message, held, version)
	case reflect.Pointer:
		return c.problemOfNil(message, value.Elem(), version)
	case reflect.Slice:
		if value.Len() > 0 {
			return c.problemOfNil(message, value.Index(0), version)
		}
	case reflect.Struct:
		for index := 0; index < value.NumField() && problem == "" && value.Type() != addressType; index++ {
			problem = c.problemOfNil(message, value.Field(index), version)
		}
	}
	return problem
}

func difference(err error, one *testCase) string {
	refused := reflect.ValueOf(err).Elem()
	got := fmt.Sprint(refused.FieldByName("Code"), " ", refused.FieldByName("Path"), " ", refused.FieldByName("Offset"))
	if want := expectedError(one); got != want && one.Code != "*" {
		return fmt.Sprintf("is refused with %s (%v), expected %s: %s", got, err, want, one.Hex)
	}
	return ""
}

func expectedError(one *testCase) string {
	switch one.Code {
	case "":
		return "no error"
	case "*":
		return "an error"
	}
	return fmt.Sprint(one.Code, " ", one.Path, " ", one.Offset)
}

func shownValue(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprintf("%+v", value)
	}
	return string(text)
}

var addressType = reflect.TypeFor[netip.Addr]()

// as gives up on a value of another kind, which a field has if the one that decides on its type was changed.
func as[T any](given any) T {
	value, ok := given.(T)
	if !ok {
		panic(unknownValue{})
	}
	return value
}

// build makes a value of a type from its parts.
func (c *codec) build(kind reflect.Type, given any) reflect.Value {
	value := reflect.New(kind).Elem()
	if given == nil {
		return value
	}
	if kind == addressType {
		address, err := netip.ParseAddr(as[string](given))
		if err != nil {
			panic(unknownValue{})
		}
		value.Set(reflect.ValueOf(address))
		return value
	}
	switch kind.Kind() {
	case reflect.Pointer:
		value.Set(reflect.New(kind.Elem()))
		if fields, ok := given.(map[string]any); ok && len(fields) == 1 && fields["null"] == nil {
			if _, isNull := fields["null"]; isNull {
				break
			}
		}
		value.Elem().Set(c.build(kind.Elem(), given))
	case reflect.Interface:
		fields := as[map[string]any](given)
		value.Set(c.build(as[reflect.Type](c.types[as[string](fields["type"])]), fields["value"]))
	case reflect.Struct:
		for name, field := range as[map[string]any](given) {
			target := value.FieldByName(name)
			if !target.IsValid() {
				// The value of a custom function has the names of TypeScript.
				target = value.FieldByNameFunc(func(own string) bool { return strings.EqualFold(own, name) })
			}
			if !target.CanSet() {
				panic(unknownValue{})
			}
			target.Set(c.build(target.Type(), field))
		}
	case reflect.Map:
		if kind.Key() != reflect.TypeFor[string]() {
			panic(unknownValue{})
		}
		value.Set(reflect.MakeMap(kind))
		for key, item := range as[map[string]any](given) {
			value.SetMapIndex(reflect.ValueOf(key), c.build(kind.Elem(), item))
		}
	case reflect.Slice:
		if text, isBytes := given.(string); isBytes && kind.Elem() == reflect.TypeFor[byte]() {
			data, _ := hex.DecodeString(text)
			value.Set(reflect.ValueOf(data).Convert(kind))
			break
		}
		items := as[[]any](given)
		value.Set(reflect.MakeSlice(kind, len(items), len(items)))
		for index, item := range items {
			value.Index(index).Set(c.build(kind.Elem(), item))
		}
	case reflect.Array:
		data, _ := hex.DecodeString(strings.ReplaceAll(as[string](given), "-", ""))
		if len(data) != value.Len() || kind.Elem() != reflect.TypeFor[byte]() {
			panic(unknownValue{})
		}
		reflect.Copy(value, reflect.ValueOf(data))
	case reflect.String:
		value.SetString(as[string](given))
	case reflect.Bool:
		value.SetBool(as[bool](given))
	case reflect.Float32, reflect.Float64:
		number, _ := strconv.ParseFloat(as[string](given), 64)
		value.SetFloat(number)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		number, err := strconv.ParseInt(as[string](given), 10, 64)
		if err != nil || value.OverflowInt(number) {
			panic(unknownValue{})
		}
		value.SetInt(number)
	default:
		number, err := strconv.ParseUint(as[string](given), 10, 64)
		if err != nil || !value.CanUint() || value.OverflowUint(number) {
			panic(unknownValue{})
		}
		value.SetUint(number)
	}
	return value
}

// same compares like reflect.DeepEqual, but NaN is the same as itself, and 0 is not -0.
func (c *codec) same(one, other reflect.Value) bool {
	if one.IsValid() != other.IsValid() || one.IsValid() && one.Type() != other.Type() {
		return false
	}
	switch one.Kind() {
	case reflect.Invalid:
		return true
	case reflect.Pointer, reflect.Interface:
		return one.IsNil() == other.IsNil() && (one.IsNil() || c.same(one.Elem(), other.Elem()))
	case reflect.Slice:
		if one.IsNil() != other.IsNil() && !c.hasFunctions || one.Len() != other.Len() {
			return false
		}
		for index := range one.Len() {
			if !c.same(one.Index(index), other.Index(index)) {
				return false
			}
		}
		return true
	case reflect.Map:
		for _, key := range one.MapKeys() {
			if !c.same(one.MapIndex(key), other.MapIndex(key)) {
				return false
			}
		}
		return one.Len() == other.Len()
	case reflect.Struct:
		if one.Type() == addressType {
			return one.Interface() == other.Interface()
		}
		for index := range one.NumField() {
			if !c.same(one.Field(index), other.Field(index)) {
				return false
			}
		}
		return true
	case reflect.Float32, reflect.Float64:
		return math.Float64bits(one.Float()) == math.Float64bits(other.Float()) || one.Float() != one.Float() && other.Float() != other.Float()
	}
	return one.Equal(other)
}

func hasMap(value reflect.Value) bool {
	switch value.Kind() {
	case reflect.Map:
		for _, key := range value.MapKeys() {
			if hasMap(value.MapIndex(key)) {
				return true
			}
		}
		return value.Len() > 1
	case reflect.Pointer, reflect.Interface:
		return !value.IsNil() && hasMap(value.Elem())
	case reflect.Slice:
		for index := range value.Len() {
			if hasMap(value.Index(index)) {
				return true
			}
		}
	case reflect.Struct:
		for index := range value.NumField() {
			if value.Type() != addressType && hasMap(value.Field(index)) {
				return true
			}
		}
	}
	return false
}
