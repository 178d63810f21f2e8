//go:build ignore

package bitcoin

import "crypto/sha256"

// doubleSha256 returns the first four bytes of SHA-256 of SHA-256.
func doubleSha256(data []byte) []byte {
	first := sha256.Sum256(data)
	second := sha256.Sum256(first[:])
	return second[:4]
}
