package node

import (
	"strings"

	"lockchaos/internal/protocol/rediscmd"
)

// command is one row of the command table.
type command struct {
	name     string // in lower case; a subcommand is like "script|load"
	arity    int    // number of arguments including the name, as in Redis; negative for a minimum
	noScript bool   // a script may not call it
	write    bool   // a replica refuses it; set in init
	run      func(n *Node, argv []string) any
	sub      []*command
}

// acceptsArgs reports whether a command may have this many arguments, including its name.
func (c *command) acceptsArgs(argc int) bool {
	if c.arity < 0 {
		return argc >= -c.arity
	}
	return argc == c.arity
}

// subcommand returns the subcommand that argv names, or nil if it is unknown. If argv is too short
// for a name, it returns c itself, whose arity check then fails.
func (c *command) subcommand(argv []string) *command {
	if len(argv) < 2 {
		return c
	}
	for _, s := range c.sub {
		if strings.EqualFold(s.name[len(c.name)+1:], argv[1]) {
			return s
		}
	}
	return nil
}

// commandTable has all commands by name. It is filled in init: EVAL uses the table, so Go rejects a
// direct initialization as a cycle.
var commandTable map[string]*command

func lookupCommand(name string) *command {
	if c := commandTable[name]; c != nil {
		return c
	}
	return commandTable[strings.ToLower(name)]
}

func init() {
	commandTable = map[string]*command{}
	for _, list := range [][]*command{stringCommands, conditionCommands, expiryCommands, hashCommands, fieldExpiryCommands, listCommands, setCommands, sortedSetCommands, serverCommands, scriptCommands(), sessionCommands()} {
		for _, c := range list {
			c.write = rediscmd.Named(c.name).Action.Writes()
			commandTable[c.name] = c
			commandTable[strings.ToUpper(c.name)] = c
		}
	}
}

// parsed returns a command whose arguments package rediscmd reads. Arguments that it cannot read may
// be right for a newer server, so they count as a missing feature.
func parsed(run func(n *Node, argv []string, c rediscmd.Command) any) func(*Node, []string) any {
	return func(n *Node, argv []string) any {
		c := rediscmd.Parse(argv)
		if c.Unclear || c.If == rediscmd.IfDigest || c.If == rediscmd.IfNotDigest {
			return n.unsupported(argv)
		}
		return run(n, argv, c)
	}
}

// unsupported rejects a command with an option that the simulation lacks. The session notes the option.
func (n *Node) unsupported(argv []string) any {
	n.session.unknown = "the options of " + argv[0]
	return errSyntax
}
