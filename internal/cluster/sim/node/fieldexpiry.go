package node

import (
	"slices"
	"strconv"

	"lockchaos/internal/protocol/rediscmd"
)

var fieldExpiryCommands = []*command{
	{name: "hsetex", arity: -6, run: parsed(doHSetEx)},
	{name: "hexpire", arity: -6, run: eachField(expireField)},
	{name: "hpexpire", arity: -6, run: eachField(expireField)},
	{name: "hexpireat", arity: -6, run: eachField(expireField)},
	{name: "hpexpireat", arity: -6, run: eachField(expireField)},
	{name: "hpersist", arity: -5, run: eachField(persistField)},
	{name: "httl", arity: -5, run: eachField(fieldTTL)},
	{name: "hpttl", arity: -5, run: eachField(fieldTTL)},
}

// withoutExpiredFields returns a hash without its expired fields, or nil if none is left. As with
// keys, a master deletes them, and a replica only hides them.
func (n *Node) withoutExpiredFields(key string, e *entry) *entry {
	expired := func(f field) bool { return f.expire != 0 && n.now > f.expire }
	if !slices.ContainsFunc(e.hash.fields, expired) {
		return e
	}
	live := e.clone()
	if live.hash.fields = slices.DeleteFunc(live.hash.fields, expired); len(live.hash.fields) == 0 {
		live = nil
	}
	switch {
	case n.role.replica:
		return live
	case live == nil:
		n.drop(key)
	default:
		n.put(key, live)
	}
	for _, f := range e.hash.fields {
		if expired(f) {
			n.verbatim([]string{"HDEL", key, f.name})
		}
	}
	return live
}

// doHSetEx runs HSETEX and HSETNX. It sets all fields or none.
func doHSetEx(n *Node, argv []string, c rediscmd.Command) any {
	key := argv[1]
	h, failed := n.hashOf(key)
	switch {
	case failed != nil:
		return failed
	case c.TwoExpiries, c.Expiry.Unit == rediscmd.Persist, c.Get, asksFields(c.If) && asksFields(c.AndIf):
		return errSyntax
	case c.AndIf != "", c.If != "" && !asksFields(c.If) && !asksKey(c.If):
		return n.unsupported(argv)
	case asksKey(c.If) && (h != nil) != (c.If == rediscmd.IfPresent):
		return int64(0)
	case c.Expiry.Time < 0:
		return errExpireTime(c.Name)
	}
	for _, name := range c.Fields {
		if asksFields(c.If) && (h.get(name) != nil) != (c.If == rediscmd.IfFieldsPresent) {
			return int64(0)
		}
	}
	for i, name := range c.Fields {
		h = n.openHash(key)
		h.set(name, c.Values[i])
		n.verbatim([]string{"HSET", key, name, c.Values[i]})
		f := &h.fields[h.find(name)]
		if f.expire = c.Expiry.Until(n.now, f.expire); f.expire != 0 || c.Expiry.Timed() {
			n.expireFieldAt(key, f, f.expire)
		}
	}
	return int64(1)
}

func asksKey(c rediscmd.Condition) bool { return c == rediscmd.IfAbsent || c == rediscmd.IfPresent }

func asksFields(c rediscmd.Condition) bool {
	return c == rediscmd.IfFieldsAbsent || c == rediscmd.IfFieldsPresent
}

// eachField returns a command that answers with one number for each field.
func eachField(do func(n *Node, key string, f *field, c rediscmd.Command) int64) func(*Node, []string) any {
	return parsed(func(n *Node, argv []string, c rediscmd.Command) any {
		if c.Expiry.Time < 0 {
			return errExpireTime(c.Name)
		}
		replies := make([]any, len(c.Fields))
		for i, name := range c.Fields {
			h, failed := n.hashOf(argv[1])
			if failed != nil {
				return failed
			}
			if replies[i] = noKey; h.get(name) != nil {
				replies[i] = do(n, argv[1], &h.fields[h.find(name)], c)
			}
		}
		return replies
	})
}

func expireField(n *Node, key string, f *field, c rediscmd.Command) int64 {
	when := c.Expiry.Until(n.now, 0)
	if !c.Replaces(f.expire, when) {
		return 0
	}
	return n.expireFieldAt(key, f, when)
}

// expireFieldAt returns 1, or 2 if it has deleted the field because the time is over.
func (n *Node) expireFieldAt(key string, f *field, when int64) int64 {
	if when <= n.now && !n.role.replica {
		doHDel(n, []string{"HDEL", key, f.name})
		return 2
	}
	n.edit(key)
	f.expire = when
	n.verbatim([]string{"HPEXPIREAT", key, strconv.FormatInt(when, 10), "FIELDS", "1", f.name})
	return 1
}

func persistField(n *Node, key string, f *field, _ rediscmd.Command) int64 {
	if f.expire == 0 {
		return noExpiry
	}
	n.edit(key)
	f.expire = 0
	n.verbatim([]string{"HPERSIST", key, "FIELDS", "1", f.name})
	return 1
}

func fieldTTL(n *Node, _ string, f *field, c rediscmd.Command) int64 {
	switch {
	case f.expire == 0:
		return noExpiry
	case c.Name == "HTTL":
		return (f.expire - n.now + 999) / 1000
	}
	return f.expire - n.now
}
