package stepping

import "testing"

func TestOnlyRelativePlacesEnterAHistory(t *testing.T) {
	for text, enters := range map[string]bool{
		"locks/redis.py:48, in release": true, "my lock.js:7": true,
		"/home/ann/a.py:1": false, "../ann/a.py:1": false, "a.py:0": false, "a.py:1, in f: r.delete(key)": false, "a\x1b.py:1": false,
	} {
		if got := checkedSource(text); (got == text) != enters {
			t.Errorf("%q gives %q", text, got)
		}
	}
}
