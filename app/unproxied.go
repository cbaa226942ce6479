package app

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/app/internal/trap"
)

// unproxied lists the effects of the first copy that pass no proxy. Trial.mu guards it.
type unproxied struct {
	addresses []string
	files     []string // written while the copy had a lock
}

// data returns the files that are no logs.
func (u unproxied) data() []string {
	return slices.DeleteFunc(slices.Clone(u.files), func(name string) bool { return filepath.Ext(name) == ".log" })
}

// trapped handles a system call of the first copy.
func (r *round) trapped(c trap.Call) {
	if c.Kind == trap.Connect {
		r.noteConnection(c.Addr)
		return
	}
	t, name := r.trial, c.Path
	if dir, err := os.Getwd(); err == nil {
		name = strings.TrimPrefix(name, dir+"/")
	}
	if t.names.ignored(name) || t.names.ignored(c.Path) || !t.gate.held() {
		return
	}
	s := step{kind: fileStep, text: fileLock + withoutRandomWords(name), class: fileLock + filepath.Dir(name)}
	if c.Kind == trap.Write {
		s.text, s.class = "a write to "+withoutRandomWords(name), "write "+keyPattern(filepath.Dir(name))
		t.mu.Lock()
		addOnce(&r.unproxied.files, strings.TrimSuffix(name, "-wal")) // SQLite moves these changes to the database later
		t.mu.Unlock()
	}
	if !c.Inside { // there, the second copy could only wait
		t.gate.reach(t.ctx, s)
	}
}

// fileLock begins the text of a step before a lock on a file.
const fileLock = "a lock on the file "

// noteConnection records an address, unless a proxy or the command itself listens there.
func (r *round) noteConnection(to netip.AddrPort) {
	t := r.trial
	if r.lab.ports()[to.Port()] || t.names.ignored(to.String()) {
		return
	}
	for _, s := range socketsOfGroup(int(t.command.Load())) {
		if s.Listens() && s.Local.Port() == to.Port() {
			return
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	addOnce(&r.unproxied.addresses, to.String())
}

// bypassed returns the effects of the first copy that passed no proxy. It leaves out temporary files.
func (r *round) bypassed() unproxied {
	r.trial.mu.Lock()
	defer r.trial.mu.Unlock()
	return unproxied{slices.Clone(r.unproxied.addresses), slices.DeleteFunc(slices.Clone(r.unproxied.files), func(name string) bool {
		_, err := os.Stat(name)
		return err != nil
	})}
}
