package testtier

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
)

// Need is something that a machine may lack.
type Need struct {
	name, remedy string
	present      func() bool
}

// installs is the remedy for a program that the set-up installs if it has the rights.
const installs = "make deps"

var (
	Redis    = Need{"redis-server", installs, hasRedis}
	Python   = Need{"python3", installs, func() bool { return inPath("python3") }}
	HAProxy  = Need{"haproxy", installs, func() bool { return inPath("haproxy", "/usr/sbin/haproxy") }}
	Postgres = Need{"PostgreSQL on Linux", installs, hasPostgres}
	Faketime = Need{"libfaketime on Linux", installs, func() bool {
		return exists("/usr/lib/*/faketime/libfaketimeMT.so.1") || exists("/usr/lib64/faketime/libfaketimeMT.so.1")
	}}

	Root         = Need{"root", "sudo make test", func() bool { return runtime.GOOS == "linux" && os.Geteuid() == 0 }}
	IPv6         = Need{"IPv6", "add the address ::1", func() bool { return canListen("[::1]:0") }}
	Namespaces   = Need{"user namespaces", "run outside a container", func() bool { return exec.Command("unshare", "--map-root-user", "--mount", "true").Run() == nil }}
	Linux        = Need{"Linux", "use another machine", func() bool { return runtime.GOOS == "linux" }}
	VirtualClock = Need{"the virtual clock", "use Linux on amd64 or arm64", func() bool {
		return runtime.GOOS == "linux" && (runtime.GOARCH == "amd64" || runtime.GOARCH == "arm64")
	}}
)

// Needs skips a test if the machine lacks something. A test that needs a program belongs to Main at least.
// In the tiers beyond Main, a missing program fails the test.
func Needs(tb testing.TB, needs ...Need) {
	tb.Helper()
	_, isBenchmark := tb.(*testing.B)
	for _, n := range needs {
		isProgram := n.remedy == installs
		if isProgram && !isBenchmark {
			In(tb, Main)
		}
		switch {
		case n.present():
		case isProgram && os.Getenv(Variable) != string(Main):
			tb.Fatalf("%s is missing: %s installs it", n.name, installs)
		default:
			tb.Skipf("the test needs %s: %s", n.name, n.remedy)
		}
	}
}

// hasRedis also asks for a second loopback address, which macOS lacks until chaos doctor's command adds it.
func hasRedis() bool {
	return (os.Getenv("LOCKCHAOS_REDIS_SERVER") != "" || inPath("redis-server", "valkey-server")) && canListen("127.0.0.2:0")
}

func hasPostgres() bool {
	installed := os.Getenv("LOCKCHAOS_POSTGRES_BIN") != "" || exists("/usr/lib/postgresql/*/bin/initdb") || inPath("postgres")
	return installed && runtime.GOOS == "linux"
}

func inPath(programs ...string) bool {
	return slices.ContainsFunc(programs, func(program string) bool {
		_, err := exec.LookPath(program)
		return err == nil
	})
}

func exists(pattern string) bool {
	found, _ := filepath.Glob(pattern) // the patterns are well formed
	return len(found) > 0
}

func canListen(address string) bool {
	l, err := net.Listen("tcp", address)
	return err == nil && l.Close() == nil
}
