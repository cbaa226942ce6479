package failure

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lockchaos/examples/hosts"
)

func project(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestFindHost(t *testing.T) {
	dir := project(t, map[string]string{
		"locks/my_lock.py":     "import os, hostkit as kit\nfrom app.lock import (\n  Lock,\n)\n# not settings.py\n",
		"locks/hostkit.py":     "",
		"app/__init__.py":      "",
		"app/lock.py":          "from . import scripts\nfrom .retry import wait\n",
		"app/scripts.py":       "",
		"app/retry.py":         "",
		"app/billing.py":       "",
		"settings.py":          "",
		"requirements.txt":     "",
		".env":                 "",
		".venv/bin/python":     "",
		"js/host.cjs":          "require('./kit'); require('../lib'); require('ioredis'); require('./node_modules/x.js'); require('./lua.js')",
		"js/kit.cjs":           "",
		"js/lua.js":            "read(__dirname + '/release.lua')",
		"js/release.lua":       "",
		"js/node_modules/x.js": "",
		"js/package.json":      "",
		"lib/index.js":         "",
		"php/host.php":         "require __DIR__ . '/kit.php';",
		"php/kit.php":          "read('conf.json');",
		"php/conf.json":        "",
		"build/a/Lock.class":   "",
		"build/notes.txt":      "",
		"jars/x.jar":           "",
		"bin/host":             "\x00",
		"start.sh":             "#!/bin/sh\nexec php php/host.php",
		"elsewhere/x":          "",
	})
	python := "app/__init__.py app/lock.py app/retry.py app/scripts.py locks/hostkit.py locks/my_lock.py requirements.txt"
	for _, c := range []struct{ in, command, moved, files string }{
		{".", "python3 locks/my_lock.py fixed", "python3 locks/my_lock.py fixed", python},
		{".", "DIR/.venv/bin/python DIR/locks/my_lock.py", "python3 locks/my_lock.py", python},
		{".", "python3 -m locks.my_lock", "python3 -m locks.my_lock", python},
		{".", "node --env-file=.env js/host.cjs", "node --env-file=.env js/host.cjs", "js/host.cjs js/kit.cjs js/lua.js js/package.json js/release.lua lib/index.js"},
		{"elsewhere", "php ../php/host.php", "php host.php", "host.php kit.php"},
		{".", "java -cp DIR/build:jars/* a.Lock", "java -cp build:jars/* a.Lock", "build/a/Lock.class jars/x.jar"},
		{"elsewhere", "DIR/bin/host", "./host", "host"},
		{".", "./start.sh", "./start.sh", "php/host.php php/kit.php start.sh"},
	} {
		h, err := findHost(lock{Command: strings.Fields(strings.ReplaceAll(c.command, "DIR", dir))}, filepath.Join(dir, c.in), nil)
		if err != nil {
			t.Fatalf("%s: %v", c.command, err)
		}
		var files []string
		for _, file := range h.files {
			files = append(files, h.relative(file))
		}
		slices.Sort(files)
		if moved, files := strings.Join(h.command, " "), strings.Join(files, " "); moved != c.moved || files != c.files {
			t.Errorf("%s: got %q with %q", c.command, moved, files)
		}
	}
	h, err := findHost(lock{Command: []string{"php", "php/host.php"}}, dir, nil)
	if err != nil || !strings.Contains(h.notes[0], "php/conf.json is not packed") {
		t.Errorf("a file of data: %v, %v", h, err)
	}
	if _, err := findHost(lock{Command: []string{"python3", "gone.py"}}, dir, nil); err == nil || !strings.Contains(err.Error(), "gone.py is missing") {
		t.Errorf("a missing script: %v", err)
	}
	if _, err := findHost(lock{Command: []string{"bin/host"}}, dir, []string{filepath.Join(dir, ".env")}); err == nil {
		t.Error(".env can be included")
	}
}

func TestScrub(t *testing.T) {
	t.Setenv("HOME", "/home/someone")
	l := lock{
		Command:  []string{"env", "API_TOKEN=abc", "python3", "lock.py", "--password", "hunter22", "redis://me:pw-in-url@db"},
		Settings: map[string]any{"auth": "s3cr3t-setting", "token": "counter"},
	}
	s := newScrubber(l, &host{root: "/home/someone/my app", command: l.Command}, "", []string{"DB_PASS=from-env-1", "REDIS_PASSWORD=redis"})
	if got := strings.Join(s.now, " "); got != "env API_TOKEN=removed python3 lock.py --password removed redis://me:removed@db" {
		t.Error(got)
	}
	for text, want := range map[string]string{
		"hunter22 s3cr3t-setting from-env-1 pw-in-url": "removed removed removed removed",
		"lock-password-hunter22-redis/contention":      "lock-password-removed-redis-m/contention",
		`File "/home/someone/my app/lock.py", line 3`:  `File "./lock.py", line 3`,
		"at /usr/lib/python3/client.py:12":             "at …/client.py:12",
		"redis has the key /locks/a and token counter": "redis has the key /locks/a and token counter",
	} {
		if got := s.evidence(text); got != want {
			t.Errorf("evidence %q: got %q", text, got)
		}
	}
	for text, want := range map[string]string{
		`Redis(password="x1")`:                                `Redis(password="removed")`,
		`getenv("DB_PASSWORD", "x1")`:                         `getenv("DB_PASSWORD", "removed")`,
		`open("/home/someone/other/x")`:                       `open("~/other/x")`,
		`"redis://:x1@db"`:                                    `"redis://:removed@db"`,
		`db_password: str = "x1"`:                             `db_password: str = "removed"`,
		`REDIS_PASS = 'x1'`:                                   `REDIS_PASS = 'removed'`,
		`AUTH = ("default", "x1")`:                            `AUTH = ("removed", "removed")`,
		`{"redisPass": "x 1", 'secret' => 'x2'}`:              `{"redisPass": "removed", 'secret' => 'removed'}`,
		`bypass = "yes"; if password == "": ask("AUTH", "x")`: "",
		"#!/usr/bin/env python3":                              "",
		`f"redis://:{password}@{host}"`:                       "",
		`password=init.get("password", "")`:                   "",
		`x ? init.password : "none"`:                          "",
		`for key in ["password", "nodes"]: pass`:              "",
	} {
		if got := s.source(text); got != want && (want != "" || got != text) {
			t.Errorf("source %q: got %q", text, got)
		}
	}
	const settings = "redis:\n  db_password: x1\n  port: 1\nrequirepass x2\npassword=${FROM_ENV}\n"
	if got := s.hostFile("a.conf", settings); got != strings.NewReplacer("x1", removed, "x2", removed).Replace(settings) {
		t.Error(got)
	}
}

// Our kits name passwords, but have none.
func TestScrubKeepsTheKits(t *testing.T) {
	s := newScrubber(lock{}, &host{root: "/project"}, "", nil)
	for _, kit := range hosts.Kits() {
		files, err := kit.Contents()
		if err != nil {
			t.Fatal(err)
		}
		for name, text := range files {
			if s.hostFile(name, string(text)) != string(text) {
				t.Errorf("%s was changed", name)
			}
		}
	}
}
