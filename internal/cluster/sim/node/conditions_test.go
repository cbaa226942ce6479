package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/record"
)

// The lock commands of newer servers answer as these servers do. After each one, a replica and the
// record, which both get only the stream, agree with the node about the lock.
func TestCommandsOfNewerServers(t *testing.T) {
	bubble(t, "", func(t *testing.T) {
		replica, recorded := New(Options{}), record.Lock{Key: "L"}
		replica.SetReplica(true)
		n := New(Options{OnWrite: func(args []string) {
			replica.Apply([][]string{args})
			recorded.Apply(args, time.Now().UnixMilli())
		}})
		for _, step := range [][2]string{ // one millisecond apart
			{"SET L a IFEQ a", "<nil>"},
			{"MSETEX 2 L a M a NX PX 100", "1"},
			{"MSETEX 2 N b L b NX PX 100", "0"},
			{"EXISTS N", "0"},
			{"SET L b IFEQ b GET", "a"},
			{"SET L a IFEQ a PX 300", "OK"},
			{"PTTL L", "299"},
			{"DELEX L IFEQ b", "0"},
			{"DELEX L IFNE a", "0"},
			{"DELIFEQ L b", "0"},
			{"DELIFEQ L a", "1"},
			{"SET L b IFNE a", "OK"},
			{"DELEX L", "1"},
			{"HSETEX L FNX PX 100 FIELDS 1 owner a", "1"},
			{"HSETNX L owner b", "0"},
			{"DELEX L IFEQ a", string(errWrongType)},
			{"HPTTL L FIELDS 2 owner other", "[97 -2]"},
			{"HPEXPIRE L 5 GT FIELDS 1 owner", "[0]"},
			{"HSET L owner a", "0"},
			{"HPERSIST L FIELDS 1 owner", "[-1]"},
			{"HPEXPIRE L 1 FIELDS 1 owner", "[1]"},
			{"EXISTS L", "1"},
			{"EXISTS L", "0"},
			{"HSETNX L owner b", "1"},
			{"HEXPIRE L 0 FIELDS 1 owner", "[2]"},
			{"SET L a NX IFEQ a", string(errSyntax)},
			{"SET L a IFEQ a PX 0", string(errExpireTime("set"))},
			{"MSETEX 1 L a KEEPTTL PX 100", string(errSyntax)},
			{"HSETEX L FNX FXX FIELDS 1 owner a", string(errSyntax)},
			{"HSETEX L NX FIELDS 1 owner a", "1"},
			{"HSETEX L NX FIELDS 1 other b", "0"},
			{"HPEXPIRE L 100 XX LT FIELDS 1 owner", "[0]"},
		} {
			if got := fmt.Sprint(n.Run(strings.Fields(step[0])...)); got != step[1] {
				t.Errorf("%s: got %s, want %s", step[0], got, step[1])
			}
			state, copied := fmt.Sprintln(n.Peek("L")), fmt.Sprintln(replica.Peek("L"))
			if state != copied || state != fmt.Sprintln(recorded.Owner, recorded.Until, recorded.Held) {
				t.Errorf("%s: the node has %q, its replica %q, the record %+v", step[0], state, copied, recorded)
			}
			time.Sleep(time.Millisecond)
		}
	})
}

// An option that the node lacks must not look like a fault of the lock.
func TestUnknownOptionsAreNamed(t *testing.T) {
	for _, command := range []string{"SET L a IFDEQ 0a", "SET L a SOON", "DELEX L IFDEQ 0a"} {
		s, words := New(Options{}).Connect(nil), strings.Fields(command)
		if s.Run(words...); s.Unknown() != "the options of "+words[0] {
			t.Errorf("%s: unknown is %q", command, s.Unknown())
		}
	}
}
