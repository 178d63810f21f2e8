package runtime

import (
	"encoding/hex"
	"errors"
	"math"
	"math/big"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"
)

// wireJSONRead reads a message of a family. The encoders check it, and begin with that of the newest version.
func wireJSONRead[Message any](s *wireJSONShapes, family string, data []byte, decode func([]byte) (Message, error), encoders ...func(Message) ([]byte, error)) (Message, error) {
	var message, none Message
	parsed, refused := wireJSONParse(data)
	if refused != nil {
		return none, refused
	}
	union := s.named[family]
	at, refused := union.caseOf(parsed)
	if refused != nil {
		return none, within(refused, "json")
	}
	if refused := s.readCase(parsed, union, at, reflect.ValueOf(&message).Elem(), nil); refused != nil {
		return none, within(refused, union.names[at])
	}
	if err := wireJSONCheck(message, decode, encoders); err != nil {
		return none, err
	}
	return message, nil
}

// wireJSONCheck looks for an encoder that accepts a message. An older version can accept a wrong value by dropping it,
// so it overrules a refusal only if its own form of the message gets the same one.
func wireJSONCheck[Message any](message Message, decode func([]byte) (Message, error), encoders []func(Message) ([]byte, error)) error {
	var refusal error
	var refuser func(Message) ([]byte, error)
	for _, encode := range encoders {
		frame, err := encode(message)
		refused, isWireError := errors.AsType[*WireError](err)
		switch {
		case err == nil && refuser == nil:
			return nil
		case err == nil:
			if older, err := decode(frame); err == nil {
				if _, again := refuser(older); again != nil && again.Error() == refusal.Error() {
					return nil
				}
			}
		case refuser == nil && (!isWireError || refused.Code != CodeNotInVersion):
			refusal, refuser = err, encode
		case refusal == nil:
			refusal = err
		}
	}
	return refusal
}

// read checks types and forms, and leaves the rest to the encoder.
func (s *wireJSONShapes) read(j *wireJSON, shape *wireJSONShape, target reflect.Value, deciders *wireJSONDeciders) *WireError {
	switch shape.kind {
	case "named":
		return s.read(j, s.named[shape.name], target, deciders)
	case "nullable":
		if j.kind == 'n' {
			return nil
		}
		return s.read(j, shape.item, wireJSONPresent(target), deciders)
	case "choice":
		chosen, err := shape.chosen(deciders)
		if err != nil {
			return err
		}
		value := reflect.New(s.types[chosen.goType]).Elem()
		err = s.read(j, chosen, value, deciders)
		target.Set(value)
		return err
	case "list", "map":
		return j.readItems(target, func(item *wireJSON, value reflect.Value) *WireError {
			return s.read(item, shape.item, value, deciders)
		})
	case "record":
		return s.readRecord(j, shape, false, target, deciders)
	case "union":
		return s.readUnion(j, shape, target, deciders)
	case "enum":
		return s.readEnum(j, shape, target)
	case "own":
		return j.readOwn(target)
	case "integer", "bigint":
		return j.readInteger(shape, target)
	}
	return j.readScalar(shape.kind, target)
}

// wireJSONPresent returns the place for a value that could have been absent or null.
func wireJSONPresent(target reflect.Value) reflect.Value {
	if target.Kind() != reflect.Pointer {
		return target
	}
	target.Set(reflect.New(target.Type().Elem()))
	return target.Elem()
}

func (s *wireJSONShapes) readUnion(j *wireJSON, union *wireJSONShape, target reflect.Value, deciders *wireJSONDeciders) *WireError {
	if union.unknown != nil && j.get("unknown").kind != 0 && j.get("type").kind == 0 {
		unknown := &UnknownCase{}
		target.Set(reflect.ValueOf(unknown))
		return s.readRecord(j, union.unknown, false, reflect.ValueOf(unknown).Elem(), nil)
	}
	at, err := union.caseOf(j)
	if err != nil {
		return err
	}
	if err = s.readCase(j, union, at, target, deciders); err != nil && union.isFamily {
		return within(err, "."+union.names[at])
	}
	return err
}

func (s *wireJSONShapes) readCase(j *wireJSON, union *wireJSONShape, at int, target reflect.Value, deciders *wireJSONDeciders) *WireError {
	value := reflect.New(s.types[union.records[at]])
	target.Set(value)
	return s.readRecord(j, s.named[union.records[at]], true, value.Elem(), deciders)
}

