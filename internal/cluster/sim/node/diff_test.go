package node

import (
	"flag"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/sim/node/resp"
)

// The differential test sends the same random commands to a node and to a real redis-server. Both
// must return the same replies and the same remaining TTLs.
var (
	diffSessions = flag.Int("diff.sessions", 52, "sessions of the differential test")
	diffSeed     = flag.Uint64("diff.seed", 1, "seed of the first session")
)

const (
	sessionLength = 2000
	batch         = 250
)

// step is one command of a session.
type step struct {
	args []string
	// pause makes the test wait after the command, until short TTLs are over.
	pause bool
}

// settle is how long a pause lasts. The only short TTL of a session, 1 ms, is then over.
const settle = 20 * time.Millisecond

func (s step) String() string {
	if s.pause {
		return fmt.Sprintf("%q, then a pause", s.args)
	}
	return fmt.Sprintf("%q", s.args)
}

// mismatch is a step to which node and server reply differently.
type mismatch struct {
	at         int
	step       step
	sim, redis any
}

func TestDifferential(t *testing.T) {
	srv := startServer(t)
	used := map[string]int{}
	total := 0
	for i := range uint64(*diffSessions) {
		seed := *diffSeed + i
		steps := srv.session(seed)
		total += len(steps)
		for _, s := range steps {
			used[commandName(s.args)]++
		}
		if m := compare(srv, steps); m != nil {
			steps, m = shrink(srv, steps[:m.at+1], m)
			t.Fatalf("seed %d (-diff.seed=%[1]d -diff.sessions=1): after\n%s\nthe node replies\n  %#v\nand Redis\n  %#v",
				seed, lines(steps), m.sim, m.redis)
		}
	}
	t.Logf("%d commands, %d of them scripts", total, used["eval"]+used["evalsha"])
	if *diffSessions < 10 {
		return
	}
	for _, name := range allCommands() {
		elsewhere := slices.ContainsFunc(slices.Concat(sessionCommands(), conditionCommands, fieldExpiryCommands), func(c *command) bool { return c.name == name }) // see TestSessions and TestLockCommands
		if used[name] < 10 && !elsewhere {
			t.Errorf("%s occurs %d times in the differential test, want 10", name, used[name])
		}
	}
}

// allCommands returns the names of all commands and subcommands.
func allCommands() []string {
	var names []string
	for name, c := range commandTable {
		if name != c.name {
			continue // the table also has each name in upper case
		}
		if len(c.sub) == 0 {
			names = append(names, name)
		}
		for _, s := range c.sub {
			names = append(names, s.name)
		}
	}
	slices.Sort(names)
	return names
}

func commandName(args []string) string {
	name := strings.ToLower(args[0])
	if name == "script" && len(args) > 1 {
		name += "|" + strings.ToLower(args[1])
	}
	return name
}

func lines(steps []step) string {
	var b strings.Builder
	for _, s := range steps {
		fmt.Fprintf(&b, "  %s\n", s)
	}
	return b.String()
}

// compare runs the steps on a new node and on the emptied real server, and returns the first
// mismatch. A simulated replica gets the writes that the node replicates, and must end with the same
// keys.
func compare(srv *server, steps []step) *mismatch {
	srv.do("REPLICAOF", "NO", "ONE") // the last session may have left the server as a replica, because shrink removes steps
	srv.do("FLUSHALL")
	srv.do("SCRIPT", "FLUSH")
	replica := New(Options{Name: "replica"})
	n := New(Options{Name: "master", OnWrite: func(args []string) { replica.Do(anys(args)...) }})
	for from := 0; from < len(steps); {
		to := from
		for to < len(steps) && to < from+batch && (to == from || !steps[to-1].pause) {
			to++
		}
		if m := compareBatch(srv, n, steps[from:to]); m != nil {
			m.at += from
			return m
		}
		from = to
	}
	n.Do("DBSIZE") // this removes expired keys
	replica.now = n.now
	replica.sweep()
	if a, b := dump(n), dump(replica); a != b {
		return &mismatch{len(steps) - 1, step{args: []string{"(replica)"}}, a, b}
	}
	return nil
}

func compareBatch(srv *server, n *Node, steps []step) *mismatch {
	send(srv, steps)
	sim := make([]any, len(steps))
	for i, s := range steps {
		sim[i] = n.Do(anys(s.args)...)
	}
	var found *mismatch
	for i, s := range steps {
		if isDBSize(s) {
			srv.reply()
		}
		if r := srv.reply(); found == nil && !srv.alike(s.args, sim[i], r) {
			found = &mismatch{i, s, sim[i], r}
		}
	}
	if steps[len(steps)-1].pause {
		time.Sleep(settle)
	}
	return found
}

