package advise

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/protocol/pglogin"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// clients is the number of connections in a race, and races the number of races in a test.
const clients, races = 8, 20

// client sends a request. It returns the first value of the answer, "" for none, or the error.
type client func(format string, args ...any) string

// server holds the clients of one server.
type server [clients]client

// database is a PostgreSQL with its clients.
type database struct {
	server
	url string
}

func startPostgres(t *testing.T) *database {
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	must(t, err)
	t.Cleanup(func() { must(t, m.Close()) })
	c, err := m.Up(t.Context(), cluster.Spec{
		Nodes: []cluster.NodeSpec{{Name: cluster.Resource, Kind: cluster.KindPostgres}},
		Hosts: []cluster.HostSpec{{Name: "w1"}}, Logs: t.TempDir(),
	})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close()) })
	addr, err := c.NodeAddr(cluster.Resource)
	must(t, err)
	db := &database{url: pglogin.URL(addr, c.Password())}
	for i := range db.server {
		db.server[i] = db.connect(t)
	}
	return db
}

// uncommitted begins a request after which the client does not commit.
const uncommitted = "-- no commit\n"

// connect returns a client that uses psycopg2 with its defaults. It commits after each request, as the advice says.
func (db *database) connect(t *testing.T) client {
	driver := exec.CommandContext(t.Context(), "/usr/bin/python3", "testdata/driver.py", db.url)
	driver.Stderr = os.Stderr
	in, err := driver.StdinPipe()
	must(t, err)
	out, err := driver.StdoutPipe()
	must(t, err)
	must(t, driver.Start())
	t.Cleanup(func() { _ = driver.Wait() })
	requests, answers := json.NewEncoder(in), json.NewDecoder(out)
	c := func(format string, args ...any) (answer string) {
		request, staysOpen := strings.CutPrefix(fmt.Sprintf(format, args...), uncommitted)
		statements := []string{request}
		if isFile := strings.Contains(request, "\n"); !isFile {
			statements = strings.Split(request, "; ")
		}
		if !staysOpen {
			statements = append(statements, "COMMIT")
		}
		if err := errors.Join(requests.Encode(statements), answers.Decode(&answer)); err != nil {
			return "ERROR: " + err.Error()
		}
		return answer
	}
	if got := c("SELECT 1"); got != "1" {
		t.Fatal(got)
	}
	return c
}

// script returns clients that run a script. A request is the key, followed by the arguments.
func script(t *testing.T, r *redistest.Server, source string) (s server) {
	for i := range s {
		s[i] = func(format string, args ...any) string {
			words := strings.Fields(fmt.Sprintf(format, args...))
			answer, err := r.Eval(t.Context(), source, words[:1], words[1:]).Result()
			if err != nil {
				return err.Error()
			}
			return fmt.Sprint(answer)
		}
	}
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// load empties the database, and runs the file of a case.
func (s server) load(t *testing.T, name string) {
	t.Helper()
	s.expect(t, "DROP SCHEMA public CASCADE; CREATE SCHEMA public", "")
	s.expect(t, printed(t, name, "sql"), "")
}

func (s server) expect(t *testing.T, request, want string) {
	t.Helper()
	if got := s[0]("%s", request); got != want {
		t.Fatalf("%s: got %q, want %q", request, got, want)
	}
}

func (s server) fails(t *testing.T, request, want string) {
	t.Helper()
	if got := s[0]("%s", request); !strings.Contains(got, want) {
		t.Fatalf("%s: got %q, want an error with %q", request, got, want)
	}
}

// together runs f for all clients at once, and counts the answers.
func (s server) together(f func(i int, c client) string) map[string]int {
	var answers [clients]string
	var all sync.WaitGroup
	for i, c := range s {
		all.Go(func() { answers[i] = f(i, c) })
	}
	all.Wait()
	counts := map[string]int{}
	for _, a := range answers {
		counts[a]++
	}
	return counts
}

// race sends a request from all clients at once, several times. It replaces RACE and CLIENT by their
// numbers. In each race, winners clients must get the answer won, and all others the answer lost.
func (s server) race(t *testing.T, request string, winners int, won, lost string) {
	t.Helper()
	for n := 1; n <= races; n++ {
		got := s.together(func(i int, c client) string {
			return c("%s", strings.NewReplacer("RACE", fmt.Sprint(n), "CLIENT", fmt.Sprint(i)).Replace(request))
		})
		if got[won] != winners || got[lost] != clients-winners {
			t.Fatalf("%s, race %d: got %v, want %d times %q, otherwise %q", request, n, got, winners, won, lost)
		}
	}
}
