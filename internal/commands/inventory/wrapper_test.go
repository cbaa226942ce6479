package inventory

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/text/encoding/unicode"

	"lockchaos/internal/testkit/testtier"
)

func codeBases(t testing.TB, names ...string) (all []string) {
	for _, name := range names {
		text, err := os.ReadFile("testdata/wrappers/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, strings.Split(string(text), "\n=== ")[1:]...)
	}
	return all
}

func TestWrappers(t *testing.T) {
	testtier.In(t, testtier.CI)
	for _, part := range codeBases(t, "basics", "frameworks", "indirect", "layers", "lookalikes", "styles") {
		for _, newline := range []string{"\n", "\r\n"} {
			files, code := strings.Split(part, "\n--- "), fstest.MapFS{}
			var want []string
			for _, file := range files[1:] {
				lines := strings.Split(file, "\n")
				code[lines[0]] = &fstest.MapFile{Data: []byte(strings.Join(lines[1:], newline) + newline)}
				for n, line := range lines {
					if _, risks, ok := strings.Cut(strings.Replace(line, "// LOCK", "# LOCK", 1), "# LOCK"); ok {
						want = append(want, fmt.Sprintf("%s:%d%s", lines[0], n, risks))
					}
				}
			}
			for _, l := range search(t, code).Locks {
				got := strings.TrimSuffix(fmt.Sprintf("%s:%d %s", l.File, l.Line, l.riskIDs()), " none")
				if i := slices.Index(want, got); i >= 0 {
					want = slices.Delete(want, i, i+1)
				} else {
					t.Errorf("%s: listed %s: %s", files[0], got, l.Code)
				}
			}
			if len(want) > 0 {
				t.Errorf("%s: missed %q", files[0], want)
			}
		}
	}
}

func TestACallerBelongsToTheClosestCopyOfAWrapper(t *testing.T) {
	code := fstest.MapFS{}
	for service, uses := range map[string]int{"billing": 1, "mail": 2} {
		code[service+"/app/locks.py"] = &fstest.MapFile{Data: []byte("import redis\ndef take_lock(name):\n    return redis.Redis().lock(name, timeout=5)\n")}
		code[service+"/main.py"] = &fstest.MapFile{Data: []byte("from app.locks import take_lock\n" + strings.Repeat("with take_lock('a'):\n    work()\n", uses))}
	}
	var callers []int
	for _, l := range search(t, code).Locks {
		callers = append(callers, l.Callers)
	}
	if want := []int{1, 0, 2, 0, 0}; !slices.Equal(callers, want) {
		t.Errorf("callers %v, expected %v", callers, want)
	}
}

// An import without a use is reported, and the register can then name the function that locks.
func TestNamedWrapper(t *testing.T) {
	code := fstest.MapFS{"a.js": {Data: []byte("import Redlock from 'redlock';\nturns.run('pay', pay);\nqueue.run('pay');\n")}}
	if v := search(t, code); len(v.Locks) != 0 || len(v.Imported) != 1 || !strings.Contains(v.summary()[0], "is imported") {
		t.Errorf("%q", v.summary())
	}
	const register = "- wrapper: Turns.run # from our platform\n- wrapper: absent\n"
	names, err := Wrappers([]byte(register), "locks.yaml")
	v := &Inventory{Wrappers: names}
	if err != nil || v.Search(t.Context(), code) != nil {
		t.Fatal(err)
	}
	after, err := v.Compare([]byte(register), "locks.yaml")
	if err != nil || len(v.Locks) != 1 || !strings.HasPrefix(string(after), register+"- file: a.js") || !slices.Contains(v.notes(), "no use found of the wrapper absent") {
		t.Errorf("%v, %q:\n%s", err, v.notes(), after)
	}
	if _, err := Wrappers([]byte("\n- wrapper: [a, b]\n"), "locks.yaml"); err == nil || !strings.HasPrefix(err.Error(), "locks.yaml:2: wrapper") {
		t.Error(err)
	}
}

// Only a real fence clears the risk, however the register was saved.
func TestFence(t *testing.T) {
	code := fstest.MapFS{"a.py": {Data: []byte("redis.lock('a', 5)\n")}}
	for want, fences := range [][]string{
		{"unique key", "no two rows share an order id", "nonce in the request", "唯一索引"},
		{"", "TODO", "todo - ask the team", "none", "None yet", "no", "No.", "false", "n/a", "'-'", "'???'", "~", "TBD"},
	} {
		for _, fence := range fences {
			text := "# ours\n- file: a.py\n  code: redis.lock('a', 5)\n  risks: none\n  purpose: correctness\n  fence: " + fence + "\n"
			wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
			for _, register := range []string{text, strings.ReplaceAll(text, "\n", "\r"), wide} {
				v := search(t, code)
				_, err := v.Compare([]byte(register), "locks.yaml")
				if _, risky := v.Risky(); err != nil || risky != want || v.Locks[0].Purpose != correctness {
					t.Errorf("%q: %d risky, %v", register, risky, err)
				}
			}
		}
	}
}

func TestFingerprintSurvivesAMove(t *testing.T) {
	hash := func(code string) string {
		var b strings.Builder
		if err := search(t, fstest.MapFS{"a.py": {Data: []byte(code)}}).SARIF(&b); err != nil {
			t.Fatal(err)
		}
		_, rest, _ := strings.Cut(b.String(), `"primaryLocationLineHash"`)
		line, _, _ := strings.Cut(rest, "\n")
		return line
	}
	if a := hash("redis.lock('a')\n"); a == "" || a != hash("\n\nredis.lock('a')\n") || a == hash("redis.lock('b')\n") {
		t.Errorf("the fingerprint is %q", a)
	}
}

// No code, however broken, makes the search panic.
func FuzzSearch(f *testing.F) {
	for _, file := range strings.Split(strings.Join(codeBases(f, "basics", "indirect", "../facts"), "\n"), "\n--- ")[1:] {
		name, code, _ := strings.Cut(file, "\n")
		f.Add(name[strings.LastIndexByte(name, '.'):], code)
	}
	f.Fuzz(func(t *testing.T, ext, code string) {
		if languages[ext] != "" {
			search(t, fstest.MapFS{"a" + ext: {Data: []byte(code)}})
		}
	})
}
