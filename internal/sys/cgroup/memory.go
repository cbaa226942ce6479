package cgroup

import (
	"io/fs"
	"math"
	"strconv"
	"strings"
)

const kB = 1024

// number returns the number after a label in a file. It is math.MaxInt64 without the file, and for a word such as "max".
func number(root fs.FS, file, label string, unit int64) int64 {
	text, _ := fs.ReadFile(root, file)
	_, rest, _ := strings.Cut(string(text), label)
	if words := strings.Fields(rest); len(words) > 0 {
		if n, err := strconv.ParseInt(words[0], 10, 64); err == nil {
			return n * unit
		}
	}
	return math.MaxInt64
}

// Limit is an amount of memory beyond which the process cannot go on.
type Limit struct {
	Bytes int64
	// Name says who has set it.
	Name string
	// Refuses is set if the system refuses an allocation beyond it. A group limits only the pages in use.
	Refuses bool
	// counts is the label of the memory that counts, in the status of the process.
	counts string
}

// Limits returns the limits of the groups of this process, and those of its data and its address space.
func Limits(root fs.FS) (all []Limit) {
	const beyondAnyMachine = 1 << 60 // version 1 has no word for "no limit"
	add := func(l Limit) {
		if l.Bytes < beyondAnyMachine {
			all = append(all, l)
		}
	}
	add(Limit{number(root, "proc/self/limits", "Max data size", 1), "ulimit -d", true, "VmData:"})
	add(Limit{dataInAddressSpace(root), "ulimit -v, without the addresses that Go reserves,", true, "VmData:"})
	for _, dir := range Dirs(root, "memory") {
		for _, file := range []string{"memory.max", "memory.high", "memory.limit_in_bytes"} { // above high, the kernel nearly stops it
			add(Limit{number(root, dir+"/"+file, "", 1), "its container or cgroup", false, "RssAnon:"})
		}
	}
	return all
}

// dataInAddressSpace converts the limit of the address space into one of the data. Go reserves most of the addresses at
// its start, and then more in whole arenas.
func dataInAddressSpace(root fs.FS) int64 {
	const arena = 64 << 20
	limit := number(root, "proc/self/limits", "Max address space", 1)
	reserved, data := number(root, "proc/self/status", "VmSize:", kB), number(root, "proc/self/status", "VmData:", kB)
	if max(limit, reserved, data) == math.MaxInt64 {
		return math.MaxInt64
	}
	return data + max(0, limit-reserved)/arena*arena
}

// Used returns how many bytes of the limit the process has taken, or 0 if the system does not tell.
func (l Limit) Used(root fs.FS) int64 {
	if used := number(root, "proc/self/status", l.counts, kB); used < math.MaxInt64 {
		return used
	}
	return 0
}

// Memory returns how many more bytes this process may use: what the machine has available, or what its limits leave. It
// is math.MaxInt64 if the system tells neither.
func Memory(root fs.FS) int64 {
	least := number(root, "proc/meminfo", "MemAvailable:", kB)
	for _, l := range Limits(root) {
		least = min(least, l.Bytes-l.Used(root))
	}
	return least
}
