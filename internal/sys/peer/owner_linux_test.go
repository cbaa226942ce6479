package peer

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

func listen(t *testing.T, addr string) net.Listener {
	if addr[0] == '[' {
		testtier.Needs(t, testtier.IPv6)
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

func accept(t *testing.T, l net.Listener) net.Conn {
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

func TestOwnUser(t *testing.T) {
	for _, addr := range []string{"127.0.0.1:0", "127.0.0.9:0", "[::1]:0"} {
		t.Run(addr, func(t *testing.T) {
			l := listen(t, addr)
			client, err := net.Dial("tcp", l.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			c := accept(t, l)
			if err := Check(c); err != nil {
				t.Error(err)
			}
			from, to := endpoint(c.RemoteAddr()), endpoint(c.LocalAddr())
			slow, err := readTables(from, to)
			if err != nil || slow.inode == 0 {
				t.Errorf("/proc gives %v, %v", slow, err)
			}
			if fast, err := askKernel(from, to); err != nil {
				t.Log(err)
			} else if fast != slow {
				t.Errorf("sock_diag gives %v, /proc gives %v", fast, slow)
			}
			client.Close()
			io.Copy(io.Discard, c)
			if own, _ := ownedBy(0, from, to); own {
				t.Error("a closed socket passes as root's")
			}
		})
	}
}

func TestOtherUser(t *testing.T) {
	testtier.Needs(t, testtier.Root)
	l := listen(t, "127.0.0.1:0")
	cmd := exec.Command("bash", "-c", fmt.Sprintf("read </dev/tcp/127.0.0.1/%d", l.Addr().(*net.TCPAddr).Port))
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(os.Geteuid() + 1)}}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	c := accept(t, l)
	if err := Check(c); !errors.Is(err, ErrStranger) {
		t.Errorf("got %v, want ErrStranger", err)
	}
	c.Close()
	cmd.Wait()
}
