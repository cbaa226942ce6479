package bug

import (
	"testing"
	"time"

	"lockchaos/internal/commands/explore/stepping"
)

// The lease of w1 ends, and w1 does not know.
const unnoticedExpiry = `
10-12 w1 acquire ok
11 record n1 set w1 until=1011
1011 record n1 expire owner=w1
1500-1501 w1 check ok
`

func TestRenewalsDuringAnOutage(t *testing.T) {
	const outage = `
300 fault f1 unreachable start w1>n1
300 fault f1 unreachable proved w1>n1
1100 fault f1 unreachable heal w1>n1
1100 fault f1 unreachable healed w1>n1
`
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		knocks []stepping.Knock
		bug    string
	}{
		"no further try":      {nil, "renewal-stops-after-error"},
		"one retry at once":   {[]stepping.Knock{{At: 302 * ms}}, "renewal-stops-after-error"},
		"a try of a rival":    {[]stepping.Knock{{Client: 1, At: 900 * ms}}, "renewal-stops-after-error"},
		"tries until the end": {[]stepping.Knock{{At: 600 * ms}, {At: 900 * ms}}, "loss-goes-unnoticed"},
		"a try that hangs":    {[]stepping.Knock{{At: 302 * ms, Hangs: true}}, "loss-goes-unnoticed"},
	} {
		t.Run(name, func(t *testing.T) {
			j := judge(t, unnoticedExpiry+outage)
			j.step("w1", "renew lock", 300, 0, -1).Ran = false
			j.Knocks = c.knocks
			j.want(t, c.bug)
		})
	}
}

// The first renewal meets a closed connection, so no server sees it.
func TestSessionThatEndsBeforeTheFirstRenewal(t *testing.T) {
	for host, name := range map[string]string{"w1": "renewal-stops-after-error", "w2": "renewal-never-starts"} {
		text := unnoticedExpiry
		for _, step := range []string{"start", "proved", "heal", "healed"} {
			text += "20 fault f1 session-end " + step + " " + host + ">n1\n"
		}
		j := judge(t, text)
		j.step("w1", "take lock", 10, 11, 11)
		j.want(t, name)
	}
}
