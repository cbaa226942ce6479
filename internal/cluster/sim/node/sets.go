package node

import "slices"

// A set keeps its members in entry.list, in the order of insertion.
var setCommands = []*command{
	{name: "sadd", arity: -3, run: onList(aSet, doSAdd)},
	{name: "srem", arity: -3, run: onList(aSet, doSRem)},
	{name: "scard", arity: 2, run: onList(aSet, doLLen)},
	{name: "smembers", arity: 2, run: onList(aSet, func(members, _ []string) ([]string, any) { return members, bulks(members) })},
	{name: "sismember", arity: 3, run: onList(aSet, doSIsMember)},
}

func doSAdd(members, args []string) ([]string, any) {
	before := len(members)
	for _, m := range args {
		if !slices.Contains(members, m) {
			members = append(members, m)
		}
	}
	return members, int64(len(members) - before)
}

func doSRem(members, args []string) ([]string, any) {
	rest := slices.DeleteFunc(slices.Clone(members), func(m string) bool { return slices.Contains(args, m) })
	return rest, int64(len(members) - len(rest))
}

func doSIsMember(members, args []string) ([]string, any) {
	if slices.Contains(members, args[0]) {
		return members, int64(1)
	}
	return members, int64(0)
}
