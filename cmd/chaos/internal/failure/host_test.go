package failure

import (
	"cmp"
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

func packed(h *host) string {
	var files []string
	for _, file := range h.files {
		files = append(files, h.relative(file))
	}
	slices.Sort(files)
	return strings.Join(files, " ")
}

// advised returns the values of --include that the sender is told.
func advised(h *host) (files []string) {
	for _, note := range h.advice() {
		if file, ok := strings.CutPrefix(note, "  --include "); ok {
			files = append(files, file)
		}
	}
	return files
}

func TestFindHost(t *testing.T) {
	dir := project(t, map[string]string{
		"locks/my_lock.py":         "import os, hostkit as kit\nfrom app.lock import (\n  Lock,\n)\n# not settings.py\n",
		"locks/hostkit.py":         "",
		"app/__init__.py":          "",
		"app/lock.py":              "from . import scripts\nfrom .retry import wait\n",
		"app/scripts.py":           "",
		"app/retry.py":             "",
		"app/billing.py":           "",
		"settings.py":              "VENDOR = 'made-up-value'",
		"requirements.txt":         "",
		".env":                     "",
		".venv/bin/python":         "",
		"js/host.cjs":              "require('./kit'); require('../lib'); require('ioredis'); require('./node_modules/x.js'); require('./lua.js')",
		"js/kit.cjs":               "",
		"js/lua.js":                "read(__dirname + '/release.lua')",
		"js/release.lua":           "",
		"js/node_modules/x.js":     "",
		"js/package.json":          "",
		"lib/index.js":             "module.exports = require('./lock')",
		"lib/lock.js":              "",
		"php/host.php":             "require __DIR__ . '/kit.php';",
		"php/kit.php":              "read('conf.json');",
		"php/conf.json":            "",
		"build/a/Lock.class":       "",
		"build/a/Lock$1.class":     "",
		"build/a/Settings.class":   "",
		"build/Hostkit$Call.class": "",
		"js/hosted.cjs":            "require('./hostkit.cjs')",
		"js/hostkit.cjs":           "",
		"dynamic.py":               "importlib.import_module('settings')",
		"go/config.go":             "package main\nconst vendor = `made-up-value`",
		"go/hostkit.go":            "package main",
		"go/main.go":               "package main\nfunc main() {}",
		"build/notes.txt":          "",
		"jars/x.jar":               "",
		"bin/host":                 "\x00",
		"start.sh":                 "#!/bin/sh\nexec php php/host.php",
		"elsewhere/x":              "",
	})
	const python = "app/__init__.py app/lock.py app/retry.py app/scripts.py locks/hostkit.py locks/my_lock.py"
	for _, c := range []struct{ in, command, moved, files, left string }{
		{".", "python3 locks/my_lock.py fixed", "python3 locks/my_lock.py fixed", python, ""},
		{".", "DIR/.venv/bin/python DIR/locks/my_lock.py", "python3 locks/my_lock.py", python, ""},
		{".", "python3 -m locks.my_lock", "python3 -m locks.my_lock", python, ""},
		{".", "python3 -u locks/my_lock.py --config=settings.py php/conf.json", "", python, "php/conf.json settings.py"},
		{".", "node --env-file=.env js/host.cjs", "", "js/host.cjs js/kit.cjs js/lua.js js/package.json js/release.lua lib/index.js lib/lock.js", ""},
		{".", "node -r ./lib/index.js js/hosted.cjs", "", "js/hosted.cjs js/hostkit.cjs js/package.json lib/index.js lib/lock.js", ""},
		{"elsewhere", "php ../php/host.php", "php host.php", "host.php kit.php", "DIR/php/conf.json"},
		{".", "java -cp DIR/build:jars/* a.Lock", "java -cp build:jars/* a.Lock", "build/Hostkit$Call.class build/a/Lock$1.class build/a/Lock.class", "build/a/Settings.class jars/x.jar"},
		{".", "java -Xmx64m -jar jars/x.jar", "", "jars/x.jar", ""},
		{".", "python3 dynamic.py", "", "dynamic.py", "settings.py"},
		{".", "go run ./go", "", "go/hostkit.go go/main.go", "go/config.go"},
		{"elsewhere", "DIR/bin/host", "./host", "host", ""},
		{".", "bin/host settings.py", "", "bin/host", "settings.py"},
		{".", "./start.sh", "", "php/host.php php/kit.php start.sh", "php/conf.json"},
	} {
		t.Chdir(filepath.Join(dir, c.in))
		l := lock{Command: strings.Fields(strings.ReplaceAll(c.command, "DIR", dir))}
		h, err := findHost(l, ".", nil)
		if err != nil {
			t.Fatalf("%s: %v", c.command, err)
		}
		if moved := strings.Join(h.command, " "); moved != cmp.Or(c.moved, c.command) || packed(h) != c.files {
			t.Errorf("%s: got %q with %q", c.command, moved, packed(h))
		}
		left := advised(h)
		if got := strings.ReplaceAll(strings.Join(left, " "), dir, "DIR"); got != c.left {
			t.Errorf("%s: it advises to include %q", c.command, got)
		}
		whole, err := findHost(l, ".", left)
		if err != nil || strings.Contains(strings.Join(whole.advice(), " "), "NOT packed") || len(whole.files) != len(h.files)+len(left) {
			t.Errorf("%s with these flags: %v, %v", c.command, whole, err)
		}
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
		`Redis(password="x1")`:                                   `Redis(password="removed")`,
		`getenv("DB_PASSWORD", "x1")`:                            `getenv("DB_PASSWORD", "removed")`,
		`open("/home/someone/other/x")`:                          `open("~/other/x")`,
		`"redis://:x1@db"`:                                       `"redis://:removed@db"`,
		`db_password: str = "x1"`:                                `db_password: str = "removed"`,
		`REDIS_PASS = 'x1'`:                                      `REDIS_PASS = 'removed'`,
		`AUTH = ("default", "x1")`:                               `AUTH = ("removed", "removed")`,
		`{"redisPass": "x 1", 'secret' => 'x2'}`:                 `{"redisPass": "removed", 'secret' => 'removed'}`,
		`SECRET_KEY  = b"x$1%"`:                                  `SECRET_KEY  = b"removed"`,
		`AWS_SECRET_ACCESS_KEY = "x1"`:                           `AWS_SECRET_ACCESS_KEY = "removed"`,
		`GITHUB_TOKEN = "made-up-03"`:                            `GITHUB_TOKEN = "removed"`,
		`connect("host=db user=app password=x1 port=1")`:         `connect("host=db user=app password=removed port=1")`,
		`{"Authorization": "Bearer x1"}`:                         `{"Authorization": "removed"}`,
		`config.setPassword("x1")`:                               `config.setPassword("removed")`,
		`LOCK_KEY = "the-job-lock"; NEXT_TOKEN = "return 1 + 1"`: "",
		`Redis(host="db", password=secret)`:                      "",
		`bypass = "yes"; if password == "": ask("AUTH", "x")`:    "",
		"#!/usr/bin/env python3":                                 "",
		`f"redis://:{password}@{host}"`:                          "",
		`password=init.get("password", "")`:                      "",
		`x ? init.password : "none"`:                             "",
		`for key in ["password", "nodes"]: pass`:                 "",
	} {
		if got := s.source(text); got != want && (want != "" || got != text) {
			t.Errorf("source %q: got %q", text, got)
		}
	}
	const keys = `pay("pk_live_4eC39HqLyjWDarjt"); get("https://ghp_16C7e42F292c6912E771@git"); name("distributed_lock_release_v2")`
	if got := s.hostFile("a.js", keys); got != `pay("removed"); get("https://removed@git"); name("distributed_lock_release_v2")` {
		t.Error(got)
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
