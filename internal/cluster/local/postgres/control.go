package postgres

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/cluster/local/process"
)

// A postmaster has one child for each connection, and some for background work. Each child has its
// own process group, so a signal to the group of the postmaster does not reach it. While the
// postmaster is stopped, it neither starts nor reaps children, so their pids stay valid.

// pause sends SIGSTOP to the postmaster first, so that it starts no new child, and then to its
// children.
func (n *Node) pause(ctx context.Context) (string, error) {
	proof, err := n.Proc.Pause(ctx)
	if err != nil {
		return "", err
	}
	threads, err := n.signalChildren(ctx, syscall.SIGSTOP, func(stopped, all int) bool { return stopped == all })
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s, and its children (%d threads)", proof, threads), nil
}

// resume resumes the children, and then the postmaster.
func (n *Node) resume(ctx context.Context) (string, error) {
	threads, err := n.signalChildren(ctx, syscall.SIGCONT, func(stopped, _ int) bool { return stopped == 0 })
	if err != nil {
		return "", err
	}
	proof, err := n.Proc.Resume(ctx)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s, and its children (%d threads)", proof, threads), nil
}

// signalChildren sends a signal to the children and waits until ok accepts their states.
func (n *Node) signalChildren(ctx context.Context, sig syscall.Signal, ok func(stopped, all int) bool) (threads int, err error) {
	if end := n.Proc.Exit(); end != "" {
		return 0, fmt.Errorf("%s: %w (%s)", n.Proc.What, process.ErrEnded, end)
	}
	pids, err := process.ChildrenOf(n.Proc.Pid)
	if err != nil {
		return 0, err
	}
	for _, pid := range pids {
		if err := syscall.Kill(pid, sig); err != nil && !errors.Is(err, syscall.ESRCH) {
			return 0, fmt.Errorf("%s: cannot send %s to its child %d: %w", n.Proc.What, unix.SignalName(sig), pid, err)
		}
	}
	var states []string
	err = process.Poll(ctx, func() (bool, error) {
		if states, err = process.ThreadStates(pids); err != nil {
			return false, err
		}
		stopped, all := 0, 0
		for _, s := range states {
			switch s {
			case "T", "t":
				stopped, all = stopped+1, all+1
			case "Z", "X": // the child has ended
			default:
				all++
			}
		}
		return ok(stopped, all), nil
	})
	if err != nil {
		return 0, fmt.Errorf("%s: after %v the states of its children are %v: %w", n.Proc.What, sig, states, err)
	}
	return len(states), nil
}

// crash kills the postmaster and its children at once, as a power cut would. A child that outlived
// the postmaster could still finish its work.
func (n *Node) crash(ctx context.Context) (string, error) {
	proof, children, err := n.killAll(ctx)
	if err != nil {
		return "", err
	}
	return n.ProveRefusal(ctx, fmt.Sprintf("%s, %d children killed too", proof, children))
}

// killAll stops the postmaster, kills its children and then the postmaster itself, and waits until
// all are gone.
func (n *Node) killAll(ctx context.Context) (proof string, killed int, err error) {
	if _, err := n.Proc.Pause(ctx); err != nil {
		return "", 0, err
	}
	pids, err := process.ChildrenOf(n.Proc.Pid)
	if err != nil {
		return "", 0, err
	}
	var children []process.Entry
	boot := process.BootID()
	for _, pid := range pids {
		st, err := process.StatOf(pid)
		if err != nil {
			continue
		}
		children = append(children, process.Entry{PID: pid, Start: st.Start, Boot: boot})
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			return "", 0, fmt.Errorf("%s: cannot kill its child %d: %w", n.Proc.What, pid, err)
		}
	}
	if proof, err = n.Proc.Crash(ctx); err != nil {
		return "", 0, err
	}
	for _, e := range children {
		if err := process.Poll(ctx, func() (bool, error) { return !e.Alive(boot), nil }); err != nil {
			return "", 0, fmt.Errorf("%s: its child %d has not ended after SIGKILL: %w", n.Proc.What, e.PID, err)
		}
	}
	return proof, len(children), nil
}

func (n *Node) Close() (err error) {
	n.Mu.Lock()
	if n.Proc != nil {
		err = n.end()
	}
	n.Mu.Unlock()
	return errors.Join(err, n.Server.Close())
}

// end kills the server in any state, and waits for up to 5 seconds. It usually takes milliseconds.
// It must wait, because the shared memory can only be removed after the end.
func (n *Node) end() error {
	const longest = 5 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	_, _, err := n.killAll(ctx)
	if errors.Is(err, process.ErrEnded) {
		err = nil
	}
	return errors.Join(err, n.Proc.End(), releaseShared(n.Dir))
}

// Processes returns the pids of the server and its children. There is one child for each
// connection.
func (n *Node) Processes() ([]int, error) {
	if !n.Mu.TryLock() { // the server is being stopped or started
		return nil, nil
	}
	defer n.Mu.Unlock()
	if n.Port == nil || n.Proc == nil {
		return nil, nil
	}
	return n.Family()
}

// Pause stops the postmaster and its children.
func (n *Node) Pause(ctx context.Context) (string, error) {
	return n.Control(func() (string, error) { return n.pause(ctx) })
}

// Resume resumes the postmaster and its children.
func (n *Node) Resume(ctx context.Context) (string, error) {
	return n.Control(func() (string, error) { return n.resume(ctx) })
}

// Crash kills the postmaster and its children at the same time.
func (n *Node) Crash(ctx context.Context) (string, error) {
	return n.Control(func() (string, error) { return n.crash(ctx) })
}

// Restart starts a server that has ended, on its old port and with its data.
func (n *Node) Restart(ctx context.Context) (string, error) {
	proof, err := n.Server.Restart(ctx)
	if err != nil {
		return "", err
	}
	return "postmaster " + proof + " on its old data", n.wall.Restore(ctx, n)
}
