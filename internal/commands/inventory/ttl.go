package inventory

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lazy"
)

// ttlRule says where the calls of a library have their TTL.
type ttlRule struct {
	call     string        // matches the calls to which the rule applies; "" for all
	named    string        // matches the code before the TTL, in the call or in a chain after it
	position int           // the argument with the TTL, from 1; a context.Context at the start does not count
	unit     time.Duration // of a plain number; 0 if the code gives the unit
	fallback string        // the text for a call that sets no TTL
}

const (
	unknownTTL = "unknown"
	noTTL      = "none"
	sessionTTL = "session"
)

// ttlRules has the rules of each library. The first rule that finds a TTL, or has a fallback, counts.
var ttlRules = map[string][]ttlRule{
	"redsync":             {{named: `WithExpiry\(`}, {call: `^[^,]*$|redsync\.With`, fallback: "8s (default)"}},
	"redislock":           {{position: 2}},
	"go-zero":             {{named: `\.SetExpire\(`, unit: time.Second}},
	"ShedLock":            {{named: `lockAtMostFor(?:String)?\s*=`, unit: time.Millisecond}, {call: `LockConfiguration`, position: 3}},
	"lock4j":              {{named: `\bexpire\s*=`, unit: time.Millisecond}},
	"redis-py":            pythonTTL,
	"valkey-py":           pythonTTL,
	"python-redis-lock":   {{named: `\bexpire\s*=`, position: 3, unit: time.Second}},
	"node-redlock":        {{position: 2, unit: time.Millisecond}},
	"redis-semaphore":     {{named: `\blockTimeout:`, unit: time.Millisecond}, {call: `^[^,]*,[^,]*$`, fallback: "10s (default)"}},
	"redlock-rb":          {{position: 2, unit: time.Millisecond}},
	"symfony/lock":        {{named: `\bttl:`, position: 2, unit: time.Second, fallback: "5m (default)"}},
	"RedLock.net":         {{named: `\bexpiryTime:`, position: 2}},
	"StackExchange.Redis": {{named: `\bexpiry:`, position: 3}},
	"etcd":                {{named: `\bttl\s*=`, unit: time.Second, fallback: sessionTTL}},
	"ZooKeeper":           {{fallback: sessionTTL}},
	"Consul":              {{fallback: sessionTTL}},
	"advisory lock":       {{call: `xact`, fallback: "transaction"}, {fallback: sessionTTL}},
	"django-pglock":       {{call: `xact\s*=\s*True`, fallback: "transaction"}, {fallback: sessionTTL}},
	"with_advisory_lock":  {{fallback: sessionTTL}},
	"Laravel": {
		{call: `Cache::`, position: 2, unit: time.Second},
		{call: `WithoutOverlapping\(`, named: `expireAfter\(|expiresAfter:`, position: 3, unit: time.Second},
		{call: `->withoutOverlapping\(`, named: `->withoutOverlapping\(`, unit: time.Minute, fallback: "24h (default)"},
	},
	"lock in a cache": {{named: `\btimeout\s*=|\bexpires_in:`, unit: time.Second}, {call: `add\(`, position: 3, unit: time.Second}},
	byHand: {
		{named: `(?i:['"]px['"]\s*(?:,|=>)|\bpx(?:Milliseconds)?\s*[=:(])`, unit: time.Millisecond},
		{named: `(?i:['"]ex['"]\s*(?:,|=>)|\bex(?:Seconds)?\s*[=:(])`, unit: time.Second},
		{named: `\bTTL:|\bexpiry:`},
		{call: `SetNX\(|setIfAbsent\(|StringSet`, position: 3},
	},
}

var pythonTTL = []ttlRule{{named: `\btimeout\s*=`, unit: time.Second}, {call: `\.lock\(`, position: 2, unit: time.Second}}

// ttl is the time to live of a lock, as far as the code tells it.
type ttl struct {
	text      string        // a duration, an expression of the code, or a word such as "none"
	outside   string        // the text for a caller that sets no TTL; "" if it is the same
	parameter string        // the parameter of the function that gives the TTL
	position  int           // of that parameter, from 0
	unit      time.Duration // of a plain number in that parameter
}

var namedArgument = lazy.Compile(`^\w+\s*(?:=[^=>]|:[^:])|^\*|^\.\.\.`)

// splitAfterContext separates arguments, and leaves out a context.Context at their start.
func splitAfterContext(list string) []string {
	args := split(list)
	if ctxValue.MatchString(args[0]) {
		return args[1:]
	}
	return args
}

