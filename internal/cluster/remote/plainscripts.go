package remote

import (
	"cmp"
	"context"
	"crypto/sha1"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/ownredis"
	"lockchaos/internal/protocol/rediscmd"
	"lockchaos/internal/text/plural"
)

// This file checks the Lua scripts that pass a guardedConn.

const (
	uncheckedScript = "A Lua script was not fully checked, because chaos cannot follow its calls. " +
		"None of its strings and arguments was a forbidden command or one of your keys, but it may compute one. " +
		"Only an ACL confines it, so connect as a user like this one:\n" +
		"ACL SETUSER chaos reset on >SECRET " + neededRights
	unaskedScript = "Some calls of a Lua script failed, because the server did not tell chaos whether they name one of your keys."
)

func (c *guardedConn) checkScript(cmd *command) error {
	var script *rediscmd.Lua
	switch cmd.name {
	case "SCRIPT|LOAD":
		c.server.scripts.learn(cmd.words[len(cmd.words)-1])
	case "SCRIPT|EXISTS":
		for at := 2; at < len(cmd.words); at++ {
			c.server.scripts.findOrHide(cmd, at)
		}
	case "EVAL", "EVAL_RO":
		cmd.script = cmd.words[1]
		script = c.server.scripts.learn(cmd.script)
	case "EVALSHA", "EVALSHA_RO":
		cmd.script = cmd.words[1]
		script = c.server.scripts.findOrHide(cmd, 1)
	}
	if script == nil {
		return nil
	}
	suspects, isFollowed, err := c.scope.CheckScript(script, cmd.words, cmd.keys)
	if err != nil || isFollowed {
		return err
	}
	return c.checkSuspects(cmd, suspects)
}

// checkSuspects refuses a script if one of the words is an existing key. Without an answer, the server gets an unknown
// digest in place of the script. So the client still meets what its own connection would meet, such as a reset.
func (c *guardedConn) checkSuspects(cmd *command, words []string) error {
	for i, answer := range askTTLs(c.asker, words) {
		left, err := answer.Int64()
		switch {
		case refusedByACL(err) || isRedirect(err): // the script cannot reach this key either
		case err != nil:
			cmd.words[0], cmd.words[1] = "EVALSHA", unknownDigest
			c.caution(ownredis.CodeUnasked, unaskedScript)
			return nil
		case left != absent:
			return fmt.Errorf("chaos cannot follow its script, whose string or argument %.200q is an existing key outside this test. "+
				"Build each key from the name that chaos gives to the lock. If the script never uses that word as a key, test in an empty database", words[i])
		default:
			c.server.scripts.noteAbsent(words[i])
		}
	}
	c.caution(ownredis.CodeUnchecked, uncheckedScript)
	return nil
}

// absent is the reply to PTTL for a word that is no key.
const absent = -2

func askTTLs(client *redis.Client, words []string) (answers []*redis.Cmd) {
	ctx := context.Background() // Close or the timeout of the client ends the wait
	questions := client.Pipeline()
	for _, word := range words {
		answers = append(answers, questions.Do(ctx, "PTTL", word)) // unlike EXISTS, it is among the rights that we have tried
	}
	_, _ = questions.Exec(ctx) // an answer that is missing is no number
	return answers
}

// newAsker returns the client that looks up the words of one guardedConn. It connects at its first question, so it
// leads to the same server after a failover. It tries twice, because the server may have closed it while it was idle.
func newAsker(d *dialer) *redis.Client {
	options := clientOptions(d)
	options.MaxRetries = 1
	return redis.NewClient(options)
}

// caution adds a text to the answer, once.
func (c *guardedConn) caution(code, text string) {
	c.server.cautions.Store(text, nil)
	if c.worker != nil {
		c.worker.run.noteOnce(code, text)
	}
}

// scripts has the latest scripts whose text has passed a guard, by their digest. A lock that writes its owner into the
// text sends a new script each time.
type scripts struct {
	mu            sync.Mutex
	recent, older map[string]*rediscmd.Lua
	absent        map[string]bool // the words of unchecked scripts that were no key when the script was sent
}

// mostAbsent limits scripts.absent, because each owner value is a new word.
const mostAbsent = 10_000

func (s *scripts) noteAbsent(word string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.absent) < mostAbsent {
		s.absent[word] = true
	}
}

// newKeys returns an error that names the absent words which are keys now. It deletes none, because another client may
// have written them.
func (s *plainServer) newKeys() error {
	s.scripts.mu.Lock()
	words := slices.Sorted(maps.Keys(s.scripts.absent))
	s.scripts.mu.Unlock()
	client := redis.NewClient(clientOptions(s.dial)) // an old connection may lead to an old primary
	defer client.Close()
	var keys []string
	for i, answer := range askTTLs(client, words) {
		if left, err := answer.Int64(); err == nil && left != absent { // the sweep reports a server that does not answer
			keys = append(keys, words[i])
		}
	}
	if keys == nil {
		return nil
	}
	return fmt.Errorf("%s has %s outside this test, which a Lua script of the lock names: %.200q. chaos did not delete them. "+
		"Build each key from the name that chaos gives to the lock", s.plain.Server, plural.Count(len(keys), "new key"), keys[:min(len(keys), 10)])
}

// mostRecent limits each map of scripts. Redis 7.4 keeps as many scripts of EVAL.
const mostRecent = 500

var unknownDigest = strings.Repeat("0", 2*sha1.Size)

// find returns nil for an unknown script.
func (s *scripts) find(digest string) *rediscmd.Lua {
	s.mu.Lock()
	script := cmp.Or(s.recent[digest], s.older[digest])
	s.mu.Unlock()
	if script != nil {
		s.keep(digest, script)
	}
	return script
}

func (s *scripts) keep(digest string, script *rediscmd.Lua) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.recent == nil || len(s.recent) == mostRecent {
		s.older = s.recent
		s.recent = map[string]*rediscmd.Lua{}
	}
	s.recent[digest] = script
}

func (s *scripts) learn(text string) *rediscmd.Lua {
	digest := rediscmd.Digest(text)
	script := s.find(digest)
	if script == nil {
		script = rediscmd.ReadLua(text)
		s.keep(digest, script)
	}
	return script
}

// findOrHide returns the script that a word of a command names. Another user may have loaded a script that we have not
// seen. Its digest is replaced, so that the server denies it, and the client sends the text.
func (s *scripts) findOrHide(cmd *command, at int) *rediscmd.Lua {
	script := s.find(strings.ToLower(cmd.words[at]))
	if script == nil {
		cmd.words[at] = unknownDigest
		cmd.hidesScript = true
	}
	return script
}
