package record

import (
	"bytes"
	"crypto/sha1"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/resp"
)

// stream is an Observer for tests. unread is the data that the server has sent, but nobody has read
// yet.
type stream struct {
	server *Server
	unread string
	unsent string // it arrives only with Settle
}

func (s *stream) Drain() {
	b := s.unread
	s.unread = ""
	s.server.Feed([]byte(b), 0)
}

func (s *stream) Settle(time.Duration) {
	s.unread, s.unsent = s.unread+s.unsent, ""
	s.Drain()
}

const (
	acquire = `return redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2])`
	release = `if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`
)

func TestAScriptMayBuildTheKey(t *testing.T) {
	const fixed, builds = `redis.call('DEL','app:{job}')`, `redis.call('DEL','app:{'..ARGV[1]..'}')`
	s := NewServer(Target{Lock: "job", Key: "app:{job}", Scripts: new(Scripts)}, nil)
	s.Scripts.scriptAbility([]byte(fixed))
	for command, want := range map[string]bool{
		"EVAL " + fixed + " 0":                               true,
		fmt.Sprintf("EVALSHA %x 0", sha1.Sum([]byte(fixed))): true,
		"EVAL " + builds + " 0 job":                          true,
		"EVAL " + builds + " 0 job:tokens":                   false,
		"EVAL " + builds + " 0 app":                          false,
		"FCALL unlock 0 job":                                 true,
		"DEL job":                                            false,
	} {
		if got := s.CanChange(bytes.Fields([]byte(command))); got != want {
			t.Errorf("%s can change the lock: %t", command, got)
		}
	}
}

