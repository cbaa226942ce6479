package kits

import (
	"net"
	"os"
	"os/exec"
	"testing"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// The default retries of redis-py depend on its version, and Debian's version is old.
func TestPythonKitKeepsTheOptionsOfTheClient(t *testing.T) {
	for version, tier := range map[string]testtier.Tier{"installed": testtier.CI, "4.3.4": testtier.Languages, "8.2.1": testtier.Languages} {
		t.Run(version, func(t *testing.T) {
			testtier.In(t, tier)
			t.Parallel()
			packages := t.TempDir()
			python := func(args ...string) {
				cmd := exec.CommandContext(t.Context(), "python3", args...)
				cmd.Env = append(os.Environ(), "PYTHONPATH=.:"+packages, "PYTHONDONTWRITEBYTECODE=1")
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("%v: %s", err, out)
				}
			}
			if tier == testtier.Languages {
				python("-m", "pip", "install", "--target", packages, "redis=="+version)
			}
			const password = "secret"
			server, sentinel := redistest.Start(t), redistest.StartSentinel(t)
			host, port, _ := net.SplitHostPort(server.Addr)
			for _, err := range []error{
				server.ConfigSet(t.Context(), "requirepass", password).Err(),
				sentinel.Do(t.Context(), "SENTINEL", "MONITOR", "main", host, port, 1).Err(),
				sentinel.Do(t.Context(), "SENTINEL", "SET", "main", "auth-pass", password, "down-after-milliseconds", 3_600_000).Err(),
				sentinel.Do(t.Context(), "ACL", "SETUSER", "default", ">"+password).Err(),
			} {
				if err != nil {
					t.Fatal(err)
				}
			}
			python("testdata/kits/redis_clients.py", server.Addr, sentinel.Addr, password)
		})
	}
}
