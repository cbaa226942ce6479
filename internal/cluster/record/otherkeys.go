package record

import (
	"slices"
	"strings"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
)

// otherKeys are the keys that changed before the key of the lock ever did. If it never does, they tell the
// user where the library keeps its lock.
type otherKeys struct {
	prefix string // keys without it belong to other programs
	seen   []string
}

const maxOtherKeys = 6

// NoteOtherKeys makes the server record the first keys with a prefix that change in place of the lock.
func (s *Server) NoteOtherKeys(prefix string) { s.others = &otherKeys{prefix: prefix} }

// noteOtherKey handles a command in s.words that does not name the lock.
func (s *Server) noteOtherKey() {
	if s.others == nil || s.Replica {
		return
	}
	command := texts(s.words)
	for _, i := range rediscmd.Parse(command).Keys {
		key := command[i]
		isNew := len(s.others.seen) < maxOtherKeys && !slices.Contains(s.others.seen, key)
		if isNew && strings.Contains(key, s.others.prefix) && !strings.Contains(key, "warm-up-") {
			s.others.seen = append(s.others.seen, key)
			s.Rec.Add(history.Event{Kind: history.Note, Code: history.CodeOtherKey, Node: s.Node, Text: strings.ToValidUTF8(key[:min(len(key), 200)], "?")})
		}
	}
	if len(s.others.seen) == maxOtherKeys {
		s.others = nil
	}
}
