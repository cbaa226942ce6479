package apps

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/protocol/pglogin"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// scripts/deps.sh installs packages for Debian's Python. Another python3 may be first in PATH.
const python = "/usr/bin/python3"

var commands = map[string][]string{
	"giftcard": {"go", "run", "./giftcard"},
	"seats":    {python, "seats/test_seats.py"},
	"stock":    {python, "stock/test_stock.py"},
}

func TestApps(t *testing.T) {
	testtier.Needs(t, testtier.Postgres)
	redisHost, redisPort, err := net.SplitHostPort(redistest.Start(t).Addr)
	if err != nil {
		t.Fatal(err)
	}
	addr, password := startPostgres(t)
	pgHost, pgPort, err := net.SplitHostPort(addr)
	if err != nil {
		t.Fatal(err)
	}
	env := append(os.Environ(), "PYTHONDONTWRITEBYTECODE=1", fmt.Sprint("LOCK_SECONDS=", stalltest.Lease(2*time.Second).Seconds()),
		"REDIS_URL=redis://"+net.JoinHostPort(redisHost, redisPort), "REDIS_HOST="+redisHost, "REDIS_PORT="+redisPort,
		"DATABASE_URL="+pglogin.URL(addr, password),
		"PGHOST="+pgHost, "PGPORT="+pgPort, "PGUSER="+pglogin.User, "PGPASSWORD="+password, "PGDATABASE=template1")

	for name, command := range commands {
		for _, variant := range []string{"Unfenced", "Fenced"} {
			t.Run(name+variant, func(t *testing.T) {
				if command[0] == python {
					testtier.In(t, testtier.Languages)
				}
				t.Parallel()
				cmd := exec.CommandContext(t.Context(), command[0], append(command[1:], variant)...)
				cmd.Env = env
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Errorf("%s: %v\n%s", cmd, err, out)
				}
			})
		}
	}
}

// startPostgres starts a server for the test.
func startPostgres(t *testing.T) (addr, password string) {
	t.Helper()
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := m.Close(); err != nil {
			t.Error(err)
		}
	})
	c, err := m.Up(t.Context(), cluster.Spec{
		Nodes: []cluster.NodeSpec{{Name: cluster.Resource, Kind: cluster.KindPostgres}}, Logs: t.TempDir(),
	})
	if err != nil {
		t.Fatal(err)
	}
	if addr, err = c.NodeAddr(cluster.Resource); err != nil {
		t.Fatal(err)
	}
	return addr, c.Password()
}
