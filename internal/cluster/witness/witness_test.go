package witness

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// client talks to one server directly, and to a second server through a witness.
type client struct {
	*testing.T
	plain, seen net.Conn
	looks       []string
}

func newClient(t *testing.T) *client {
	t.Helper()
	c := &client{T: t}
	for _, to := range []*net.Conn{&c.plain, &c.seen} {
		conn, err := net.Dial("tcp", redistest.Start(t).Addr)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		*to = conn
	}
	c.seen = New(c.seen, func(command [][]byte) Order {
		changes := []string{"SET", "DEL", "EVAL", "EVALSHA", "HSET", "NONSENSE", "PEXPIRE"}
		if !slices.Contains(changes, string(command[0])) || !slices.ContainsFunc(command, func(w []byte) bool { return string(w) == "L" }) {
			return Order{}
		}
		return Order{Keys: []string{"L"}, Done: func(before, after []Look, reply []byte) ([]byte, error) {
			c.looks = append(c.looks, say(before[0])+" → "+say(after[0]))
			return reply, nil
		}}
	})
	return c
}

func say(l Look) string {
	text := "free"
	if l.Held {
		text = l.Value
	}
	if l.Ends {
		text += fmt.Sprintf(" for %d s", (l.Left+time.Second-1)/time.Second)
	}
	return text
}

// both sends commands to both servers, and checks that the replies are the same.
func (c *client) both(commands ...string) {
	c.Helper()
	var b []byte
	for _, text := range commands {
		b = append(b, resp.Encode(strings.Fields(strings.ReplaceAll(text, "SCRIPT", script))...)...)
	}
	b = append(b, resp.Encode("PING", "the end")...)
	var answers []string
	for _, conn := range []net.Conn{c.plain, c.seen} {
		for part := range slices.Chunk(b, 1+len(b)/3) {
			if _, err := conn.Write(part); err != nil {
				c.Fatal(err)
			}
		}
		_ = conn.SetReadDeadline(time.Now().Add(time.Minute))
		var all []byte
		for part := make([]byte, 1000); !bytes.HasSuffix(all, []byte("the end\r\n")); {
			n, err := conn.Read(part)
			if all = append(all, part[:n]...); err != nil {
				c.Fatalf("%q: %v after %q", commands, err, all)
			}
		}
		answers = append(answers, string(all))
	}
	if answers[0] != answers[1] {
		c.Errorf("%q: the server says %q, and through a witness %q", commands, answers[0], answers[1])
	}
}

// script has no spaces, because this test splits commands at spaces.
const script = `return(redis.call("SET",KEYS[1],ARGV[1],"NX","PX",ARGV[2]))`

func (c *client) saw(want ...string) {
	c.Helper()
	if !slices.Equal(c.looks, want) {
		c.Errorf("it saw %q, want %q", c.looks, want)
	}
	c.looks = nil
}

// A client gets the same replies from a witness as from the server.
func TestReplies(t *testing.T) {
	c := newClient(t)
	c.both("PING", "SET L a NX PX 5000", "GET L", "SET L b NX PX 5000")
	c.saw("free → a for 5 s", "a for 5 s → a for 5 s")
	c.both("SET M x", "DEL M", "DEL L", "DEL L")
	c.saw("a for 5 s → free", "free → free")
	c.both("EVALSHA 0000000000000000000000000000000000000000 1 L a")
	c.both("EVAL SCRIPT 1 L a 9000", "EVAL SCRIPT 1 L a 9000")
	c.saw("free → free", "free → a for 9 s", "a for 9 s → a for 9 s")
	c.both("NONSENSE L", "SET L", "HSET L f 1")
	c.saw("a for 9 s → a for 9 s")
	c.both("MULTI", "DEL L", "SET M y", "HSET L f 1", "EXEC", "MULTI", "DEL L", "DISCARD", "EXEC")
	c.saw("a for 9 s → free", "free → f")
	c.both("MULTI", "NONSENSE", "EXEC")
	c.both("WATCH M", "DEL L", "SET M z", "MULTI", "SET L b", "EXEC")
	c.saw("f → free")
	c.both("WATCH M", "MULTI", "SET L b", "EXEC", "DEL L")
	c.saw("free → b", "b → free")
}

