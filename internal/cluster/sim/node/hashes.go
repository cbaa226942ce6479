package node

import (
	"slices"
	"strconv"
	"strings"
)

var hashCommands = []*command{
	{name: "hset", arity: -4, run: doHSet},
	{name: "hsetnx", arity: 4, run: parsed(doHSetEx)},
	{name: "hget", arity: 3, run: doHGet},
	{name: "hmget", arity: -3, run: doHMGet},
	{name: "hgetall", arity: 2, run: doHGetAll},
	{name: "hkeys", arity: 2, run: doHGetAll},
	{name: "hvals", arity: 2, run: doHGetAll},
	{name: "hexists", arity: 3, run: doHExists},
	{name: "hlen", arity: 2, run: doHLen},
	{name: "hdel", arity: -3, run: doHDel},
	{name: "hincrby", arity: 4, run: doHIncrBy},
}

// hash keeps its fields in the order of insertion, as a small hash of Redis does.
type hash struct{ fields []field }

type field struct {
	name, value string
	expire      int64 // as in entry
}

func (h *hash) clone() *hash { return &hash{slices.Clone(h.fields)} }

// find returns the index of a field, or -1 if there is none.
func (h *hash) find(name string) int {
	return slices.IndexFunc(h.fields, func(f field) bool { return f.name == name })
}

// set stores a field and reports whether it is new.
func (h *hash) set(name, value string) bool {
	if i := h.find(name); i >= 0 {
		h.fields[i].value = value
		return false
	}
	h.fields = append(h.fields, field{name: name, value: value})
	return true
}

func (h *hash) remove(name string) bool {
	i := h.find(name)
	if i >= 0 {
		h.fields = slices.Delete(h.fields, i, i+1)
	}
	return i >= 0
}

// hashOf returns the hash under key for reading, or nil if there is none.
func (n *Node) hashOf(key string) (*hash, any) {
	e, failed := n.typed(key, aHash)
	if e == nil {
		return nil, failed
	}
	return e.hash, nil
}

// openHash returns the hash under key for a change, or a new one if there is none. It must be
// called only when a change is certain.
func (n *Node) openHash(key string) *hash {
	e := n.keys[key]
	if e == nil {
		e = &entry{kind: aHash, hash: &hash{}}
		n.put(key, e)
	} else {
		n.edit(key)
	}
	return e.hash
}

// doHSet returns how many fields are new.
func doHSet(n *Node, argv []string) any {
	if len(argv)%2 != 0 {
		return errArity("hset")
	}
	if _, failed := n.hashOf(argv[1]); failed != nil {
		return failed
	}
	h, added := n.openHash(argv[1]), int64(0)
	for i := 2; i < len(argv); i += 2 {
		if h.set(argv[i], argv[i+1]) {
			added++
		}
		h.fields[h.find(argv[i])].expire = 0
	}
	n.verbatim(argv)
	return added
}

func (h *hash) get(name string) any {
	if h != nil {
		if i := h.find(name); i >= 0 {
			return h.fields[i].value
		}
	}
	return nil
}

func doHGet(n *Node, argv []string) any {
	h, failed := n.hashOf(argv[1])
	if failed != nil {
		return failed
	}
	return h.get(argv[2])
}

func doHMGet(n *Node, argv []string) any {
	h, failed := n.hashOf(argv[1])
	if failed != nil {
		return failed
	}
	out := make([]any, 0, len(argv)-2)
	for _, name := range argv[2:] {
		out = append(out, h.get(name))
	}
	return out
}

// doHGetAll runs HGETALL, HKEYS and HVALS.
func doHGetAll(n *Node, argv []string) any {
	h, failed := n.hashOf(argv[1])
	if failed != nil {
		return failed
	}
	out := []any{}
	if h != nil {
		for _, f := range h.fields {
			if !strings.EqualFold(argv[0], "hvals") {
				out = append(out, f.name)
			}
			if !strings.EqualFold(argv[0], "hkeys") {
				out = append(out, f.value)
			}
		}
	}
	return out
}

func doHExists(n *Node, argv []string) any {
	h, failed := n.hashOf(argv[1])
	if failed != nil {
		return failed
	}
	if h.get(argv[2]) == nil {
		return int64(0)
	}
	return int64(1)
}

func doHLen(n *Node, argv []string) any {
	h, failed := n.hashOf(argv[1])
	switch {
	case failed != nil:
		return failed
	case h == nil:
		return int64(0)
	}
	return int64(len(h.fields))
}

func doHDel(n *Node, argv []string) any {
	h, failed := n.hashOf(argv[1])
	if failed != nil {
		return failed
	}
	if h == nil {
		return int64(0)
	}
	n.edit(argv[1])
	gone := int64(0)
	for _, name := range argv[2:] {
		if h.remove(name) {
			gone++
		}
	}
	if len(h.fields) == 0 {
		n.drop(argv[1])
	}
	if gone > 0 {
		n.verbatim(argv)
	}
	return gone
}

func doHIncrBy(n *Node, argv []string) any {
	by, fine := integer(argv[3])
	if !fine {
		return errNotInteger
	}
	h, failed := n.hashOf(argv[1])
	if failed != nil {
		return failed
	}
	v := int64(0)
	if s, there := h.get(argv[2]).(string); there {
		if v, fine = integer(s); !fine {
			return errNotIntHash
		}
	}
	if overflows(v, by) {
		return errOverflow
	}
	v += by
	n.openHash(argv[1]).set(argv[2], strconv.FormatInt(v, 10))
	n.verbatim(argv)
	return v
}
