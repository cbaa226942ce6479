package inventory

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

const billing = "- file: a.py\n  code: redis.lock(\"bill\", timeout=5)\n  risks: none\n"

var billingCode = fstest.MapFS{"a.py": {Data: []byte("import redis\nwith redis.lock(\"bill\", timeout=5):\n    work()\n")}}

// No typo hides a lock that needs a fence.
var registers = map[string]struct{ text, want string }{
	"plain":              {billing + "  purpose: correctness\n...\n", "1 risky"},
	"capital":            {billing + "  Purpose: Correctness\n", "1 risky"},
	"capital and empty":  {billing + "  purpose:\n  PURPOSE: correctness\n", "1 risky"},
	"capital fence":      {billing + "  purpose: correctness\n  Fence: unique key\n", "0 risky"},
	"own keys":           {billing + "  purpose: efficiency\n  Purpose: billing\n  purposes: [a]\n  1: x\n", "0 risky"},
	"two purposes":       {billing + "  purpose: efficiency\n  Purpose: correctness\n", "r:5: Purpose is correctness, but purpose is efficiency"},
	"misspelt":           {billing + "  purpose:\n  porpuse: correctness\n", `r:5: unknown key "porpuse", did you mean purpose?`},
	"indented":           {billing + "  note:\n    purpose: correctness\n", `r:4: purpose is indented below "note"`},
	"no space":           {billing + "  purpose:correctness\n", "r:4: "},
	"no-break space":     {billing + billing + "  purpose:\u00a0correctness\n", "r:7: column 11 has the invisible character U+00A0"},
	"zero-width space":   {billing + "  purpose\u200b: correctness\n", "r:4: column 10 has the invisible character U+200B"},
	"in the first dash":  {"# locks\n-\u00a0file: a.py\n", "r:2: column 2 has the invisible character U+00A0"},
	"in the second dash": {billing + "-\u00a0file: a.py\n", "r:4: column 2 has the invisible character U+00A0"},
	"deep":               {billing + "  note: " + strings.Repeat("[", 300), "r:4: values are nested"},
	"aliases":            {"- a: &a [x, x]\n  b: &b [*a, *a]\n  wrapper: *b\n", "r:2: an anchor contains an alias"},
}

func TestRegisterAsTyped(t *testing.T) {
	for name, c := range registers {
		v := search(t, billingCode)
		_, err := v.Compare([]byte(c.text), "r")
		got := fmt.Sprint(err)
		if _, risky := v.Risky(); err == nil {
			got = fmt.Sprint(risky, " risky")
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s, expected %s", name, got, c.want)
		}
	}
}

func TestRegisterIsLimited(t *testing.T) {
	for want, text := range map[string]string{
		"r:4: this entry is larger than 64 KiB": billing + billing + "  note: " + strings.Repeat("x", 64<<10),
		"r: the file is larger than 4 MiB":      strings.Repeat("#", 4<<20+1),
		"r: more than 20000 entries":            "\n" + strings.Repeat(billing, maxEntries+1),
		"or 400000 values":                      strings.Repeat(billing+"  n: ["+strings.Repeat("a,", 10_000)+"]\n", 40),
	} {
		if _, err := Wrappers([]byte(text), "r"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, expected %s", err, want)
		}
	}
}

func TestSlowFileIsNamed(t *testing.T) {
	defer func(usual func(int) time.Duration) { lexerTime = usual }(lexerTime)
	lexerTime = func(int) time.Duration { return -time.Hour }
	if v := search(t, billingCode); v.Files != 0 || v.Skipped["too slow to parse: a.py"] != 1 {
		t.Errorf("%d files, skipped %v", v.Files, v.Skipped)
	}
}

// A register is refused with its name, or its update can be read again.
func FuzzRegister(f *testing.F) {
	for _, c := range registers {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		b, err := search(t, billingCode).Compare([]byte(text), "locks.yaml")
		if err != nil && !strings.Contains(err.Error(), "locks.yaml") {
			t.Errorf("the error lacks the file: %v", err)
		}
		if _, err := Wrappers(b, "locks.yaml"); err != nil {
			t.Errorf("after the update: %v", err)
		}
	})
}