// Each change is attributed to the right host. A line is one of
//
//	w1 > COMMAND    the server gets COMMAND from w1
//	w1 < REPLY      the link of w1 reads the stream, and then REPLY, in which | ends a line
//	! COMMAND       the server sends COMMAND to its replicas
//	late COMMAND    the same, but only after the next reply
//	read            somebody reads the stream
//	at MS           the server's clock shows MS milliseconds
//	replica         the server is a replica from now on
//	evicting        the server's memory is full from now on
//	shifting        a fault changes the TTLs from now on
//
// ACQUIRE and RELEASE are scripts.
func TestBlame(t *testing.T) {
	for _, c := range []struct{ what, script, want string }{
		{"a script that succeeds with a null reply, as in Redisson, waits for its change", `
			! SET L b PXAT 400
			read
			w2 > EVAL redis.call("pexpire",KEYS[1],300) 1 L b
			late PEXPIREAT L 500
			w2 < $-1
			w1 > EVAL redis.call("pexpire",KEYS[1],300) 1 L a
			w1 < :250`, "set b; extend b by w2"},
		{"after a long hang, a second request of the owner explains a second change", `
			w1 > EVAL redis.call("hincrby",KEYS[1],ARGV[1],1);redis.call("pexpire",KEYS[1],300) 1 L a
			w1 > EVAL redis.call("hincrby",KEYS[1],ARGV[1],1);redis.call("pexpire",KEYS[1],300) 1 L a
			w2 > EVAL redis.call("hincrby",KEYS[1],ARGV[1],1);redis.call("pexpire",KEYS[1],300) 1 L b
			! HINCRBY L a 1
			! PEXPIREAT L 400
			read`, "set a by w1; extend a maybe by w1, w2"},
		{"the value shows which host set it", `
			w1 > SET L a NX PX 300
			w2 > SET L b NX PX 300
			! SET L b PXAT 400
			w1 < $-1
			w2 < +OK`, "set b by w2"},
		{"DELEX without a condition deletes the lock of another host", `
			! SET L a PXAT 400
			w1 > DELEX L IFEQ b
			w3 > DELIFEQ L c
			w2 > DELEX L
			! DEL L
			read`, "set a; delete a by w2"},
		{"MSETEX takes the lock", `
			w1 > MSETEX 1 L a NX PX 300
			! MSETEX 1 L a NX PXAT 400
			w1 < :1`, "set a by w1"},
		{"a field has a TTL", `
			w1 > HSETEX L FNX PX 300 FIELDS 1 owner a
			! HSETEX L FNX PXAT 400 FIELDS 1 owner a
			w1 < :1
			w2 > HGETDEL L FIELDS 1 owner
			! HDEL L owner
			read`, "set a by w1; delete a by w2"},
		{"a plain SET NX deletes nothing", `
			w1 > SET L a PX 300
			! SET L a PXAT 400
			w1 < +OK
			w1 > SET L a NX PX 300
			w2 > DEL L
			! DEL L
			read
			w1 < $-1
			w2 < :1`, "set a by w1; delete a by w2"},
		{"the server evicts a key just before a script that might have removed it", `
			evicting
			w1 > SET L a NX PX 300
			! SET L a PXAT 400
			w1 < +OK
			w2 > EVAL ZREMRANGEBYSCORE,ZADD 1 L b
			! DEL L
			read
			! SET L b PXAT 400
			w2 < +OK
			w2 > EVAL RELEASE 1 L b
			! DEL L
			w2 < :1`, "set a by w1; delete a; set b by w2; delete b by w2"},
		{"a clock fault deletes the lock while the script of a rival is under way", `
			w1 > SET L a NX PX 300
			! SET L a PXAT 400
			w1 < +OK
			shifting
			w2 > EVAL RELEASE 1 L b
			! DEL L
			read
			w2 < :0`, "set a by w1; expire a"},
		{"either of two hosts may have deleted the lock", `
			! SET L a PXAT 400
			w1 > DEL L
			w2 > DEL L
			! DEL L
			read
			w1 < :0
			w2 < :1`, "set a; delete a maybe by w1, w2"},
		{"either the owner or another host may have deleted the lock", `
			! SET L a PXAT 400
			read
			w1 > EVAL RELEASE 1 L a
			w2 > DEL L
			! DEL L
			read`, "set a; delete a maybe by w1, w2"},
		{"the reply shows which of two hosts deleted the lock", `
			! SET L a PXAT 400
			w1 > DEL L
			w2 > DEL L
			! DEL L
			w1 < :0
			w2 < :1`, "set a; delete a by w2"},
		{"a script that checks for another owner does nothing", `
			! SET L a PXAT 400
			w1 > EVAL RELEASE 1 L b
			w2 > DEL L
			! DEL L
			read`, "set a; delete a by w2"},
		{"the server evicts the lock while a host acquires it", `
			! SET L a PXAT 400
			read
			w1 > EVAL ACQUIRE 1 L b 300
			! DEL L
			! SET L b PXAT 500
			w1 < +OK`, "set a; delete a; set b by w1"},
		{"a plain SET sets its own value", `
			w1 > SET L b XX PX 300
			! SET L a PXAT 400
			read`, "set a"},
		{"a script is known by its hash", `
			w1 > SCRIPT LOAD ACQUIRE
			w1 < $40
			! SET L a PXAT 400
			w1 > EVALSHA HASH 1 L b 300
			! DEL L
			w1 < $-1`, "set a; delete a"},
		{"an unknown script can do anything", `
			! SET L a PXAT 400
			read
			w1 > EVALSHA HASH 1 L a
			! DEL L
			w1 < :1`, "set a; delete a by w1"},
		{"the lease was over when the release came", `
			! SET L a PXAT 400
			at 401
			w1 > EVAL RELEASE 1 L a
			! DEL L
			w1 < :0`, "set a; expire a"},
		{"the lease was over when the release was seen", `
			! SET L a PXAT 400
			at 401
			w1 > EVAL RELEASE 1 L a
			! DEL L
			w1 < :1`, "set a; delete a by w1"},
		{"a script returns -1 because the lock is gone", `
			! SET L a PXAT 400
			at 401
			w1 > EVAL RELEASE 1 L b
			! DEL L
			w1 < :-1`, "set a; expire a"},
		{"a script gets an owner, but deletes the lock without checking it", `
			! SET L a PXAT 400
			read
			w1 > EVAL return(redis.call("DEL",KEYS[1])) 1 L b
			w2 > EVAL RELEASE 1 L b
			! DEL L
			w1 < :1`, "set a; delete a by w1"},
		{"a transaction runs at EXEC", `
			w1 > MULTI
			w1 < +OK
			w1 > SET L a PX 300
			w1 < +QUEUED
			w2 > SET M b PX 300
			w1 > EXEC
			! MULTI
			! SET L a PXAT 400
			! EXEC
			w1 < *1
			w1 < +OK`, "set a by w1"},
		{"an answered command causes no later change", `
			w1 > SET L a PX 300
			! SET L a PXAT 400
			w1 < +OK
			! DEL L
			read`, "set a by w1; delete a"},
		{"one script makes two changes while another one is running", `
			w1 > EVAL ACQUIRE 1 L a 300
			w2 > EVAL ACQUIRE 1 L b 300
			! MULTI
			! SETNX L a
			! PEXPIREAT L 400
			! EXEC
			w1 < :1
			w2 < :0`, "set a by w1"},
		{"a lease that is over is deleted by the command that takes the lock", `
			! SET L a PXAT 400
			read
			at 401
			w1 > EVAL RELEASE 1 L a
			w2 > SET L b NX PX 300
			! MULTI
			! DEL L
			! SET L b PXAT 701
			! EXEC
			w2 < +OK
			w1 < :0`, "set a; expire a; set b by w2"},
		{"a script that can delete finds a lease over, and takes the lock", `
			! SET L a PXAT 400
			read
			at 401
			w2 > EVAL redis.call("SET",KEYS[1],ARGV[1])redis.call("PEXPIRE",KEYS[1],300) 1 L b
			! MULTI
			! DEL L
			! SET L b
			! PEXPIREAT L 701
			! EXEC
			w2 < :1`, "set a; expire a; set b by w2"},
		{"an owner takes its lock anew after its lease is over", `
			! SET L a PXAT 400
			read
			at 401
			w1 > EVAL redis.call("SET",KEYS[1],ARGV[1])redis.call("PEXPIRE",KEYS[1],300) 1 L a
			! MULTI
			! DEL L
			! SET L a
			! PEXPIREAT L 701
			! EXEC
			w1 < :1`, "set a; expire a; set a by w1"},
		{"a script that can delete finds a lease over, and takes nothing", `
			! SET L a PXAT 400
			read
			at 401
			w2 > EVAL if(redis.call("GET",KEYS[1]))then(redis.call("DEL",KEYS[1]))end(return(1)) 1 L b
			! DEL L
			w2 < :1`, "set a; expire a"},
		{"a command makes one change", `
			w1 > SET L a NX PX 300
			! SET L a PXAT 400
			w1 < +OK
			w1 > EVAL RELEASE 1 L a
			w2 > SET L b NX PX 300
			w2 > EVAL RELEASE 1 L b
			! DEL L
			! SET L b PXAT 400
			! DEL L
			w1 < :1`, "set a by w1; delete a by w1; set b by w2; delete b by w2"},
		{"a script deletes the lock of another host, and returns nil", `
			! SET L a PXAT 400
			read
			w1 > EVAL return(redis.call("DEL",KEYS[1])) 1 L
			! DEL L
			w1 < $-1`, "set a; delete a by w1"},
		{"the acquire script of Redisson returns nil when it has the lock", `
			w1 > EVAL redis.call("hincrby",KEYS[1],ARGV[1],1)redis.call("pexpire",KEYS[1],300) 1 L a:7
			! MULTI
			! HINCRBY L a:7 1
			! PEXPIREAT L 400
			! EXEC
			w1 < $-1`, "set a:7 by w1"},
		{"a hash with a mode, and an id as the name of a field", `
			w1 > EVAL redis.call("hset",KEYS[1],"mode","write")redis.call("hset",KEYS[1],ARGV[2],1) 1 L 300 0123456789abcdef:1
			! MULTI
			! HSET L mode write
			! HSET L 0123456789abcdef:1 1
			! PEXPIREAT L 400
			! EXEC
			w1 < +OK
			w1 > EVAL redis.call("hdel",KEYS[1],ARGV[1])redis.call("del",KEYS[1]) 1 L 0123456789abcdef:1
			! MULTI
			! HDEL L 0123456789abcdef:1
			! DEL L
			! EXEC
			w1 < :1`, "set 0123456789abcdef:1 by w1; delete 0123456789abcdef:1 by w1"},
		{"a script that joins a sorted set, and leaves it because it was too late", `
			w1 > ZADD L 1 a
			! ZADD L 1 a
			w1 < :1
			w2 > EVAL redis.call("zadd",KEYS[1],2,ARGV[1])redis.call("zrem",KEYS[1],ARGV[1]) 1 L b
			! MULTI
			! ZADD L 2 b
			! ZREM L b
			! EXEC
			w2 < :0`, "set a by w1"},
		{"a host joins a sorted set, and leaves it with a second command", `
			w1 > ZADD L 1 a
			! ZADD L 1 a
			w1 < :1
			w2 > ZADD L 2 b
			! ZADD L 2 b
			w2 < :1
			w2 > ZREM L b
			! ZREM L b
			w2 < :1`, "set a by w1; blind; found a"},
		{"a script whose command is an argument, beside one that sets the time to live", `
			! SET L a PXAT 400
			read
			w2 > EVAL if(redis.call("exists",KEYS[1])==1)then(return)end;redis.call("pexpire",KEYS[1],ARGV[2]) 1 L b 300
			w1 > EVAL if(redis.call("get",KEYS[1])==ARGV[1])then(return)redis.call(ARGV[2],KEYS[1])end 1 L a del
			! DEL L
			read
			w1 < :1
			w2 < $-1`, "set a; delete a by w1"},
		{"a negative time to live deletes the lock", `
			! SET L a PXAT 400
			read
			w1 > PEXPIRE L -5
			w2 > PEXPIRE L 5
			! DEL L
			read`, "set a; delete a by w1"},
		{"a hash with an owner and a host", `
			w1 > EVAL redis.call("hset",KEYS[1],"owner",ARGV[1])redis.call("hset",KEYS[1],"host",ARGV[2]) 1 L a h1
			! MULTI
			! HSET L owner a
			! HSET L host h1
			! PEXPIREAT L 400
			! EXEC
			w1 < :1`, "set h1 by w1"},
		{"a counter as a lock", `
			w1 > INCR L
			! INCR L
			w1 < :1
			w2 > INCR L
			! INCR L
			w2 < :2`, "set 1 by w1"},
		{"several keys at once", `
			w1 > MSETNX M x L a
			! MSETNX M x L a
			w1 < :1`, "set a by w1"},
		{"a script deletes the lock of another host, and takes it", `
			! SET L a PXAT 400
			read
			w1 > EVAL redis.call("DEL",KEYS[1])redis.call("SET",KEYS[1],ARGV[1]) 1 L b
			! MULTI
			! DEL L
			! SET L b
			! EXEC
			w1 < +OK`, "set a; set b by w1"},
		{"RENAME removes the lock, and then creates one with an unknown owner", `
			! SET L a PXAT 400
			read
			w1 > RENAME L M
			! RENAME L M
			w1 < +OK
			w2 > RENAME M L
			! RENAME M L
			w2 < +OK
			w3 > SET L b PX 300
			! SET L b PXAT 700
			w3 < +OK`, "set a; delete a by w1; blind; set b by w3"},
		{"a script deletes the lock with a time to live of 0", `
			! SET L a PXAT 400
			read
			w1 > EVAL return(redis.call("PEXPIRE",KEYS[1],0)) 1 L
			! DEL L
			w1 < :1`, "set a; delete a by w1"},
		{"SET NX GET returns the old value", `
			w1 > SET L a NX GET PX 300
			! SET L a PXAT 400
			w1 < $-1`, "set a by w1"},
		{"messages are no replies", `
			w1 > SUBSCRIBE c
			w1 < >3|$9|subscribe|$1|c|:1
			w1 > SET L a PX 300
			w1 < >3|$7|message|$1|c|$1|x
			! SET L a PXAT 400
			w1 < +OK`, "set a by w1"},
		{"a RESP2 connection is used again after its subscription", `
			w1 > SUBSCRIBE c
			w1 < *3|$9|subscribe|$1|c|:1
			w1 > UNSUBSCRIBE
			w1 < *3|$7|message|$1|c|$1|x
			w1 < *3|$11|unsubscribe|$1|c|:0
			w1 > DEL L
			w1 < :0
			! SET L a PXAT 400
			! DEL L
			read`, "set a; delete a"},
		{"a replica changes only by commands of its master", `
			! SET L a PXAT 400
			replica
			w1 > DEL L
			! DEL L
			read
			w1 < -READONLY`, "set a; delete a"},
		{"FLUSHALL deletes the lock", `
			! SET L a PXAT 400
			w1 > FLUSHALL
			! FLUSHALL
			w1 < +OK`, "set a; delete a by w1"},
	} {
		for _, bytes := range []int{1, 1000} { // bytes that arrive at a time
			if got := play(t, c.script, bytes); got != c.want {
				t.Errorf("%s, %d bytes at a time:\n  got  %s\n  want %s", c.what, bytes, got, c.want)
			}
		}
	}
}

