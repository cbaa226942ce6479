package service

import (
	"context"
	"net"

	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/sys/incoming"
	"lockchaos/internal/sys/peer"
)

// Door is a member whose clients send no password. The server itself listens where other users cannot
// get in. The port of the member belongs to this program, which forwards only our own user.
type Door struct {
	*process.Member
	enter func(context.Context) (net.Conn, error)
	shut  func() // guarded by Mu
}

// NewDoor puts a door before a member that has not started yet. enter connects to the server itself.
func NewDoor(m *process.Member, enter func(context.Context) (net.Conn, error)) *Door {
	d := &Door{Member: m, enter: enter, shut: func() {}}
	m.Ready = d.open
	return d
}

// Open refuses to start the server on a system where the door cannot tell users apart.
func (d *Door) Open(ctx context.Context) error {
	if err := peer.CanAdmit(); err != nil {
		return err
	}
	return d.Member.Open(ctx)
}

// open waits for the server, and then listens until its process ends.
func (d *Door) open(ctx context.Context, s *process.Server) error {
	d.shut()
	if err := s.Await(ctx, func(ctx context.Context, _, _ string) error {
		c, err := d.enter(ctx)
		if err != nil {
			return err
		}
		return c.Close()
	}); err != nil {
		return err
	}
	l, err := net.Listen("tcp4", s.Port.Addr())
	if err != nil {
		return err
	}
	alive, cancel := context.WithCancel(context.Background())
	d.shut = func() { _ = l.Close() }
	go func(p *process.Process) {
		<-p.Done
		cancel()
		_ = l.Close()
	}(s.Proc)
	go Forward(alive, l, d.enter)
	return nil
}

// Forward joins each connection of our own user with one that enter opens. It returns when the listener is
// closed. The connections end with ctx.
func Forward(ctx context.Context, l net.Listener, enter func(context.Context) (net.Conn, error)) {
	for client := range incoming.All(l, nil) {
		go forward(ctx, client, enter)
	}
}

func forward(ctx context.Context, client net.Conn, enter func(context.Context) (net.Conn, error)) {
	defer client.Close()
	if _, isSocket := client.(*net.UnixConn); !isSocket && peer.Admit(client) != nil { // its directory protects a socket
		return
	}
	if server, err := enter(ctx); err == nil {
		outside.Splice(ctx, client, server)
	}
}

// Crash closes the port first, because the proof of a crash is a refused connection.
func (d *Door) Crash(ctx context.Context) (string, error) {
	d.Mu.Lock()
	d.shut()
	d.Mu.Unlock()
	return d.Member.Crash(ctx)
}
