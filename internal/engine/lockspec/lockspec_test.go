package lockspec

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func parsed(t *testing.T, text string) Spec {
	t.Helper()
	s, err := Parse(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return s
}

func TestParseAndPrint(t *testing.T) {
	for text, want := range map[string]string{ // release, library, command, key, nodes, settings
		"redlock:nodes=3:hardened":             "redlock false []  3 [nodes=3 hardened]",
		"nodes=managed single:gap=1s":          "single false []  managed [gap=1s]",
		"sentinel:save=":                       "sentinel false []   [save=]",
		"redisson":                             "redisson true []   []",
		"redisson@3.43.0:kind=a%3Ab":           "redisson@3.43.0 true []   [kind=a%3Ab]",
		"redis-py:hardened":                    "redis-py false []   [hardened]",
		"redis-py:kind=with":                   "redis-py true []   [kind=with]",
		"./my:nodes=5:hardened":                " false [./my]  5 [nodes=5 hardened]",
		"nodes=3 my":                           " false [my]  3 []",
		"A=1 my.py a:b:config=my redis.conf":   " false [env A=1 my.py a:b]   [config=my redis.conf]",
		"key=a:master:{lock} php my.php":       " false [php my.php] a:master:{lock}  []",
		"./my --name jobs:master":              " false [./my --name jobs:master]   []",
		`./my "a:save=1"`:                      " false [./my a:save=1]   []",
		"java -cp build:lib/* My:nodes=etcd":   " false [java -cp build:lib/* My]  etcd [nodes=etcd]",
		"nodes=managed node my.cjs:lag=false":  " false [node my.cjs]  managed [lag=false]",
		"nodes=sentinel ./my:nodes=sentinel":   " false [./my]  sentinel [nodes=sentinel]",
		"./hosts/a@1.2:down-after-millisecond": " false [./hosts/a@1.2:down-after-millisecond]   []",
	} {
		s := parsed(t, text)
		if got := fmt.Sprintf("%s %t %v %s %s %v", s.Release(), s.IsLibrary(), s.Command, s.Key, s.Nodes(), s.Settings.Strings()); got != want {
			t.Errorf("%s:\n     got %s\nexpected %s", text, got, want)
		}
		if s.String() != text {
			t.Errorf("%s is printed as %s", text, s)
		}
	}
}

func TestBadTexts(t *testing.T) {
	for text, says := range map[string]string{
		" ":                    "no lock given",
		"sentinl:wait=1":       "did you mean sentinel?",
		"redisson@":            "expected an exact version",
		"python3 'my.py":       "not closed",
		"key=a ./my":           "lacks {lock}",
		"nodes=3 ./my:nodes=5": "names its nodes twice",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v, expected %q", text, err, says)
		}
	}
}

// Results name a lock after its settings, so each text must stay as earlier releases wrote it.
func TestOnNodes(t *testing.T) {
	for _, c := range []struct{ text, nodes, want string }{
		{"redlock:hardened", "3", "redlock:nodes=3:hardened"},
		{"redlock:nodes=3", "3", "redlock:nodes=3"},
		{"single:hardened", "managed", "nodes=managed single:hardened"},
		{"redisson:hardened:kind=fair", "managed", "redisson:kind=fair:nodes=managed:hardened"},
		{`python3 "my lock.py":hardened`, "5", `nodes=5 python3 "my lock.py":hardened`},
	} {
		if got, err := parsed(t, c.text).OnNodes(c.nodes); err != nil || got.String() != c.want || parsed(t, c.want).Nodes() != got.Nodes() {
			t.Errorf("%+v: %s, %v", c, got, err)
		}
	}
	if got, err := parsed(t, "redlock:nodes=3").OnNodes("5"); err == nil {
		t.Errorf("other nodes give %s", got)
	}
}

func TestWithOptions(t *testing.T) {
	for _, c := range []struct{ text, option, want string }{
		{"redlock", "tries", "redlock:tries=a%3Ab true"},
		{"redisson", "timeout", "redisson:timeout=a%3Ab true"},
		{"redis-py", "kind", "redis-py:kind=a%3Ab true"},
		{"redis-py", "retries", "redis-py false"},
		{"redislock", "tries", "redislock false"},
		{"./my", "kind", "./my false"},
	} {
		if got := fmt.Sprint(parsed(t, c.text).WithOptions(map[string]any{c.option: "a:b"})); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestWithReplacesWhatSetsTheSame(t *testing.T) {
	s := parsed(t, "sentinel:persistence=none:wait=1:min-slaves-to-write=1")
	got := s.With(ParseSettings("appendonly=yes:min-replicas-to-write=2")...)
	if got.String() != "sentinel:wait=1:appendonly=yes:min-replicas-to-write=2" || s.Settings.Value(Persistence) != "none" {
		t.Errorf("%s from %s", got, s)
	}
}

func TestPrintedValuesAreReadBack(t *testing.T) {
	for _, value := range []string{"a:b", "%3A", "%25", "50%", "%:"} {
		if got := parsed(t, Named("single", Set(Config, value)).String()).Settings.Value(Config); got != value {
			t.Errorf("%s became %s", value, got)
		}
	}
	for _, last := range []string{"app:stock", "a:nodes=3", "it's"} {
		command := []string{"./my", last}
		if got := parsed(t, OfCommand(command).String()); !slices.Equal(got.Command, command) || got.Settings != nil {
			t.Errorf("%q became %q with %s", command, got.Command, got.Settings)
		}
	}
}
