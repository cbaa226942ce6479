package report

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
)

// withChecks returns a complete result with a check for each word: its name, a colon, and its status.
func withChecks(words ...string) *results.Result {
	r := &results.Result{Kind: results.KindVersus, Name: "locks", Answer: "An answer.", Complete: true, Dir: "night"}
	for _, word := range words {
		name, status, _ := strings.Cut(word, ":")
		r.Checks = append(r.Checks, results.Check{Name: name, Status: results.Status(status), Run: name})
	}
	return r
}

func interrupted(r *results.Result) *results.Result {
	r.Lacks("interrupted")
	return r
}

func TestCompareChecks(t *testing.T) {
	for name, c := range map[string]struct {
		a, b *results.Result
		code int
		dirs []string
	}{
		"a weakness is new":         {withChecks("x:passed"), withChecks("x:known"), 1, []string{"night/x"}},
		"a failure stays":           {withChecks("x:failed"), withChecks("x:failed"), 0, nil},
		"a failure went":            {withChecks("x:failed"), withChecks("x:passed"), 0, nil},
		"a new part fails":          {nil, withChecks("x:failed", "y:known"), 1, []string{"night/x"}},
		"the second is cut":         {withChecks("x:passed"), interrupted(withChecks("x:passed")), 2, nil},
		"cut, but a failure is new": {withChecks("x:passed"), interrupted(withChecks("x:failed")), 1, []string{"night/x"}},
		"the first may have had it": {interrupted(withChecks("y:passed")), withChecks("x:failed", "y:passed"), 2, nil},
	} {
		x := CompareChecks(c.a, c.b)
		if x.ExitCode() != c.code || !slices.EqualFunc(x.Failures, c.dirs, func(f Failure, dir string) bool { return f.Dir == dir }) {
			t.Errorf("%s: exit code %d, %+v: %s", name, x.ExitCode(), x.Failures, x.Headline())
		}
	}
}

// manyParts returns a suite whose last part has failed.
func manyParts(name string) *results.Result {
	r := &results.Result{Kind: results.KindRun, Subject: "nightly", Complete: true}
	for i := range 20 {
		r.Parts = append(r.Parts, withChecks(fmt.Sprint(i, ":passed")))
	}
	r.Parts = append(r.Parts, withChecks(name+":failed"))
	r.Join()
	return r
}

func TestCommentOfParts(t *testing.T) {
	var b strings.Builder
	if err := (View{Format: "comment"}).Overview(&b, manyParts("@all <b>")); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(b.String()), "\n\n")
	if len(lines) != 3 || !strings.HasPrefix(lines[0], "**FAILED**") || lines[2] != "- &#64;all &lt;b&gt;" {
		t.Errorf("expected the answer, and only the failed part with its failure as plain text:\n%s", &b)
	}
}

func TestSchemasOfParts(t *testing.T) {
	r := manyParts("x")
	x := &Comparison{}
	x.AddPart("comparison locks", CompareChecks(withChecks("x:passed"), interrupted(withChecks("x:failed"))))
	var whole, changes bytes.Buffer
	if (Overview{Result: r}).JSON(&whole) != nil || x.Write(&changes, "json") != nil {
		t.Fatal("no JSON")
	}
	for name, text := range map[string][]byte{"report.schema.json": whole.Bytes(), "compare.schema.json": changes.Bytes()} {
		s := schema(t, name)
		if err := s.Validate(value(t, text)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if s.Validate(value(t, bytes.ReplaceAll(text, []byte(`"name": "x"`), []byte(`"name": 7`)))) == nil {
			t.Errorf("%s accepts a wrong name in a part", name)
		}
	}
}
