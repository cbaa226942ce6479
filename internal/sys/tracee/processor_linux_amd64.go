package tracee

import "encoding/binary"

const symbolPrefix = "__vdso_"

// jump returns the code that leads from the entry of a function to another address.
func jump(from, to int64) []byte {
	const operation, size = 0xe9, 5
	return binary.LittleEndian.AppendUint32([]byte{operation}, uint32(to-(from+size)))
}
