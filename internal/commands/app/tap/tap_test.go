package tap

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"

	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/testkit/redistest"
)

// hear sends commands through a tap in parts of a size, and returns all that the client gets.
func hear(t *testing.T, addr string, size int, listen Listener, commands ...string) string {
	t.Helper()
	server, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	c := New(server, listen)
	defer c.Close()
	var all []byte
	for _, command := range commands {
		all = resp.Append(all, strings.Fields(command)...)
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		for part := range slices.Chunk(append(all, "QUIT\r\n"...), size) {
			if _, err := c.Write(part); err != nil {
				return
			}
		}
	})
	var got []byte
	for part := make([]byte, size); ; {
		n, err := c.Read(part)
		if got = append(got, part[:n]...); err == io.EOF {
			return string(got)
		} else if err != nil {
			t.Fatal(err)
		}
	}
}

// Each PING gets its own reply, whatever else the connection does.
func TestRepliesFindTheirCommands(t *testing.T) {
	server := redistest.Start(t)
	forms := strings.Split("SUBSCRIBE a;SUBSCRIBE a b a;PSUBSCRIBE * a*;SSUBSCRIBE a;UNSUBSCRIBE;UNSUBSCRIBE b c;PUNSUBSCRIBE;PUNSUBSCRIBE *;SUNSUBSCRIBE;"+
		"SUBSCRIBE;PUBLISH a message;PUBLISH a :7;HELLO 2;HELLO 3;HELLO 3;HELLO 9;RESET;RESET now;MULTI;EXEC;EXEC;DISCARD;NONSENSE;;"+
		"EVAL return{'message','a','b'} 0;EVAL return{'subscribe','a',1} 0;CLIENT REPLY ON", ";")
	matched, unknown := 0, 0
	for seed := range uint64(1000) {
		r := rand.New(rand.NewPCG(seed, 0))
		var commands []string
		for i := range 20 {
			commands = append(commands, forms[r.IntN(len(forms))], fmt.Sprintf("PING <%d>", i))
		}
		var mu sync.Mutex
		open := 0
		hear(t, server.Addr, 1+r.IntN(300), func(words [][]byte, _ bool) Call {
			if string(words[0]) != "PING" {
				return Call{}
			}
			mu.Lock()
			defer mu.Unlock()
			open++
			want := bytes.Clone(words[1])
			return Call{Answered: func(reply []byte) func() {
				mu.Lock()
				defer mu.Unlock()
				open--
				switch {
				case reply == nil:
					unknown++
				case bytes.Contains(reply, want):
					matched++
				case !bytes.Equal(reply, notRun):
					t.Errorf("seed %d: PING %s gets %q in %q", seed, want, reply, commands)
				}
				return func() {}
			}}
		}, commands...)
		if open != 0 {
			t.Fatalf("seed %d: %d calls are not answered", seed, open)
		}
	}
	if matched < 2*unknown {
		t.Errorf("%d replies were found, and %d were not", matched, unknown)
	}
}

func TestLongMessagesAndRewrites(t *testing.T) {
	server, long := redistest.Start(t), strings.Repeat("x", 2*Limit)
	for _, size := range []int{7, 4096, 4 * Limit} {
		var seen []string
		got := hear(t, server.Addr, size, func(words [][]byte, _ bool) Call {
			seen = append(seen, string(words[0]))
			if string(words[0]) != "GET" {
				return Call{}
			}
			return Call{Rewrite: func(reply []byte) []byte { return fmt.Appendf(nil, ":%d\r\n", len(resp.Text(reply))) }}
		}, "SET a "+long, "PING", "GET a", "MGET a", "CLIENT REPLY SKIP", "PING", "GET b")
		want := fmt.Sprintf("+OK\r\n+PONG\r\n:%d\r\n*1\r\n$%[1]d\r\n%s\r\n$-1\r\n+OK\r\n", len(long), long)
		if got != want || strings.Join(seen, " ") != " PING GET MGET CLIENT PING GET QUIT" {
			t.Errorf("in parts of %d bytes: %.60q after %q", size, got, seen)
		}
	}
}
