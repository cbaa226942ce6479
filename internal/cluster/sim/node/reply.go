package node

import (
	"strconv"
	"strings"

	"lockchaos/internal/cluster/sim/node/resp"
)

// Replies that are always the same.
const (
	ok = resp.Status("OK")

	// ErrDown is the reply of a node that is down. A link turns it into a refused connection.
	ErrDown = resp.Error("DOWN the simulated node is not running")

	errWrongType    = resp.Error("WRONGTYPE Operation against a key holding the wrong kind of value")
	errSyntax       = resp.Error("ERR syntax error")
	errNotInteger   = resp.Error("ERR value is not an integer or out of range")
	errNotIntHash   = resp.Error("ERR hash value is not an integer")
	errOverflow     = resp.Error("ERR increment or decrement would overflow")
	errDecrOverflow = resp.Error("ERR decrement would overflow")
	errNoScript     = resp.Error("NOSCRIPT No matching script. Please use EVAL.")
	errBadTimeout   = resp.Error("ERR timeout is not an integer or out of range")
	errNegTimeout   = resp.Error("ERR timeout is negative")
	errNegKeys      = resp.Error("ERR Number of keys can't be negative")
	errManyKeys     = resp.Error("ERR Number of keys can't be greater than number of args")
	errScriptFlush  = resp.Error("ERR SCRIPT FLUSH only support SYNC|ASYNC option")
	errWaitReplica  = resp.Error("ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 " +
		"if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.")
)

func errArity(command string) resp.Error {
	return resp.Error("ERR wrong number of arguments for '" + command + "' command")
}

func errExpireTime(command string) resp.Error {
	return resp.Error("ERR invalid expire time in '" + strings.ToLower(command) + "' command")
}

// longestQuote is the length to which Redis shortens names and arguments in error messages.
const longestQuote = 128

func errUnknownCommand(argv []string) resp.Error {
	var args strings.Builder
	for _, a := range argv[1:] {
		if args.Len() >= longestQuote {
			break
		}
		args.WriteString("'" + resp.CString(a, longestQuote-args.Len()) + "' ")
	}
	return resp.OneLine("ERR unknown command '" + resp.CString(argv[0], longestQuote) + "', with args beginning with: " + args.String())
}

func errUnknownSubcommand(c *command, argv []string) resp.Error {
	return resp.OneLine("ERR unknown subcommand '" + resp.CString(argv[1], longestQuote) + "'. Try " + strings.ToUpper(c.name) + " HELP.")
}

// integer parses like Redis' string2ll: no sign but a minus, no leading zeros, no spaces.
func integer(s string) (int64, bool) {
	digits := strings.TrimPrefix(s, "-")
	if digits == "" || digits[0] < '0' || digits[0] > '9' || digits[0] == '0' && len(s) > 1 {
		return 0, false
	}
	v, err := strconv.ParseInt(s, 10, 64)
	return v, err == nil
}