// A witness still sees the lock after commands that change the mode of a connection, such as
// SUBSCRIBE.
func TestModes(t *testing.T) {
	for name, commands := range map[string][]string{
		"subscription":         {"SUBSCRIBE a b", "PSUBSCRIBE *", "PING", "UNSUBSCRIBE b a", "GET M", "PUNSUBSCRIBE", "UNSUBSCRIBE", "UNSUBSCRIBE a b"},
		"subscription, RESP 3": {"HELLO 3", "SUBSCRIBE a b", "PUBLISH a x", "RPUSH list message a b", "LRANGE list 0 -1", "UNSUBSCRIBE a"},
		"own message, RESP 3":  {"HELLO 3", "SUBSCRIBE a", `EVAL redis.call("publish","a","x")return(7) 1 L`},
		"no subscription":      {"SUBSCRIBE", "MULTI", "UNWATCH", "CLIENT GETNAME", "SET M 1", "EXEC", "MULTI", "UNWATCH", "DEL L", "EXEC"},
		"replies off":          {"CLIENT REPLY SKIP", "SET M 1", "GET M", "CLIENT REPLY OFF", "SET M 2", "SET L x", "CLIENT REPLY SKIP", "DEL L", "CLIENT REPLY ON", "CLIENT REPLY x"},
		"replies skipped":      {"CLIENT REPLY SKIP", "SET L x", "DEL L"},
		"reset":                {"HELLO 3", "SUBSCRIBE a", "WATCH M", "MULTI", "SET L x", "RESET", "SELECT 3", "RESET"},
		"monitor":              {"MONITOR", "RESET"},
		"tracking":             {"HELLO 3", "CLIENT TRACKING ON OPTIN", "SET M 1", "CLIENT CACHING YES", "GET M", "SET M 2", "CLIENT TRACKING OFF"},
		"blocking":             {"RPUSH list a", "BLPOP list 1", "SCRIPT FLUSH", "WATCH M", "BLPOP L 0.1"},
		"errors":               {"CLUSTER SLOTS", "HELLO 9", "EXEC", "MULTI", "MULTI", "WATCH M", "GET L", "EXEC", "DISCARD"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClient(t)
			c.both(commands...)
			c.looks = nil
			c.both("SET L a", "GET L", "MULTI", "DEL L", "EXEC")
			c.saw("free → a", "a → free")
		})
	}
}

// The witness refuses commands after which it could not follow the connection any more.
func TestRefused(t *testing.T) {
	c := newClient(t)
	for _, test := range []struct{ send, want string }{
		{"PSYNC ? -1", "-ERR lockchaos does not support PSYNC here: a replica must connect to its master directly"},
		{"MULTI", "+OK"},
		{"SUBSCRIBE a", "-ERR lockchaos does not support SUBSCRIBE here: send it outside of MULTI"},
		{"EXEC", "-EXECABORT Transaction discarded because of previous errors."},
	} {
		if got := c.ask(test.send); got != test.want {
			t.Errorf("%s: %q, want %q", test.send, got, test.want)
		}
	}
}

// A user who may not read the lock gets an error, instead of an empty record.
func TestRights(t *testing.T) {
	for _, test := range []struct{ rights, set, transaction string }{
		{"+@all -multi", "+OK", ""},
		{"+@all -hgetall", "-NOPERM lockchaos cannot look", "-EXECABORT"},
		{"+@all -multi -pttl", "-NOPERM lockchaos cannot look", ""},
		{"+@all -set", "no permissions to run the 'set' command", "-EXECABORT"},
	} {
		t.Run(test.rights, func(t *testing.T) {
			c := newClient(t)
			c.ask("ACL SETUSER u on nopass ~* &* " + test.rights)
			c.ask("AUTH u x")
			if got := c.ask("SET L a"); !strings.Contains(got, test.set) {
				t.Errorf("%q, want %q", got, test.set)
			}
			if test.transaction != "" {
				c.ask("MULTI")
				if got := c.ask("SET L b"); !strings.Contains(got, test.set) {
					t.Errorf("in a transaction: %q, want %q", got, test.set)
				}
				if got := c.ask("EXEC"); !strings.HasPrefix(got, test.transaction) {
					t.Errorf("%q, want %q", got, test.transaction)
				}
			}
		})
	}
}

// ask returns the first line of a reply.
func (c *client) ask(command string) string {
	c.Helper()
	if _, err := c.seen.Write(resp.Encode(strings.Fields(command)...)); err != nil {
		c.Fatal(err)
	}
	_ = c.seen.SetReadDeadline(time.Now().Add(time.Minute))
	b := make([]byte, 1000)
	n, err := c.seen.Read(b)
	if err != nil {
		c.Fatalf("%s: %v", command, err)
	}
	line, _, _ := strings.Cut(string(b[:n]), "\r\n")
	return line
}

// A long command and its long reply arrive in many parts. If each new part made the witness read
// all earlier parts again, this test would take too long.
func TestLong(t *testing.T) {
	c := newClient(t)
	value := strings.Repeat("x", 16<<20)
	go func() {
		for part := range slices.Chunk(slices.Concat(resp.Encode("SET", "M", value), resp.Encode("GET", "M")), 32<<10) {
			if _, err := c.seen.Write(part); err != nil {
				return
			}
		}
	}()
	_ = c.seen.SetReadDeadline(time.Now().Add(time.Minute))
	want := fmt.Sprintf("+OK\r\n$%d\r\n%s\r\n", len(value), value)
	got := make([]byte, len(want))
	if _, err := io.ReadFull(c.seen, got); err != nil || string(got) != want {
		t.Errorf("%.20q, %v", got, err)
	}
}
