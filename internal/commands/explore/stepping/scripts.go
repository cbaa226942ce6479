package stepping

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"lockchaos/internal/protocol/rediscmd"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/lists"
)

// script is a Lua script. Its shape lists the commands that it calls.
type script struct{ text, sha, shape string }

var (
	scriptCall = lazy.Compile(`(?i)(?:redis|server)\.p?call\s*\(\s*["'](\w+)`)

	scriptsMu sync.Mutex
	scripts   = map[string]*script{} // by text
)

// maxScripts limits the cache, because a lock may write its owner into the text of a script.
const maxScripts = 1000

func scriptOf(text string) *script {
	scriptsMu.Lock()
	defer scriptsMu.Unlock()
	if s := scripts[text]; s != nil {
		return s
	}
	if len(scripts) >= maxScripts {
		clear(scripts)
	}
	var calls []string
	for _, match := range scriptCall.FindAllStringSubmatch(text, -1) {
		calls = lists.AppendNew(calls, strings.ToUpper(match[1]))
	}
	scripts[text] = &script{text, rediscmd.Digest(text), "EVAL{" + strings.Join(calls, " ") + "}"}
	return scripts[text]
}

// nodeScripts are the scripts of one node.
type nodeScripts struct {
	loaded    map[string]*script // by SHA1
	forgotten []*script          // a deviation has removed them
}

func (n *nodeScripts) add(s *script) {
	if n.loaded == nil {
		n.loaded = map[string]*script{}
	}
	n.loaded[s.sha] = s
}

func (n *nodeScripts) forget() {
	n.forgotten = slices.AppendSeq(n.forgotten, maps.Values(n.loaded))
	clear(n.loaded)
}

// restore returns the forgotten scripts. The caller must load them.
func (n *nodeScripts) restore() []*script {
	lost := n.forgotten
	n.forgotten = nil
	for _, s := range lost {
		n.add(s)
	}
	return lost
}

// find sets the script of a command. It returns false if the command needs one that the node lacks.
func (n *nodeScripts) find(m *command) bool {
	switch {
	case m.name == "SCRIPT":
		if len(m.words) == 3 && strings.EqualFold(m.words[1], "LOAD") {
			m.script = scriptOf(m.words[2])
		}
		m.ours = false
	case len(m.words) < 3:
	case strings.HasPrefix(m.name, "EVALSHA"):
		m.script = n.loaded[strings.ToLower(m.words[1])]
		return m.script != nil
	case strings.HasPrefix(m.name, "EVAL") && m.script == nil:
		m.script = scriptOf(m.words[1])
	}
	return true
}
