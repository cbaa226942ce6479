package process

import (
	"errors"

	"golang.org/x/sys/unix"
)

func statOf(k *unix.KinfoProc) ProcStat {
	state := "S"
	switch k.Proc.P_stat {
	case 4: // SSTOP
		state = "T"
	case 5: // SZOMB
		state = "Z"
	}
	return ProcStat{State: state, parent: int(k.Eproc.Ppid), Group: int(k.Eproc.Pgid), Start: uint64(k.Proc.P_starttime.Nano())}
}

// StatOf returns the state of a process.
func StatOf(pid int) (ProcStat, error) {
	k, err := unix.SysctlKinfoProc("kern.proc.pid", pid)
	if err != nil {
		return ProcStat{}, err
	}
	return statOf(k), nil
}

func processes() (pids []int, err error) {
	list, err := unix.SysctlKinfoProcSlice("kern.proc.all")
	for i := range list {
		pids = append(pids, int(list[i].Proc.P_pid))
	}
	return pids, err
}

// ThreadStates returns the state of each process, because SIGSTOP stops all threads of a process at
// once.
func ThreadStates(pids []int) ([]string, error) {
	var states []string
	for _, pid := range pids {
		if st, err := StatOf(pid); err == nil { // an error means that the process has ended
			states = append(states, st.State)
		}
	}
	return states, nil
}

// BootID identifies the current boot of the machine.
func BootID() string {
	id, err := unix.Sysctl("kern.bootsessionuuid")
	if err != nil {
		return "unknown"
	}
	return id
}

// awaitEnd waits until a child has ended, without reaping it.
func awaitEnd(pid int) {
	queue, err := unix.Kqueue()
	if err != nil {
		return
	}
	defer unix.Close(queue)
	end := []unix.Kevent_t{{Ident: uint64(pid), Filter: unix.EVFILT_PROC, Flags: unix.EV_ADD, Fflags: unix.NOTE_EXIT}}
	for {
		if _, err := unix.Kevent(queue, end, end, nil); !errors.Is(err, unix.EINTR) {
			return // the child has ended
		}
	}
}
