package app

import (
	"bytes"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// twiceCases are jobs with their true verdicts. Each also has its recorded rounds: see recorded_test.go.
var twiceCases = []struct {
	job  string // the resource, the way to write, and options for the test
	want Verdict
	says string
}{
	{"postgres unsafe", Damage, "savings id=42 balance one after the other: 1010 overlapped: 1005"},
	{"postgres safe", NoDamage, "serial runs differ: entries at, entries name"},
	{"postgres unsafe endpoint long", Damage, "overlapped: 1005"},
	{"postgres safe endpoint long", NoDamage, ""},
	{"postgres token", Damage, "Damage: both copies read, the first one wrote, and then the second"},
	{"postgres token endpoint long", Damage, "with both copies before UPDATE savings"},
	{"postgres token servers long", Damage, "with both copies before UPDATE savings"},
	{"postgres advised patient long", NoDamage, "At 2 stops, both copies read, the first one wrote, and then the second. That order was not reached at 1 more."},
	{"postgres token-and-version long", NoDamage, "At 1 stop, both copies read"},
	{"postgres token-hides-conflict long", Damage, "ended as if it had succeeded"},
	{"postgres recipe patient long", NoDamage, "fenced id=1 top is a fencing token"},
	{"postgres recipe minted patient long", NoDamage, "At 1 stop, both copies read"},
	{"postgres recipe-function minted patient long", NoDamage, "At 1 stop, both copies read"},
	{"postgres counted-twice minted patient long", Damage, "plans id=1 code"},
	{"redis token long", Damage, "with both copies before script"},
	{"redis token-and-version long", NoDamage, "both copies read"},
	{"sqlite token check long", Damage, "with both copies before"},
	{"postgres silent long", Damage, "its write to savings had no effect after the stop, but it ended as if it had succeeded"},
	{"postgres half-fenced long", Damage, "overlapped: 1005"},
	{"postgres rolled-back long", NoDamage, "the second copy had to wait"},
	{"postgres row-lock long", NoDamage, "the first went on. Not reached at 2 stops: both copies read"},
	{"postgres voucher endpoint long", Damage, `answers like "result: <nil>"`},
	{"mariadb unsafe check", Damage, "one after the other: 1010 overlapped: 1005"},
	{"mariadb safe check endpoint long", NoDamage, ""},
	{"mariadb unsafe check endpoint long", Damage, "overlapped: 1005"},
	{"mariadb safe check long", NoDamage, ""},
	{"mariadb unsafe long", NoAnswer, "Add --check"},
	{"vendor unsafe", Damage, "before POST /v1/charges POST /v1/charges one after the other: 1 overlapped: 2, without an idempotency key"},
	{"vendor safe long", NoDamage, "POST /v1/charges at"},
	{"vendor unsafe endpoint long", Damage, "overlapped: 2"},
	{"vendor safe endpoint", NoDamage, "trusted the vendor to ignore a repeated POST /v1/charges with the same Idempotency-Key"},
	{"vendor unsafe failing long", NoAnswer, "POST /v1/charges got a server error"},
	{"vendor unsafe direct long", NoAnswer, "Add --through NAME=127.0.0.1:"},
	{"redis unsafe servers long", Damage, "Redis stock one after the other: 2 overlapped: 1"},
	{"redis unsafe sentinel", Damage, "overlapped: 1"},
	{"redis unsafe cluster long", Damage, "overlapped: 1"},
	{"redis afterwards", NoDamage, ""},
	{"redis random", NoAnswer, "also differs between serial runs"},
	{"redis unreleased", NoAnswer, "--lock 'lock:user:*'"},
	{"redis unreleased named long", Damage, "overlapped: 1"},
	{"file unsafe check long", Damage, "overlapped: +"},
	{"file unsafe", NoAnswer, "Add --check"},
	{"file late check", Damage, "before a write to"},
	{"file append check refreshed long", NoDamage, ""},
	{"file counted long", NoAnswer, "Add --check"},
	{"file append check refreshed unseen long", NoDamage, "until both copies have"},
	{"file wal check refreshed long", NoDamage, "one copy was refused"},
	{"file wal long", NoAnswer, "may change the file"},
	{"sqlite unsafe check long", Damage, "one after the other: 1010 overlapped: 1005"},
	{"sqlite safe check long", NoDamage, ""},
	{"postgres two-reads long", Damage, "before SELECT balance"},
	{"postgres numbered long", NoDamage, "entries note"},
	{"postgres random long", NoAnswer, "savings balance"},
	{"postgres extended long", Damage, "plans id=1 ends"},
	{"postgres extended-safely long", NoDamage, ""},
	{"postgres chained long", Damage, "entries rows with note=first one after the other: 1 overlapped: 2"},
	{"postgres coded endpoint long", Damage, "answers with the stored plans id=1 code one after the other: 2 overlapped: 1"},
	{"postgres coded-safely endpoint long", NoDamage, ""},
	{"postgres claimed long", NoDamage, "one copy was refused"},
	{"postgres claimed endpoint long", Damage, "ended as if it had succeeded"},
	{"postgres logged long", NoAnswer, "--ignore 'entries'"},
	{"postgres logged ignored long", NoDamage, "one copy was refused"},
	{"postgres booked long", Damage, "overlapped: 1005"},
	{"postgres function long", Damage, "overlapped: 1005"},
	{"postgres swap-function long", NoDamage, "one copy was refused"},
	{"postgres swap-with long", NoDamage, "one copy was refused"},
	{"redis two-reads", Damage, "before GET stock"},
	{"redis blob long", NoAnswer, "Redis stock"},
	{"redis timed long", NoDamage, ""},
	{"redis unsafe outer-nx long", Damage, "overlapped: 1"},
	{"redis unsafe outer-set long", NoAnswer, "--lock 'running'"},
	{"postgres ordinary", NoDamage, "one copy was refused"},
	{"postgres ordinary-retry long", NoDamage, ""},
	{"postgres ordinary-unsafe long", Damage, "overlapped: 1005"},
	{"postgres unique-first long", NoDamage, "the second copy had to wait"},
	{"postgres view long", NoAnswer, "--ignore 'savings balance'"},
	{"postgres token-and-counter long", NoAnswer, "--ignore 'Redis sales'"},
	{"postgres token-retry long", NoDamage, "is a fencing token"},
	{"postgres transfer long", NoAnswer, "was refused for others"},
	{"postgres unsafe slow", Damage, "overlapped: 1005"},
	{"postgres ordinary slow long", NoDamage, "one copy was refused"},
	{"postgres migrated long", NoDamage, ""},
	{"redis amount long", NoAnswer, "--ignore 'Redis lifetime_value'"},
	{"redis amount ignore-amount long", NoDamage, ""},
	{"redis joined long", NoAnswer, "--ignore 'Redis stock'"},
	{"redis half-fenced long", Damage, "overlapped: 5"},
	{"redis third-of-five long", Damage, "(3 of 5)"},
	{"redis stale-cache long", NoAnswer, "--ignore 'Redis cache'"},
	{"redis afterwards latch long", NoDamage, ""},
	{"redis unsafe latch long", Damage, "overlapped: 1"},
	{"file consumed long", NoAnswer, "may change the file"},
	{"file socket long", NoAnswer, "Add --check for its effects"},
	{"redis consumer long", Damage, "group g unread one after the other: 2 overlapped: 1"},
	{"postgres token-claimed long", NoDamage, "is a fencing token"},
	{"postgres owned long", Damage, "plans id=2 code"},
	{"postgres outbox long", NoDamage, "one copy was refused"},
	{"redis pass long", Damage, "Redis pass expiry"},
	{"redis pass-safely long", NoDamage, ""},
	{"redis rotated long", Damage, "Redis turns order one after the other: 3 1 2 overlapped: 2 3 1"},
	{"file log long", NoAnswer, "For a log, add --ignore"},
	{"postgres leased bare", NoAnswer, "A lock that chaos cannot expire"},
	{"postgres leased bare endpoint long", NoAnswer, "A lock that chaos cannot expire"},
	{"postgres leased-unsafe bare long", NoAnswer, "A lock that chaos cannot expire"},
	{"postgres leased-unsafe long", NoAnswer, "A lock that chaos cannot expire"},
	{"postgres leased-at-least bare long", NoAnswer, "A lock that chaos cannot expire"},
	{"postgres leased-at-least long", NoAnswer, "A lock that chaos cannot expire"},
	{"postgres safe bare long", NoDamage, "chaos expired no lease"},
	{"postgres silent bare long", Damage, "ended as if it had succeeded"},
	{"postgres leased bare tallied long", NoAnswer, "--ignore 'Redis starts'"},
	{"postgres tried bare tallied long", NoAnswer, "--ignore 'Redis starts'"},
	{"postgres overtaken bare tallied long", Damage, "overlapped: 1005"},
	{"vendor get long", NoDamage, "were not compared: GET /v1/charges."},
	{"redis unsafe endless long", NoAnswer, "A lock that chaos cannot expire"},
}

func TestTwice(t *testing.T) {
	testtier.In(t, testtier.Long, testtier.App)
	t.Parallel()
	t.Run("renamed", renameAll)
	for _, c := range twiceCases {
		t.Run(c.job, func(t *testing.T) {
			if strings.HasSuffix(c.job, " long") {
				testtier.In(t, testtier.App)
			}
			t.Parallel()
			servers, twice := prepareJob(t, c.job)
			var out bytes.Buffer
			got, err := openLab(t, servers).Twice(t.Context(), twice, &out)
			if err != nil {
				t.Fatal(err)
			}
			if text := out.String() + got.Conclusion(); got.Verdict != c.want || !strings.Contains(strings.Join(strings.Fields(text), " "), c.says) {
				t.Errorf("want %s and %q:\n%s", c.want, c.says, text)
			}
			if strings.Contains(c.job, "slow") && runtime.GOMAXPROCS(0) > 1 {
				if tail := got.rounds.Serial[0].Copies[1].Tail; got.rounds.Attempts[0].Rounds[0].Copies[1].Tail == tail {
					t.Errorf("the first stop used the servers of the first round: %s", tail)
				}
			}
			if noLease := len(got.Locks) == 0 || strings.Contains(c.job, "endless"); strings.Contains(out.String(), "its lease ends") == noLease {
				t.Errorf("the heading is wrong about the lease:\n%s", &out)
			}
			if c.job == "postgres leased bare" && runtime.GOOS == "linux" && !secondWritesAfterStop(got.rounds) {
				t.Error("no write after a stop belongs to the second copy")
			}
			if len(got.Advisory)+len(got.Locks) > 1 && !strings.Contains(c.job, "outer") {
				t.Errorf("more than one lock:\n%s", &out)
			}
			for _, s := range got.Stops {
				for _, d := range s.Differences {
					for _, name := range got.Varying {
						if table, column, _ := strings.Cut(name, " "); contains(d.What, table) && contains(d.What, column) {
							t.Errorf("the report finds damage in %q, but also lists the column %q as not compared", d.What, name)
						}
					}
				}
			}
			keepRounds(t, c.job, got.rounds)
			if err := got.Save(t.TempDir()); err != nil {
				t.Error(err)
			}
		})
	}
}

func secondWritesAfterStop(c *verdict.Case) bool {
	return slices.ContainsFunc(c.Attempts, func(a *verdict.Attempt) bool {
		return slices.ContainsFunc(a.Rounds[0].Writes, func(w verdict.Write) bool { return w.Phase == verdict.Resumed && w.Sender == verdict.SecondCopy })
	})
}

func prepareJob(t *testing.T, text string) (s Servers, twice Twice) {
	has := func(word string) bool { return slices.Contains(strings.Fields(text), word) }
	twice.Command = Command{Args: os.Args[:1], Env: []string{"JOB=" + text}}
	twice.Faults = []verdict.Experiment{verdict.Overlap}
	if !has("postgres") { // a server that is never used saves the start of a private one
		s.Postgres, twice.Reset = "127.0.0.1:"+reservedPort(t), "true"
	}
	check := ""
	switch {
	case has("postgres"):
		twice.Setup = "JOB='postgres setup' " + os.Args[0]
	case has("mariadb"):
		s.Through = []string{"DB=" + startMariaDB(t)}
		twice.Reset = mariadbClient + "'CREATE OR REPLACE DATABASE bank; CREATE TABLE bank.savings AS SELECT 1000 AS balance'"
		check = mariadbClient + "'SELECT balance FROM bank.savings'"
	case has("vendor"):
		vendor := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if has("failing") {
				w.WriteHeader(http.StatusGatewayTimeout)
			}
		}))
		t.Cleanup(vendor.Close)
		if s.Through = []string{"VENDOR=" + vendor.URL}; has("direct") {
			twice.Env, s.Through = append(twice.Env, s.Through...), nil
		}
	case has("file"):
		twice.Env, twice.Reset, check = append(twice.Env, "FILE="+filepath.Join(t.TempDir(), "counter")), `rm -f "$FILE"`, `cat "$FILE"`
	case has("sqlite"):
		twice.Env, check = append(twice.Env, "FILE="+filepath.Join(t.TempDir(), "db")), sqliteClient+"'SELECT balance FROM savings'"
		twice.Reset = `rm -f "$FILE"; ` + sqliteClient + "'CREATE TABLE savings AS SELECT 1000 AS balance, 0 AS fence'"
	case has(sentinelMode):
		sentinel, master := startSentinel(t)
		s.Redis, twice.Env, twice.Reset = []string{sentinel.Addr}, append(twice.Env, "TOPOLOGY=sentinel"), "redis-cli -u redis://"+master.Addr+" DEL stock"
	case has(clusterMode):
		s.Redis, twice.Env, twice.Reset = []string{startCluster(t)[0].Addr}, append(twice.Env, "TOPOLOGY=cluster"), `redis-cli -c -u "$REDIS_URL" DEL stock`
	case has("named"):
		s.Names.Locks = []string{"lock:*"}
	}
	if has("unseen") { // as in a container
		s.Names.Ignore = []string{"*/counter"}
	}
	if has("ignored") {
		s.Names.Ignore = []string{"entries"}
	}
	if has("ignore-amount") {
		s.Names.Ignore = []string{"Redis lifetime_value"}
	}
	if has("rotated") {
		twice.Setup = `redis-cli -u "$REDIS_URL" RPUSH turns a b c`
	}
	if has("socket") {
		l, err := net.Listen("unix", filepath.Join(t.TempDir(), "s"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		twice.Env = append(twice.Env, "SOCKET="+l.Addr().String())
	}
	if has("consumed") {
		twice.Reset = `touch "$FILE"`
	}
	if has("check") {
		twice.Check = check
	}
	if port := portMark; has("endpoint") || has("servers") {
		if has("endpoint") {
			port = reservedPort(t)
		}
		twice.Serve, twice.Args = os.Args[0]+" "+port, []string{"curl", "--noproxy", "*", "-X", "POST", "127.0.0.1:" + port}
	}
	return s, twice
}

func reservedPort(t *testing.T) string {
	port, err := process.ReservePort(0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Free)
	return strconv.Itoa(port.Number)
}

func startMariaDB(t *testing.T) string {
	testtier.Needs(t, testtier.Redis)
	m, err := machine()
	if err != nil {
		t.Fatal(err)
	}
	port, dir := reservedPort(t), t.TempDir()
	p, err := m.Start("MariaDB", exec.Command("/usr/sbin/mariadbd", "--no-defaults", "--user=root", "--datadir="+dir, "--tmpdir="+dir, "--socket=s", "--bind-address=127.0.0.1", "--port="+port,
		"--skip-grant-tables", "--skip-name-resolve", "--innodb-log-file-size=4M", "--innodb-buffer-pool-size=16M", "--innodb-flush-log-at-trx-commit=0"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.End() })
	stalltest.Until(t, "MariaDB listens", func() bool { return p.Exit() != "" || accepts(t.Context(), "127.0.0.1:"+port) })
	if p.Exit() != "" {
		t.Fatal("MariaDB: ", p.Exit())
	}
	return "127.0.0.1:" + port
}
