// Package runtime has the files that every generated package of Go includes under its own name.
package runtime

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// WireErrorCode is the kind of a [WireError].
type WireErrorCode string

// The codes of [WireError].
const (
	CodeTruncated            WireErrorCode = "ERR_WIRE_TRUNCATED"
	CodeTrailingBytes        WireErrorCode = "ERR_WIRE_TRAILING_BYTES"
	CodeBadSignature         WireErrorCode = "ERR_WIRE_BAD_SIGNATURE"
	CodeUnsupportedVersion   WireErrorCode = "ERR_WIRE_UNSUPPORTED_VERSION"
	CodeUnknownDiscriminator WireErrorCode = "ERR_WIRE_UNKNOWN_DISCRIMINATOR"
	CodeOutOfRange           WireErrorCode = "ERR_WIRE_OUT_OF_RANGE"
	CodeInvalidUTF8          WireErrorCode = "ERR_WIRE_INVALID_UTF8"
	CodeInvalidText          WireErrorCode = "ERR_WIRE_INVALID_TEXT"
	CodeInvalidValue         WireErrorCode = "ERR_WIRE_INVALID_VALUE"
	CodeTooLarge             WireErrorCode = "ERR_WIRE_TOO_LARGE"
	CodeTooDeep              WireErrorCode = "ERR_WIRE_TOO_DEEP"
	CodeNotInVersion         WireErrorCode = "ERR_WIRE_NOT_IN_VERSION"
)

// WireError reports bytes that are no message, or a message that cannot become bytes. errors.AsType finds it.
type WireError struct {
	Code WireErrorCode

	// Path is the place in the message, as the schema names it: CreateSession.nonce, Batch.items[3].
	Path string

	// Offset is the byte of the frame at which the value begins or would begin.
	Offset int

	// Problem says what is wrong, without the path.
	Problem string
}

func (e *WireError) Error() string { return e.Path + " " + e.Problem }

// UnknownCase is a case of a union that the schema does not know.
type UnknownCase struct {
	// Tag has the bits of an int64 if the tags of the union have a sign.
	Tag uint64

	Data []byte
}

// ------------------------------------------------------------------ errors

func fail(code WireErrorCode, path string, offset int, format string, arguments ...any) *WireError {
	return &WireError{Code: code, Path: path, Offset: offset, Problem: fmt.Sprintf(format, arguments...)}
}

// within puts the path of the whole before that of a part.
func within(err *WireError, path string) *WireError {
	if err.Path != "" && err.Path[0] != '.' && err.Path[0] != '[' {
		path += "."
	}
	err.Path = path + err.Path
	return err
}

// part is a value, and how many bytes it takes.
type part struct {
	path string
	size int64
}

// truncated names the first of some values in a row that the frame has no room for.
func truncated(at, end int, parts ...part) *WireError {
	start := int64(at)
	for _, part := range parts {
		if part.size > int64(end)-start {
			left := max(0, int64(end)-start)
			return fail(CodeTruncated, part.path, int(start), "needs %d bytes, %d are left", part.size, left)
		}
		start += part.size
	}
	return fail(CodeTruncated, "frame", at, "ends too early")
}

func truncatedValue(path string, at, end int, size int64) *WireError {
	return truncated(at, end, part{path, size})
}

// truncatedContent does the same for a value that begins at start and has size more bytes from at on.
func truncatedContent(path string, start, at, end int, size int64, after ...part) *WireError {
	return truncated(start, end, append([]part{{path, int64(at-start) + size}}, after...)...)
}

func truncatedEntries(path string, offset int, count, most int64) *WireError {
	return fail(CodeTruncated, path, offset, "has %d entries, the rest of the frame holds at most %d", count, max(0, most))
}

func trailingBytes(path string, offset, end int) *WireError {
	return fail(CodeTrailingBytes, path, offset, "ends at byte %d, the bytes go on to %d", offset, end)
}

func unsupportedVersion(path string, offset int, version, known string) *WireError {
	return fail(CodeUnsupportedVersion, path, offset, "is %s, expected %s", version, known)
}

func unknownDiscriminator(path string, offset int, tag, kind string) *WireError {
	return fail(CodeUnknownDiscriminator, path, offset, "is %s, which is no %s", tag, kind)
}

