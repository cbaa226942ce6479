package app

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/testkit/testtier"
)

// plantedMistakes are jobs on real drivers. One experiment shows each mistake, and none may accuse its correct twin.
// The answers are model-labelled.
var plantedMistakes = []struct {
	language, job string
	shownBy       verdict.Experiment
	cause         verdict.Cause
}{
	{"python", "interest", verdict.LostReply, verdict.ResentWrite},
	{"python", "invoice", verdict.LostReply, verdict.ChangingKey},
	{"python", "transfer", verdict.Kill, verdict.SplitCommit},
	{"python", "points", verdict.LostReply, verdict.ResentWrite},
	{"node", "credit", verdict.LostReply, verdict.ResentWrite},
	{"node", "mail", verdict.Kill, verdict.LostRequest},
	{"node", "deposit", verdict.LostReply, verdict.SwallowedError},
	{"go", "batch", verdict.LostReply, verdict.ResentWrite},
	{"go", "booking", verdict.LostReply, verdict.LostRequest},
	{"go", "consumer", verdict.Kill, verdict.SplitCommit},
}

func TestPlantedMistakes(t *testing.T) {
	testtier.In(t, testtier.Languages)
	t.Parallel()
	modules := t.TempDir()
	install := sync.OnceValue(func() error {
		if err := os.CopyFS(modules, os.DirFS("testdata/jobs")); err != nil {
			return err
		}
		return exec.CommandContext(t.Context(), "npm", "install", "--prefix", modules).Run()
	})
	for _, c := range plantedMistakes {
		for _, variant := range []string{"mistake", "correct"} {
			t.Run(c.job+" "+variant, func(t *testing.T) {
				t.Parallel()
				twice := retryTwice(c.job + " " + variant)
				twice.Faults = verdict.Experiments
				switch c.language {
				case "python":
					twice.Args = []string{strings.TrimSpace(python), "testdata/jobs/jobs.py", c.job, variant}
				case "node":
					if err := install(); err != nil {
						t.Fatal("npm install: ", err)
					}
					twice.Args = []string{"node", filepath.Join(modules, "jobs.cjs"), c.job, variant}
				}
				if c.job == "deposit" {
					port := reservedPort(t)
					twice.Serve, twice.Args = strings.Join(append(twice.Args, port), " "), []string{"curl", "--noproxy", "*", "-sSf", "-X", "POST", "127.0.0.1:" + port}
				}
				got, text := runTwice(t, twice)
				t.Log(text)
				damage := got.DamageIn(c.shownBy)
				switch {
				case variant == "correct" && c.job == "consumer" && got.Verdict == NoAnswer && slices.Equal(got.Inconclusive, []verdict.Experiment{verdict.Overlap}):
					// Its unique key refuses the second copy, and so would a lock in a row.
				case variant == "correct" && got.Verdict != NoDamage:
					t.Errorf("the correct twin gets %q", got.Verdict)
				case variant == "correct":
				case damage == nil:
					t.Errorf("%s shows no damage", c.shownBy)
				case damage.Cause != c.cause:
					t.Errorf("the cause is %q, want %q", damage.Cause, c.cause)
				}
			})
		}
	}
}

// retryTwice returns the test of one of retryJobs.
func retryTwice(job string) Twice {
	return Twice{Command: Command{Args: os.Args[:1], Env: []string{"RETRY_JOB=" + job}}, Start: Start{Setup: "RETRY_JOB=setup " + os.Args[0]}}
}

// runTwice runs a test on private servers, with a vendor that accepts each request. It also returns the output.
func runTwice(t *testing.T, twice Twice, ignore ...string) (*Comparison, string) {
	t.Helper()
	vendor := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(vendor.Close)
	twice.Env = append(twice.Env, "no_proxy=127.0.0.1", "PYTHONDONTWRITEBYTECODE=1")
	var out bytes.Buffer
	got, err := openLab(t, Servers{Through: []string{"VENDOR=" + vendor.URL}, Names: Names{Ignore: ignore}}).Twice(t.Context(), twice, &out)
	if err != nil {
		t.Fatal(err)
	}
	return got, out.String() + got.Conclusion()
}
