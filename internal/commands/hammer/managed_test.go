package hammer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

var failovers = []string{"dropped", "demoted", "silent", "two-primaries"}

func TestEachFailoverBehindOneAddress(t *testing.T) {
	testtier.In(t, testtier.Race)
	testtier.Needs(t, testtier.Redis)
	o := defaults()
	o.Locks.Value, o.Faults.Value, o.Workers.Value = []string{"managed"}, failovers, 3
	c, _, _ := onServers(t, o)
	l := c.result.Locks()[0]
	for _, k := range c.kinds {
		if s := l.Service(k); s == nil || s.Workers < 9 || s.Never > 0 { // a failover that held gets a second round
			t.Fatalf("%s: %+v", k.Name, s)
		}
	}
	if s := l.Service(catalogue.Silent); s.Least < 4*time.Second { // the read timeout of go-redis is 5 s
		t.Errorf("silent: %+v", s)
	}
	if l.Rate(catalogue.TwoPrimaries).N == 0 || l.Bugs() != nil || !strings.Contains(said(t, c), "vendor") {
		t.Errorf("two primaries: %+v, mistakes: %v", l.Rate(catalogue.TwoPrimaries), l.Bugs())
	}
}

// The expected classes come from a loop of acquire and release with each client, behind a plain TCP relay.
func TestServersKeepEachClientAwayAsWithoutUs(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	for lock, want := range map[string]string{
		"redis-py@8.2.1":            "soon never timeout soon",
		"node-redlock@5.0.0-beta.2": "soon never never soon",
		"single":                    "soon soon timeout soon",
		"redisson@4.8.0":            "soon never late soon",
	} {
		t.Run(lock, func(t *testing.T) {
			u := called(t, "--locks", lock+":nodes=managed", "--faults", strings.Join(failovers, ","), "--workers", "2", "--guard", "none")
			l := u.result.Locks()[0]
			var got []string
			for _, name := range failovers {
				k := tally.KindNamed(name)
				got = append(got, classOf(l.Service(k)))
				if m := l.Remedy(k); l.Service(k).NeedsRemedy() && (m == nil || m.Code != "" && !m.Works(l.Service(k))) {
					t.Errorf("%s: the setting does not help: %+v", name, m)
				}
			}
			wantsCode := results.ExitExpected
			if strings.Contains(want, "never") {
				wantsCode = results.ExitAvailability
			}
			if fmt.Sprint(got) != "["+want+"]" || u.code != wantsCode {
				t.Errorf("%v with exit code %d, expected %s", got, u.code, want)
			}
		})
	}
}

func classOf(s *tally.Service) string {
	switch {
	case s == nil:
		return "unknown"
	case s.Never > 0:
		return "never"
	case s.Most > 20*time.Second:
		return "late"
	case s.Most > 4*time.Second:
		return "timeout"
	}
	return "soon"
}
