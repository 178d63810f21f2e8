//go:build ignore

package dns

import (
	"errors"
	"fmt"
	"regexp"
	"unicode/utf8"
)

// DomainNameValue has no dot at its end. The root is empty.
type DomainNameValue = string

// pointer is a length whose two highest bits say that it is none.
const pointer = 0xc0

var escapedLetter = regexp.MustCompile(`\\([.\\])`)
var firstLabel = regexp.MustCompile(`^((?:[^.\\]|\\[.\\])*)(\.|$)`)

// labelEncoding is utf-8-escaped, so any bytes come back as they were.
const labelEncoding = escapedEncoding(0x10fe00)

func lettersOf(text string) []byte {
	letters, _ := labelEncoding.bytes(escapedLetter.ReplaceAllString(text, "$1"))
	return letters
}

// expandName reads labels with their lengths, up to an empty one. The last ones can be a pointer to where the same stand already.
// It appends the name as it would be without pointers, and returns where it ends in the frame.
func expandName(labels, frame []byte, at, end int) ([]byte, int, error) {
	after, pointers, start := -1, 0, len(labels)
	for {
		if at >= end {
			return nil, at, errors.New("does not end")
		}
		length := int(frame[at])
		if length == 0 {
			if after == -1 {
				after = at + 1
			}
			return append(labels, 0), after, nil
		}
		if length >= pointer {
			if at+2 > end {
				return nil, at, errors.New("does not end")
			}
			target := length&0x3f<<8 | int(frame[at+1])
			// Only pointers to earlier bytes are allowed, so that every name ends.
			if target >= at {
				return nil, at, errors.New("points forward, not to an earlier name")
			}
			// One for each label of the longest name. Without a limit, every name could lead through all earlier ones.
			if pointers++; pointers > 127 {
				return nil, at, errors.New("has more than 127 pointers")
			}
			if after == -1 {
				after = at + 2
			}
			at, end = target, at
			continue
		}
		if length > 63 {
			return nil, at, fmt.Errorf("has a label of %d bytes, at most 63 are allowed", length)
		}
		if at+1+length > end {
			return nil, at, errors.New("does not end")
		}
		labels = append(labels, frame[at:at+1+length]...)
		if len(labels)-start-1 > 253 {
			return nil, at, errors.New("has more than 253 characters")
		}
		at += 1 + length
	}
}

func readDomainName(frame []byte, at, end int) (DomainNameValue, int, error) {
	labels, after, err := expandName(make([]byte, 0, 320), frame, at, end)
	if err != nil {
		return "", after, err
	}
	name := make([]byte, 0, 512)
	for ; labels[0] != 0; labels = labels[1+labels[0]:] {
		if len(name) > 0 {
			name = append(name, '.')
		}
		for _, char := range labels[1 : 1+labels[0]] {
			if char == '.' || char == '\\' {
				name = append(name, '\\')
			}
			name = append(name, char)
		}
	}
	text, _ := labelEncoding.text(name)
	return text, after, nil
}

// appendDomainName remembers where the names stand that the frame has already.
func appendDomainName(frame []byte, value DomainNameValue, memory map[string]int) ([]byte, error) {
	if !utf8.ValidString(value) {
		return frame, errors.New("is not valid UTF-8")
	}
	if len(lettersOf(value)) > 253 {
		return frame, errors.New("has more than 253 characters")
	}
	for rest := value; rest != ""; {
		if known, ok := memory[rest]; ok {
			return append(frame, byte(pointer|known>>8), byte(known)), nil
		}
		if len(frame) < 0x4000 {
			memory[rest] = len(frame)
		}
		match := firstLabel.FindStringSubmatch(rest)
		if match == nil {
			return frame, errors.New("has a backslash that no dot or backslash follows")
		}
		letters, others, hasDot := lettersOf(match[1]), rest[len(match[0]):], match[2] != ""
		if len(letters) < 1 || len(letters) > 63 {
			return frame, fmt.Errorf("has a label of %d characters, not 1 to 63", len(letters))
		}
		if hasDot && others == "" {
			return frame, errors.New("ends with a dot; leave it out")
		}
		frame = append(append(frame, byte(len(letters))), letters...)
		rest = others
	}
	return append(frame, 0), nil
}

// FullNameValue is a name that is written without a pointer.
type FullNameValue = string

var readFullName = readDomainName

// appendFullName lets later names point to this one.
func appendFullName(frame []byte, value FullNameValue, memory map[string]int) ([]byte, error) {
	endings := map[string]int{}
	frame, err := appendDomainName(frame, value, endings)
	for ending, offset := range endings {
		if _, ok := memory[ending]; !ok {
			memory[ending] = offset
		}
	}
	return frame, err
}

// DataWithNameValue is the data of a record, with its names expanded.
type DataWithNameValue = []byte

var readDataWithName, appendDataWithName = expanding(0, 0, 1), appendData

// DataWithTwoNamesValue is the data of a record, with its names expanded.
type DataWithTwoNamesValue = []byte

var readDataWithTwoNames, appendDataWithTwoNames = expanding(0, 0, 2), appendData

// DataWithNumberAndNameValue is the data of a record, with its names expanded.
type DataWithNumberAndNameValue = []byte

var readDataWithNumberAndName, appendDataWithNumberAndName = expanding(2, 0, 1), appendData

// SignatureDataValue is the data of a record, with its names expanded.
type SignatureDataValue = []byte

var readSignatureData, appendSignatureData = expanding(18, 0, 1), appendData

// MappingDataValue is the data of a record, with its names expanded.
type MappingDataValue = []byte

var readMappingData, appendMappingData = expanding(2, 0, 2), appendData

// NamingAuthorityDataValue is the data of a record, with its names expanded.
type NamingAuthorityDataValue = []byte

var readNamingAuthorityData, appendNamingAuthorityData = expanding(4, 3, 1), appendData

// expanding reads bytes in which names follow so many bytes and texts, with labels in place of pointers (RFC 3597, 4).
func expanding(before, texts, names int) func([]byte, int, int) ([]byte, int, error) {
	return func(frame []byte, start, end int) ([]byte, int, error) {
		at := start + before
		for count := 0; count < texts && at < end; count++ {
			at += 1 + int(frame[at])
		}
		if at > end {
			at = end
		}
		data := append([]byte{}, frame[start:at]...)
		for count := 0; count < names && at < end; count++ {
			var err error
			if data, at, err = expandName(data, frame, at, end); err != nil {
				return nil, at, err
			}
		}
		return append(data, frame[at:end]...), end, nil
	}
}

func appendData(frame []byte, value []byte, _ map[string]int) ([]byte, error) {
	return append(frame, value...), nil
}

// IsSetValue takes no bytes. It lets a flag be a field that messages may leave out.
type IsSetValue = bool

func readIsSet(_ []byte, at, _ int) (IsSetValue, int, error) {
	return true, at, nil
}

func appendIsSet(frame []byte, value IsSetValue, _ map[string]int) ([]byte, error) {
	if !value {
		return frame, errors.New("is not true; leave it out")
	}
	return frame, nil
}
