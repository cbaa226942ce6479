package redact

import (
	"slices"
	"strings"
	"testing"
)

func TestCallOfAppLosesItsValuesAndGetsThemBack(t *testing.T) {
	call := []string{
		"app", "--check=psql -c 'select qz71xk' | sort", "--env=CACHE=redis://{redis}/1", "--env=DB=postgres://u:qz72xk@{postgres}", "--reset=$qz73xk",
		"--serve=KEY=qz74xk python3 server.py --port {port}", "--stops=7", "--through=A=http://127.0.0.1:81", "--through=B=https://u:qz75xk@localhost:82", "--", "bin/job", "--token=qz76xk",
	}
	want := []string{
		"app", "--check=psql -c REDACTED", "--env=CACHE=redis://{redis}/1", "--env=DB=REDACTED", "--reset=REDACTED",
		"--serve=KEY=REDACTED python3 server.py --port REDACTED", "--stops=7", "--through=A=http://127.0.0.1:81", "--through=B=REDACTED", "--", "bin/job", "--token=REDACTED",
	}
	public := Call(call)
	if !slices.Equal(public, want) || !slices.Equal(Call(public), want) {
		t.Fatalf("got %q, and then %q", public, Call(public))
	}
	values := []string{"'select qz71xk' | sort", "postgres://u:qz72xk@{postgres}", "$qz73xk", "qz74xk", "{port}", "https://u:qz75xk@localhost:82", "qz76xk"}
	next := func() (value string) {
		value, values = values[0], values[1:]
		return value
	}
	if filled := Filled(public, next); !slices.Equal(filled, call) {
		t.Errorf("filled: %q", filled)
	}
	saved, err := File("result.json", []byte(`{"call": ["app", "--postgres=db:qz77xk", "--setup=sh seed.sh \"qz78xk\"", "--", "job"], "gap": "sh seed.sh \"qz78xk\" failed"}`))
	if err != nil || strings.Contains(string(saved), "qz7") {
		t.Errorf("%v: %s", err, saved)
	}
}
