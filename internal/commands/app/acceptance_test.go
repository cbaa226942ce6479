package app

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/shlex"

	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

const (
	python  = "/usr/bin/python3 "
	shop    = python + "testdata/shop.py "
	overlap = "--only 'no lock,expire' -- "
	test    = overlap + shop + "test "
)

var savings = python + repo.Path("examples/apps/savings/savings.py") + " "

// acceptanceCases are applications on a real framework. Each also has its recorded rounds.
var acceptanceCases = []struct {
	name, args string
	code       int
	says       string
}{
	{"plain", test + "plain add", 1, "not fenced"},
	{"global", test + "global add", 1, "not fenced"},
	{"global-db1", test + "global-db1 add", 1, "not fenced"},
	{"random-id", test + "random add", 1, "user:cus_* is not fenced"},
	{"left-to-expire", test + "shortened add", 1, "not fenced"},
	{"never-released", test + "abandoned add", 1, "not fenced"},
	{"script-token", test + "minted add", 1, "not fenced"},
	{"hsetnx", test + "hsetnx add", 1, "not fenced"},
	{"sentinel", "--redis $sentinel " + test + "sentinel add", 1, "not fenced"},
	{"cluster", "--redis $cluster " + test + "cluster add", 1, "not fenced"},
	{"versioned", test + "plain versioned", 0, "are fenced"},
	{"watch-release", "-- " + shop + "test watched versioned", 0, "are fenced"},
	{"pay", test + "plain pay", 1, "not fenced"},
	{"pay-idempotent", test + "plain pay-idempotent", 0, "are fenced"},
	{"pay-db-check", test + "plain pay-unchecked", 0, "may happen twice: use --twice with --through"},
	{"pay-db-check-twice", "--twice --through VENDOR=$vendor -- " + shop + "once plain pay", 1, "Damage"},
	{"advisory", test + "advisory add", 2, "advisory locks"},
	{"advisory-twice", "--twice --setup '" + shop + "once advisory add' -- " + shop + "once advisory add", 0, "No damage"},
	{"job", overlap + shop + "once plain add", 2, "--twice"},
	{"job-twice", "--twice --setup '" + savings + "setup' -- " + savings + "Unfenced", 1, "Damage"},
	{"job-atomic", "--require-answer=false -- " + shop + "once plain atomic", 0, "--twice"},
	{"job-atomic-twice", "--twice --setup '" + savings + "setup' -- " + savings + "Fenced", 0, "No damage"},
	{"job-mail", "--only expire -- " + shop + "once plain mail", 2, "--twice"},
	{"endpoint", "--twice --serve '" + shop + "$port plain add' -- curl -X POST 127.0.0.1:$port", 1, "Damage"},
	{"giftcard-unfenced", overlap + "go run ../../../examples/apps/giftcard Unfenced", 1, "not fenced"},
	{"giftcard-fenced", overlap + "go run ../../../examples/apps/giftcard Fenced", 0, "are fenced"},
	{"seats-unfenced", overlap + python + repo.Path("examples/apps/seats/test_seats.py") + " Unfenced", 1, "not fenced"},
	{"seats-fenced", overlap + python + repo.Path("examples/apps/seats/test_seats.py") + " Fenced", 0, "are fenced"},
	{"stock-unfenced", overlap + python + repo.Path("examples/apps/stock/test_stock.py") + " Unfenced", 1, "not fenced"},
	{"stock-fenced", overlap + python + repo.Path("examples/apps/stock/test_stock.py") + " Fenced", 0, "are fenced"},
}

// The program gives the true answer for applications on a real framework.
func TestAcceptance(t *testing.T) {
	testtier.In(t, testtier.App)
	for _, c := range acceptanceCases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			port := reservedPort(t)
			args, err := shlex.Split(os.Expand(c.args, func(name string) string {
				switch name {
				case sentinelMode:
					sentinel, _ := startSentinel(t)
					return sentinel.Addr
				case clusterMode:
					return startCluster(t)[0].Addr
				case "vendor":
					vendor := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
					t.Cleanup(vendor.Close)
					return vendor.URL
				}
				return port
			}))
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			cmd := exec.Command(testtier.Program(t), append([]string{"app", "--save-rounds", "--results", dir}, args...)...)
			cmd.Env = append(os.Environ(), "no_proxy=127.0.0.1", "PYTHONDONTWRITEBYTECODE=1")
			out, err := cmd.CombinedOutput()
			if last := (&Result{stdout: string(out)}).lastLine(); cmd.ProcessState.ExitCode() != c.code || !strings.Contains(last, c.says) {
				t.Errorf("%v, want exit code %d and %q in the last line:\n%s", err, c.code, c.says, out)
			}
			saved, _ := filepath.Glob(filepath.Join(dir, "2*", RoundsFile))
			if len(saved) != 1 {
				t.Fatalf("the saved rounds are %q", saved)
			}
			rounds, err := os.ReadFile(saved[0])
			if err != nil {
				t.Fatal(err)
			}
			keepRounds(t, c.name, json.RawMessage(rounds))
		})
	}
}
