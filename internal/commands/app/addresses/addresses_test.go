package addresses

import (
	"bytes"
	"testing"

	"lockchaos/internal/protocol/resp"
)

var proxy = Map(func(_, port string) (string, string) { return "proxy", "1" + port })

func TestSwitchMaster(t *testing.T) {
	got := proxy.Event(resp.Encode("message", "+switch-master", "main old 1 new 2"))
	if want := resp.Encode("message", "+switch-master", "main proxy 11 proxy 12"); !bytes.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestOtherNamesOfNodes(t *testing.T) {
	for _, c := range []struct{ command, reply, want string }{
		{"NODES", "$20\r\nid ::1:7@8,name up\n\n\r\n", "$18\r\nid proxy:17@8 up\n\n\r\n"},
		{"SLOTS", "*1\r\n*3\r\n:0\r\n:9\r\n*4\r\n_\r\n:7\r\n+id\r\n%1\r\n+hostname\r\n+name\r\n", "*1\r\n*3\r\n:0\r\n:9\r\n*4\r\n$5\r\nproxy\r\n:17\r\n+id\r\n%0\r\n"},
		{"SLOTS", "-ERR no cluster\r\n", "-ERR no cluster\r\n"},
	} {
		if got := string(proxy.For("CLUSTER", c.command)([]byte(c.reply))); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
