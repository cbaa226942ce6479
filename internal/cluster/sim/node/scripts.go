package node

import (
	"crypto/sha1" // only for the names of scripts, not for security
	"strings"

	"lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/cluster/sim/node/script"
	"lockchaos/internal/protocol/rediscmd"
)

// scriptCommands is a function, because Go rejects a variable as an initialization cycle.
func scriptCommands() []*command {
	return []*command{
		{name: "eval", arity: -3, noScript: true, run: doEval},
		{name: "evalsha", arity: -3, noScript: true, run: doEvalSHA},
		{name: "script", arity: -2, noScript: true, sub: []*command{
			{name: "script|load", arity: 3, noScript: true, run: doScriptLoad},
			{name: "script|exists", arity: -3, noScript: true, run: doScriptExists},
			{name: "script|flush", arity: -2, noScript: true, run: doScriptFlush},
		}},
	}
}

// load puts a script into the node's cache.
func (n *Node) load(source string) (*script.Script, any) {
	sha := rediscmd.Digest(source)
	if s := n.scripts[sha]; s != nil {
		return s, nil
	}
	s, err := script.Compile(sha, source)
	if err != nil {
		n.session.unknown = "a Lua script (" + err.Error() + ")"
		return nil, resp.OneLine("ERR Error compiling script (new function): " + err.Error())
	}
	if n.scripts == nil {
		n.scripts = map[string]*script.Script{}
	}
	n.scripts[sha] = s
	return s, nil
}

func doEval(n *Node, argv []string) any {
	keys, failed := keyCount(argv)
	if failed != nil {
		return failed
	}
	s, failed := n.load(argv[1])
	if failed != nil {
		return failed
	}
	return n.runScript(s, argv[3:3+keys], argv[3+keys:])
}

func doEvalSHA(n *Node, argv []string) any {
	if len(argv[1]) != 2*sha1.Size {
		return errNoScript
	}
	keys, failed := keyCount(argv)
	if failed != nil {
		return failed
	}
	s := n.scripts[argv[1]]
	if s == nil {
		if s = n.scripts[strings.ToLower(argv[1])]; s == nil {
			return errNoScript
		}
	}
	return n.runScript(s, argv[3:3+keys], argv[3+keys:])
}

func (n *Node) runScript(s *script.Script, keys, args []string) any {
	reply := s.Run(keys, args, n.scriptCommand)
	e, _ := reply.(resp.Error)
	if strings.Contains(string(e), "nonexistent global") || strings.Contains(string(e), "call a non-function") {
		n.session.unknown = "a function in a Lua script (" + string(e) + ")"
	}
	return reply
}

func keyCount(argv []string) (int, any) {
	keys, fine := integer(argv[2])
	switch {
	case !fine:
		return 0, errNotInteger
	case keys > int64(len(argv)-3):
		return 0, errManyKeys
	case keys < 0:
		return 0, errNegKeys
	}
	return int(keys), nil
}

func doScriptLoad(n *Node, argv []string) any {
	s, failed := n.load(argv[2])
	if failed != nil {
		return failed
	}
	return s.SHA
}

func doScriptExists(n *Node, argv []string) any {
	out := make([]any, len(argv)-2)
	for i, sha := range argv[2:] {
		out[i] = int64(0)
		if n.scripts[strings.ToLower(sha)] != nil {
			out[i] = int64(1)
		}
	}
	return out
}

func doScriptFlush(n *Node, argv []string) any {
	if len(argv) > 3 || len(argv) == 3 && !strings.EqualFold(argv[2], "sync") && !strings.EqualFold(argv[2], "async") {
		return errScriptFlush
	}
	n.scripts = nil
	return ok
}

// scriptCommand runs one command of a script.
func (n *Node) scriptCommand(argv []string) any {
	c := lookupCommand(argv[0])
	switch {
	case c == nil || len(c.sub) > 0 && c.subcommand(argv) == nil:
		n.session.unknown = "the command " + argv[0]
		return resp.Error("ERR Unknown Redis command called from script")
	case !c.acceptsArgs(len(argv)):
		return resp.Error("ERR Wrong number of args calling Redis command from script")
	case c.noScript:
		return resp.Error("ERR This Redis command is not allowed from script")
	}
	if err := n.refusal(c); err != "" {
		return err
	}
	return c.run(n, argv)
}
