package app

import (
	"fmt"
	"regexp"
	"testing"

	"lockchaos/internal/text/redact"
)

func TestShape(t *testing.T) {
	for key, want := range map[string]string{
		"lock:card:17":             "lock:card:* [lock card 17]",
		"7":                        "* [7]",
		"db1:lock:7":               "db1:lock:* [db1 lock 7]",
		"db1x:db2:":                "db*x:db*: [db1x db2]",
		"a1b2":                     "a*b* [a1b2]",
		"deadbeef":                 "deadbeef [deadbeef]",
		"x:0123456789abcdefABCD:y": "x:*:y [x 0123456789abcdefABCD y]",
		"job-6ba7b810-9dad-11d1-80b4-00c04fd430c8/1": "job-*/* [job 6ba7b810 9dad 11d1 80b4 00c04fd430c8 1]",
		"lock:anna.b@shop.example:x":                 "lock:*:x [lock anna b shop example x]",
		"6ba7b810-9":                                 "*ba*b*-* [6ba7b810 9]",
		"größe:{ü}":                                  "größe:{ü} [größe ü]",
		"":                                           " []",
	} {
		if got := fmt.Sprint(keyPattern(key), " ", valuesOf(key)); got != want {
			t.Errorf("%s: %s, want %s", key, got, want)
		}
	}
}

func TestThePatternOfAKeyHidesItsValues(t *testing.T) {
	redact.Learn([]string{"./job-of-patterns", "--token", "Hush4Word-7-tail", "--tenant", "zebracorp"})
	for _, shape := range []func(string) string{keyPattern, withoutRandomWords} {
		if got := redact.Value("SET " + shape("zebracorp:42:Hush4Word-7-tail")); regexp.MustCompile(`Hush|Word|tail|zebra`).MatchString(got) {
			t.Errorf("got %s", got)
		}
	}
}
