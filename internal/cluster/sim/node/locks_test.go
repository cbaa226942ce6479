package node

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/record"
	"lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/protocol/rediscmd"
	"lockchaos/internal/testkit/testtier"
)

// lockForm is a command on the lock L. Its words in lower case are drawn: see lockCommand.
type lockForm struct {
	text      string
	needs     string // a command that a server refuses if it lacks the form
	simulated bool
}

var lockForms = []lockForm{
	{"SET L name nx? expiry?", "", true},
	{"SET L name nx? GET expiry?", "SET L a NX GET", true},
	{"DEL L", "", true},
	{"PEXPIRE L ms", "", true},
	{"PERSIST L", "", true},
	{"PTTL L", "", true},
	{"HSET L owner value", "", true},
	{"HSETNX L owner value", "", true},
	{"HINCRBY L counted 1", "", true},
	{"HDEL L field", "", true},
	{"GETEX L PX ms", "", false},
	{"PEXPIREAT L at when", "PEXPIRE L 1 NX", false},

	{"SET L name IFEQ name get? expiry?", "SET L a IFEQ a", true},
	{"SET L name NX IFEQ name", "SET L a IFEQ a", true},
	{"SET L name IFEQ name expiry expiry", "SET L a IFEQ a", true},
	{"SET L name IFEQ name PERSIST", "SET L a IFEQ a", true},
	{"SET L name IFNE name get? expiry?", "SET L a IFNE a", true},
	{"DELEX L", "DELEX L", true},
	{"DELEX L IFEQ name", "DELEX L", true},
	{"DELEX L IFNE name", "DELEX L", true},
	{"DELEX L IFEQ name expiry", "DELEX L", true},
	{"DELIFEQ L name", "DELIFEQ L a", true},
	{"MSETEX 2 M name L name nx? expiry?", "MSETEX 1 L a", true},
	{"MSETEX 1 L name NX XX", "MSETEX 1 L a", true},
	{"MSETEX 1 L name expiry PERSIST", "MSETEX 1 L a", true},
	{"DEL M", "MSETEX 1 L a", true},

	{"HSETEX L fnx? expiry? FIELDS 1 owner value", "HSETEX L FIELDS 1 a a", true},
	{"HSETEX L fnx? expiry? FIELDS 2 owner value n 1", "HSETEX L FIELDS 1 a a", true},
	{"HSETEX L nx? expiry? FIELDS 1 owner value", "HSETEX L NX FIELDS 1 a a", true},
	{"HSETEX L FNX FXX FIELDS 1 owner value", "HSETEX L FIELDS 1 a a", true},
	{"HSETEX L PX ms KEEPTTL FIELDS 1 owner value", "HSETEX L FIELDS 1 a a", true},
	{"HEXPIRE L seconds when? FIELDS 2 owner n", "HTTL L FIELDS 1 a", true},
	{"HPEXPIRE L ms FIELDS 1 field", "HTTL L FIELDS 1 a", true},
	{"HPEXPIREAT L at when? FIELDS 2 n owner", "HTTL L FIELDS 1 a", true},
	{"HPEXPIREAT L at XX order FIELDS 2 n owner", "HEXPIRE L 1 XX LT FIELDS 1 a", true},
	{"HPEXPIREAT L at order XX FIELDS 2 n owner", "HEXPIRE L 1 XX LT FIELDS 1 a", true},
	{"HPERSIST L FIELDS 2 field other", "HTTL L FIELDS 1 a", true},
	{"HTTL L FIELDS 2 owner n", "HTTL L FIELDS 1 a", true},
	{"HPTTL L FIELDS 2 owner n", "HTTL L FIELDS 1 a", true},
	{"HGETEX L PX ms FIELDS 2 field other", "HGETEX L FIELDS 1 a", false},
	{"HGETEX L PERSIST FIELDS 1 field", "HGETEX L FIELDS 1 a", false},
	{"HGETDEL L FIELDS 1 field", "HGETDEL L FIELDS 1 a", false},
}

// lockCommand draws the words of a form. A word that ends with "?" is optional. The field owner of a
// hash has the name of the owner, or else it is that name and has a count.
func (g *generator) lockCommand(form, owner string) (args []string) {
	for word := range strings.FieldsSeq(form) {
		word, optional := strings.CutSuffix(word, "?")
		if optional && g.IntN(3) == 0 {
			continue
		}
		g.draws++ // two equal durations would end at times that GT and LT cannot order in advance
		seconds := strconv.Itoa((1+g.IntN(8))*lockGrid + g.draws%(lockGrid/2/grid)*grid)
		at := strconv.FormatInt((g.start.Unix()+int64(g.IntN(9)*lockGrid-lockGrid/4))*1000, 10)
		value, counted := g.pick("w1", "w2"), "n"
		if owner != "owner" {
			value, counted = "1", owner
		}
		drawn, found := map[string]string{
			"name": g.pick("w1", "w2"), "owner": owner, "value": value, "counted": counted, "field": g.pick(owner, "n"),
			"nx": g.pick("NX", "XX"), "fnx": g.pick("FNX", "FXX"), "get": "GET", "when": g.pick("NX", "XX", "GT", "LT"), "order": g.pick("GT", "LT"),
			"seconds": seconds, "ms": g.pick(seconds+"000", seconds+"000", seconds+"000", "0", "-1"), "at": at,
			"expiry": g.pick("EX "+seconds, "PX "+seconds+"000", "PXAT "+at, "KEEPTTL", "PX "+g.pick("0", "-1")),
		}[word]
		if !found {
			drawn = word
		}
		args = append(args, strings.Fields(drawn)...)
	}
	return args
}

