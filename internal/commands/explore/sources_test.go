package explore

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report"
	"lockchaos/internal/testkit/testtier"
)

const pythonLocks, nodeLocks = "testdata/clients/locks.py", "testdata/clients/locks.cjs"

const pythonElection = "testdata/clients/election.py"

// expectWrongLine searches the lock for a client, and compares the place of its bug with the comment in its file.
func expectWrongLine(t *testing.T, program, file, client string) {
	t.Run(client, func(t *testing.T) {
		testtier.Needs(t, testtier.Redis, testtier.Postgres, testtier.VirtualClock)
		o := Options{Lock: program + " " + file + " " + client, Depth: 1, Jobs: 1, Only: []string{"contention", "overrun"}}
		if file == pythonElection {
			o.Only = []string{"follower-stops", "restart"}
		}
		if client != "tiny" && !strings.Contains(client, "redis") {
			o.Server = "postgres"
		}
		r, err := Search(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		line, bugs := markedLine(t, file, client), r.Bugs()
		if len(bugs) != 1 || bugs[0].File != file || bugs[0].Line != line {
			t.Fatalf("%+v, want one bug at %s:%d", bugs, file, line)
		}
		expectInJUnit(t, r, fmt.Sprintf(`file=%q line="%d"`, file, line), fmt.Sprintf("← %s:%d, in ", file, line))
	})
}

func markedLine(t *testing.T, file, client string) int {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return 1 + slices.IndexFunc(strings.Split(string(text), "\n"), func(line string) bool {
		_, clients, _ := strings.Cut(line, " wrong: ")
		return slices.Contains(strings.Fields(clients), client)
	})
}

func expectInJUnit(t *testing.T, r *Result, texts ...string) {
	t.Helper()
	batch, runs, err := r.Save(t.TempDir(), func(dir string) string { return dir })
	if err != nil {
		t.Fatal(err)
	}
	saved, err := results.OpenRun(filepath.Join(batch, runs[0].Path()))
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := report.JUnit(&out, report.NewDigest([]*results.Saved{saved})); err != nil {
		t.Fatal(err)
	}
	for _, text := range texts {
		if !strings.Contains(out.String(), text) {
			t.Errorf("no %s in:\n%s", text, out.String())
		}
	}
}

// These two clients send a command when its caller is no longer on the stack.
func TestSourcesOfDebiansClients(t *testing.T) {
	testtier.In(t, testtier.Languages)
	expectWrongLine(t, "/usr/bin/python3", pythonLocks, "redis_asyncio")
	expectWrongLine(t, "/usr/bin/python3", pythonElection, "redis_election")
	expectWrongLine(t, "env NODE_PATH=/usr/share/nodejs node", nodeLocks, "redis")
}

func TestSourcesOfNewestClients(t *testing.T) {
	testtier.In(t, testtier.Clients)
	dir := t.TempDir()
	const install = `python3 -m venv "$0"
"$0/bin/pip" install -q redis psycopg2-binary 'psycopg[binary]' asyncpg 'sqlalchemy[asyncio]'
npm install --prefix "$0" --ignore-scripts redis ioredis pg`
	out, err := exec.CommandContext(t.Context(), "sh", "-ec", install, dir).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for client := range strings.FieldsSeq("redis redis_asyncio psycopg2 psycopg asyncpg sqlalchemy sqlalchemy_asyncio") {
		expectWrongLine(t, dir+"/bin/python", pythonLocks, client)
	}
	for client := range strings.FieldsSeq("tiny redis ioredis pg") {
		expectWrongLine(t, "env NODE_PATH="+dir+"/node_modules node", nodeLocks, client)
	}
}
