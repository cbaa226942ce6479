package process

import (
	"slices"
	"syscall"
)

// ProcStat is the state of a process or thread.
type ProcStat struct {
	State  string // R running, S sleeping, T stopped, Z zombie, …
	parent int
	Group  int
	Start  uint64 // together with the pid, it identifies a process
}

// GroupOf lists the processes of a group that are not zombies.
func GroupOf(pgid int) ([]int, error) {
	return living(func(pid int) bool {
		group, err := syscall.Getpgid(pid) // reading the state of each process of a busy machine would take many milliseconds
		return err == nil && group == pgid
	})
}

// ChildrenOf lists the children of a process that are not zombies.
func ChildrenOf(pid int) ([]int, error) {
	return living(func(child int) bool {
		st, err := StatOf(child)
		return err == nil && st.parent == pid
	})
}

// living lists the processes that fit and are not zombies.
func living(fits func(pid int) bool) ([]int, error) {
	pids, err := processes()
	return slices.DeleteFunc(pids, func(pid int) bool {
		if !fits(pid) {
			return true
		}
		st, err := StatOf(pid) // an error means that the process has ended meanwhile
		return err != nil || st.State == "Z"
	}), err
}
