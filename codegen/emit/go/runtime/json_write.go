package runtime

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"
)

// wireJSONWriter writes one message. It checks no constraints, because decoders give values that encoders refuse.
type wireJSONWriter struct {
	shapes *wireJSONShapes

	text []byte

	depth int
}

func (s *wireJSONShapes) write(family string, message any) ([]byte, error) {
	w, union, value := &wireJSONWriter{shapes: s}, s.named[family], reflect.ValueOf(message)
	at, err := w.caseOf(value, union)
	if err != nil {
		return nil, within(err, "message")
	}
	if err := w.record(value.Elem(), s.named[union.records[at]], union.names[at], nil); err == nil {
		return w.text, nil
	} else if err.Code != CodeTooLarge {
		return nil, within(err, union.names[at])
	}
	return nil, wireJSONTooDeep("json")
}

func (w *wireJSONWriter) value(value reflect.Value, shape *wireJSONShape, deciders *wireJSONDeciders) *WireError {
	switch shape.kind {
	case "named":
		return w.value(value, w.shapes.named[shape.name], deciders)
	case "nullable":
		if value.IsNil() {
			w.add("null")
			return nil
		}
		return w.value(reflect.Indirect(value), shape.item, deciders)
	case "choice":
		chosen, err := shape.chosen(deciders)
		if err != nil {
			return err
		}
		// A field of the type any must hold the chosen type.
		typed := reflect.New(w.shapes.types[chosen.goType]).Elem()
		if value.Kind() == reflect.Interface && value.Type() != typed.Type() {
			value = value.Elem()
		}
		if !value.IsValid() || !value.Type().AssignableTo(typed.Type()) {
			return invalidValue("", 0, otherType(!value.IsValid()), "a "+typed.Type().String())
		}
		typed.Set(value)
		return w.value(typed, chosen, deciders)
	case "list", "map":
		return w.items(value, func(item reflect.Value) *WireError { return w.value(item, shape.item, deciders) })
	case "record":
		return w.record(value, shape, "", deciders)
	case "union":
		return w.union(value.Elem(), shape, deciders)
	case "enum":
		number := value.Convert(reflect.TypeFor[int64]()).Int()
		if at := slices.Index(shape.numbers, number); at != -1 && w.shapes.has(shape.lifetimes.get(shape.names[at])) {
			w.add(`"`, shape.names[at], `"`)
		} else if shape.unknown != nil {
			w.add(`{"unknown":`, shown(number), "}")
		} else {
			return invalidValue("", 0, shown(number), shape.listed())
		}
		return nil
	case "own":
		return w.own(value)
	}
	return w.scalar(value, shape.kind)
}

func (w *wireJSONWriter) union(value reflect.Value, union *wireJSONShape, deciders *wireJSONDeciders) *WireError {
	if union.unknown != nil && value.IsValid() && value.Type() == reflect.TypeFor[*UnknownCase]() && !value.IsNil() {
		return w.record(value.Elem(), union.unknown, "", nil)
	}
	at, err := w.caseOf(value, union)
	if err != nil {
		return err
	}
	if err = w.record(value.Elem(), w.shapes.named[union.records[at]], union.names[at], deciders); err != nil && union.isFamily {
		return within(err, "."+union.names[at])
	}
	return err
}

func (w *wireJSONWriter) caseOf(value reflect.Value, union *wireJSONShape) (int, *WireError) {
	isThere := value.Kind() == reflect.Pointer && !value.IsNil()
	at := slices.IndexFunc(union.records, func(name string) bool { return isThere && w.shapes.types[name] == value.Type().Elem() })
	if at == -1 {
		return 0, invalidValue(".type", 0, otherType(!isThere), union.listed())
	}
	return at, nil
}

