package checker

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/history"
	"lockchaos/internal/testkit/notation"
	"lockchaos/internal/text/redact"
)

// Promise: a redacted history gives the same verdict. The values overlap, and some are names of ours.
func TestARedactedHistoryHasTheSameVerdict(t *testing.T) {
	secrets := []string{"qz1abcdef", "abcdefqz2", "qz1abcdefqz2", `qz3 "é"`, "{qz4}"}
	redact.Learn(slices.Concat([]string{"python3", "lock.py"}, secrets, strings.Fields("lock w1 n1 single 1 counter acquire external record expire")))
	random, redacted := rand.New(rand.NewPCG(1, 2)), 0
	for _, c := range allCases(t) {
		if _, err := history.ReadAll(bytes.NewReader(c.H.Bytes()), c.Name); err != nil { // a case may omit what its rule does not read
			continue
		}
		c.H.Header.System = history.External
		owners, unused := map[string]string{"": ""}, random.Perm(len(secrets))
		for i := range c.H.Events {
			e := &c.H.Events[i]
			if _, isKnown := owners[e.Owner]; !isKnown && len(unused) > 0 { // then only the secrets tell the owners apart
				owners[e.Owner], unused = "single:"+secrets[unused[0]], unused[1:]
			} else if !isKnown {
				owners[e.Owner] = secrets[0] + e.Owner
			}
			e.Owner = owners[e.Owner]
		}
		text, err := redact.File("history.jsonl", c.H.Bytes())
		if err != nil || bytes.Contains(text, []byte("qz")) {
			t.Fatalf("%s: %v\n%s", c.Name, err, text)
		}
		redacted += bytes.Count(text, []byte(redact.Mark))
		verdicts := map[string]bool{}
		for _, text := range [][]byte{c.H.Bytes(), text} {
			h, err := history.ReadAll(bytes.NewReader(text), c.Name)
			if err != nil {
				t.Fatalf("%s: %v", c.Name, err)
			}
			v := judged(t, notation.Case{H: h}, Options{}, rules, runRules)
			saved, _ := json.Marshal(redact.Value(v))
			verdicts[string(saved)] = true
		}
		if len(verdicts) != 1 {
			t.Errorf("%s: the verdicts differ: %v", c.Name, verdicts)
		}
	}
	if redacted == 0 {
		t.Error("no case has an owner value")
	}
}