func noTypeFor(path string, offset int, value, field string) *WireError {
	return fail(CodeUnknownDiscriminator, path, offset, "has no type if %s is %s", field, value)
}

func outOfRange(path string, offset int, value, limit string) *WireError {
	return fail(CodeOutOfRange, path, offset, "is %s, %s", value, limit)
}

func unsafeInteger(path string, offset int, value string) *WireError {
	if value[0] == '-' {
		return outOfRange(path, offset, value, "the smallest safe integer is -9007199254740991")
	}
	return outOfRange(path, offset, value, "the largest safe integer is 9007199254740991")
}

func lengthOutOfRange(path string, offset int, length int64, limit string) *WireError {
	return fail(CodeOutOfRange, path, offset, "has a length of %d bytes, %s", length, limit)
}

func countOutOfRange(path string, offset int, count int64, limit string) *WireError {
	return fail(CodeOutOfRange, path, offset, "has %d entries, %s", count, limit)
}

func tooLarge(path string, offset int, size int64, unit string, most int64) *WireError {
	return fail(CodeTooLarge, path, offset, "has %d %s, its prefix can say at most %d", size, unit, most)
}

func invalidUTF8(path string, offset int) *WireError {
	return fail(CodeInvalidUTF8, path, offset, "is not valid UTF-8")
}

func invalidText(path string, offset int, encoding string) *WireError {
	return fail(CodeInvalidText, path, offset, "is not valid %s", encoding)
}

func wireFrameTooLarge(size int, maxSize int64) *WireError {
	return fail(CodeTooLarge, "frame", 0, "has %d bytes, maxSize is %d", size, maxSize)
}

func wireRepeatedKey(path string, offset int) *WireError {
	return fail(CodeInvalidValue, path, offset, "has a repeated key")
}

func tooDeep(path string, offset, depth int) *WireError {
	return fail(CodeTooDeep, path, offset, "is nested more than %d deep", depth)
}

func otherSize(path string, offset int, size int64, unit, field string, given int64) *WireError {
	return fail(CodeInvalidValue, path, offset, "has %d %s, but %s says %d", size, unit, field, given)
}

// shiftedError gives an error in a copy of the bytes from start on its offset in the frame.
func shiftedError(err *WireError, start int) *WireError {
	err.Offset += start
	return err
}

func invalidValue(path string, offset int, value, expected string) *WireError {
	return fail(CodeInvalidValue, path, offset, "is %s, expected %s", value, expected)
}

func wrongBytes(path string, offset int, found, expected string) *WireError {
	return fail(CodeInvalidValue, path, offset, "is % x, expected % x", found, expected)
}

func otherNumber(path string, offset int, field string, number, others int64) *WireError {
	return fail(CodeInvalidValue, path, offset, "needs %d as %s, others need %d", number, field, others)
}

func wrongPresence(path string, offset int, isPresent bool, part string) *WireError {
	if isPresent {
		return fail(CodeInvalidValue, path, offset, "is there, but %s says that it is not", part)
	}
	return fail(CodeInvalidValue, path, offset, "is missing, but %s says that it is there", part)
}

func refusedByFunction(path string, offset int, err error) *WireError {
	return fail(CodeInvalidValue, path, offset, "%s", err.Error())
}

// notInVersion leaves the version to forVersion, because versions with the same layout share a function.
func notInVersion(path string, offset int, value string) *WireError {
	return fail(CodeNotInVersion, path, offset, "is %s", value)
}

func (e *WireError) forVersion(version int) *WireError {
	if e.Code == CodeNotInVersion {
		e.Problem += ", version " + shown(version) + " has no place for it"
	}
	return e
}

func wireBadSignature(path string, offset int, found, expected string) *WireError {
	return fail(CodeBadSignature, path, offset, "is % x, expected %s", found, expected)
}

// index is the path of an element.
func index(path string, number int) string { return path + "[" + strconv.Itoa(number) + "]" }

// entry is the path of an entry of a map. Its key is written as in JSON, so that paths are the same in every language.
func entry(path, key string) string {
	quoted := []byte(path + "[\"")
	for _, char := range key {
		switch {
		case char == '"' || char == '\\':
			quoted = append(quoted, '\\', byte(char))
		case char == '\b':
			quoted = append(quoted, "\\b"...)
		case char == '\f':
			quoted = append(quoted, "\\f"...)
		case char == '\n':
			quoted = append(quoted, "\\n"...)
		case char == '\r':
			quoted = append(quoted, "\\r"...)
		case char == '\t':
			quoted = append(quoted, "\\t"...)
		case char < ' ':
			quoted = fmt.Appendf(quoted, "\\u%04x", char)
		default:
			quoted = utf8.AppendRune(quoted, char)
		}
	}
	return string(append(quoted, "\"]"...))
}

type integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

func shown[T integer](value T) string {
	if value < 0 {
		return strconv.FormatInt(int64(value), 10)
	}
	return strconv.FormatUint(uint64(value), 10)
}

func shownFloat(value float64) string { return strconv.FormatFloat(value, 'g', -1, 64) }

func hasType[T any](value any) bool {
	_, ok := value.(T)
	return ok
}

func otherType(isNil bool) string {
	if isNil {
		return "nil"
	}
	return "another type"
}

func shownText(value string) string {
	if len(value) > 60 {
		value = value[:60] + "…"
	}
	return strconv.Quote(value)
}

// ----------------------------------------------------------------- numbers

// maxSafe is the largest integer that every language has without loss.
const maxSafe = 1<<53 - 1

func isSafe(value int64) bool { return -maxSafe <= value && value <= maxSafe }

// frameSizeOf adds a header and a length. On a 32-bit machine the sum need not fit an int.
func frameSizeOf(start int, length int64, path string, offset int) (int, error) {
	if most := int64(math.MaxInt - start); length > most {
		return 0, lengthOutOfRange(path, offset, length, "the largest on this machine is "+shown(most))
	}
	return start + int(length), nil
}

// lengthOf turns a number into a length. One that no frame has stays too large.
func lengthOf(value uint64) int64 { return int64(min(value, 1<<53)) }

func bit(value bool) uint8 {
	if value {
		return 1
	}
	return 0
}

// signed gives the number of some bits its sign.
func signed(value uint64, bits int) int64 { return int64(value<<(64-bits)) >> (64 - bits) }

func bigUint(data []byte, size int) uint64 {
	value := uint64(0)
	for _, each := range data[:size] {
		value = value<<8 | uint64(each)
	}
	return value
}

func littleUint(data []byte, size int) uint64 {
	value := uint64(0)
	for index, each := range data[:size] {
		value |= uint64(each) << (8 * index)
	}
	return value
}

func bitsIn[T integer](value T, shift, bits int) T { return value >> shift & (1<<bits - 1) }

// bigBitsAt and the next three functions are for numbers that no word of eight bytes holds.
func bigBitsAt(data []byte, offset, bits int) uint64 {
	value := uint64(0)
	for at := offset; at < offset+bits; at++ {
		value = value<<1 | uint64(data[at/8]>>(7-at%8)&1)
	}
	return value
}

func littleBitsAt(data []byte, offset, bits int) uint64 {
	value := uint64(0)
	for index := range bits {
		value |= uint64(data[(offset+index)/8]>>((offset+index)%8)&1) << index
	}
	return value
}

func bigSetBits(b []byte, offset, bits int, value uint64) {
	for index := range bits {
		at := offset + bits - 1 - index
		b[at/8] |= byte(value>>index&1) << (7 - at%8)
	}
}

func littleSetBits(b []byte, offset, bits int, value uint64) {
	for index := range bits {
		b[(offset+index)/8] |= byte(value>>index&1) << ((offset + index) % 8)
	}
}

func withBig(b []byte, value uint64, size int) []byte {
	for shift := 8 * (size - 1); shift >= 0; shift -= 8 {
		b = append(b, byte(value>>shift))
	}
	return b
}

func withLittle(b []byte, value uint64, size int) []byte {
	for shift := 0; shift < 8*size; shift += 8 {
		b = append(b, byte(value>>shift))
	}
	return b
}

func setBig(b []byte, value uint64, size int) { withBig(b[:0], value, size) }

func setLittle(b []byte, value uint64, size int) { withLittle(b[:0], value, size) }

func bigOr(b []byte, value uint64, size int) { setBig(b, bigUint(b, size)|value, size) }

func littleOr(b []byte, value uint64, size int) { setLittle(b, littleUint(b, size)|value, size) }

