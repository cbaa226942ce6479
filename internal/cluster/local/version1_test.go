package local

import (
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"lockchaos/internal/cluster"
	"lockchaos/internal/testkit/testtier"
)

func TestLinksLogInOnlyForOurUser(t *testing.T) {
	t.Parallel()
	testtier.Needs(t, testtier.Root)
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}, Hosts: []cluster.HostSpec{{Name: "w1"}}})
	link := c.links[pair{"w1", "n1"}]
	link.LogIn(c.Password())
	for uid, want := range []string{"PONG", "NOAUTH"} {
		cmd := exec.Command("redis-cli", "-u", "redis://"+link.Addr(), "ping")
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid)}}
		if out, err := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("user %d: got %q, %v, want %s", uid, out, err, want)
		}
	}
}
