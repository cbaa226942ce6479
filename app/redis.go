package app

import (
	"crypto/sha1"
	"encoding/hex"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/cluster/witness"
)

// command is one command of a Redis client.
type command struct {
	name   string // upper case
	words  []string
	keys   []int  // indexes of the keys in words
	script string // the script or function that it runs
	nx     bool   // the command sets a key only if it does not exist
	read   bool   // the command changes nothing
	client string // the address of the connection
	node   int    // the index of the server
	db     string // prefix for the names of keys in a database other than 0
	sent   time.Time
}

// commands are the commands with keys, by their names in upper and in lower case.
type commands map[string]*keySpec

// keySpec says which words of a command are keys.
type keySpec struct {
	first, last, step int
	numbered          bool // the number of keys is in the word before the first key
	read              bool // the command changes nothing
}

// newCommands converts the reply to the Redis command COMMAND.
func newCommands(list map[string]*redis.CommandInfo) commands {
	all := commands{}
	for name, info := range list {
		s := &keySpec{
			first: int(info.FirstKeyPos), last: int(info.LastKeyPos), step: max(1, int(info.StepCount)),
			read: !slices.Contains(info.Flags, "write"),
		}
		switch name = strings.ToUpper(name); name {
		case "EVAL", "EVALSHA", "FCALL", "EVAL_RO", "EVALSHA_RO", "FCALL_RO":
			s = &keySpec{first: 3, step: 1, numbered: true, read: strings.HasSuffix(name, "_RO")}
		}
		if s.first > 0 {
			all[name], all[strings.ToLower(name)] = s, s
		}
	}
	return all
}

// find returns nil for a command without keys.
func (all commands) find(name []byte) *keySpec {
	if s := all[string(name)]; s != nil {
		return s
	}
	return all[strings.ToUpper(string(name))]
}

// parse returns nil if the server will reject the command. A script may have no keys.
func (s *keySpec) parse(words [][]byte) *command {
	c := &command{name: strings.ToUpper(string(words[0])), read: s.read}
	first, last, step := s.first, s.last, s.step
	if last < 0 {
		last += len(words)
	}
	if s.numbered {
		if len(words) < 4 {
			return nil
		}
		n, _ := strconv.Atoi(string(words[2]))
		last = 2 + n
		c.script = strings.ToLower(string(words[1]))
		if c.name == "EVAL" || c.name == "EVAL_RO" {
			hash := sha1.Sum(words[1])
			c.script = hex.EncodeToString(hash[:])
		}
	}
	if first >= len(words) || last >= len(words) {
		return nil
	}
	for i := first; i <= last; i += step {
		c.keys = append(c.keys, i)
	}
	c.words = make([]string, len(words))
	for i, w := range words {
		c.words[i] = string(w)
	}
	c.nx = c.name == "SETNX" || c.name == "SET" && slices.ContainsFunc(c.words[2:], func(w string) bool { return strings.EqualFold(w, "NX") })
	return c
}

// key returns the name under which a key is recorded. It includes the number of a database other
// than 0.
func (c *command) key(i int) string { return c.db + c.words[i] }

// write describes the change of a key like an SQL statement, with a text and values.
func (c *command) write(key int) (text string, values []string) {
	name := c.name
	if c.script != "" {
		name = "script " + c.script[:min(8, len(c.script))]
	}
	return name + " " + keyPattern(c.words[key]), valuesOf(c.words[key])
}

// lockKey has the name of a lock, and its key in Redis. They differ if each owner gets its own key.
type lockKey struct{ name, copy string }

// redisConn is one connection of the application to a Redis server.
type redisConn struct {
	*Trial
	client   net.Conn
	address  string // address of client
	node     int
	password string                 // password of a private server
	db       atomic.Pointer[string] // prefix for names of keys, see command.db
	pid      atomic.Int64           // the process of the client; 0 if unknown
}