func (w *wireJSONWriter) record(value reflect.Value, record *wireJSONShape, name string, deciders *wireJSONDeciders) *WireError {
	if err := w.open("{"); err != nil {
		return err
	}
	if name != "" {
		w.add(`"type":"`, name, `",`)
	}
	deciders = record.withConstants(deciders)
	for at, field := range record.fields {
		given, written, key := value.Field(at), &wireJSON{}, w.shapes.key(&field)
		if key != "" && (!field.isOptional || !given.IsNil()) {
			if field.isWrapped && given.IsNil() {
				given = reflect.New(given.Type()).Elem()
				fallback, _ := wireJSONParse([]byte(field.otherwise))
				if err := w.shapes.in(0).read(fallback, field.shape, wireJSONPresent(given), deciders); err != nil {
					return within(err, "."+field.name)
				}
			}
			if field.isOptional || field.isWrapped {
				given = reflect.Indirect(given)
			}
			w.add(`"`, key, `":`)
			start := len(w.text)
			err := w.value(given, field.shape, deciders)
			if err == nil && field.decides {
				written, err = wireJSONParse(w.text[start:])
			}
			if err != nil {
				return within(err, "."+field.name)
			}
			w.add(",")
		}
		if field.decides {
			deciders = &wireJSONDeciders{field.name, written, deciders}
		}
	}
	w.close("}")
	return nil
}

// items writes a slice, or a map in the order of its keys, as encoders do.
func (w *wireJSONWriter) items(value reflect.Value, write func(reflect.Value) *WireError) *WireError {
	if value.Kind() == reflect.Slice {
		if err := w.open("["); err != nil {
			return err
		}
		for at := range value.Len() {
			if err := write(value.Index(at)); err != nil {
				return within(err, index("", at))
			}
			w.add(",")
		}
		w.close("]")
		return nil
	}
	if err := w.open("{"); err != nil {
		return err
	}
	keys := value.MapKeys()
	slices.SortFunc(keys, func(one, other reflect.Value) int { return strings.Compare(one.String(), other.String()) })
	for _, key := range keys {
		err := w.scalar(key, "text")
		if err == nil {
			w.add(":")
			err = write(value.MapIndex(key))
		}
		if err != nil {
			return within(err, entry("", wireJSONShortened(key.String())))
		}
		w.add(",")
	}
	w.close("}")
	return nil
}

func (w *wireJSONWriter) scalar(value reflect.Value, kind string) *WireError {
	switch kind {
	case "boolean":
		w.text = fmt.Append(w.text, value.Bool())
	case "integer":
		// The tag of an unknown case is a uint64, also if it is negative.
		number := value.Convert(reflect.TypeFor[int64]()).Int()
		if !isSafe(number) {
			return unsafeInteger("", 0, fmt.Sprint(number))
		}
		w.add(shown(number))
	case "bigint":
		w.text = fmt.Appendf(w.text, `"%d"`, value.Interface())
	case "float":
		w.add(wireJSONFloat(value.Float(), value.Type().Bits()))
	case "bytes":
		w.text = append(hex.AppendEncode(append(w.text, '"'), value.Bytes()), '"')
	case "text":
		if !utf8.ValidString(value.String()) {
			return invalidUTF8("", 0)
		}
		w.add(wireJSONString(value.String()))
	case "uuid":
		w.add(`"`, uuidText(value.Interface().([16]byte)), `"`)
	default:
		return w.address(value.Interface().(netip.Addr), kind)
	}
	return nil
}

func (w *wireJSONWriter) address(address netip.Addr, kind string) *WireError {
	text := address.String()
	if kind == "ipv4" {
		address = address.Unmap()
		text = address.String()
	} else if data := address.As16(); address.Is4() || address.Is4In6() {
		// The other languages write all groups in hexadecimal.
		text = fmt.Sprintf("::ffff:%x:%x", bigUint(data[12:], 2), bigUint(data[14:], 2))
	}
	if !address.IsValid() || address.Zone() != "" || (kind == "ipv4" && !address.Is4()) {
		return invalidValue("", 0, address.String(), "an IPv"+kind[3:]+" address")
	}
	w.add(`"`, text, `"`)
	return nil
}

func (w *wireJSONWriter) add(texts ...string) {
	for _, text := range texts {
		w.text = append(w.text, text...)
	}
}

// open refuses a value that is too deep, such as one that contains itself.
func (w *wireJSONWriter) open(bracket string) *WireError {
	if w.depth++; w.depth > wireJSONDepthMax {
		return wireJSONTooDeep("")
	}
	w.add(bracket)
	return nil
}

// close replaces the comma after the last value.
func (w *wireJSONWriter) close(bracket string) {
	if last := len(w.text) - 1; w.text[last] == ',' {
		w.text = w.text[:last]
	}
	w.depth--
	w.add(bracket)
}
