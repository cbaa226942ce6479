package node

import (
	"slices"
	"strconv"
)

// collectionSteps returns commands for one list, set or sorted set. Redis returns the members of a set in
// no fixed order, so scripts do not get these commands.
func (g *generator) collectionSteps() (steps []step) {
	key, draw := g.key(), []func(string) []string{g.listCommand, g.setCommand, g.sortedCommand}[g.IntN(3)]
	if g.IntN(4) > 0 {
		steps = append(steps, step{args: []string{"DEL", key}})
	}
	for range 12 {
		steps = append(steps, step{args: draw(key)})
		if g.IntN(12) == 0 {
			steps = append(steps, step{args: []string{"EXPIRE", key, g.ttl(1)}})
		}
	}
	return append(steps, step{args: []string{"TTL", key}}, step{args: []string{"TYPE", key}})
}

func (g *generator) listCommand(key string) []string {
	switch g.IntN(8) {
	case 0:
		return []string{g.pick("LPOP", "RPOP", "LLEN"), key}
	case 1:
		return []string{"LINDEX", key, g.number()}
	case 2:
		return []string{"LREM", key, g.number(), g.field()}
	case 3:
		return []string{g.pick("LTRIM", "LRANGE"), key, g.number(), g.number()}
	case 4:
		return []string{"LRANGE", key, "0", "-1"}
	}
	return append([]string{g.pick("LPUSH", "RPUSH"), key}, g.times(1, 3, g.field)...)
}

func (g *generator) setCommand(key string) []string {
	switch g.IntN(5) {
	case 0:
		return []string{g.pick("SCARD", "SMEMBERS"), key}
	case 1:
		return []string{"SISMEMBER", key, g.field()}
	}
	return append([]string{g.pick("SADD", "SADD", "SREM"), key}, g.times(1, 3, g.field)...)
}

func (g *generator) score() string {
	if g.IntN(4) == 0 {
		return g.pick("-inf", "+inf", "inf", "1.5", "0.1", "1e3", "1798252619085", "1798252619.0855446", "1e20", "abc", "nan")
	}
	return strconv.Itoa(g.IntN(5) - 1)
}

func (g *generator) bound() string { return g.pick("", "", "(") + g.score() }

func (g *generator) sortedCommand(key string) []string {
	withScores := g.times(0, 1, func() string { return g.anyCase("WITHSCORES") })
	limit := []string{"LIMIT", g.number(), g.number()}[:3*g.IntN(2)]
	switch g.IntN(12) {
	case 0:
		return append([]string{"ZREM", key}, g.times(1, 2, g.field)...)
	case 1:
		return []string{g.pick("ZSCORE", "ZRANK"), key, g.field()}
	case 2:
		return []string{g.pick("ZCOUNT", "ZREMRANGEBYSCORE"), key, g.bound(), g.bound()}
	case 3:
		return [][]string{{"ZCARD", key}, {"ZREMRANGEBYRANK", key, g.number(), g.number()}}[g.IntN(2)]
	case 4:
		return append([]string{g.pick("ZRANGE", "ZREVRANGE"), key, g.number(), g.number()}, withScores...)
	case 5:
		return slices.Concat([]string{"ZRANGEBYSCORE", key, g.bound(), g.bound()}, withScores, limit)
	case 6:
		return slices.Concat([]string{"ZRANGE", key, g.bound(), g.bound(), "BYSCORE"}, limit, withScores)
	case 7:
		return []string{"ZRANGE", key, "0", "-1", "WITHSCORES"}
	}
	args := slices.Concat([]string{"ZADD", key}, g.times(0, 1, func() string { return g.pick("NX", "xx", "GT", "LT") }), g.times(0, 1, func() string { return "CH" }))
	for range 1 + g.IntN(3) {
		args = append(args, g.score(), g.field())
	}
	return args
}
