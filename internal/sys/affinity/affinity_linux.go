package affinity

import (
	"math/rand/v2"
	"runtime"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Cores returns the cores that this process may use. Their order is random, so that programs which need only
// a few do not all take the first.
func Cores() (all []Core) {
	var allowed unix.CPUSet
	if unix.SchedGetaffinity(0, &allowed) != nil { // the machine has more cores than the set
		return []Core{Any}
	}
	for core := 0; len(all) < allowed.Count(); core++ {
		if allowed.IsSet(core) {
			all = append(all, Core(core))
		}
	}
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// Take moves a thread to the core. Its later children inherit that. The ID 0 is the calling thread.
func (c Core) Take(thread int) {
	if c == Any {
		return
	}
	var only unix.CPUSet
	only.Set(int(c))
	_ = unix.SchedSetaffinity(thread, &only) // otherwise it is only slower
}

// Enter keeps the calling goroutine on the core, until it calls leave.
func (c Core) Enter() (leave func()) {
	var before unix.CPUSet
	if c == Any || unix.SchedGetaffinity(0, &before) != nil {
		return func() {}
	}
	runtime.LockOSThread()
	c.Take(0)
	return func() {
		_ = unix.SchedSetaffinity(0, &before) // it had this set before
		runtime.UnlockOSThread()
	}
}

// Await waits a short time until a file can be read. A read would pass the wait to another thread of Go, on
// another core. The runtime can still interrupt this wait with a signal.
func Await(fd uintptr) {
	file := unix.PollFd{Fd: int32(fd), Events: unix.POLLIN}
	limit := unix.NsecToTimespec(int64(50 * time.Millisecond))
	for range 5 {
		_, _, errno := unix.RawSyscall6(unix.SYS_PPOLL, uintptr(unsafe.Pointer(&file)), 1, uintptr(unsafe.Pointer(&limit)), 0, 0, 0)
		if errno != unix.EINTR {
			return
		}
		runtime.Gosched()
	}
}
