package app

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

var ignoreFlag = regexp.MustCompile(`--ignore '?([^' ` + "`" + `]+)`)

func ignoredIn(text string) (patterns []string) {
	for _, m := range ignoreFlag.FindAllStringSubmatch(text, -1) {
		patterns = append(patterns, m[1])
	}
	return patterns
}

// inContainer judges a correct job as if the client of an engine had started it.
func inContainer(t *testing.T, socket string, ignore []string) *Comparison {
	c := decode[*verdict.Case](t, recorded(t, "postgres safe"))
	c.Ignore, c.CallsSeen = ignore, false
	if !(Names{Ignore: ignore}).ignored(socket) {
		c.Addresses = []string{socket}
	}
	return compare(c)
}

func TestLastLineNamesAllFlags(t *testing.T) {
	const socket = "/var/run/docker.sock"
	first := inContainer(t, socket, nil)
	if first.Verdict != NoAnswer || strings.Contains(printed(first), "TCP") {
		t.Errorf("the first call: %s", printed(first))
	}
	flags := ignoredIn(first.Conclusion())
	if second := inContainer(t, socket, flags); second.Verdict != NoDamage {
		t.Errorf("with --ignore for %q: %s", flags, printed(second))
	}
	for i := range flags {
		fewer := slices.Delete(slices.Clone(flags), i, i+1)
		if got := inContainer(t, socket, fewer); got.Verdict != NoAnswer {
			t.Errorf("with --ignore only for %q: %s", fewer, printed(got))
		}
	}
}

func TestDocumentedFlagsForContainers(t *testing.T) {
	page, err := os.ReadFile(repo.Path("docs/app.md"))
	if err != nil {
		t.Fatal(err)
	}
	row := regexp.MustCompile(`(?m)^\| runs in containers .*`).Find(page)
	for _, socket := range []string{"/var/run/docker.sock", "/run/user/1000/docker.sock"} {
		if got := inContainer(t, socket, ignoredIn(string(row))); got.Verdict != NoDamage {
			t.Errorf("%s\n%s", row, printed(got))
		}
	}
}

func TestUnreadableServiceNamesBothFlags(t *testing.T) {
	c := &contest{record: &verdict.Case{Opaque: []string{"DB"}}, known: &Knowledge{}}
	err := c.recordReach(&Trial{})
	if err == nil || !strings.Contains(err.Error(), "--reset") || !strings.Contains(err.Error(), "--check") {
		t.Errorf("expected --reset and --check: %v", err)
	}
}

func TestAllLargeTablesAreNamed(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	err := openLab(t, Servers{}).database.in(t.Context(), "app", func(conn *pgx.Conn) error {
		for _, name := range []string{"audit", "events"} {
			create := fmt.Sprintf("CREATE UNLOGGED TABLE %s AS SELECT generate_series(0, %d) AS n", name, state.MaxRows)
			if _, err := conn.Exec(t.Context(), create); err != nil {
				return err
			}
		}
		return state.State{}.ReadPostgres(t.Context(), conn, "", func(string) bool { return false })
	})
	if got := ignoredIn(fmt.Sprint(err)); !slices.Equal(got, []string{"audit", "events"}) {
		t.Errorf("expected --ignore for both tables: %v", err)
	}
}