func (s *wireJSONShapes) readRecord(j *wireJSON, record *wireJSONShape, hasType bool, target reflect.Value, deciders *wireJSONDeciders) *WireError {
	if j.kind != '{' {
		return j.unexpected("an object")
	}
	known := record
	if s.version != 0 {
		known = &wireJSONShape{}
		for at := range record.fields {
			if key := s.key(&record.fields[at]); key != "" {
				known.names = append(known.names, key)
			}
		}
	}
	// A misspelled name explains more than the missing field does, so it comes first.
	for _, key := range j.keys {
		if slices.Contains(known.names, key) || (hasType && key == "type") {
			continue
		}
		if len(known.names) == 0 {
			return fail(CodeInvalidValue, wireJSONProperty(key), 0, "is no field, there are none")
		}
		return fail(CodeInvalidValue, wireJSONProperty(key), 0, "is no field, expected %s", known.listed())
	}
	deciders = record.withConstants(deciders)
	for at, field := range record.fields {
		key := s.key(&field)
		if key == "" {
			key = field.name
		}
		if field.isNullAbsent && j.get(key).kind == 'n' {
			null := slices.Index(j.keys, key)
			j.keys, j.items = slices.Delete(j.keys, null, null+1), slices.Delete(j.items, null, null+1)
		}
		given, value, reader := j.get(key), target.Field(at), s
		if given.kind == 0 && field.hasDefault(deciders, s.version) {
			given, _ = wireJSONParse([]byte(field.otherwise))
			// The text of a default has today's names, and the fields of all versions.
			j.keys, j.items, reader = append(j.keys, key), append(j.items, given), s.in(0)
		}
		if given.kind != 0 && field.isOptional || field.isWrapped {
			value = wireJSONPresent(value)
		}
		if given.kind != 0 || !field.isOptional {
			if err := reader.read(given, field.shape, value, deciders); err != nil {
				return within(err, "."+key)
			}
		}
		if field.decides {
			deciders = &wireJSONDeciders{field.name, given, deciders}
		}
	}
	return nil
}

func (s *wireJSONShapes) readEnum(j *wireJSON, shape *wireJSONShape, target reflect.Value) *WireError {
	var unknown struct{ Number int64 }
	if shape.unknown != nil && j.kind == '{' {
		fields := []wireJSONField{{name: "unknown", shape: shape.unknown}}
		record := &wireJSONShape{names: []string{"unknown"}, fields: fields, constants: &wireJSON{}}
		if err := s.readRecord(j, record, false, reflect.ValueOf(&unknown).Elem(), nil); err != nil {
			return err
		}
	} else if at, err := shape.nameOf(j); err != nil {
		return err
	} else {
		unknown.Number = shape.numbers[at]
	}
	target.Set(reflect.ValueOf(unknown.Number).Convert(target.Type()))
	return nil
}

func (s *wireJSONShape) caseOf(j *wireJSON) (int, *WireError) {
	if j.kind != '{' {
		return 0, j.unexpected("an object")
	}
	at, err := s.nameOf(j.get("type"))
	if err != nil {
		return 0, within(err, ".type")
	}
	return at, nil
}

func (s *wireJSONShape) nameOf(j *wireJSON) (int, *WireError) {
	if at := slices.Index(s.names, j.text); at != -1 && j.kind == '"' {
		return at, nil
	}
	err := j.unexpected(s.listed())
	if j.kind == '"' {
		err.Code = CodeUnknownDiscriminator
	}
	return 0, err
}

// readItems fills a slice or a map. An empty one is not nil, which can mean null.
func (j *wireJSON) readItems(target reflect.Value, read func(*wireJSON, reflect.Value) *WireError) *WireError {
	if target.Kind() == reflect.Slice {
		if j.kind != '[' {
			return j.unexpected("an array")
		}
		target.Set(reflect.MakeSlice(target.Type(), 0, 0))
		for at, item := range j.items {
			// The slice grows as elements prove valid, because a struct can be much larger than its JSON.
			target.Grow(1)
			target.SetLen(at + 1)
			if err := read(item, target.Index(at)); err != nil {
				return within(err, index("", at))
			}
		}
		return nil
	}
	if j.kind != '{' {
		return j.unexpected("an object")
	}
	target.Set(reflect.MakeMap(target.Type()))
	for at, text := range j.keys {
		key, value := reflect.New(target.Type().Key()).Elem(), reflect.New(target.Type().Elem()).Elem()
		err := (&wireJSON{kind: '"', text: text}).readScalar("text", key)
		if err == nil {
			err = read(j.items[at], value)
		}
		if err != nil {
			return within(err, entry("", wireJSONShortened(text)))
		}
		target.SetMapIndex(key, value)
	}
	return nil
}

