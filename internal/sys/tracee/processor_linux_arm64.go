package tracee

import "encoding/binary"

const symbolPrefix = "__kernel_"

// jump returns the code that leads from the entry of a function to another address. A processor may demand that each
// function begins with a landing pad.
func jump(from, to int64) []byte {
	const landingPad, branch, distanceBits = 0xd503245f, 0x14000000, 1<<26 - 1
	return Instructions(landingPad, branch|uint32((to-from)/4-1)&distanceBits)
}

// Instructions returns the bytes of machine code.
func Instructions(words ...uint32) (code []byte) {
	for _, word := range words {
		code = binary.LittleEndian.AppendUint32(code, word)
	}
	return code
}