// varintAt reads a varint. It returns the number and its end.
func varintAt(data []byte, at, end, bits int, path string) (uint64, int, *WireError) {
	value := uint64(0)
	for next, shift := at, 0; ; shift += 7 {
		if next >= end {
			return 0, at, truncated(at, end, part{path, int64(next + 1 - at)})
		}
		each := data[next]
		next++
		low := uint64(each & 0x7f)
		if low<<shift>>shift != low || (bits < 64 && (value|low<<shift)>>bits != 0) || (each >= 0x80 && shift+7 >= bits) {
			return 0, at, outOfRange(path, at, "too long", "the largest is "+shown(uint64(math.MaxUint64)>>(64-bits)))
		}
		value |= low << shift
		if each < 0x80 {
			return value, next, nil
		}
	}
}

// zigzagAt reads a varint with its sign in the lowest bit.
func zigzagAt(data []byte, at, end, bits int, path string) (int64, int, *WireError) {
	value, next, err := varintAt(data, at, end, bits, path)
	return int64(value>>1) ^ -int64(value&1), next, err
}

// hasVarintAt says whether a varint is complete, or is too long in any case.
func hasVarintAt(data []byte, at, most int) bool {
	found := data[min(at, len(data)):min(at+most, len(data))]
	return len(found) == most || slices.ContainsFunc(found, func(each byte) bool { return each < 0x80 })
}

func withVarint(b []byte, value uint64) []byte { return binary.AppendUvarint(b, value) }

func withZigzag(b []byte, value int64) []byte { return binary.AppendVarint(b, value) }

// insertVarintAt writes a varint at an offset that has room for one byte, and moves the bytes that follow.
func insertVarintAt(b []byte, at int, value uint64) []byte {
	var room [binary.MaxVarintLen64]byte
	return insert(b, at, 1, room[:binary.PutUvarint(room[:], value)])
}

func insert(b []byte, at, room int, number []byte) []byte {
	if more := len(number) - room; more > 0 {
		end := len(b)
		b = append(b, number[:more]...)
		copy(b[at+room+more:], b[at+room:end])
	}
	copy(b[at:], number)
	return b
}

// A size below zero is that of a number whose lowest byte comes first.
func uintOf(data []byte, size int) uint64 {
	if size < 0 {
		return littleUint(data, -size)
	}
	return bigUint(data, size)
}

func withSized(b []byte, value uint64, size int) []byte {
	if size < 0 {
		return withLittle(b, value, -size)
	}
	return withBig(b, value, size)
}

func sizeOf(size int) int { return max(size, -size) }

// longerAt reads a number or the longer form that it selects. The sizes are those of the forms that its largest values select, and 0
// for a value that is refused.
func longerAt(data []byte, at, end int, path string, size int, sizes ...int) (uint64, int, *WireError) {
	next := at + sizeOf(size)
	if next > end {
		return 0, at, truncated(at, end, part{path, int64(next - at)})
	}
	first := uintOf(data[at:], size)
	least := uint64(1)<<(8*sizeOf(size)) - uint64(len(sizes))
	if first < least {
		return first, next, nil
	}
	longer := sizes[first-least]
	if longer == 0 {
		return 0, at, outOfRange(path, at, shown(first), "which is not allowed")
	}
	start := next
	next += sizeOf(longer)
	if next > end {
		return 0, at, truncated(at, end, part{path, int64(next - at)})
	}
	value := uintOf(data[start:], longer)
	if value > maxSafe {
		return 0, at, unsafeInteger(path, start, shown(value))
	}
	return value, next, nil
}

// withLonger writes a number in its shortest form.
func withLonger(b []byte, value uint64, size int, sizes ...int) []byte {
	least := uint64(1)<<(8*sizeOf(size)) - uint64(len(sizes))
	if value < least {
		return withSized(b, value, size)
	}
	for index, longer := range sizes {
		if longer != 0 && (sizeOf(longer) == 8 || value>>(8*sizeOf(longer)) == 0) {
			return withSized(withSized(b, least+uint64(index), size), value, longer)
		}
	}
	return b
}

func insertLonger(b []byte, at int, value uint64, size int, sizes ...int) []byte {
	var room [16]byte
	return insert(b, at, sizeOf(size), withLonger(room[:0], value, size, sizes...))
}

// ------------------------------------------------------------------- bytes

// slice returns a part of the frame to which nothing can be appended in place.
func slice(data []byte, from, to int) []byte { return data[from:to:to] }

