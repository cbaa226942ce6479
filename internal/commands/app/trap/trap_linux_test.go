//go:build amd64 || arm64

package trap

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"lockchaos/internal/testkit/stalltest"
)

func TestCalls(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	address := strings.Replace(server.Addr().String(), ":", "/", 1)
	cmd := exec.Command("bash", "-ec", `echo 1 > a; cat a > /dev/null; mv a b; flock b true; exec 4< b; flock 4; : > c
		: < /dev/udp/`+address+`; : < /dev/tcp/`+address)
	cmd.Dir = t.TempDir()
	// Without SHELL and HOME, bash asks the name service for them, and that is one more connection.
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "SHELL=/bin/sh", "HOME=" + cmd.Dir}
	var mu sync.Mutex
	var got []string
	remove, err := Set(cmd, func(c Call) {
		mu.Lock()
		defer mu.Unlock()
		name := filepath.Base(c.Path)
		if _, err := os.Stat(c.Path); c.Kind == Connect {
			name = c.Addr.String()
		} else if err != nil {
			name = "new " + name
		}
		got = append(got, fmt.Sprint(c.Kind, " ", name, " ", c.Inside))
	})
	if err != nil {
		t.Fatal(err)
	}
	defer remove()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	mu.Lock()
	defer mu.Unlock()
	if want := []string{"0 new a false", "0 a false", "0 new b false", "1 b false", "0 new c true", "2 " + server.Addr().String() + " false"}; !slices.Equal(slices.Compact(got), want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestDaemonIsKilled(t *testing.T) {
	cmd := exec.Command("setsid", "-f", "sh", "-c", ": > /dev/null; echo $$; exec sleep 600")
	remove, err := Set(cmd, func(Call) {})
	if err != nil {
		t.Fatal(err)
	}
	defer remove()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	cmd.Stdout = w
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
	w.Close()
	pid, _ := bufio.NewReader(r).ReadString('\n')
	remove()
	stalltest.Until(t, "the daemon has ended", func() bool {
		_, err := os.Readlink("/proc/" + strings.TrimSpace(pid) + "/exe")
		return err != nil
	})
}
