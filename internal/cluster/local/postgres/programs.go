package postgres

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/wire"
)

// ErrNoPostgres means that PostgreSQL is not installed.
var ErrNoPostgres = errors.New("PostgreSQL is not installed: install it (make deps, in a clone of lockchaos), " +
	"or set the directory of the programs initdb and postgres in " + Variable)

// ErrCannotRun means that PostgreSQL is installed, but cannot run on this machine.
var ErrCannotRun = errors.New("PostgreSQL cannot run here")

// Variable is the environment variable with the directory of PostgreSQL's programs. It has priority
// over all other directories.
const Variable = "LOCKCHAOS_POSTGRES_BIN"

// postgresBins is where Debian installs the programs of each version, outside PATH.
const postgresBins = "/usr/lib/postgresql/*/bin"

// Find returns the directory of the server's programs.
func Find() (string, error) {
	if runtime.GOOS != "linux" { // the shared memory of killed servers is found through /proc
		return "", fmt.Errorf("%w: chaos can run it only on Linux", ErrCannotRun)
	}
	if dir := os.Getenv(Variable); dir != "" {
		if err := hasPrograms(dir); err != nil {
			return "", &process.SettingError{Err: fmt.Errorf("%w (%s is set to %q: %w)", ErrNoPostgres, Variable, dir, err)}
		}
		return dir, nil
	}
	found, err := filepath.Glob(postgresBins)
	if err != nil {
		return "", err
	}
	slices.SortFunc(found, func(a, b string) int { return cmp.Compare(MajorOf(b), MajorOf(a)) })
	if path, err := exec.LookPath("postgres"); err == nil {
		found = append(found, filepath.Dir(path))
	}
	for _, dir := range found {
		if hasPrograms(dir) == nil {
			return dir, nil
		}
	}
	return "", ErrNoPostgres
}

// MajorOf returns the version in a path like postgresBins, or 0.
func MajorOf(bin string) float64 {
	v, _ := strconv.ParseFloat(filepath.Base(filepath.Dir(bin)), 64) // v is 0 if the name is not a number
	return v
}

func hasPrograms(dir string) error {
	for _, name := range []string{"initdb", "postgres"} {
		if _, err := exec.LookPath(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

func Version(ctx context.Context) (string, error) {
	bin, err := Find()
	if err != nil {
		return "", err
	}
	return process.Version(ctx, filepath.Join(bin, "postgres"))
}

// postgresUser is the user that runs the servers if we are root. PostgreSQL refuses to run as root.
const postgresUser = "postgres"

// serverUser returns the user that must run PostgreSQL servers; nil means our own user.
func serverUser() (*syscall.Credential, error) {
	if os.Getuid() != 0 {
		return nil, nil
	}
	u, err := user.Lookup(postgresUser)
	if err != nil {
		return nil, fmt.Errorf("%w: it refuses to run as root and needs the user %q, which its packages create: %w", ErrCannotRun, postgresUser, err)
	}
	uid, errUser := strconv.ParseUint(u.Uid, 10, 32)
	gid, errGroup := strconv.ParseUint(u.Gid, 10, 32)
	if err := cmp.Or(errUser, errGroup); err != nil {
		return nil, fmt.Errorf("user %s: %w", postgresUser, err)
	}
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, nil
}

// chown makes a user the owner of a file or directory. It does nothing if to is nil.
func chown(path string, to *syscall.Credential) error {
	if to == nil {
		return nil
	}
	return os.Lchown(path, int(to.Uid), int(to.Gid))
}

// LetUserEnter lets the server's user enter our directories, but not list them. It also checks that
// this user can enter all directories above them.
func LetUserEnter(to *syscall.Credential, ours ...string) error {
	if to == nil {
		return nil
	}
	for _, dir := range ours {
		if err := os.Chmod(dir, 0o711); err != nil {
			return fmt.Errorf("cannot open a directory for the user %s: %w", postgresUser, err)
		}
	}
	for dir := ours[0]; ; dir = filepath.Dir(dir) {
		fi, err := os.Stat(dir)
		if err != nil {
			return err
		}
		if fi.Mode()&0o001 == 0 {
			return fmt.Errorf("%w: it runs as the user %s, who cannot enter %s (mode %s): set TMPDIR to a directory that all users can enter",
				ErrCannotRun, postgresUser, dir, fi.Mode())
		}
		if dir == filepath.Dir(dir) {
			return nil
		}
	}
}

// sslRequest is the code of a packet that a Postgres client may send first.
const sslRequest = 80877103

// AskForTLS asks a PostgreSQL server whether it supports TLS, and ignores whether the answer is yes
// or no. This is the shortest exchange with such a server, and needs no login.
func AskForTLS(ctx context.Context, from, addr string) error {
	c, err := wire.DialFrom(ctx, from, addr)
	if err != nil {
		return err
	}
	defer c.Close()
	stop := context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Now()) })
	defer stop()
	request := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, 8), sslRequest)
	_, err = c.Write(request)
	var reply [1]byte
	if err == nil {
		_, err = io.ReadFull(c, reply[:])
	}
	switch {
	case err != nil:
		return fmt.Errorf("SSLRequest at %s: %w", addr, cmp.Or(ctx.Err(), err))
	case reply[0] != 'N' && reply[0] != 'S':
		return fmt.Errorf("unexpected reply %q to SSLRequest", reply[0])
	}
	return nil
}
