package postgres

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/protocol/pglogin"
)

// Template is a data directory that is made once for each machine. Each PostgreSQL node gets a
// copy.
type Template struct {
	work  string // the work directory
	spawn *process.Spawner

	Mu     sync.Mutex
	made   bool
	closed bool
	bin    string // the directory of the server's programs
	dir    string
	User   *syscall.Credential // the user that runs the servers; nil means our own user
	// password is the password of a copy until the node sets its own.
	password wire.Login
}

// pgSettings are the settings of every server. Fsync is off, because a kill loses nothing that has
// reached the page cache. Background work that no run needs is off, too.
var pgSettings = []string{
	"-c", "fsync=off", "-c", "full_page_writes=off", "-c", "synchronous_commit=on", "-c", "shared_buffers=16MB",
	// With mmap, this shared memory consists of files in the data directory, which are removed with
	// it. Other shared memory would survive a kill.
	"-c", "dynamic_shared_memory_type=mmap",
	"-c", "unix_socket_directories=", "-c", "autovacuum=off", "-c", "max_connections=200",
	"-c", "wal_retrieve_retry_interval=50ms", // a standby follows its primary soon after the start
}

// shrink removes unneeded databases from the template, so that copies are fast. It runs while the
// server has no other clients.
const shrink = `UPDATE pg_database SET datistemplate = false WHERE datname = 'template0';
DROP DATABASE template0;
DROP DATABASE postgres;
`

// pgAccess requires a password from every client.
const pgAccess = "host all all 127.0.0.1/32 scram-sha-256\nhost replication all 127.0.0.1/32 scram-sha-256\n"

// NewTemplate returns a template in a work directory. Get creates the template.
func NewTemplate(work string, spawn *process.Spawner) *Template {
	return &Template{work: work, spawn: spawn}
}

// Get returns the template, and creates it at the first call.
func (t *Template) Get(ctx context.Context) (*Template, error) {
	t.Mu.Lock()
	defer t.Mu.Unlock()
	if t.closed {
		return nil, errors.New("the machine is closed")
	}
	if t.made {
		return t, nil
	}
	var err error
	if t.bin, err = Find(); err != nil {
		return nil, err
	}
	if t.User, err = serverUser(); err != nil {
		return nil, err
	}
	t.dir = filepath.Join(t.work, "postgres-template")
	if err := t.make(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot make a PostgreSQL data directory: %w", err), releaseShared(t.dir), os.RemoveAll(t.dir))
	}
	t.made = true
	return t, nil
}

// Close waits until no call of Get is running, because a cancelled initdb must still remove its
// shared memory.
func (t *Template) Close() {
	t.Mu.Lock()
	defer t.Mu.Unlock()
	t.closed = true
}

func (t *Template) make(ctx context.Context) error {
	if err := LetUserEnter(t.User, filepath.Dir(t.work), t.work); err != nil {
		return err
	}
	if err := os.Mkdir(t.dir, 0o700); err != nil {
		return err
	}
	if err := chown(t.dir, t.User); err != nil {
		return err
	}
	// With trust, initdb needs no password. This is safe, because initdb opens no port.
	err := t.tool(ctx, "", "initdb", "-D", t.dir, "-U", pglogin.User, "-A", "trust", "-E", "UTF8", "--locale=C",
		"--no-sync", "--no-instructions", "--wal-segsize=1")
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(t.dir, "pg_hba.conf"), []byte(pgAccess), 0o600); err != nil {
		return err
	}
	t.password = wire.Login(rand.Text())
	return t.tool(ctx, wire.SetPassword(t.password)+";\n"+shrink, "postgres", append([]string{"--single", "-D", t.dir}, append(pgSettings, "template1")...)...)
}

// tool runs one of PostgreSQL's programs to its end.
func (t *Template) tool(ctx context.Context, input, name string, args ...string) error {
	log := filepath.Join(t.work, name+".log")
	out, err := os.Create(log)
	if err != nil {
		return err
	}
	defer out.Close()
	cmd := t.Command(name, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), out, out
	p, err := t.spawn.Spawn(name, cmd)
	if err != nil {
		return err
	}
	err = t.await(ctx, p)
	if err := errors.Join(err, releasePosix(t.work, t.dir)); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if !p.Cmd.ProcessState.Success() {
		return fmt.Errorf("%s: %s; its output:\n%s", name, p.Exit(), process.LastLines(process.LogSince(log, 0), 10))
	}
	return nil
}

// await waits until a program has ended. If ctx ends first, it kills the program.
func (t *Template) await(ctx context.Context, p *process.Process) error {
	look := time.NewTicker(posixTick)
	defer look.Stop()
	for {
		select {
		case <-p.Done:
			return nil
		case <-ctx.Done():
			return errors.Join(context.Cause(ctx), killGroup(t.work, p))
		case <-look.C:
			if err := noteGroupPosix(t.work, p); err != nil {
				return errors.Join(err, killGroup(t.work, p))
			}
		}
	}
}

// Command returns a command that runs one of PostgreSQL's programs as the User, in the directory /.
// This user may be unable to enter our directories.
func (t *Template) Command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(t.bin, name), args...)
	cmd.Dir, cmd.Env = "/", process.Environment(t.work)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: t.User}
	return cmd
}

// Copy copies the template to a new directory.
func (t *Template) Copy(to string) error {
	return filepath.WalkDir(t.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(t.dir, path)
		if err != nil {
			return err
		}
		target := filepath.Join(to, rel)
		if d.IsDir() {
			err = os.Mkdir(target, 0o700)
		} else {
			err = CopyFile(path, target)
		}
		if err != nil {
			return err
		}
		return chown(target, t.User)
	})
}

// CopyFile copies a file to a path that does not exist yet.
func CopyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
