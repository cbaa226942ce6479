package process

// ProcStat is the state of a process or thread.
type ProcStat struct {
	State  string // R running, S sleeping, T stopped, Z zombie, …
	parent int
	Group  int
	Start  uint64 // together with the pid, it identifies a process
}

// GroupOf lists the processes of a group that are not zombies.
func GroupOf(pgid int) ([]int, error) {
	return processes(func(st ProcStat) bool { return st.Group == pgid })
}

// ChildrenOf lists the children of a process that are not zombies.
func ChildrenOf(pid int) ([]int, error) {
	return processes(func(st ProcStat) bool { return st.parent == pid })
}
