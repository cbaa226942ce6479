// Package hashslot places keys in a Redis Cluster.
package hashslot

import "strings"

// Count is the number of slots.
const Count = 16384

// Of returns the slot of a key: the CRC-16/XMODEM of its tag, modulo Count.
func Of(key string) int {
	var sum uint16
	for _, b := range []byte(tag(key)) {
		sum ^= uint16(b) << 8
		for range 8 {
			sum = sum<<1 ^ sum>>15*0x1021
		}
	}
	return int(sum) % Count
}

// Beside returns a key with a given suffix in the slot of another key.
func Beside(key, suffix string) string {
	if tag(key) != key {
		return key + suffix
	}
	return "{" + key + "}" + suffix
}

// tag returns the part of a key that decides its slot.
func tag(key string) string {
	_, rest, _ := strings.Cut(key, "{")
	if inner, _, closed := strings.Cut(rest, "}"); closed && inner != "" {
		return inner
	}
	return key
}
