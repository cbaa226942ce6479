package inventory

import (
	"regexp"
	"slices"
	"time"

	"lockchaos/internal/engine/libraries/bugs"
	"lockchaos/internal/text/lazy"
)

// unmetNeeds returns the conditions of known bugs that the code of a lock rules out. origin is the call of
// the library behind its wrappers.
func unmetNeeds(l, origin *Lock) (unmet []bugs.Need) {
	if origin.neverRetries {
		unmet = append(unmet, bugs.Retries)
	}
	if ttl, _ := time.ParseDuration(l.ttl.text); ttl > 0 || l.ttl.text == noTTL { // an unknown TTL is no duration
		unmet = append(unmet, bugs.ZeroTTL)
	}
	return unmet
}

var (
	// pythonClient matches the name of the client in a call of redis-py or python-redis-lock.
	pythonClient = lazy.Compile(`^([\w.]+)\.lock\(|Lock\(\s*([\w.]+)\s*,`)
	// plainClient matches the code that makes a client of redis-py without retries.
	plainClient = lazy.Compile(`^(?:await )?[\w.]*(?:\bfrom_url\(|Redis\(\s*connection_pool\s*=)`)
	mayRetry    = lazy.Compile(`(?i)retry|cluster|sentinel|\*\*`)
	ownPool     = lazy.Compile(`ConnectionPool[.(]|\bfrom_url\(`)
)

// neverRetries reports whether the file of a lock makes its client of redis-py, and only in ways without retries.
func neverRetries(l *Lock, text string) bool {
	if l.Library != "redis-py" && l.Library != "python-redis-lock" {
		return false
	}
	m := pythonClient.FindStringSubmatch(l.Code)
	if m == nil || mayRetry.MatchString(text) || !ownPool.MatchString(text) {
		return false
	}
	// A parameter or an import with this name matches, too, and is no plain client.
	name := regexp.QuoteMeta(m[1] + m[2])
	bindings := regexp.MustCompile(`(?m)^[ \t]*`+name+`\s*(?::[^=\n]+)?=\s*(.*)|(?:\bdef \w+\([^)]*|\b(?:import|as|for)\b.*)\b`+name+`\b[^.]`).FindAllStringSubmatch(text, -1)
	return bindings != nil && !slices.ContainsFunc(bindings, func(b []string) bool { return !plainClient.MatchString(b[1]) })
}
