package libraries

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

func TestChoose(t *testing.T) {
	type options = map[string]any
	for _, c := range []struct {
		text    string
		options options
		want    string
	}{
		{"redisson", nil, "Redisson 4.8.0, watchdog on 1 map[]"},
		{"redisson@3.43.0", options{"kind": "redlock"}, "Redisson 3.43.0, redlock on 3 map[]"},
		{"redisson", options{"nodes": "sentinel", "timeout": "1.5s", "retryAttempts": 0, "checkLockSyncedSlaves": false},
			"on sentinel map[checkLockSyncedSlaves:false retryAttempts:0 timeout:1500]"},
		{"redis-py", options{"nodes": "sentinel", "kind": "asyncio"}, "asyncio on sentinel"},
		{"sesamecare-redlock", options{"nodes": "sentinel"}, "acquire on sentinel"},
		{"redis-semaphore", options{"nodes": "sentinel", "kind": "redlock"}, "the kind redlock runs on 3 or 5"},
		{"redsync@v4.3.0", options{"nodes": 5}, "redsync 4.3.0 on 5"},
		{"sesamecare-redlock", options{"kind": "using"}, "@sesamecare-oss/redlock 1.4.0, using"},
		{"redison", nil, "did you mean redisson"},
		{"redlock@5.0.0-beta.2", nil, "did you mean node-redlock"},
		{"kazoo@2.8.0", nil, "cannot be installed by version"},
		{"redisson", options{"kind": "fairy"}, "did you mean fair"},
		{"redisson", options{"nodes": 3}, "the kind watchdog runs on 1 or sentinel or cluster"},
		{"redisson", options{"timeout": 500}, `option timeout: "500": expected a duration`},
		{"redisson", options{"retryAttempts": -1}, "expected a number"},
		{"redisson", options{"timout": "1s"}, "did you mean timeout"},
	} {
		h, err := Choose(c.text, c.options)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(h, " on ", h.Nodes, " ", h.Settings)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s %v: got %s, want %s", c.text, c.options, got, c.want)
		}
	}
}

// A version goes into build files, commands and a path, so nothing but an exact version passes.
func FuzzVersion(f *testing.F) {
	for _, version := range []string{"4.8.0", "", "latest", "4", "^4.8", "[4.0,5)", "4.8.0</version>", "4.8.0\n--index-url x", "4.8.0; id", "../4.8", "4.8/../..", "${x}", "4.*", "-4.8", "npm:x@4.8"} {
		f.Add(version)
	}
	f.Fuzz(func(t *testing.T, version string) {
		h, err := Choose("redisson@"+version, nil)
		if err != nil {
			return
		}
		again, err := OfCommand(h.Command())
		if err != nil || again.String() != h.String() {
			t.Errorf("%q does not survive its command: %v, %v", version, again, err)
		}
		if strings.ContainsAny(h.version, " \n/<>$*^[;:@") || len(numbers(h.version)) == 0 && len(h.version) < 18 {
			t.Errorf("%q passes", version)
		}
	})
}

func TestEachVersionHasItsFiles(t *testing.T) {
	for text, want := range map[string]string{"redsync@4.7.1": "goredis8.go", "redsync@4.10.0": "goredis9.go", "redislock@0.8.2": "goredis9beta.go", "sesamecare-redlock": "redlock.cjs", "shedlock": "SpringRedis.java"} {
		if names := filesOf(t, text); !slices.Contains(names, "lockhost/"+want) {
			t.Errorf("%s has %v, but not %s", text, names, want)
		}
	}
	for _, l := range Installable() {
		if names := filesOf(t, l.Name); len(names) < 3 {
			t.Errorf("%s needs a host, a kit and a build file, but has %v", l.Name, names)
		}
	}
}

func filesOf(t *testing.T, text string) []string {
	h, err := Choose(text, nil)
	if err != nil {
		t.Fatal(err)
	}
	kit, err := h.Kit()
	if err != nil {
		t.Fatal(err)
	}
	names, err := kit.Write(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func TestOldVersionIsExplained(t *testing.T) {
	for version, explained := range map[string]bool{"3.8.0": true, "3.11.0": false, "9.0.0": false} {
		h, err := Choose("redisson@"+version, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := h.Explain(io.EOF); !errors.Is(err, io.EOF) || strings.Contains(err.Error(), "known to support is 3.11.0") != explained {
			t.Errorf("%s: %v", version, err)
		}
	}
}