func (t *Trial) connect(client net.Conn, node int, password string) *redisConn {
	r := &redisConn{Trial: t, client: client, node: node, password: password}
	if client != nil {
		r.address = client.RemoteAddr().String()
	}
	r.db.Store(new(""))
	if t.Fault == Expire && t.known.hasUnguarded() {
		go func() { r.pid.Store(int64(processOf(client, int(t.command.Load())))) }() // pauseHolder needs the process
	}
	return r
}

// decide returns what the proxy must do with a command.
func (r *redisConn) decide(words [][]byte) witness.Order {
	r.seen.Add(1)
	if r.Fault == RedisDown && r.isDown() {
		return dropCommand()
	}
	s := r.commands.find(words[0])
	if s == nil {
		return r.control(words)
	}
	if s.read && r.Fault != NoLock {
		if r.known == nil && len(words) == 2 {
			r.noteRead(string(words[1]))
		}
		return witness.Order{}
	}
	c := s.parse(words)
	if c == nil {
		return witness.Order{}
	}
	c.client, c.node, c.sent, c.db = r.address, r.node, time.Now(), *r.db.Load()
	if len(c.keys) == 0 {
		r.findKeys(c)
	}
	var order witness.Order
	var uses []use // one for each key in order.Keys, then one for each other write
	for _, i := range c.keys {
		u := use{key: lockKey{c.key(i), c.words[i]}, lock: r.isLock(c, i)}
		if u.lock {
			if u.key = r.copyFor(c, i); u.key.copy != c.words[i] {
				if order.Send == nil {
					order.Send = slices.Clone(c.words)
				}
				order.Send[i] = u.key.copy
			}
		}
		if !c.read && (!u.lock || c.script != "" && r.known == nil) {
			text, values := c.write(i)
			u.write = r.write(r.ctx, c.key(i), text, values)
		}
		if !c.read && (u.lock || u.write != nil && c.script != "") {
			order.Keys = append(order.Keys, u.key.copy)
			uses = slices.Insert(uses, len(order.Keys)-1, u)
		} else if u.write != nil && r.known != nil {
			uses = append(uses, u)
		}
	}
	if len(uses) == 0 {
		return order
	}
	if r.known != nil && len(uses) > 0 && uses[len(uses)-1].write != nil && r.disconnected() { // the client gave up while its write was delayed
		return dropCommand()
	}
	struck := false
	if uses[0].lock {
		if r.startOutage(c, uses[0].key) {
			return dropCommand()
		}
		var o witness.Order
		if o, struck = r.strike(c, uses[0].key); o.Done != nil {
			return o
		}
		order.First = o.First
		if r.tries(c) && r.mayTake(uses[0].key, r.node) {
			order.First = []string{"DEL", uses[0].key.copy}
		}
	}
	alone := order.First == nil && c.replySuffices()
	if alone {
		order.Keys = nil
	}
	order.Done = func(before, after []witness.Look, reply []byte) ([]byte, error) {
		if alone {
			if reply[0] == '-' {
				return reply, nil
			}
			before, after = r.fromReply(c, uses[0].key, reply)
		}
		for i, u := range uses {
			changed := i >= len(before) || !slices.Equal(before[i].Marks, after[i].Marks)
			switch {
			case !u.lock:
			case struck && i == 0:
				r.recordStolen(c, u.key, after[i])
			default:
				if order.First != nil && i == 0 {
					r.takeAway(u.key, r.node, c.sent)
					before[i] = witness.Look{}
				}
				if h := r.observe(c, u.key, before[i], after[i]); h != nil {
					if err := r.onAcquired(h, int(r.pid.Load()), r.disconnected); err != nil {
						return nil, err
					}
				}
			}
			if u.write != nil {
				r.answered(u.write, c, changed, string(reply))
			}
		}
		return reply, nil
	}
	return order
}

// noteRead counts reads of a key that another connection has set. Such a key may be a cache.
func (r *redisConn) noteRead(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if l := r.locks[*r.db.Load()+key]; l != nil && len(l.open) > 0 && l.open[0].client != r.address {
		l.read++
	}
}