// isDBSize reports whether a step is DBSIZE. The test accesses all keys before each DBSIZE, so that
// Redis deletes the expired keys and does not count them.
func isDBSize(s step) bool { return strings.EqualFold(s.args[0], "dbsize") }

func send(srv *server, steps []step) {
	for _, s := range steps {
		if isDBSize(s) {
			srv.send(append([]string{"EXISTS"}, keyNames...))
		}
		srv.send(s.args)
	}
	srv.flush()
}

func anys(list []string) []any { return bulks(list) }

// dump returns all keys of a node in order.
func dump(n *Node) string {
	var out []string
	for key, e := range n.keys {
		s := fmt.Sprintf("%q %s %q %q %v %d", key, kindNames[e.kind], e.str, e.list, e.sorted, e.expire)
		if e.hash != nil {
			s += fmt.Sprintf(" %#v", e.hash.fields)
		}
		out = append(out, s)
	}
	slices.Sort(out)
	return strings.Join(out, "\n")
}

// slack is the allowed difference of remaining times in milliseconds, because a batch does not
// reach both servers at the same instant. All TTLs of a session are much longer.
const slack = 10_000

// alike reports whether two replies to a command are equivalent.
func alike(args []string, sim, redis any) bool {
	if e, is := sim.(resp.Error); is {
		r, too := redis.(resp.Error)
		return too && alikeErrors(string(e), string(r))
	}
	switch name := strings.ToLower(args[0]); name {
	case "info":
		_, isText := redis.(string)
		return isText == reflect.DeepEqual(reflect.TypeOf(sim), reflect.TypeOf("")) // both are texts, or both are errors
	case "smembers":
		a, _ := sim.([]any)
		b, is := redis.([]any)
		return is && len(a) == len(b) && !slices.ContainsFunc(b, func(m any) bool { return !slices.Contains(a, m) })
	case "time":
		return alikeTimes(sim, redis)
	}
	return same(sim, redis, timed(args))
}

// timed reports whether a reply may contain a time.
func timed(args []string) bool {
	all := strings.ToLower(strings.Join(args, " "))
	return strings.Contains(all, "ttl") || strings.Contains(all, "expiretime") || strings.Contains(all, "evalsha")
}

// same compares replies. Large integers that may be times can differ by slack.
func same(a, b any, timed bool) bool {
	switch x := a.(type) {
	case []any:
		y, is := b.([]any)
		return is && slices.EqualFunc(x, y, func(a, b any) bool { return same(a, b, timed) })
	case int64:
		y, is := b.(int64)
		if !is || x == y {
			return is
		}
		return timed && (x > slack && y > slack && max(x-y, y-x) < slack || // the values are in milliseconds
			x > slack/1000 && y > slack/1000 && max(x-y, y-x) < slack/1000) // the values are in seconds
	case string:
		y, is := b.(string)
		const own = "user_script:" // the start of Lua's own errors, whose words may differ
		if !is || x == y || strings.HasPrefix(x, own) && strings.HasPrefix(y, own) {
			return is
		}
		n, isNumber := integer(x)
		m, isToo := integer(y)
		return isNumber && isToo && same(n, m, timed)
	case resp.Error:
		y, is := b.(resp.Error)
		return is && alikeErrors(string(x), string(y))
	}
	return a == b
}

func alikeTimes(sim, redis any) bool {
	a, isA := sim.([]any)
	b, isB := redis.([]any)
	if !isA || !isB || len(a) != 2 || len(b) != 2 {
		return sim == redis
	}
	x, _ := strconv.ParseInt(a[0].(string), 10, 64)
	y, _ := strconv.ParseInt(b[0].(string), 10, 64)
	return x > 0 && max(x-y, y-x) <= slack/1000
}

// alikeErrors compares the texts of errors. For errors of Lua itself, only the first word must
// agree.
func alikeErrors(sim, redis string) bool {
	const compile = "ERR Error compiling script"
	if strings.HasPrefix(redis, compile) {
		return strings.HasPrefix(sim, compile)
	}
	if strings.HasPrefix(redis, "ERR user_script:") {
		return strings.HasPrefix(sim, "ERR ")
	}
	return sim == redis
}

// maxReplays is the maximum number of comparisons by shrink.
const maxReplays = 400

// shrink removes steps as long as a mismatch remains.
func shrink(srv *server, steps []step, m *mismatch) ([]step, *mismatch) {
	replays := 0
	for size := len(steps) / 2; size > 0; size /= 2 {
		for from := 0; from+size < len(steps) && replays < maxReplays; {
			shorter := slices.Concat(steps[:from], steps[from+size:])
			replays++
			if got := compare(srv, shorter); got != nil {
				steps, m = shorter[:got.at+1], got
			} else {
				from += size
			}
		}
	}
	return steps, m
}
