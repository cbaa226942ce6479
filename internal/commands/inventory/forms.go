package inventory

import (
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// formRule recognises a form of a library of the catalogue, because a known bug may need that form.
type formRule struct {
	library, form string
	fits          func(l *Lock, usage string) bool
}

func inUsage(pattern string) func(*Lock, string) bool {
	code := lazy.Compile(pattern)
	return func(_ *Lock, usage string) bool { return code.MatchString(usage) }
}

func hasFixedLease(l *Lock, _ string) bool {
	return slices.ContainsFunc(l.hints, func(h hint) bool { return h.Kind == fixedLease })
}

// formRules are tried in order. If none fits, the form is unknown, and the bugs of all forms count.
var formRules = []formRule{
	{"Redisson", "fair", inUsage(`\.getFairLock\(`)},
	{"Redisson", "read-write", inUsage(`\.getReadWriteLock\(`)},
	{"Redisson", "fenced", inUsage(`\.getFencedLock\(`)},
	{"Redisson", "spin", inUsage(`\.getSpinLock\(`)},
	{"Redisson", "multi", inUsage(`\.getMultiLock\(`)},
	{"Redisson", "redlock", inUsage(`\.getRedLock\(`)},
	{"Redisson", "lease", hasFixedLease},
	{"Redisson", "watchdog", func(l *Lock, _ string) bool { return l.ttl.text == "watchdog" }},
	{"node-redlock", "using", inUsage(`\.using\(`)},
	{"node-redlock", "acquire", inUsage(`\.(?:acquire|lock)\(`)},
	{"redis-semaphore", "redlock", inUsage(`\bnew RedlockMutex\(`)},
	{"redis-semaphore", "semaphore", inUsage(`\bnew Semaphore\(`)},
	{"redis-semaphore", "mutex", inUsage(`\bnew Mutex\(`)},
	{"redis-py", "asyncio", inUsage(`(?m)^\s*async\s+with\b|\bawait\b.*\.acquire\(`)},
	{"redis-py", "with", inUsage(`(?m)^\s*with\b`)},
	{"redis-py", "acquire", inUsage(`\.acquire\(`)},
	{"django-pglock", "transaction", inUsage(`\bxact\s*=\s*True`)},
	{"django-pglock", "session", inUsage(`\.advisory\(`)},
	{"python-redis-lock", "renew", inUsage(`\bauto_renewal\s*=\s*True`)},
}

// formOf returns the form of a lock, or "". origin is the call of the library behind its wrappers.
func formOf(l, origin *Lock) string {
	usage := origin.usage + "\n" + l.usage
	for _, rule := range formRules {
		if rule.library == origin.Library && rule.fits(l, usage) {
			return rule.form
		}
	}
	return ""
}

// usage returns the statement that creates a lock, and the later lines of its function that name the lock.
func (x *site) usage(from, after int) string {
	text := x.text[from:after]
	if x.lock == "" || after >= x.in.to {
		return text
	}
	for line := range strings.Lines(x.text[after:x.in.to]) {
		if slices.Contains(wordsOnly.FindAllString(line, -1), x.lock) {
			text += "\n" + line
		}
	}
	return text
}
