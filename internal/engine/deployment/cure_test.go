package deployment

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/testkit/golden"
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
		"redis-py@6.4.0:nodes=sentinel":           "redis-py@6.4.0:nodes=sentinel:socket_timeout=1s:socket_connect_timeout=1s:retries=0",
		"redisson@3.43.0:nodes=managed":           "only named",
		"redisson@3.44.0:nodes=managed":           "redisson@3.44.0:nodes=managed:pingConnectionInterval=2s",
		"python-redis-lock:nodes=sentinel":        "",
		"redis-py@6.4.0:nodes=managed":            "redis-py@6.4.0:nodes=managed:socket_timeout=5s:retries=0",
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
		{"redis-py 8.2.1", Demoted, "redis-py", "connection_pool"},
		{"redis-py(django-redis_v6) 5.2.0", Silent, "redis-py", "second holder"},
		{"ioredis", Silent, "ioredis", "5.4.2"},
		{"lettuce 6.4.0.RELEASE", Silent, "Lettuce", "second holder"},
		{"go-redis(,go1.26) 9.23.0", LostMaster, "go-redis", "second holder"},
		{"go-redis(,go1.26) 9.23.0", Demoted, "", ""},
		{"jedis 5.0.0", Demoted, "Jedis", "Jedis 4.0.0"},
		{"jedis(spring-data-redis_v4.2.0) 8.0.2", LostShard, "Jedis", "resend it"},
		{"node-redis 5.8.1", StaleMaster, "node-redis", "Upgrade first"},
		{"node-redis(tag) 1.6.1", Silent, "node-redis", "4.6.0"},
		{"Lettuce 6.3.0.RELEASE", LostShard, "Lettuce", "bean"},
		{"node-redlock", Silent, "", ""},
		{"redis-python 1", Demoted, "", ""},
		{"", Demoted, "", ""},
	} {
		cure := append(CuresOf(c.announced, c.against), Cure{})[0]
		if cure.Client != c.client || !strings.Contains(strings.Join(cure.Caveats, " "), c.says) {
			t.Errorf("%+v: %+v", c, cure)
		}
	}
}

// Promise: no snippet for a version on which it gives the lock to a second worker.
func TestAnOldRedissonGetsNoPing(t *testing.T) {
	for lock, isSafe := range map[string]bool{
		"Redisson 3.23.5, fair": false, "redisson 3.43.0 (managed)": false, "Redisson 3.9.1": false,
		"Redisson 3.44.0": true, "Redisson 3.100.0": true, "Redisson 4.0.0": true, "my lock 1.0": true,
	} {
		a := Current(WithVersion(redisson, lock), Silent)
		if said := a.Otherwise + strings.Join(a.Caveats, " "); (a.Code != "") != isSafe || a.Client != redisson || !strings.Contains(said, pingHarm) {
			t.Errorf("%s: %+v", lock, a)
		}
	}
}

// The snippets in docs/clients.md are generated. A condition that many of them share stands once, and they link to it.
func TestDocs(t *testing.T) {
	text := secondHolder + " Protect the data with [compare-and-set](fencing.md#use-compare-and-set).\n\n" +
		"## After a timeout\n\n" + afterTimeout + "\n\n" +
		"Some clients resend a timed-out acquire by themselves, and the key from the first send then blocks the second. " +
		"With those clients, release the lock in the same way after each refusal, too.\n"
	all := slices.DeleteFunc(AllCures(), func(c Cure) bool { return c.Against == LostMinority }) // the wrapper has its own section
	client := ""
	var against []string
	for i, cure := range all {
		if cure.Client != client {
			client = cure.Client
			text += "\n## " + client + "\n"
		}
		against = append(against, troubles[cure.Against])
		if i+1 < len(all) && all[i+1].Client == client && sectionOf(all[i+1]) == sectionOf(cure) {
			continue
		}
		text += "\n### If " + strings.Join(against, ", or ") + "\n\n" + sectionOf(cure)
		against = nil
	}
	golden.CheckPart(t, repo.Path(Manual), text)
}

func sectionOf(cure Cure) string {
	if cure.Code == "" {
		return cure.Otherwise + ".\n"
	}
	shared := strings.NewReplacer(
		" "+secondHolder, "",
		"It needs ", "The snippet needs ",
		afterTimeout, "After an acquire times out, [release the lock before you retry](#after-a-timeout).",
		afterResend, "An acquire that seems to fail may have set the key, because the client sometimes sends it twice. So [release the lock after each failed acquire](#after-a-timeout).")
	warning, text := "", shared.Replace(cure.Price+" "+strings.Join(cure.Caveats, " "))
	if cure.harm != "" { // a reader may copy the snippet, and read no further
		warning = fmt.Sprintf("**Upgrade to %s %s or later first.** %s\n\n", cure.Client, cure.Since, cure.harm)
		text = strings.Replace(text, " "+cure.harm, "", 1)
	}
	return fmt.Sprintf("%s```\n%s\n```\n\n%s\n", warning, cure.Code, text)
}

var troubles = map[string]string{
	LostMaster:  "the master's machine dies under Sentinel",
	StaleMaster: "the client stays on the dead master",
	LostShard:   "a master of Redis Cluster dies",
	Demoted:     "a demoted primary answers READONLY",
	Silent:      "the old primary drops packets",
}

func TestEachSnippetIsForLocksOnlyAndFitsATerminal(t *testing.T) {
	for _, cure := range AllCures() {
		lines := strings.Split(cure.Code, "\n")
		if cure.Code != "" && (!strings.Contains(lines[0], "for locks only") || cure.Since == "") {
			t.Errorf("%s, %s: the first line or the version is missing", cure.Client, cure.Against)
		}
		if slices.ContainsFunc(lines, func(line string) bool { return len(line) > 80 }) {
			t.Errorf("%s, %s: a line is too wide", cure.Client, cure.Against)
		}
	}
}
