package verdict

import (
	"strings"
	"testing"
)

func TestTCPIsAdvisedOnlyForDatabases(t *testing.T) {
	for path, want := range map[string]bool{
		"/var/run/docker.sock":                 false,
		"/run/user/1000/podman/podman.sock":    false,
		"/run/containerd/containerd.sock":      false,
		"/var/lib/incus/unix.socket":           false,
		"/home/redis/.colima/default/engine":   false,
		"/var/run/postgresql/.s.PGSQL.5432":    true,
		"/run/redis/redis-server.sock":         true,
		"/run/mysqld/mysqld.sock":              true,
		"/home/mysql/.docker/run/docker.sock":  false,
		"/home/anna/redis-tests/podman/s.sock": false,
	} {
		if got := socketAdvice(path); strings.Contains(got, "TCP") != want || !strings.Contains(got, flag(path)) {
			t.Errorf("%s: %s", path, got)
		}
	}
}
