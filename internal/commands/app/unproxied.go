package app

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/commands/app/trap"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/text/lazy"
)

// unproxied lists the effects of the first copy that pass no proxy. The observer's mu guards it.
type unproxied struct {
	addresses []string
	files     []string        // changed while the copy had a lock
	existed   map[string]bool // for each file, whether it existed before its first change or lock
	seen      bool            // a connection to a proxy was seen, so the trap observes the right process
}

// trapped handles a system call of the first copy.
func (r *round) trapped(c trap.Call) {
	if c.Kind == trap.Connect {
		r.noteConnection(c.Addr)
		return
	}
	if c.Kind == trap.ConnectUnix {
		r.noteSocket(c.Path)
		return
	}
	name := c.Path
	if dir, err := os.Getwd(); err == nil {
		name = strings.TrimPrefix(name, dir+"/")
	}
	s := verdict.Step{Kind: verdict.FileLock, Text: "a lock on the file " + withoutRandomWords(name), Class: "lock " + filepath.Dir(name)}
	r.mu.Lock()
	ignored := r.contest.names.ignored(name) || r.contest.names.ignored(c.Path)
	works := r.gate.held() || len(r.contest.known.Locks) == 0 && r.gate.counts != nil // its lock may be elsewhere
	counts := works && !ignored
	if c.Kind == trap.Write {
		s = verdict.Step{Kind: verdict.File, Text: "a write to " + withoutRandomWords(name), Class: "write " + keyPattern(filepath.Dir(name)), Path: name}
	}
	if !ignored {
		r.unproxied.note(name, counts && c.Kind == trap.Write)
	}
	r.mu.Unlock()
	if counts && !c.Inside { // there, the second copy could only wait
		r.gate.reach(r.ctx, s)
	}
}

func (u *unproxied) note(name string, counts bool) {
	name = strings.TrimSuffix(name, "-wal") // SQLite moves these changes to the database later
	if u.existed == nil {
		u.existed = map[string]bool{}
	}
	if _, known := u.existed[name]; !known {
		u.existed[name] = exists(name)
	}
	if counts {
		verdict.AddOnce(&u.files, name)
	}
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// noteConnection records an address, unless a proxy or the command itself listens there.
func (r *round) noteConnection(to netip.AddrPort) {
	proxy := r.lab.ports()[to.Port()]
	other := !proxy && !r.contest.names.ignored(to.String()) && !listensOn(int(r.command.Load()), to.Port())
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unproxied.seen = r.unproxied.seen || proxy
	if other {
		verdict.AddOnce(&r.unproxied.addresses, to.String())
	}
}

// nameService matches the sockets on which the C library looks up users and hosts.
var nameService = lazy.Compile(`^(/var)?/(run/(nscd|systemd/(userdb|resolve)|avahi-daemon)|lib/sss/pipes)/`)

// noteSocket records a Unix socket on which a server may listen.
func (r *round) noteSocket(path string) {
	info, err := os.Stat(path)
	if err != nil || info.Mode().Type() != os.ModeSocket || nameService.MatchString(path) || r.contest.names.ignored(path) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	verdict.AddOnce(&r.unproxied.addresses, path)
}

// bypassed returns the effects of the first copy that passed no proxy. It leaves out temporary files.
func (r *round) bypassed() (addresses, files []string, seen bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	u := r.unproxied
	return slices.Clone(u.addresses), slices.DeleteFunc(slices.Clone(u.files), func(name string) bool { return !u.existed[name] && !exists(name) }), u.seen
}

// keptToItself reports whether the first copy was seen to use nothing but the proxies and temporary files.
func (r *round) keptToItself() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for name, existed := range r.unproxied.existed {
		if existed || exists(name) {
			return false
		}
	}
	return r.unproxied.seen && len(r.unproxied.addresses) == 0
}
