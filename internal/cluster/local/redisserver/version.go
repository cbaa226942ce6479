package redisserver

import (
	"bytes"
	"errors"
	"os/exec"
	"regexp"
	"sync"
)

// ErrNoPeers means that the server is too old for a cluster whose nodes talk to each other.
var ErrNoPeers = errors.New("runs with Sentinel or Redis Cluster need Redis 7 or later, because a link recognises a server " +
	"by its bind-source-addr: set the path of a newer server in " + Variable + ", or use --on sim")

// oldVersion matches the answer to --version of a server before Redis 7.
var oldVersion = regexp.MustCompile(` v=[1-6]\.`)

// olderThan7 has the results of before7, by program.
var olderThan7 sync.Map

// before7 reports whether a program is older than Redis 7. If the program does not run, its start
// reports that.
func before7(program string) bool {
	old, known := olderThan7.Load(program)
	if !known {
		version, _ := exec.Command(program, "--version").Output()
		old = oldVersion.Match(version)
		olderThan7.Store(program, old)
	}
	return old.(bool)
}

// hasTLS reports whether a program was built with TLS. Only such a server asks for a certificate before it ends.
func hasTLS(program string) bool {
	out, _ := exec.Command(program, "--port", "0", "--tls-cluster", "yes").CombinedOutput()
	return bytes.Contains(out, []byte("tls-cert-file"))
}

// CheckPeers returns ErrNoPeers if the installed server cannot have replicas or Sentinels in a run.
func CheckPeers() error {
	program, err := Find()
	if err == nil && before7(program) {
		return ErrNoPeers
	}
	return nil
}
