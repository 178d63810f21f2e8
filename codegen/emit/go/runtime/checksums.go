package runtime

import (
	"math/bits"
	"slices"
)

// wireChecksum is one of the checksums of the schema language.
type wireChecksum = func(data []byte) uint64

// wireCrcChecksum makes a CRC by the parameters that catalogues list.
func wireCrcChecksum(width int, poly, init uint64, refin, refout bool, xorout uint64) wireChecksum {
	// The register is always reversed, so one loop serves every width and both orders of bits.
	reversed := func(number uint64) uint64 { return bits.Reverse64(number) >> (64 - width) }
	var rests [256]uint64
	for index := range rests {
		rest := uint64(index)
		for range 8 {
			rest = rest>>1 ^ rest&1*reversed(poly)
		}
		rests[index] = rest
	}
	return func(data []byte) uint64 {
		register := reversed(init)
		for _, next := range data {
			if !refin {
				next = bits.Reverse8(next)
			}
			register = register>>8 ^ rests[byte(register)^next]
		}
		if !refout {
			register = reversed(register)
		}
		return register ^ xorout
	}
}

// wireSumChecksum gives the lowest bits of init plus or minus all bytes.
func wireSumChecksum(width int, init uint64, isSubtracted bool) wireChecksum {
	return func(data []byte) uint64 {
		var sum uint64
		for _, next := range data {
			sum += uint64(next)
		}
		if isSubtracted {
			sum = -sum
		}
		return (init + sum) & (1<<width - 1)
	}
}

func wireXorChecksum() wireChecksum {
	return func(data []byte) uint64 {
		var sum byte
		for _, next := range data {
			sum ^= next
		}
		return uint64(sum)
	}
}

// wireFletcherChecksum has the sum of the bytes in the low half, and the sum of those sums in the high half.
func wireFletcherChecksum(width int, modulus, init uint32) wireChecksum {
	return func(data []byte) uint64 {
		first, second := init, uint32(0)
		for _, next := range data {
			first = (first + uint32(next)) % modulus
			second = (second + first) % modulus
		}
		return uint64(second<<(width/2) | first)
	}
}

// wireInternetChecksum is the checksum of IP, over big-endian words.
func wireInternetChecksum() wireChecksum {
	return func(data []byte) uint64 {
		var sum uint64
		for index, next := range data {
			sum += uint64(next) << (8 - index%2*8)
		}
		for sum > 0xffff {
			sum = sum&0xffff + sum>>16
		}
		return 0xffff - sum
	}
}

// wireZeroed returns a copy of data with zeros in place of a checksum that covers itself.
func wireZeroed(data []byte, offset, size int) []byte {
	zeroed := slices.Clone(data)
	clear(zeroed[offset : offset+size])
	return zeroed
}
