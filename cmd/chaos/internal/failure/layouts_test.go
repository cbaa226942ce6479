package failure

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/testtier"
)

const madeUp = "made-up-value"

// layouts are projects whose program prints "ok" if it has all its files. No file with madeUp may travel.
var layouts = map[string]struct {
	in, command, pythonPath string
	files                   map[string]string
	packed, left            string
}{
	"sys.path in parts": {command: "python3 tests/chaos/a.py", packed: "services/pay/locking/__init__.py services/pay/locking/core.py tests/chaos/a.py", files: map[string]string{
		"tests/chaos/a.py":                 "import sys, pathlib\nAT = pathlib.Path(__file__).resolve().parents[2] / 'services' / 'pay'\nsys.path.insert(0, str(AT))\nfrom locking import (  # ours\n  word,\n)\nprint(word())",
		"services/pay/locking/__init__.py": "'All about locks.'\nfrom .core import *",
		"services/pay/locking/core.py":     "def word(): return 'ok'",
		"services/pay/locking/other.py":    madeUp,
	}},
	"started below the top": {in: "locks", command: "python3 a.py", packed: "locks/a.py src/mutex.py", files: map[string]string{
		"locks/a.py": "import sys; sys.path.append('../src')\ntry: import mutex\nfinally: pass", "src/mutex.py": "print('ok')",
	}},
	"PYTHONPATH": {command: "python3 locks/a.py", pythonPath: "lib", packed: "lib/ours/mutex.py lib/ours/redis.py locks/a.py", files: map[string]string{
		"locks/a.py": "__import__('ours.mutex')", "lib/ours/mutex.py": "import json\nfrom ours import redis", "lib/ours/redis.py": "print('ok')",
		"lib/ours/billing.py": madeUp,
	}},
	"an editable install": {command: "python3 locks/a.py", packed: "locks/a.py src/ours/__init__.py", files: map[string]string{
		"locks/a.py": "import ours", "src/ours/__init__.py": "print('ok')",
	}},
	"settings": {command: "python3 a.py", packed: "a.py config.py scripts.py", left: "conf/live.py vendors.py", files: map[string]string{
		"a.py":      "import config, scripts, vendors, conf.live\n# import billing\nprint('ok')",
		"config.py": "TTL, PREFIX = 5, 'our-app:lock:'", "scripts.py": `DEL = "return redis.call('DEL', KEYS[1])"`,
		"vendors.py": "MAIL = '" + madeUp + "'", "conf/live.py": "def mail(): return '" + madeUp + "'", "billing.py": madeUp,
	}},
	"pip install --target": {command: "python3 a.py", packed: "a.py", files: map[string]string{
		"a.py": "try: import client\nexcept ImportError: print('ok')", "client/__init__.py": "# " + madeUp, "client-1.dist-info/RECORD": "client/__init__.py,sha256=x,1\n",
	}},
	"ES modules": {command: "node locks/a.mjs", packed: "locks/a.mjs package.json src/lock/index.js src/lock/lua/del.lua", left: "src/secrets.js", files: map[string]string{
		"package.json":         `{"type": "module", "scripts": {"deploy": "` + madeUp + `"}}`,
		"locks/a.mjs":          "import { word } from '../src/lock/index.js';\nimport 'client';\nconsole.log(word());",
		"src/lock/index.js":    "import fs from 'fs';\nimport '../secrets.js';\nexport const word = () => fs.readFileSync(new URL(['lua', 'del.lua'].join('/'), import.meta.url), 'utf8').slice(3, 5);",
		"src/lock/lua/del.lua": "-- ok\nreturn redis.call('DEL', KEYS[1])", "src/secrets.js": "globalThis.mail = '" + madeUp + "';",
		"node_modules/client/index.js": "// " + madeUp,
	}},
	"require": {in: "locks", command: "node a.cjs", packed: "locks/a.cjs src/index.js src/word.js", left: "src/ttl.json", files: map[string]string{
		"locks/a.cjs": "require('client'); require('../src');", "src/index.js": "require('./ttl'); require('./word');", "src/word.js": "console.log('ok');",
		"src/word.py": madeUp, "src/ttl.json": `"` + madeUp + `"`, "locks/node_modules/client/index.js": "// " + madeUp,
	}},
}

// The packed files run in another folder, with nothing of the sender's project but what the receiver borrows.
func TestLayoutsRunElsewhere(t *testing.T) {
	testtier.In(t, testtier.CI)
	for name, c := range layouts {
		t.Run(name, func(t *testing.T) {
			c.files[".git/HEAD"] = ""
			l, dir := lock{Command: strings.Fields(c.command)}, project(t, c.files)
			t.Setenv("PYTHONPATH", c.pythonPath)
			t.Chdir(filepath.Join(dir, c.in))
			h, err := findHost(l, ".", nil)
			if err != nil {
				t.Fatal(err)
			}
			o := &Opened{Host: t.TempDir(), index: h.index(nil)}
			if left := strings.Join(o.index.LeftOut, " "); packed(h) != c.packed || left != c.left {
				t.Fatalf("it packs %q, and leaves out %q", packed(h), left)
			}
			files := map[string]content{}
			if err := addHost(files, h, newScrubber(l, h, "", nil), time.Now()); err != nil {
				t.Fatal(err)
			}
			o.packed = map[string]content{}
			for name, file := range files {
				if o.packed[strings.TrimPrefix(name, hostFolder+"/")] = file; strings.Contains(string(file.data), madeUp) {
					t.Errorf("%s has a secret", name)
				}
			}
			t.Setenv("PYTHONPATH", "")
			if err := o.UnpackHost(t.Context()); err != nil {
				t.Fatal(err)
			}
			o.SetEnvironment()
			cmd := exec.Command(h.command[0], h.command[1:]...)
			cmd.Dir = o.Host
			if out, err := cmd.CombinedOutput(); string(out) != "ok\n" {
				t.Errorf("%v: %s", err, out)
			}
		})
	}
}

// A stranger's file reaches nothing outside its folder, and the receiver sees each link.
func TestBorrowingStaysInTheFolder(t *testing.T) {
	dir := project(t, map[string]string{"above": "", "mine/settings.py": "mine", "mine/a.py": "mine", "mine/node_modules/x": ""})
	t.Chdir(filepath.Join(dir, "mine"))
	t.Setenv("PYTHONPATH", "")
	o := &Opened{Host: t.TempDir(), packed: map[string]content{"a.py": {data: []byte("theirs")}}, index: index{
		LeftOut: []string{"../above", filepath.Join(dir, "above"), "a.py", "settings.py", "node_modules/x"}, PythonPath: []string{"..", "/tmp", "a:/tmp"},
	}}
	if err := o.UnpackHost(t.Context()); err != nil {
		t.Fatal(err)
	}
	o.SetEnvironment()
	packed, _ := os.ReadFile(filepath.Join(o.Host, "a.py"))
	if len(o.HostFiles) != 2 || !strings.Contains(List(o.HostFiles), "your "+dir+"/mine/settings.py") || string(packed) != "theirs" || os.Getenv("PYTHONPATH") != "" {
		t.Errorf("a.py has %q, PYTHONPATH is %q, and the list is\n%s", packed, os.Getenv("PYTHONPATH"), List(o.HostFiles))
	}
}
