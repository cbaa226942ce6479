package column

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/testkit/repo"
)

func TestCuresOfAColumn(t *testing.T) {
	for text, want := range map[string]string{
		"single":                         "",
		"cluster":                        "",
		"etcd":                           "",
		"sentinel":                       "sentinel:read_timeout=1s:max_retries=-1",
		"sentinel:read_timeout=3s:stock": "sentinel:stock:read_timeout=1s:max_retries=-1",
		"sentinel:max_retries=-1:read_timeout=1s": "",
		"redlock:nodes=3":                         "redlock:nodes=3:breaker=true",
		"redlock:hardened":                        "",
		"redlock:fail_fast=true":                  "",
		"redsync@4.18.1:nodes=5":                  "only named",
		"redis-py@6.4.0:nodes=sentinel":           "redis-py@6.4.0:nodes=sentinel:socket_timeout=1s",
		"python-redis-lock:nodes=sentinel":        "",
		"redis-py@6.4.0:nodes=managed":            "redis-py@6.4.0:nodes=managed:socket_timeout=5s",
		"node-redlock:nodes=sentinel":             "node-redlock:nodes=sentinel:socketTimeout=5s:sentinelCommandTimeout=1s",
		"nodes=sentinel python3 my.py":            "",
	} {
		c, err := parse(text, usual)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, cure := range c.Cures(c.Trouble()) {
			got = append(got, cmp.Or(cure.Lock, "only named"))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestEachLibraryTakesTheCuresOfItsClient(t *testing.T) {
	tried := 0
	for _, l := range libraries.Installable() {
		for against, nodes := range map[string]string{LostMaster: "sentinel", Silent: "managed", Demoted: "managed"} {
			c, err := parse(l.Name+"@"+l.Version+":nodes="+nodes, usual)
			if err != nil {
				continue // it does not run on these servers
			}
			suited := slices.DeleteFunc(CuresOf(c.Client, against), func(cure Cure) bool { return cure.breaks == l.Name })
			if got, want := len(c.Cures(against)), len(suited); got != want {
				t.Errorf("%s has the options for %d of %d cures against %s", c.Text, got, want, against)
			}
			tried += len(c.Cures(against))
		}
	}
	if tried == 0 {
		t.Error("no library has a cure")
	}
}

func TestCuresOfAnAnnouncedClient(t *testing.T) {
	for _, c := range []struct{ announced, against, client, says string }{
		{"redis-py 8.2.1", Demoted, "redis-py", "ConnectionPool"},
		{"redis-py(django-redis_v6) 5.2.0", Silent, "redis-py", "second holder"},
		{"ioredis", Silent, "ioredis", "5.4.0"},
		{"lettuce 6.4.0.RELEASE", Silent, "Lettuce", "second holder"},
		{"go-redis(,go1.26) 9.23.0", LostMaster, "go-redis", "second holder"},
		{"go-redis(,go1.26) 9.23.0", Demoted, "", ""},
		{"redis-python 1", Demoted, "", ""},
		{"", Demoted, "", ""},
	} {
		cure := append(CuresOf(c.announced, c.against), Cure{})[0]
		if cure.Client != c.client || !strings.Contains(strings.Join(cure.Caveats(), " "), c.says) {
			t.Errorf("%+v: %+v", c, cure)
		}
	}
}

func TestTheManualHasEachCureBehindOneAddress(t *testing.T) {
	page, err := os.ReadFile(repo.Path("docs/managed.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, cure := range cures {
		row := strings.TrimSpace(fmt.Sprintf("| %s | `%s` | `%s` | %s", cure.Client, cure.against, cure.Code, cure.Since))
		if cure.Code != "" && slices.Contains([]string{Demoted, Silent}, cure.against) && !strings.Contains(string(page), row+" |") {
			t.Errorf("docs/managed.md lacks the row %s |", row)
		}
	}
}