// trimEnd returns where the bytes begin that fill the rest.
func trimEnd(data []byte, from, to int, fill byte) int {
	for to > from && data[to-1] == fill {
		to--
	}
	return to
}

// endAtFirst returns the offset of the first terminator, or the end if there is none.
func endAtFirst(data []byte, from, to int, terminator byte) int {
	if found := slices.Index(data[from:to], terminator); found >= 0 {
		return from + found
	}
	return to
}

// findZeroUnit returns the offset of the first code unit of UTF-16 that is zero, or the end of the last whole unit.
func findZeroUnit(data []byte, from, to int) int {
	for from+2 <= to && data[from]|data[from+1] != 0 {
		from += 2
	}
	return from
}

// zeroExtended returns size bytes: those of the frame, and zeros if they are fewer.
func zeroExtended(data []byte, from, to, size int) []byte {
	if to-from >= size {
		return slice(data, from, from+size)
	}
	whole := make([]byte, size)
	copy(whole, data[from:to])
	return whole
}

func aligned(at, size int) int { return at + (size-at%size)%size }

func withFill(b []byte, count int, fill byte) []byte {
	for range count {
		b = append(b, fill)
	}
	return b
}

// joined returns dst with the frame after it, which may already be there.
func joined(dst, frame []byte) []byte {
	if len(dst) == 0 {
		return frame
	}
	if cap(dst) > len(dst) && len(frame) > 0 && &frame[0] == &dst[:len(dst)+1][len(dst)] {
		return dst[:len(dst)+len(frame)]
	}
	return append(dst, frame...)
}

// wireGrown returns a longer copy of a list whose elements have all been read, with room for at most count.
func wireGrown[T any](items []T, count int64) []T {
	longer := make([]T, min(count, 16*int64(len(items))))
	copy(longer, items)
	return longer
}

