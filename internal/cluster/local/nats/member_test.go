package nats

import (
	"bufio"
	"io"
	"net"
	"testing"

	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// A probe must cross its link in both directions, or it proves neither a delay nor a cut of the requests.
func TestProbeNeedsAnAnswer(t *testing.T) {
	for answer, want := range map[string]error{"INFO {}\r\nPONG\r\n": nil, "": io.EOF} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		go func() {
			c, err := l.Accept()
			if err != nil {
				return
			}
			defer c.Close()
			_, _ = io.WriteString(c, "INFO {}\r\n") // the probe reports each error
			if line, _ := bufio.NewReader(c).ReadString('\n'); line == "PING\r\n" {
				_, _ = io.WriteString(c, answer)
			}
		}()
		if err := probe(t.Context(), "", "", l.Addr().String()); err != want {
			t.Errorf("after the answer %q: %v", answer, err)
		}
	}
}