func play(t *testing.T, script string, most int) string {
	t.Helper()
	rec, err := history.NewRecorder(io.Discard, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	var kept history.History
	rec.Keep(&kept)
	clock := time.UnixMilli(100)
	o := &stream{}
	o.server = NewServer(Target{Rec: rec, Node: "n1", Lock: "lock", Key: "L", Scripts: new(Scripts), Clock: func() time.Time { return clock }}, o)
	clients := map[string]*Client{}
	scripts := strings.NewReplacer("ACQUIRE", acquire, "RELEASE", release, "HASH", fmt.Sprintf("%x", sha1.Sum([]byte(acquire))))
	for line := range strings.Lines(strings.TrimSpace(script)) {
		w := strings.Fields(line)
		rest := func(from int) (words []string) {
			for _, x := range w[from:] {
				words = append(words, scripts.Replace(x))
			}
			return words
		}
		switch {
		case w[0] == "read":
			o.Drain()
			continue
		case w[0] == "replica":
			o.Drain()
			o.server.Replica = true
			continue
		case w[0] == "evicting":
			o.server.Evicting(true)
			continue
		case w[0] == "shifting":
			o.server.Shifting(true)
			continue
		case w[0] == "at":
			var ms int64
			_, _ = fmt.Sscan(w[1], &ms)
			clock = time.UnixMilli(ms)
			continue
		case w[0] == "late":
			o.unsent += string(resp.Encode(rest(1)...))
			continue
		case w[0] == "!":
			o.unread += string(resp.Encode(rest(1)...))
			continue
		case clients[w[0]] == nil:
			clients[w[0]] = o.server.Connect(w[0], w[0])
		}
		client := clients[w[0]]
		if w[1] == ">" {
			for part := range slices.Chunk(resp.Encode(rest(2)...), most) {
				client.Read(part)
				client.Deliver(len(part))
			}
			continue
		}
		reply := strings.ReplaceAll(w[2], "|", "\r\n") + "\r\n"
		if w[2] == "$40" {
			reply += strings.Repeat("a", 40) + "\r\n"
		}
		for part := range slices.Chunk([]byte(reply), most) {
			client.Answer(part)
		}
	}
	return summary(kept)
}

func summary(h history.History) string {
	var list []string
	for _, e := range h.Events {
		text := strings.TrimSpace(e.Change.How + " " + e.Owner)
		if e.Host != "" {
			text += " by " + e.Host
		}
		if e.Change.Maybe != nil {
			text += " maybe by " + strings.Join(e.Change.Maybe, ", ")
		}
		list = append(list, text)
	}
	return strings.Join(list, "; ")
}

// looking returns a server without a stream. Its clock is in milliseconds.
func looking(t *testing.T) (*Server, *history.History) {
	rec, err := history.NewRecorder(io.Discard, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = rec.Close() })
	var kept history.History
	rec.Keep(&kept)
	o := &stream{}
	o.server = NewServer(Target{Rec: rec, Node: "n1", Key: "L", Scripts: new(Scripts), Clock: time.Now}, o)
	return o.server, &kept
}

