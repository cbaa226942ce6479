package record

import (
	"strings"
	"testing"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/resp"
)

// A run proves nothing after an unknown command on the lock, and the history names the command.
func TestUnknownCommands(t *testing.T) {
	for _, c := range []struct{ command, stream, reply, want string }{
		{"cad L a", "DEL L", ":1", "the command CAD"},
		{"SET L a SOON", "SET L a", "+OK", "an option of SET"},
		{"FCALL take 1 L", "EXSET L a", ":1", "the command EXSET"},
		{"CAD L a", "PING", "-ERR unknown command", ""},
		{"CAD M a", "CAD M a", ":1", ""},
		{"PUBLISH L free", "PUBLISH L free", ":1", ""},
	} {
		s, kept := looking(t)
		client := s.send("w1", strings.Fields(c.command)...)
		s.Feed(resp.Encode(strings.Fields(c.stream)...), 0)
		client.Answer([]byte(c.reply + "\r\n"))
		got := ""
		for _, e := range kept.Events {
			if e.Kind == history.Shortage {
				got += e.Text
			}
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.command, got, c.want)
		}
	}
}
