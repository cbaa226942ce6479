package clock

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/wire"
)

// preloadLimit ends a probe whose server hangs. A healthy server needs a few milliseconds.
const preloadLimit = 5 * time.Second

// Probe checks that the method works with a server program. It starts the server, and sets its clock
// as a run does. Its files go into a new directory below work. A server fails if:
//
//   - it crashes with the preload, as servers do that call their allocator directly
//   - it ignores the preload, as a static program does
//   - it asks for the time only now and then, and adds the ticks of the processor in between
func (m Method) Probe(program, work string) error {
	if m.Lib == "" {
		return nil
	}
	program, err := filepath.Abs(program)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(work, "lockchaos-preload") // also takes a core dump
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	k, login, config := New(m, filepath.Join(dir, File)), wire.Login(rand.Text()), filepath.Join(dir, "redis.conf")
	if err := os.WriteFile(config, []byte("requirepass "+login+"\n"), 0o600); err != nil {
		return err
	}
	spawner := process.NewSpawner(func(*process.Process) error { return nil })
	defer spawner.Close()
	server := process.Server{
		Name: "probe", Log: filepath.Join(dir, "log"), Mark: work, Spawn: spawner, Reserve: process.ReservePort,
		Command: func(port int) *exec.Cmd {
			cmd := exec.Command(program, config, "--bind", "127.0.0.1", "--port", strconv.Itoa(port), "--save", "")
			cmd.Dir = dir
			cmd.Env, cmd.Err = k.Prepare(os.Environ())
			return cmd
		},
		Ready: func(ctx context.Context, s *process.Server) error {
			defer RemoveShared(s.Proc.Pid)
			return s.Await(ctx, login.Ping)
		},
	}
	defer server.Close()
	ctx, cancel := context.WithTimeout(context.Background(), preloadLimit)
	defer cancel()
	err = server.Open(ctx)
	if err == nil {
		err = k.try(ctx, login, server.Port.Addr())
	}
	switch {
	case errors.Is(err, ErrNotFaked):
		return fmt.Errorf("%s does not take the time of each command from %s", program, ByFaketime)
	case err != nil && server.Proc != nil && server.Proc.Exit() != "":
		return fmt.Errorf("%s does not run with %s (%s)", program, ByFaketime, server.Proc.Exit())
	case err != nil:
		return fmt.Errorf("cannot try %s with %s: %w", program, ByFaketime, err)
	}
	return nil
}

// try calibrates the clock of a server, moves it and stops it. The server must then show the same new
// time to many commands in a row. A pipeline leaves no pause between them, even on a busy machine. In
// a pause, a server that caches the time could refresh it and pass by chance.
func (k *Clock) try(ctx context.Context, as wire.Login, addr string) error {
	const jump, commands = 24 * time.Hour, 100
	if err := k.Calibrate(ctx, as, addr); err != nil {
		return err
	}
	conn, err := wire.Connect(ctx, as, addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := k.Set(jump, 0); err != nil {
		return err
	}
	pipe, times := conn.Client.Pipeline(), make([]*redis.TimeCmd, commands)
	for i := range times {
		times[i] = pipe.Time(ctx)
	}
	if _, err := pipe.Exec(ctx); err != nil {
		return fmt.Errorf("TIME: %w", err)
	}
	first := times[0].Val()
	moved := k.Now().Sub(first).Abs() < time.Millisecond
	stopped := !slices.ContainsFunc(times, func(t *redis.TimeCmd) bool { return !t.Val().Equal(first) })
	if !moved || !stopped {
		return ErrNotFaked
	}
	return nil
}

// MethodFor is like FindMethod, but falls back to ByShift if a server program fails the Probe.
// program is empty if no server is installed.
func MethodFor(program, work string) (Method, error) {
	m, err := FindMethod()
	if err != nil || program == "" {
		return m, err
	}
	switch err := m.Probe(program, work); {
	case err == nil:
		return m, nil
	case os.Getenv(Variable) == ByFaketime:
		return Method{}, &process.SettingError{Err: fmt.Errorf("%s is %q, but %w: unset the variable", Variable, ByFaketime, err)}
	}
	return Method{}, nil
}
