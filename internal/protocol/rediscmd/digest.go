package rediscmd

import (
	"crypto/sha1"
	"encoding/hex"
)

// Digest returns the name by which EVALSHA calls a script.
func Digest[T string | []byte](script T) string {
	sum := sha1.Sum([]byte(script))
	return hex.EncodeToString(sum[:])
}
