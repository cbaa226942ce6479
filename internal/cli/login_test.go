package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

// The adapter takes the server's NOAUTH for a refusal, so only the traffic shows its mistake.
func TestAdapterThatForgetsAuth(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis, testtier.Python)
	t.Parallel()
	dir := t.TempDir()
	keep(t, filepath.Join(dir, "host.py"), strings.Replace(python, `"AUTH %s\r\n%s\r\n" % (password, `, `"%s\r\n" % (`, 1)+`    if op != "acquire": answer(r); continue
    take(r)
    answer(r, ok=False, error={"code": "refused", "definite": True})
`)
	for _, call := range [][]string{{"run", "single/baseline"}, {"explore"}} {
		c := command(t, append(call, "--lock", "python3 host.py")...)
		c.cmd.Dir = dir
		c.expect(t, results.ExitUsage, "with AUTH and the password from init")
	}
}
