//go:build ignore

package ntp

import (
	"encoding/binary"
	"fmt"
)

// ExtensionField has zeros at the end of its value, up to a multiple of four bytes.
type ExtensionField struct {
	Type  uint16
	Value []byte
}

// ExtensionFieldsValue has no count.
type ExtensionFieldsValue = []ExtensionField

// readExtensionFields goes on as long as more bytes are left than the longest MAC has.
func readExtensionFields(frame []byte, at, end int) (ExtensionFieldsValue, int, error) {
	fields := ExtensionFieldsValue{}
	for end-at > 24 {
		length := int(binary.BigEndian.Uint16(frame[at+2:]))
		if err := checkLength(length); err != nil {
			return nil, at, err
		}
		if length > end-at {
			return nil, at, fmt.Errorf("has %d bytes, %d are left", length, end-at)
		}
		fields = append(fields, ExtensionField{binary.BigEndian.Uint16(frame[at:]), frame[at+4 : at+length : at+length]})
		at += length
	}
	return fields, at, nil
}

func appendExtensionFields(frame []byte, value ExtensionFieldsValue, memory map[string]int) ([]byte, error) {
	for _, field := range value {
		length := 4 + len(field.Value)
		if err := checkLength(length); err != nil {
			return frame, err
		}
		frame = binary.BigEndian.AppendUint16(frame, field.Type)
		frame = binary.BigEndian.AppendUint16(frame, uint16(length))
		frame = append(frame, field.Value...)
	}
	return frame, nil
}

func checkLength(length int) error {
	if length < 16 || length > 0xffff || length%4 != 0 {
		return fmt.Errorf("has %d bytes, not a multiple of 4 from 16 on", length)
	}
	return nil
}