// readInteger refuses a JSON number beyond 2^53, because the program that wrote it may have rounded it.
func (j *wireJSON) readInteger(shape *wireJSONShape, target reflect.Value) *WireError {
	number := big.NewInt(int64(j.number))
	switch {
	case j.isInteger:
	case shape.kind == "bigint":
		isDigits := j.kind == '"' && len(strings.TrimPrefix(j.text, "-")) <= 40
		if isDigits {
			_, isDigits = number.SetString(j.text, 10)
		}
		if !isDigits || number.String() != j.text {
			return j.unexpected(`an integer in a string, such as "12"`)
		}
	case j.number > maxSafe:
		return outOfRange("", 0, wireJSONShortened(j.text), "the largest is "+shape.max)
	case j.number < -maxSafe:
		return outOfRange("", 0, wireJSONShortened(j.text), "the smallest is "+shape.min)
	default:
		return j.unexpected("an integer")
	}
	var bound big.Int
	if bound.SetString(shape.min, 10); number.Cmp(&bound) < 0 {
		return outOfRange("", 0, number.String(), "the smallest is "+shape.min)
	}
	if bound.SetString(shape.max, 10); number.Cmp(&bound) > 0 {
		return outOfRange("", 0, number.String(), "the largest is "+shape.max)
	}
	// The low 64 bits are right for signed and unsigned types.
	low := new(big.Int).Abs(number).Uint64()
	if number.Sign() < 0 {
		low = -low
	}
	target.Set(reflect.ValueOf(low).Convert(target.Type()))
	return nil
}

func (j *wireJSON) readScalar(kind string, target reflect.Value) *WireError {
	switch {
	case kind == "boolean":
		if j.kind != 't' && j.kind != 'f' {
			return j.unexpected("true or false")
		}
		target.SetBool(j.kind == 't')
	case kind == "float":
		return j.readFloat(target)
	case kind == "bytes":
		data, err := hex.AppendDecode([]byte{}, []byte(j.text))
		if j.kind != '"' || err != nil {
			return j.unexpected("a string with two hexadecimal digits for each byte")
		}
		target.SetBytes(data)
	case j.kind != '"':
		return j.unexpected("a string")
	case !utf8.ValidString(j.text):
		return j.unexpected("a string without lone surrogates")
	case kind == "text":
		target.SetString(j.text)
	case kind == "uuid":
		data, err := hex.DecodeString(strings.ReplaceAll(j.text, "-", ""))
		if err != nil || len(data) != 16 || uuidText([16]byte(data)) != strings.ToLower(j.text) {
			return j.unexpected("a UUID")
		}
		target.Set(reflect.ValueOf([16]byte(data)))
	default:
		address, err := netip.ParseAddr(j.text)
		if err != nil || address.Zone() != "" || address.Is4() != (kind == "ipv4") {
			return j.unexpected("an IPv" + kind[3:] + " address")
		}
		target.Set(reflect.ValueOf(address))
	}
	return nil
}

func (j *wireJSON) readFloat(target reflect.Value) *WireError {
	// This NaN has the bits that the other languages write.
	words := map[string]float64{"NaN": math.Float64frombits(0x7ff8 << 48), "Infinity": math.Inf(1), "-Infinity": math.Inf(-1)}
	if word, isWord := words[j.text]; isWord {
		target.SetFloat(word)
		return nil
	}
	if j.kind != '0' {
		return j.unexpected(`a number, "NaN", "Infinity" or "-Infinity"`)
	}
	if target.SetFloat(j.number); math.IsInf(target.Float(), 0) {
		return fail(CodeOutOfRange, "", 0, "is too large for a float of %d bits", target.Type().Bits())
	}
	return nil
}
