package remote

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"lockchaos/internal/cluster/ownredis"
	"lockchaos/internal/protocol/rediscmd"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/testkit/redistest"
)

const hiddenIncr = "local r = redis return r.call('incr', ARGV[1])"

func TestAHarmlessScriptRunsWithACaution(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	do(t, server, "SET", "owner", "theirs")
	s := newStage(t, at(server.Addr), 100)
	conn := s.logIn()
	s.send(conn, "EVAL", "return redis.call('hset', KEYS[1], 'owner', ARGV[1])", "1", s.key(), "owner")
	for text := range s.server.cautions.Range {
		t.Errorf("a script that we can follow: %s", text)
	}
	s.send(conn, "EVAL", hiddenIncr, "0", s.key()+":n")
	s.await(ownredis.CodeUnchecked, 1)
	do(t, server, "CLIENT", "KILL", "ID", s.askerID(server))
	if got := s.send(conn, "EVALSHA", rediscmd.Digest(hiddenIncr), "0", s.key()+":n"); got != "2" {
		t.Errorf("after the end of the connection that asks: %s", got)
	}
}

// askerID finds the only connection whose last command was PTTL.
func (s *stage) askerID(server *redistest.Server) string {
	found := regexp.MustCompile(`(?m)^id=(\d+) .* cmd=pttl `).FindStringSubmatch(server.ClientList(s.t.Context()).Val())
	if found == nil {
		s.t.Fatal("no connection has asked")
	}
	return found[1]
}

func TestAnACLAnswersForTheKeysThatItHides(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	do(t, server, "SET", "theirs", "7")
	s := newStage(t, Target{Plain: limited(t, server)}, 100)
	conn := s.logIn()
	s.send(conn, "EVAL", hiddenIncr, "0", s.key(), "theirs")
	conn.Write(resp.Encode("EVAL", hiddenIncr, "1", s.key(), "theirs"))
	s.expectRefusal("do not widen them")
}

func TestAScriptDoesNotRunWithoutAnAnswerAboutItsWords(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	do(t, server, "SET", "theirs", "7")
	s := newStage(t, Target{Plain: limited(t, server)}, 100)
	conn := s.logIn()
	do(t, server, "ACL", "SETUSER", "app", "allkeys", "resetpass", ">next") // only new connections fail
	if _, err := resp.Exchange(conn, "EVAL", hiddenIncr, "0", "theirs"); !hasPrefix(err, "NOSCRIPT") || server.Value(t, "theirs") != "7" {
		t.Errorf("%v, and the key is %s", err, server.Value(t, "theirs"))
	}
	s.await(ownredis.CodeUnasked, 1)
}

func TestOnlyScriptsInUseAreKept(t *testing.T) {
	var s scripts
	s.learn("return 'in use'")
	for i := range 5 * mostRecent {
		s.learn(fmt.Sprint("return ", i))
		if s.find(rediscmd.Digest("return 'in use'")) == nil {
			t.Fatalf("it is lost after %d others", i)
		}
	}
	if s.find(rediscmd.Digest("return 0")) != nil {
		t.Error("the first of the others is still there")
	}
}

func TestANewKeyOfAScriptIsNamedAndKept(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := newStage(t, at(server.Addr), 100)
	s.send(s.logIn(), "EVAL", hiddenIncr, "0", "fence", "no key")
	err := errors.Join(s.Close(), s.staging.Close())
	if !strings.Contains(fmt.Sprint(err), `["fence"]`) || server.Value(t, "fence") != "1" {
		t.Errorf("%v, and the key is %q", err, server.Value(t, "fence"))
	}
}
