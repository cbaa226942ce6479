package app

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"lockchaos/app/internal/sockets"
	"lockchaos/cluster/local/process"
	"lockchaos/internal/concurrent"
)

// portMark stands for a free port in Twice.Serve and in the command. Each copy then gets its own server.
const portMark = "{port}"

// startLimit is the time in which the server of the application must listen.
const startLimit = 2 * time.Minute

var localPort = regexp.MustCompile(`(?:localhost|127\.\d+\.\d+\.\d+|\[::1\]):\d+`)

// serve starts the server of the application, and waits until it listens. It returns the command that
// sends the request to this server.
func (lab *Lab) serve(ctx context.Context, request Command, line string) (*child, Command, error) {
	if strings.Contains(line, portMark) {
		port, err := process.ReservePort(0)
		if err != nil {
			return nil, request, err
		}
		port.Free()
		fill := strings.NewReplacer(portMark, strconv.Itoa(port.Number)).Replace
		line, request.Args = fill(line), slices.Clone(request.Args)
		for i, arg := range request.Args {
			request.Args[i] = fill(arg)
		}
	}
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
	if process.PollEvery(limited, pollInterval, func() (bool, error) {
		if server.Exit() != "" {
			return false, process.ErrEnded
		}
		return addr != "" && accepts(ctx, addr) || addr == "" && slices.ContainsFunc(server.sockets(), sockets.Socket.Listens), nil
	}) == nil {
		return server, request, nil
	}
	if err := errors.Join(server.stop(), context.Cause(ctx)); err != nil {
		return nil, request, err
	}
	return nil, request, settingError("the command of --serve did not listen on %s (%s). It must stay in the foreground.\n%s",
		cmp.Or(addr, "any port"), server.Exit(), lastLines(server.output()))
}

func accepts(ctx context.Context, addr string) bool {
	c, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", addr)
	if err == nil {
		_ = c.Close()
	}
	return err == nil
}

func (p *child) sockets() []sockets.Socket {
	group, _ := process.GroupOf(p.Pid) // the command may have ended
	return sockets.Of(group)
}

// bypasses samples the connections of a process until found is called. found returns the addresses
// that the process reached without a proxy. A short connection may be missed.
func (lab *Lab) bypasses(ctx context.Context, p *child) (found func() []string) {
	ctx, cancel := context.WithCancel(ctx)
	seen := map[sockets.Socket]bool{}
	var sampler sync.WaitGroup
	sampler.Go(func() {
		for rest := pollInterval; concurrent.Sleep(ctx, rest) == nil; {
			start := time.Now()
			for _, s := range p.sockets() {
				seen[s] = true
			}
			rest = min(pollInterval+2*time.Since(start), 10*pollInterval) // the command needs the processor
		}
	})
	return func() (list []string) {
		cancel()
		sampler.Wait()
		listeners := lab.ports()
		for s := range seen {
			listeners[s.Local.Port()] = listeners[s.Local.Port()] || s.Listens()
		}
		for s := range seen {
			if !listeners[s.Local.Port()] && !listeners[s.Remote.Port()] {
				list = append(list, s.Remote.String())
			}
		}
		slices.Sort(list)
		return slices.Compact(list)
	}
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
