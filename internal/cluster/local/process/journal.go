package process

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"
)

// JournalName is the name of a file in each work directory. It lists the harness process and its
// children, with one JSON value on each line.
const JournalName = "journal"

// Entry is a line of a journal. The first line is the harness itself.
type Entry struct {
	What  string `json:"what"`
	PID   int    `json:"pid"`
	Start uint64 `json:"start"` // field 22 of /proc/PID/stat
	Boot  string `json:"boot"`
}

// Alive reports whether the process of the entry still runs. It also compares the start time,
// because another process may have got the same pid.
func (e Entry) Alive(boot string) bool {
	if e.Boot != boot || e.PID <= 1 {
		return false
	}
	st, err := StatOf(e.PID)
	return err == nil && st.Start == e.Start && st.State != "Z"
}

// Workdir is the directory of one harness process, with its journal. The journal stays locked until
// the process ends, even if it is killed.
type Workdir struct {
	Dir  string
	boot string

	mu   sync.Mutex
	file *os.File
}

// BaseDir returns the directory that contains the work directories of this user.
func BaseDir() string { return filepath.Join(os.TempDir(), fmt.Sprintf("lockchaos-%d", os.Getuid())) }

// MakeBase makes the base directory. It fails if the directory belongs to another user.
func MakeBase(base string) error {
	switch err := os.Mkdir(base, 0o700); {
	case errors.Is(err, fs.ErrNotExist): // os.MkdirAll would hide a typing error in the name of the parent
		return &SettingError{Err: fmt.Errorf("cannot make the work directory %s: there is no %s (set TMPDIR to a directory that can be written)", base, filepath.Dir(base))}
	case err != nil && !errors.Is(err, fs.ErrExist):
		return fmt.Errorf("cannot make the work directory %s: %w (set TMPDIR to a directory that can be written)", base, err)
	}
	fi, err := os.Lstat(base)
	if err != nil {
		return fmt.Errorf("cannot read the work directory %s: %w", base, err)
	}
	if st, ok := fi.Sys().(*syscall.Stat_t); !fi.IsDir() || !ok || int(st.Uid) != os.Getuid() {
		return fmt.Errorf("the work directory %s does not belong to this user: remove it, or set TMPDIR", base)
	}
	return nil
}

// NewWorkdir makes a work directory. Its name begins with a dot until the journal is locked, so a
// sweep never sees it without a lock.
func NewWorkdir(base string) (*Workdir, error) {
	tmp, err := os.MkdirTemp(base, fmt.Sprintf(".%d-", os.Getpid()))
	if err != nil {
		return nil, fmt.Errorf("cannot make a work directory in %s: %w", base, err)
	}
	w := &Workdir{Dir: filepath.Join(base, filepath.Base(tmp)[1:]), boot: BootID()}
	if err := w.open(tmp); err != nil {
		_ = os.RemoveAll(tmp)
		return nil, fmt.Errorf("cannot make the journal of work directory %s: %w", w.Dir, err)
	}
	return w, nil
}

func (w *Workdir) open(tmp string) error {
	f, err := os.OpenFile(filepath.Join(tmp, JournalName), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	w.file = f
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX) // a sweep may hold the lock for a moment
	if err == nil {
		var st ProcStat
		if st, err = StatOf(os.Getpid()); err == nil {
			err = w.write(Entry{What: "harness", PID: os.Getpid(), Start: st.Start})
		}
	}
	if err == nil {
		err = os.Rename(tmp, w.Dir)
	}
	if err != nil {
		_ = f.Close()
	}
	return err
}

// Note adds a child to the journal.
func (w *Workdir) Note(p *Process) error {
	return w.write(Entry{What: p.What, PID: p.Pid, Start: p.Start})
}

func (w *Workdir) write(e Entry) error {
	e.Boot = w.boot
	b, err := json.Marshal(e)
	if err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	_, err = w.file.Write(append(b, '\n'))
	return err
}

// Remove deletes the directory and unlocks the journal.
func (w *Workdir) Remove() error {
	err := os.RemoveAll(w.Dir)
	w.mu.Lock()
	defer w.mu.Unlock()
	_ = w.file.Close()
	if err != nil {
		return fmt.Errorf("cannot remove the work directory %s: %w", w.Dir, err)
	}
	return nil
}

// Signal sends a signal to the process of the entry, if it still runs. If the kernel supports it,
// os.FindProcess refers to the process itself and not to its pid. So no other process can get the
// signal.
func (e Entry) Signal(sig syscall.Signal) bool {
	p, err := os.FindProcess(e.PID)
	if err != nil {
		return false
	}
	defer func() { _ = p.Release() }()
	return e.Alive(BootID()) && p.Signal(sig) == nil
}
