package outside

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

func TestHello(t *testing.T) {
	for name, c := range map[string]struct {
		args []string
		talk [][2]string // a command, and the start of its reply
	}{
		"RESP 3": {nil, [][2]string{
			{"HELLO 3", "-NOAUTH"},
			{"HELLO 3 AUTH default", "-NOAUTH"},
			{"HELLO 3 AUTH default wrong", "-WRONGPASS"},
			{"HELLO 4 AUTH default secret", "-NOPROTO"},
			{"GET k", "-NOAUTH"},
			{"hello 3 setname auth auth default secret", "%"},
			{"GET k", "_"},
			{"CLIENT GETNAME", "$4\r\nauth"},
		}},
		"a server without HELLO": {[]string{"--rename-command", "HELLO", ""}, [][2]string{
			{"HELLO 3 AUTH default secret", "-ERR unknown command"},
			{"AUTH secret", "+OK"},
			{"GET k", "$-1"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			far := redistest.Start(t, c.args...)
			dial := func(context.Context) (net.Conn, error) { return net.Dial("tcp", far.Addr) }
			f, err := Open("n1", Server{NoPassword: true, Dial: dial}, "secret")
			if err != nil {
				t.Fatal(err)
			}
			defer f.Close()
			conn, err := net.Dial("tcp", f.Addr())
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			_ = conn.SetDeadline(time.Now().Add(time.Minute))
			for _, step := range c.talk {
				if reply, err := resp.Exchange(conn, strings.Fields(step[0])...); !strings.HasPrefix(string(reply), step[1]) {
					t.Fatalf("%s: got %q, %v, want %q", step[0], reply, err, step[1])
				}
			}
		})
	}
}