// disconnected reports whether the client has closed its connection.
func (r *redisConn) disconnected() bool {
	raw, err := r.client.(*net.TCPConn).SyscallConn()
	if err != nil {
		return true
	}
	n := 1
	err = raw.Control(func(fd uintptr) {
		n, _, err = syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
	})
	return err == nil && n == 0
}

// findKeys finds locks among the arguments of a script that does not declare its keys.
func (t *Trial) findKeys(c *command) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := 3; i < len(c.words); i++ {
		l := t.locks[c.key(i)]
		if l != nil && l.wanted || t.known != nil && t.known.Locks[keyPattern(c.key(i))] != nil {
			c.keys = append(c.keys, i)
		}
	}
}

// replySuffices reports whether the reply to SET NX or SETNX shows its whole effect. Then the proxy
// does not read the key before and after the command.
func (c *command) replySuffices() bool {
	return c.nx && !slices.ContainsFunc(c.words[min(3, len(c.words)):], func(w string) bool { return strings.EqualFold(w, "GET") })
}

// fromReply derives the values of the key before and after a SET NX or SETNX from the reply.
func (r *redisConn) fromReply(c *command, key lockKey, reply []byte) (before, after []witness.Look) {
	if reply[0] == '+' || string(reply) == ":1\r\n" {
		l := witness.Look{Held: true, Value: c.words[2], Marks: c.words[2:3]}
		l.Left, l.Ends = c.lease()
		return []witness.Look{{}}, []witness.Look{l}
	}
	l := witness.Look{Held: true}
	r.mu.Lock()
	defer r.mu.Unlock()
	if h := r.holder(key, r.node); h != nil {
		l.Marks = []string{h.Owner}
	}
	return []witness.Look{l}, []witness.Look{l}
}

// lease returns the time to live that a SET gives to its key.
func (c *command) lease() (left time.Duration, ends bool) {
	for i, w := range c.words[3:max(3, len(c.words)-1)] {
		n, err := strconv.ParseInt(c.words[i+4], 10, 64)
		if err != nil {
			continue
		}
		switch strings.ToUpper(w) {
		case "EX":
			return time.Duration(n) * time.Second, true
		case "PX":
			return time.Duration(n) * time.Millisecond, true
		case "EXAT":
			return time.Until(time.Unix(n, 0)), true
		case "PXAT":
			return time.Until(time.UnixMilli(n)), true
		}
	}
	return 0, false
}

// control handles commands without keys.
func (r *redisConn) control(words [][]byte) witness.Order {
	switch name := strings.ToUpper(string(words[0])); name {
	case "SELECT":
		if len(words) != 2 {
			break
		}
		old, db := r.db.Load(), ""
		if n := string(words[1]); n != "0" {
			db = "db" + n + ":"
		}
		r.db.Store(&db)
		return witness.Order{Done: func(_, _ []witness.Look, reply []byte) ([]byte, error) {
			if reply[0] == '-' {
				r.db.Store(old)
			}
			return reply, nil
		}}
	case "RESET":
		r.db.Store(new(""))
		if r.password != "" {
			return witness.Order{Then: []string{"AUTH", r.password}}
		}
	case "FLUSHALL", "FLUSHDB":
		db := *r.db.Load()
		return witness.Order{Done: func(_, _ []witness.Look, reply []byte) ([]byte, error) {
			if reply[0] == '+' {
				r.recordFlush(func(d string) bool { return d == db || name == "FLUSHALL" })
			}
			return reply, nil
		}}
	}
	return witness.Order{}
}

// database matches the number of the database at the start of a lock's name.
var database = regexp.MustCompile(`^db[0-9]+:`)

// recordFlush records that the locks of some databases are gone.
func (r *redisConn) recordFlush(is func(db string) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range r.locks {
		for _, h := range slices.Clone(l.open) {
			if slices.Contains(h.nodes, r.node) && is(database.FindString(h.Key)) {
				r.leave(h, r.node, Replaced, time.Now())
			}
		}
	}
}

// use describes how a command uses one key.
type use struct {
	key   lockKey
	lock  bool
	write *Write // nil if the key is only a lock
}
