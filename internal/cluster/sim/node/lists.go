package node

import "slices"

var listCommands = []*command{
	{name: "rpush", arity: -3, run: onList(aList, doRPush)},
	{name: "lpush", arity: -3, run: onList(aList, doLPush)},
	{name: "lpop", arity: -2, run: withoutCount(onList(aList, doLPop))},
	{name: "rpop", arity: -2, run: withoutCount(onList(aList, doRPop))},
	{name: "llen", arity: 2, run: onList(aList, doLLen)},
	{name: "lindex", arity: 3, run: onList(aList, doLIndex)},
	{name: "lrange", arity: 4, run: withIntegers(2, onList(aList, doLRange))},
	{name: "ltrim", arity: 4, run: withIntegers(2, onList(aList, doLTrim))},
	{name: "lrem", arity: 4, run: withIntegers(1, onList(aList, doLRem))},
}

// onList returns a command for a list or a set. f gets the elements and the arguments after the key. It
// returns the new elements and the reply. It may only add or remove elements, and must not overwrite its input.
func onList(k kind, f func(list, args []string) ([]string, any)) func(*Node, []string) any {
	return func(n *Node, argv []string) any {
		e, failed := n.typed(argv[1], k)
		if failed != nil {
			return failed
		}
		next := entry{kind: k}
		if e != nil {
			next = *e
		}
		list, reply := f(next.list, argv[2:])
		if len(list) != len(next.list) {
			next.list = list
			n.replace(argv, &next, len(list))
		}
		return reply
	}
}

// replace stores the result of a command that has changed a collection. An empty one has no key.
func (n *Node) replace(argv []string, e *entry, size int) {
	if size == 0 {
		n.drop(argv[1])
	} else {
		n.put(argv[1], e)
	}
	n.verbatim(argv)
}

// withIntegers checks the first arguments after the key. Redis does so before it looks at the key.
func withIntegers(count int, run func(*Node, []string) any) func(*Node, []string) any {
	return func(n *Node, argv []string) any {
		for _, arg := range argv[2 : 2+count] {
			if _, fine := integer(arg); !fine {
				return errNotInteger
			}
		}
		return run(n, argv)
	}
}

// withoutCount rejects the count of a pop as a missing feature.
func withoutCount(run func(*Node, []string) any) func(*Node, []string) any {
	return func(n *Node, argv []string) any {
		if len(argv) > 2 {
			return n.unsupported(argv)
		}
		return run(n, argv)
	}
}

// span converts the first and the last index, which may count from the end, to the bounds of a slice.
func span(indexes []string, size int) (from, to int64) {
	from, _ = integer(indexes[0])
	last, _ := integer(indexes[1])
	if from < 0 {
		from = max(from+int64(size), 0)
	}
	if last < 0 {
		last += int64(size)
	}
	if last = min(last, int64(size)-1); from > last {
		return 0, 0
	}
	return from, last + 1
}

func doRPush(list, args []string) ([]string, any) {
	return append(list, args...), int64(len(list) + len(args))
}

func doLPush(list, args []string) ([]string, any) {
	all := slices.Concat(args, list)
	slices.Reverse(all[:len(args)])
	return all, int64(len(all))
}

func doLPop(list, _ []string) ([]string, any) {
	if len(list) == 0 {
		return nil, nil
	}
	return list[1:], list[0]
}

func doRPop(list, _ []string) ([]string, any) {
	if len(list) == 0 {
		return nil, nil
	}
	return slices.Clip(list[:len(list)-1]), list[len(list)-1]
}

func doLLen(list, _ []string) ([]string, any) { return list, int64(len(list)) }

func doLIndex(list, args []string) ([]string, any) {
	i, fine := integer(args[0])
	if !fine && len(list) > 0 {
		return list, errNotInteger
	}
	if i < 0 {
		i += int64(len(list))
	}
	if i < 0 || i >= int64(len(list)) {
		return list, nil
	}
	return list, list[i]
}

func doLRange(list, args []string) ([]string, any) {
	from, to := span(args, len(list))
	return list, bulks(list[from:to])
}

func doLTrim(list, args []string) ([]string, any) {
	from, to := span(args, len(list))
	return list[from:to:to], ok
}

// doLRem removes up to a count of equal elements, all for 0, and from the end for a negative count.
func doLRem(list, args []string) ([]string, any) {
	count, _ := integer(args[0])
	rest, gone := slices.Clone(list), int64(0)
	if count < 0 {
		slices.Reverse(rest)
	}
	rest = slices.DeleteFunc(rest, func(s string) bool {
		if s != args[1] || count != 0 && (gone == count || -gone == count) {
			return false
		}
		gone++
		return true
	})
	if count < 0 {
		slices.Reverse(rest)
	}
	return rest, gone
}

func bulks(list []string) []any {
	out := make([]any, len(list))
	for i, s := range list {
		out[i] = s
	}
	return out
}
