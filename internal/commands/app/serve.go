package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/app/trap"
	"lockchaos/internal/text/lazy"
)

// portMark stands for a free port in Twice.Serve and in the command. Each copy then gets its own server.
const portMark = "{port}"

// startLimit is the time in which the server of the application must listen.
const startLimit = 2 * time.Minute

var localPort = lazy.Compile(`(?:localhost|127\.\d+\.\d+\.\d+|\[::1\]):\d+`)

// serve starts the server of the application, and waits until it listens. It returns the command that
// sends the request to this server.
func (lab *Lab) serve(ctx context.Context, request Command, line string) (*child, Command, error) {
	line, args, err := withFreePort(line, request.Args)
	if err != nil {
		return nil, request, err
	}
	request.Args = args
	addr := localPort.FindString(strings.Join(request.Args, " "))
	if addr == "" && runtime.GOOS != "linux" {
		return nil, request, settingError("--serve: the command must contain the address of the server, such as localhost:8000")
	}
	soon, cancel := context.WithTimeout(ctx, 2*time.Second) // workers of the last server may still be ending
	defer cancel()
	if addr != "" && process.PollEvery(soon, pollInterval, func() (bool, error) { return !accepts(ctx, addr), nil }) != nil {
		return nil, request, cmp.Or(context.Cause(ctx), settingError("--serve: another program listens on %s. Stop it: chaos starts the server itself", addr))
	}
	server, err := lab.start(request.shell(line))
	if err != nil {
		return nil, request, err
	}
	limited, cancel := context.WithTimeout(ctx, cmp.Or(request.Stop, startLimit))
	defer cancel()
	err = process.PollEvery(limited, pollInterval, func() (bool, error) {
		if server.Exit() != "" {
			return false, process.ErrEnded
		}
		if addr == "" && lab.current.Load().waitsForJobs.Load() && !listensOn(server.Pid, 0) {
			return false, errQueueWorker
		}
		return addr != "" && accepts(ctx, addr) || addr == "" && listensOn(server.Pid, 0), nil
	})
	if err == nil {
		request.trap = nil
		return server, request, nil
	}
	if err := errors.Join(server.stop(), context.Cause(ctx)); err != nil {
		return nil, request, err
	}
	if errors.Is(err, errQueueWorker) {
		return nil, request, errQueueWorker
	}
	return nil, request, settingError("%w", &FailedRun{fmt.Sprintf("the command of --serve did not listen on %s (%s). It must stay in the foreground. For a queue worker, %s\n",
		cmp.Or(addr, "any port"), server.Exit(), callTheTask), lastLines(server.output())})
}

// withFreePort fills in the port of a server and of its request, if they leave it open.
func withFreePort(line string, args []string) (string, []string, error) {
	if !strings.Contains(line, portMark) {
		return line, args, nil
	}
	port, err := process.ReservePort(0)
	if err != nil {
		return "", nil, err
	}
	port.Free()
	fill := strings.NewReplacer(portMark, strconv.Itoa(port.Number)).Replace
	args = slices.Clone(args)
	for i, arg := range args {
		args[i] = fill(arg)
	}
	return fill(line), args, nil
}

const callTheTask = "leave out --serve, and call the task directly, as in: chaos app --twice -- python3 -c 'import tasks; print(tasks.bill(7))'"

var errQueueWorker = settingError("the command of --serve is a queue worker, and gets no request that chaos can overlap: %s", callTheTask)

// blocksOnQueue reports whether a command of Redis waits for an entry.
func blocksOnQueue(words [][]byte) bool {
	return slices.Contains([]string{"BLPOP", "BRPOP", "BRPOPLPUSH", "BLMOVE", "BLMPOP", "BZPOPMIN", "BZPOPMAX", "BZMPOP", "XREADGROUP"}, strings.ToUpper(string(words[0])))
}

// watchRequest observes the connections of the first request. After it, bypasses reports whether the
// request went only to the proxies, as a message to a queue does.
func (r *round) watchRequest() (bypasses func() bool) {
	var toProxy, toOther atomic.Bool
	if len(r.servers) > 0 && !localPort.MatchString(strings.Join(r.commands[0].Args, " ")) {
		r.commands[0].trap = func(c trap.Call) {
			if proxy := r.lab.ports()[c.Addr.Port()]; c.Kind == trap.Connect && proxy {
				toProxy.Store(true)
			} else if c.Kind == trap.Connect {
				toOther.Store(true)
			}
		}
	}
	return func() bool { return toProxy.Load() && !toOther.Load() }
}

func accepts(ctx context.Context, addr string) bool {
	c, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", addr)
	if err == nil {
		_ = c.Close()
	}
	return err == nil
}

// listensOn reports whether a process of a group listens on a port. The port 0 stands for any.
func listensOn(leader int, port uint16) bool {
	group, _ := process.GroupOf(leader) // the command may have ended
	return anyListensOn(group, port)
}

// ports returns the ports of all proxies and relays.
func (lab *Lab) ports() map[uint16]bool {
	ports := map[uint16]bool{}
	add := func(listener string) { ports[netip.MustParseAddrPort(listener).Port()] = true }
	lab.mu.Lock()
	defer lab.mu.Unlock()
	for _, f := range slices.Concat(lab.redis, lab.neighbours) {
		add(f.addr)
	}
	for _, s := range lab.relays {
		add(s.Addr())
	}
	if lab.database != nil {
		add(lab.database.addr)
	}
	return ports
}
