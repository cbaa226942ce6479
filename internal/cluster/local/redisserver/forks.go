package redisserver

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"lockchaos/internal/cluster/local/process"
)

// forkCheckPeriod is the time between two looks at the children of a server.
const forkCheckPeriod = 100 * time.Millisecond

// endHungForks kills the deadlocked children of a server under libfaketime, until the server ends.
//
// If a replica leaves during a full sync, the server sends SIGUSR1 to the child that copies the data. The child's
// handler logs the time, for which libfaketime opens its file and calls malloc. If the signal interrupted malloc,
// the child waits for its own lock. The server then gives no copy to any replica, because it has only one child at a time.
func (n *Node) endHungForks(server *process.Process) {
	tick := time.NewTicker(forkCheckPeriod)
	defer tick.Stop()
	var earlier []int
	for {
		select {
		case <-server.Done:
			return
		case <-tick.C:
		}
		hung := hungForks(server.Pid)
		for _, pid := range hung {
			if !slices.Contains(earlier, pid) || syscall.Kill(pid, syscall.SIGKILL) != nil {
				continue
			}
			if log, _, err := process.OpenLog(n.Log); err == nil {
				fmt.Fprintf(log, "lockchaos: killed the child %d, which hung in libfaketime\n", pid)
				log.Close()
			}
		}
		earlier = hung
	}
}

// hungForks lists the children that sleep while SIGUSR1 is blocked. It is blocked only within its handler and
// within libfaketime, where a healthy child waits for nothing.
func hungForks(server int) (hung []int) {
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", server)) // the server may have ended
	for child := range strings.FieldsSeq(string(children)) {
		status, _ := os.ReadFile("/proc/" + child + "/status")
		_, mask, _ := strings.Cut(string(status), "\nSigBlk:")
		var blocked uint64
		_, _ = fmt.Sscanf(mask, "%x", &blocked) // a child that has ended blocks nothing
		pid, err := strconv.Atoi(child)
		if err == nil && blocked&(1<<(syscall.SIGUSR1-1)) != 0 && strings.Contains(string(status), "\nState:\tS") {
			hung = append(hung, pid)
		}
	}
	return hung
}
