package standstill

import (
	"runtime"
	"slices"
	"strings"
)

// This file reads stack traces. Their headers are like: goroutine 7 [sync.Mutex.Lock, 2 minutes, synctest bubble 1]:

type goroutine struct {
	state string
	// function is the innermost one outside the standard library.
	function string
}

// runs reports whether a goroutine only needs a processor, the disk or the garbage collector to go on.
func (g goroutine) runs() bool {
	return slices.ContainsFunc([]string{"run", "syscall", "GC ", "preempted", "copystack"}, func(s string) bool { return strings.HasPrefix(g.state, s) })
}

func (g goroutine) stopsTime() bool { return !strings.Contains(g.state, "(durable)") }

func find(all []goroutine, fits func(goroutine) bool) *goroutine {
	if i := slices.IndexFunc(all, fits); i >= 0 {
		return &all[i]
	}
	return nil
}

// parseHeader returns "" for a goroutine without a bubble.
func parseHeader(trace string) (state, bubble string) {
	header, _, _ := strings.Cut(trace, "]:\n")
	_, details, _ := strings.Cut(header, " [")
	state, _, _ = strings.Cut(details, ",")
	_, bubble, _ = strings.Cut(details, "synctest bubble ")
	bubble, _, _ = strings.Cut(bubble, " ")
	return state, bubble
}

func ownBubble() string {
	var room [128]byte
	_, bubble := parseHeader(string(room[:runtime.Stack(room[:], false)]))
	return bubble
}

func goroutinesOf(bubble string) (all []goroutine) {
	for trace := range strings.SplitSeq(allTraces(), "\n\n") {
		if state, in := parseHeader(trace); in == bubble {
			all = append(all, goroutine{state, innermost(trace)})
		}
	}
	return all
}

func allTraces() string {
	for size := 1 << 20; ; size *= 4 {
		room := make([]byte, size)
		if n := runtime.Stack(room, true); n < size {
			return string(room[:n])
		}
	}
}

// innermost returns a function with its file and line. After the header, each frame has two lines.
func innermost(trace string) string {
	lines := strings.Split(trace, "\n")
	for i := 1; i+1 < len(lines); i += 2 {
		isLibrary := func(name string) bool { return strings.HasPrefix(lines[i], name) }
		if slices.ContainsFunc([]string{"runtime.", "sync.", "sync/", "internal/", "net.", "os.", "syscall.", "time."}, isLibrary) {
			continue
		}
		name := lines[i][:max(0, strings.LastIndex(lines[i], "("))]
		file, _, _ := strings.Cut(lines[i+1][strings.LastIndex(lines[i+1], "/")+1:], " ")
		return name + ", " + file
	}
	return "the standard library"
}