// timeToLive returns the TTL of the call at [start, end) with the given arguments.
func (x *site) timeToLive(start, end int, args []string) ttl {
	switch {
	case x.found[kindOf("no-ttl")] > 0:
		return ttl{text: noTTL}
	case x.found[kindOf("late-ttl")] > 0:
		return ttl{text: "set later"}
	case x.watchdog:
		if _, amount, unit := x.leaseTime(end); amount != "" {
			return x.ttlFrom(amount, unitOf(unit))
		}
		if len(x.leaseCalls(end)) > 0 {
			return ttl{text: "watchdog"}
		}
	case x.name == "Laravel" && strings.Contains(x.text[start:end], "ShouldBeUnique"):
		if m := uniqueFor.FindStringSubmatch(x.classAround(start)); m != nil {
			return x.ttlFrom(strings.Join(m[1:], ""), time.Second)
		}
	}
	if x.library.take == "" { // the TTL is that of the wrapper
		return ttl{}
	}
	call := x.text[start:end]
	for _, rule := range ttlRules[x.name] {
		if !matches(rule.call, call) {
			continue
		}
		if expression := x.namedTTL(rule.named, call, end); expression != "" {
			return x.ttlFrom(expression, rule.unit)
		}
		if n := rule.position; n > 0 && n <= len(args) && !namedArgument.MatchString(args[n-1]) {
			if n < len(args) && rule.unit == 0 {
				rule.unit = unitOf(args[n])
			}
			return x.ttlFrom(args[n-1], rule.unit)
		}
		if rule.fallback != "" && !strings.Contains(call, "...") {
			return ttl{text: rule.fallback}
		}
	}
	return ttl{text: unknownTTL}
}

// namedTTL returns the expression after a pattern. It looks in the call, and then in the calls on its lock.
func (x *site) namedTTL(pattern, call string, end int) string {
	if pattern == "" {
		return ""
	}
	head, _, _ := strings.Cut(call, "=> {") // the work is no part of the options
	if x.ext == ".php" {
		head = call + x.chainAfter(end)
	}
	if method, ok := strings.CutPrefix(pattern, `\.`); ok {
		for _, c := range x.calls(`{lock}` + method) {
			head += x.text[c.start:c.end]
		}
	}
	m := regexp.MustCompile(pattern).FindStringIndex(head)
	if m == nil {
		return ""
	}
	depth := 0
	rest := head[m[1]:]
	for i := range len(rest) {
		switch c := rest[i]; {
		case strings.IndexByte("([{", c) >= 0:
			depth++
		case depth == 0 && strings.IndexByte(")]},", c) >= 0:
			return strings.TrimSpace(rest[:i])
		case strings.IndexByte(")]}", c) >= 0:
			depth--
		}
	}
	return strings.TrimSpace(rest)
}

// ttlFrom describes the expression that gives a TTL.
func (x *site) ttlFrom(expression string, unit time.Duration) ttl {
	const most = 40
	if d := x.duration(expression, unit); d > 0 {
		return ttl{text: duration.Flag(d)}
	}
	if expression == "" {
		return ttl{text: unknownTTL}
	}
	if x.isParameter(expression) {
		d := x.declare(x.in)
		t := ttl{text: expression, outside: unknownTTL, parameter: expression, position: slices.Index(d.params, expression), unit: unit}
		usual := d.declared[expression][strings.LastIndexAny(d.declared[expression], "=:")+1:]
		if length := x.duration(strings.TrimSpace(usual), unit); length > 0 {
			t.outside = duration.Flag(length)
		}
		return t
	}
	text := []rune(oneLine(expression))
	if len(text) > most {
		text = append(text[:most], '…')
	}
	return ttl{text: string(text), outside: unknownTTL}
}

// inheritedTTL returns the TTL of a use of a wrapper. open is the offset of its arguments.
func (s *source) inheritedTTL(w *wrapper, at, open int) ttl {
	if w.inner == nil {
		return ttl{text: unknownTTL}
	}
	inner := w.inner.ttl
	if inner.parameter == "" || w.form != called || strings.IndexByte("( ", s.text[open-1]) < 0 {
		return ttl{text: cmp.Or(inner.outside, inner.text)}
	}
	x := &site{source: s, in: s.scopeOf(at)}
	list, _ := s.arguments(open)
	args := split(list)
	for _, arg := range args {
		name := namedArgument.FindString(arg)
		if name != "" && wordsOnly.FindString(name) == strings.TrimPrefix(inner.parameter, "$") {
			return x.ttlFrom(strings.TrimSpace(arg[len(name)-1:]), inner.unit)
		}
	}
	positional := inner.position >= 0 && inner.position < len(args) && !namedArgument.MatchString(args[inner.position])
	if positional && len(args) <= w.arity && !inlineWork.MatchString(args[inner.position]) {
		return x.ttlFrom(args[inner.position], inner.unit)
	}
	return ttl{text: cmp.Or(inner.outside, inner.text)}
}