// lockGrid is the distance between the TTLs of locks in seconds, without their small differences.
const lockGrid = 10_000_000

// follow connects to a server as a replica. The result returns the commands that have come since its
// last call.
func follow(srv *server) func() [][]string {
	replica := dial(srv.t, srv.conn.RemoteAddr().String())
	replica.send([]string{"SYNC"})
	replica.flush()
	var size int64
	for size == 0 { // empty lines come while the server saves its data
		line, err := replica.r.ReadString('\n')
		if err != nil || line[0] == '-' {
			srv.t.Fatalf("SYNC: %q, %v", line, err)
		}
		size, _ = strconv.ParseInt(strings.Trim(line, "$\r\n"), 10, 64)
	}
	if _, err := io.CopyN(io.Discard, replica.r, size); err != nil {
		srv.t.Fatal(err)
	}
	return func() (commands [][]string) {
		srv.do("SET", "end", "")
		for {
			var args []string
			for _, word := range replica.reply().([]any) {
				args = append(args, word.(string))
			}
			if slices.Contains(args, "end") {
				return commands
			}
			commands = append(commands, args)
		}
	}
}

// storedLock asks a server for the owner of L and the end of its lease. debris reports a hash without
// its owner.
func storedLock(srv *server, field string) (l record.Lock, debris bool) {
	l.Owner, l.Held = srv.do("GET", "L").(string)
	left, _ := srv.do("PTTL", "L").(int64)
	if value, found := srv.do("HGET", "L", field).(string); found {
		l.Owner, l.Held = field, true
		if field == "owner" {
			l.Owner = value
		}
		ttls, _ := srv.do("HPTTL", "L", "FIELDS", "1", field).([]any)
		if len(ttls) == 1 && ttls[0].(int64) > 0 && (left < 0 || ttls[0].(int64) < left) {
			left = ttls[0].(int64)
		}
	}
	if l.Held && left >= 0 {
		l.Until = now() + left
	}
	return l, !l.Held && left != noKey
}

// sameLock reports whether a record shows the stored lock. A lease that is over counts as no lock.
func sameLock(recorded, stored record.Lock) bool {
	if !recorded.Held || recorded.Until != 0 && recorded.Until < now() {
		return !stored.Held
	}
	return stored.Held && recorded.Owner == stored.Owner && same(recorded.Until, stored.Until, true)
}

// Random commands on a lock get the same replies from a node as from a real server. After each one, the
// streams of both lead to a record of the lock that the server stores. The test uses the forms that the
// server has: make servers-test runs it on newer servers.
func TestLockCommands(t *testing.T) {
	srv := startServer(t, "--repl-diskless-sync", "no")
	stream := follow(srv)
	forms := slices.DeleteFunc(slices.Clone(lockForms), func(f lockForm) bool {
		srv.do("FLUSHALL")
		return f.needs != "" && isError(srv.do(strings.Fields(f.needs)...))
	})
	t.Logf("the server has %d of %d forms", len(forms), len(lockForms))
	for seed := range uint64(testtier.Size(testtier.Long, 4, *diffSessions)) {
		srv.do("FLUSHALL")
		stream()
		g, withNode := newGenerator(*diffSeed+seed), seed%4 > 0
		owner := g.pick("owner", "0f8fad5b-d9cb-469f-a165-70867728950e:1")
		real, simulated := record.Lock{Key: "L"}, record.Lock{Key: "L"}
		n := New(Options{OnWrite: func(args []string) { simulated.Apply(args, now()) }})
		var log []string
		run := func(args ...string) {
			want, got, changes := srv.do(args...), n.Run(args...), stream()
			log = append(log[max(len(log)-8, 0):], fmt.Sprintf("%s: %v, with the stream %v", args, want, changes))
			// The servers word their errors differently.
			if withNode && !(isError(got) && isError(want)) && !same(got, want, timed(args)) {
				t.Fatalf("seed %d: the node replies %v after\n%s", *diffSeed+seed, got, strings.Join(log, "\n"))
			}
			for _, change := range changes {
				if c := rediscmd.Parse(change); c.Action == rediscmd.Unknown || c.Unclear {
					t.Fatalf("the table of commands cannot read %q", change)
				}
				real.Apply(change, now())
			}
		}
		for range 300 {
			form := forms[g.IntN(len(forms))]
			if withNode && !form.simulated {
				continue
			}
			run(g.lockCommand(form.text, owner)...)
			stored, debris := storedLock(srv, owner)
			if debris {
				run("DEL", "L")
			}
			if !sameLock(real, stored) || withNode && !sameLock(simulated, stored) {
				t.Fatalf("seed %d: the server has\n%+v\nits record\n%+v\nand the node's record\n%+v\nafter\n%s",
					*diffSeed+seed, stored, real, simulated, strings.Join(log, "\n"))
			}
		}
	}
}

func isError(reply any) bool {
	_, is := reply.(resp.Error)
	return is
}

func now() int64 { return time.Now().UnixMilli() }