func sortedKeys[T any](keys []string, entries map[string]T) []string {
	for key := range entries {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

func uuidText(value [16]byte) string {
	text := hex.EncodeToString(value[:])
	return text[:8] + "-" + text[8:12] + "-" + text[12:16] + "-" + text[16:20] + "-" + text[20:]
}

// is says whether an interface holds a pointer to a T that is not nil.
func is[T any](value any) bool {
	pointer, _ := value.(*T)
	return pointer != nil
}

func mapHasKey[T any](entries map[string]T, key string) bool {
	_, has := entries[key]
	return has
}

// sameFloat compares the bits, so that 0 is not -0. Any NaN is the same as another.
func sameFloat(one, other float64) bool {
	return math.Float64bits(one) == math.Float64bits(other) || math.IsNaN(one) && math.IsNaN(other)
}

// --------------------------------------------------------------- encodings

// singleByteEncoding extends ASCII. It has the characters of the bytes from 0x80 on, and U+FFFD for a byte without one.
type singleByteEncoding []rune

// text returns false for bytes that are no text.
func (upperHalf singleByteEncoding) text(data []byte) (string, bool) {
	text := make([]byte, 0, len(data))
	for _, each := range data {
		char := rune(each)
		if each >= 0x80 {
			char = upperHalf[each-0x80]
		}
		if char == utf8.RuneError {
			return "", false
		}
		text = utf8.AppendRune(text, char)
	}
	return string(text), true
}

// bytes takes valid UTF-8. It returns false if the encoding lacks a character.
func (upperHalf singleByteEncoding) bytes(text string) ([]byte, bool) {
	data := make([]byte, 0, len(text))
	for _, char := range text {
		if char >= 0x80 {
			found := slices.Index(upperHalf, char)
			if found < 0 || char == utf8.RuneError {
				return nil, false
			}
			char = 0x80 + rune(found)
		}
		data = append(data, byte(char))
	}
	return data, true
}

// utf16Encoding is the size of a code unit, as uintOf takes it. A byte order mark is an ordinary character.
type utf16Encoding int

func (size utf16Encoding) text(data []byte) (string, bool) {
	text := make([]byte, 0, len(data))
	for ; len(data) >= 2; data = data[2:] {
		char := rune(uintOf(data, int(size)))
		if utf16.IsSurrogate(char) {
			if data = data[2:]; len(data) < 2 {
				return "", false
			}
			if char = utf16.DecodeRune(char, rune(uintOf(data, int(size)))); char == utf8.RuneError {
				return "", false
			}
		}
		text = utf8.AppendRune(text, char)
	}
	return string(text), len(data) == 0
}

func (size utf16Encoding) bytes(text string) ([]byte, bool) {
	data := make([]byte, 0, 2*len(text))
	for _, unit := range utf16.Encode([]rune(text)) {
		data = withSized(data, uint64(unit), int(size))
	}
	return data, true
}

// escapedEncoding is UTF-8 that takes any bytes. A byte that is no part of a character becomes this code point plus the byte.
type escapedEncoding rune

func (base escapedEncoding) isEscape(char rune) bool { return char>>7 == (rune(base)+0x80)>>7 }

func (base escapedEncoding) text(data []byte) (string, bool) {
	if utf8.Valid(data) && !slices.Contains(data, 0xf4) {
		return string(data), true
	}
	text := make([]byte, 0, len(data))
	for len(data) > 0 {
		char, size := utf8.DecodeRune(data)
		if (char == utf8.RuneError && size == 1) || base.isEscape(char) {
			char, size = rune(base)+rune(data[0]), 1
		}
		text, data = utf8.AppendRune(text, char), data[size:]
	}
	return string(text), true
}

func (base escapedEncoding) bytes(text string) ([]byte, bool) {
	data := make([]byte, 0, len(text))
	for _, char := range text {
		if base.isEscape(char) {
			data = append(data, byte(char))
		} else {
			data = utf8.AppendRune(data, char)
		}
	}
	return data, true
}

// -------------------------------------------------------------------- bits

// byteOfBit returns the byte that has a bit, which is counted from the byte from.
func byteOfBit(from, bit int) int {
	return from + bit/8
}

// bitInByte returns how many bits of its byte come before a bit.
func bitInByte(bit int) int {
	return bit % 8
}

// advanceBits moves a position in bits past the bytes between two offsets.
func advanceBits(bit, from, to int) int {
	return bit + (to-from)*8
}

// unpack returns bytes that begin after the used bits of a byte. Their value begins at the byte start.
func unpack(data []byte, at, used, end int, size int64, path string, start int) ([]byte, *WireError) {
	last := int64(min(used, 1))
	if size+last > int64(end-at) {
		return nil, truncatedContent(path, start, at, end, size+last)
	}
	if used == 0 {
		return slice(data, at, at+int(size)), nil
	}
	whole := make([]byte, size)
	for index := range whole {
		whole[index] = data[at+index]<<used | data[at+index+1]>>(8-used)
	}
	return whole, nil
}

// withBigBits puts a number after the used bits of the last byte, and returns how many are used then.
func withBigBits(b []byte, used, bits int, value uint64) ([]byte, int) {
	b, at := withRoomForBits(b, used, bits)
	bigSetBits(b[at:], used, bits, value)
	return b, (used + bits) % 8
}

func withLittleBits(b []byte, used, bits int, value uint64) ([]byte, int) {
	b, at := withRoomForBits(b, used, bits)
	littleSetBits(b[at:], used, bits, value)
	return b, (used + bits) % 8
}

// withRoomForBits appends the zeros that more bits need, and returns the byte in which these begin.
func withRoomForBits(b []byte, used, bits int) ([]byte, int) {
	at := len(b) - min(used, 1)
	for len(b) < at+(used+bits+7)/8 {
		b = append(b, 0)
	}
	return b, at
}

// packed moves the bytes from start on up to the used bits of the byte before them.
func packed(b []byte, start, used int) []byte {
	if used == 0 {
		return b
	}
	for index := start; index < len(b); index++ {
		b[index-1] |= b[index] >> used
		b[index] <<= 8 - used
	}
	return b
}

// isRefused takes the results of a decoder.
func isRefused[T any](_ T, _ int, err *WireError) bool {
	return err != nil
}

// wireOr returns the value of a field, or its default if a program has left it out.
func wireOr[T comparable](value, fallback T) T {
	var none T
	if value == none {
		return fallback
	}
	return value
}

// wireOrSlice is wireOr for bytes and lists. An empty slice that is not nil is a value.
func wireOrSlice[S ~[]E, E any](value, fallback S) S {
	if value == nil {
		return fallback
	}
	return value
}

// wireOrMap is wireOr for maps.
func wireOrMap[M ~map[string]V, V any](value, fallback M) M {
	if value == nil {
		return fallback
	}
	return value
}