// send delivers a command of a host to the server. Its looks come from the address "from HOST".
func (s *Server) send(host string, command ...string) *Client {
	c := s.Connect(host, "from "+host)
	c.Read(resp.Encode(command...))
	c.Deliver(int(c.read))
	return c
}

func at(ms int64) time.Time { return time.UnixMilli(ms) }

var (
	free = Lock{Key: "L"}
	a    = Lock{Key: "L", Held: true, Owner: "a", Until: 400}
	b    = Lock{Key: "L", Held: true, Owner: "b", Until: 500}
)

// Looks produce the right record, even if they arrive in the wrong order.
func TestLooksInTheOrderOfTheServer(t *testing.T) {
	s, kept := looking(t)
	s.send("w0", "SET", "L", "a", "PX", "300").look(free, a, 100)
	s.send("w1", "DEL", "L")
	s.send("w2", "SET", "L", "b", "NX", "PX", "300")
	var both sync.WaitGroup
	both.Go(func() { s.RecordLooks(Looks{From: "from w2", Before: free, After: b, At: at(200)}) })
	time.Sleep(5 * time.Millisecond)
	both.Go(func() { s.RecordLooks(Looks{From: "from w1", Before: a, After: free, At: at(199)}) })
	both.Wait()
	s.RecordLooks(Looks{Before: free, After: free, At: at(501)})
	if got, want := summary(*kept), "set a by w0; delete a by w1; set b by w2; expire b"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// look passes the looks of a command to the server, and then its reply.
func (c *Client) look(before, after Lock, ms int64) {
	c.server.RecordLooks(Looks{From: c.from, Before: before, After: after, At: at(ms)})
	c.Answer([]byte("+OK\r\n"))
}

// If the harness itself looks, it waits for the looks of an earlier command. Here a simulated clock
// jump ended the lease of the owner "a", and then "b" took the lock.
func TestOwnLookWaits(t *testing.T) {
	s, kept := looking(t)
	s.send("w1", "SET", "L", "a", "NX", "PX", "300").look(free, a, 100)
	s.Shifting(true)
	c := s.send("w2", "SET", "L", "b", "NX", "PX", "300")
	var own sync.WaitGroup
	own.Go(func() { s.RecordLooks(Looks{From: "us", Before: b, After: b, At: at(201)}) })
	time.Sleep(5 * time.Millisecond)
	c.look(free, b, 200)
	own.Wait()
	s.RecordLooks(Looks{Before: free, After: free, At: at(199)}) // these looks came late
	if got, want := summary(*kept), "set a by w1; expire a; set b by w2"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// A command whose connection was closed before its looks came still made the change.
func TestChangeOfClosedConnection(t *testing.T) {
	s, kept := looking(t)
	s.send("w1", "SET", "L", "a", "NX", "PX", "300").look(free, a, 100)
	c := s.send("w1", "DEL", "L")
	s.mu.Lock()
	s.pending[0].abandoned = true // Close sets this before it waits for the server
	s.mu.Unlock()
	s.RecordLooks(Looks{Before: free, After: free, At: at(200)})
	c.Answer([]byte(":1\r\n"))
	if got, want := summary(*kept), "set a by w1; delete a by w1"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// If the looks of a command never arrive, the record does not guess what happened.
func TestMissingLooks(t *testing.T) {
	s, kept := looking(t)
	s.send("w1", "SET", "L", "a", "NX", "PX", "300").look(free, a, 100)
	c := s.send("w2", "SET", "L", "b", "PX", "300")
	s.RecordLooks(Looks{Before: b, After: b, At: at(201)})
	c.look(a, b, 200)
	if got, want := summary(*kept), "set a by w1; blind; found b"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// If a request is delivered just after the server has closed the connection, nobody waits for its
// reply.
func TestDeliverAfterClose(t *testing.T) { synctest.Test(t, testDeliverAfterClose) }

func testDeliverAfterClose(t *testing.T) {
	s, _ := looking(t)
	for _, host := range []string{"w1", "w2"} {
		c := s.Connect(host, host)
		c.Close()
		c.Read(resp.Encode("DEL", "L"))
		start := time.Now()
		c.Turn()
		if waited := time.Since(start); waited > turnWait/2 {
			t.Fatalf("%s waited %s", host, waited)
		}
		c.Deliver(int(c.read))
	}
}

// pausedStream answers no Settle until the server is resumed.
type pausedStream struct {
	stream
	resumed chan struct{}
}

func (p *pausedStream) Settle(wait time.Duration) {
	select {
	case <-p.resumed:
		p.stream.Settle(wait)
	case <-time.After(wait):
	}
}

func TestAServerThatHangsForMinutesStillRunsTheRequestOfAClientThatLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kept, o := new(history.History), &pausedStream{resumed: make(chan struct{})}
		o.server = NewServer(Target{Rec: history.NewMemory(kept, history.Header{}), Key: "L", Scripts: new(Scripts), Clock: time.Now}, o)
		c := o.server.Connect("w1", "w1")
		c.Read(resp.Encode("SET", "L", "a", "NX"))
		c.Turn()
		c.Deliver(int(c.read))
		o.unsent = string(resp.Encode("SET", "L", "a"))
		c.Close()
		time.Sleep(5*time.Minute + time.Second)
		close(o.resumed)
		synctest.Wait()
		o.server.Close()
		if len(kept.Events) != 1 || kept.Events[0].Host != "w1" {
			t.Errorf("expected that w1 has set the lock, got %+v", kept.Events)
		}
	})
}
