package explore

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// parts are the choices for a lock of testdata/generated. Each combination is correct.
var parts = map[string]map[string]string{
	"redis": {
		"store": "string prefixed marker hash list two-keys set sorted-set",
		"take":  "set-nx eval evalsha watch", "renew": "eval evalsha watch", "release": "eval evalsha watch",
		"renewer": "nobody caller watchdog", "lease": "asked asked asked fixed",
	},
	"redlock": {
		"store": "string prefixed", "take": "set-nx eval evalsha", "renew": "eval evalsha", "release": "eval evalsha",
		"renewer": "nobody caller watchdog", "lease": "asked",
	},
	"postgres": {
		"store": "row kept-row local-time computed",
		"take":  sqlWays, "renew": sqlWays, "release": sqlWays,
		"renewer": "nobody caller watchdog", "lease": "asked asked asked fixed",
	},
}

const sqlWays = "statement function transaction pipeline"

// mistake is one wrong step.
type mistake struct {
	name  string
	needs string // choices of which the lock must have one, for each part between commas
	call  string // has the wrong step
	bugs  string // the names that are true of it
}

var mistakes = []mistake{
	{"blind-take", "", "acquire", "acquire-ignores-holder acquire-ignores-owner set-ignores-owner"},
	{"blind-renew", "renewer=caller", "extend", "extend-ignores-owner"},
	{"blind-release", "", "release", "release-ignores-owner"},
	{"racy-take", "", "acquire", "acquire-ignores-holder acquire-checks-too-early set-checks-too-early"},
	{"racy-renew", "renewer=caller", "extend", "extend-checks-too-early"},
	{"racy-release", "", "release", "release-checks-too-early"},
	{"reused-owner", "release=eval release=evalsha release=statement release=function", "release", "release-hits-next-hold"},
	{"late-take", "renewer=nobody renewer=caller", "acquire", "success-comes-too-late"},
	{"short-lease", "lease=asked", "acquire", "acquire-claims-too-much"},
	{"long-lease", "lease=asked", "acquire", "acquire-sets-long-lease"},
	{"ignored-refusal", "renewer=caller", "extend", "extend-claims-too-much"},
	{"dying-watchdog", "renewer=watchdog", "renewal", "renewal-stops-after-error"},
	{"idle-release", "", "release", "release-leaves-lock"},
	{"raising-release", "", "release", "release-raises"},
	{"client-clock", "server=postgres", "acquire", "lock-trusts-clock"},
	{"no-reconnect", "", "acquire", "acquire-fails-while-free"},
	{"idle-watchdog", "renewer=watchdog", "renewal", "renewal-never-starts"},
}

// redlockMistakes take turns in the locks on three servers.
var redlockMistakes = []mistake{
	{"all-must-answer", "", "acquire", "acquire-fails-while-free"},
	{"take-on-minority", "", "acquire", "acquire-claims-too-much"},
	{"error-is-a-vote", "", "acquire", "acquire-claims-too-much"},
	{"sum-of-tries", "", "acquire", "acquire-claims-too-much"},
	{"no-clean-up", "", "acquire", "acquire-drops-grant"},
	{"renew-on-minority", "renewer=caller", "extend", "extend-claims-too-much"},
	{"first-release-only", "", "release", "release-leaves-lock"},
	named(mistakes, "blind-release"),
	named(mistakes, "late-take"),
}

// mistakeNamed returns no mistake for "".
func mistakeNamed(name string) mistake {
	if name == "" {
		return mistake{}
	}
	return named(slices.Concat(mistakes, redlockMistakes), name)
}

func named(all []mistake, name string) mistake {
	return all[slices.IndexFunc(all, func(m mistake) bool { return m.name == name })]
}

// generated is a lock whose truth is known.
type generated struct {
	choices []string
	mistake
}

func (g generated) has(choices string) bool {
	return slices.ContainsFunc(strings.Fields(choices), func(c string) bool { return slices.Contains(g.choices, c) })
}

func (g generated) String() string {
	text := strings.Join(g.choices, " ")
	if g.name != "" {
		text += " mistake=" + g.name
	}
	return text
}

func (g generated) isPossible() bool {
	takeFitsStore := !g.has("take=set-nx") || g.has("store=string store=prefixed")
	lacks := func(choices string) bool { return choices != "" && !g.has(choices) }
	return takeFitsStore && !slices.ContainsFunc(strings.Split(g.needs, ","), lacks)
}

// extras returns the harmless habits that a lock may have. With a reused owner value, a late timer would do harm.
func (g generated) extras() string {
	switch {
	case g.has("store=advisory"), g.name == "deaf", g.name == "no-renewal": // any command of these would find a broken connection
		return "none"
	case g.name == "short-term": // without a record, another write may have been a release
		return "none health-check"
	case g.has("renewer=campaign"), g.name == "reused-owner":
		return "none health-check second-key"
	case g.call == "extend": // a timer would end the hold before a wrong extend does harm, or make a second bug of it
		return "none health-check second-key"
	}
	return "none health-check second-key timer"
}

// generate returns the nth lock of a seed. Those with an even number are correct, and the others take turns with the mistakes.
// Each fourth pair is a Redlock.
func generate(seed uint64, n int) generated {
	random := rand.New(rand.NewPCG(seed, uint64(n)))
	pick := func(choices string) string {
		all := strings.Fields(choices)
		return all[random.IntN(len(all))]
	}
	for {
		server, possible, turn := pick("redis postgres"), mistakes, n/2
		if n%8 >= 6 {
			server, possible, turn = "redlock", redlockMistakes, n/8
		}
		g := generated{choices: []string{"server=" + server}}
		for _, part := range slices.Sorted(maps.Keys(parts[server])) {
			g.choices = append(g.choices, part+"="+pick(parts[server][part]))
		}
		if n%2 == 1 {
			g.mistake = possible[turn%len(possible)]
		}
		if g.isPossible() {
			g.choices = append(g.choices, "name="+pick("asked fixed hashed"), "shape="+pick("grant block waiting-block"))
			g.choices = append(g.choices, "extra="+pick(g.extras()))
			return g
		}
	}
}
