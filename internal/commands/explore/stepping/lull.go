package stepping

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lazy"
)

// This file lets the keys expire that outlive a release, such as a counter of tokens.

// lull lasts until such a key has expired: the first lull waits for the nearest expiry, and the next for the latest.
var lull = act{do: "lull"}

// Expiry is a key with its time to live.
type Expiry struct {
	Key   string
	After time.Duration
	// Note is the event with which the wait for it began.
	Note int64
}

// longestLull limits a lull. Only the virtual clock can skip the timers of a client.
func (p *play) longestLull() time.Duration {
	const day = 24 * time.Hour
	if p.subject.InRealTime() {
		return longLeaseTicks * p.tick.length
	}
	if _, skipsTimers := p.stage.(Thrifty); skipsTimers {
		return 3660 * day
	}
	return 31 * day
}

// othersAreDone reports whether no other host still needs the lock. The crowd of a semaphore gathers only after the lull.
func (p *play) othersAreDone() bool {
	return !slices.ContainsFunc(p.hosts, func(h *actor) bool {
		return !h.finished() && h.program[h.at] != lull && !h.program[h.at].joinsCrowd()
	})
}

func (p *play) awaitExpiry(h *actor) {
	h.at++
	keys := p.expiringKeys()
	if keys == nil {
		return
	}
	key := keys[len(keys)-1]
	if p.Expired == nil {
		key = keys[0]
	}
	if key.After > p.longestLull() {
		p.Unexpired = key
		return
	}
	p.log.Add(history.Event{Kind: history.Note, Code: history.CodeAnswer, Text: "nobody asks until " + key.Key + " expires"})
	key.Note, _ = p.log.Last()
	if !p.letPass(key.After + p.tick.length/2) {
		p.Unexpired = key
		return
	}
	p.Expired = append(p.Expired, key)
	p.tick.advance()
}

// letPass reports false if a host sends a command meanwhile, as a heartbeat that keeps its key alive does. The timers of
// the hosts get coarser as the time grows, so none is late by more than a fraction of its own length.
func (p *play) letPass(d time.Duration) bool {
	stage, thrifty := p.stage.(Thrifty)
	if thrifty {
		defer stage.OnlyPolls(false)
	}
	sends := func(h *actor) bool { return p.head(h) != nil }
	began := p.stage.Now()
	for passed := time.Duration(0); passed < d && p.err == nil; passed = p.since(began) {
		if thrifty {
			stage.Thin(passed / 8)
		}
		p.listen(min(max(passed, p.tick.length), d-passed))
		if slices.ContainsFunc(p.hosts, sends) {
			return false
		}
	}
	return true
}

var databaseLine = lazy.Compile(`(?m)^db(\d+):`)

// expiringKeys returns the keys on the nodes that have an expiry, the nearest first.
func (p *play) expiringKeys() (all []Expiry) {
	if p.subject.Server == Postgres {
		return nil
	}
	for node := range p.subject.Nodes {
		c := p.stage.Dial(node)
		ask := func(words ...string) []byte {
			reply, err := c.Run(words)
			p.err = cmp.Or(p.err, err)
			if len(reply) == 0 {
				return []byte("-no reply\r\n")
			}
			return reply
		}
		if stage, listsKeys := p.stage.(Listing); listsKeys {
			all = append(all, p.withExpiry(ask, stage.Keys(node))...)
		} else {
			all = append(all, p.inEachDatabase(ask)...)
		}
		c.Close()
	}
	slices.SortStableFunc(all, func(a, b Expiry) int { return cmp.Compare(a.After, b.After) })
	return all
}

// inEachDatabase finds the keys that the commands have named, and those with the name of the lock. A server also has
// the keys of earlier schedules.
func (p *play) inEachDatabase(ask func(...string) []byte) (all []Expiry) {
	for _, line := range databaseLine.FindAllStringSubmatch(string(ask("INFO", "keyspace")), -1) {
		ask("SELECT", line[1])
		var keys []string
		for _, s := range p.Steps {
			keys = append(keys, s.Keys...)
		}
		for _, key := range resp.Elements(ask("KEYS", "*"+p.log.name+"*")) {
			keys = append(keys, resp.Text(key))
		}
		all = append(all, p.withExpiry(ask, keys)...)
	}
	return all
}

func (p *play) withExpiry(ask func(...string) []byte, keys []string) (all []Expiry) {
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		const mostMillis = 1 << 42 // a Duration ends soon after it
		left, err := strconv.ParseInt(resp.Text(ask("PTTL", key)), 10, 64)
		if err == nil && left > 0 {
			shown := printable([]string{strings.ReplaceAll(key, p.log.name, LockName)})
			all = append(all, Expiry{Key: shown, After: time.Duration(min(left, mostMillis)) * time.Millisecond})
		}
	}
	return all
}

// Lasts returns the time to live for a sentence.
func (e Expiry) Lasts() string { return duration.Long(e.After) }

// Caveat says that the search has not waited for the key.
func (e Expiry) Caveat() string {
	return fmt.Sprintf("the key %s outlives a release and expires after %s, but the search could not wait for that", e.Key, e.Lasts())
}
