package script

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/parse"
)

// Script is a compiled script. It never changes, so all nodes share it.
type Script struct {
	SHA   string
	proto *lua.FunctionProto
}

// scriptName is the name of every script in Redis' error messages.
const scriptName = "user_script"

// maxCached is the maximum number of compiled scripts that the process keeps. Real programs use a
// few, but random tests create many.
const maxCached = 1 << 10

var compiled struct {
	sync.Mutex
	bySHA map[string]*Script
}

// Compile returns a compiled script. It keeps the result for later calls with the same SHA1.
func Compile(sha, source string) (*Script, error) {
	compiled.Lock()
	defer compiled.Unlock()
	if s := compiled.bySHA[sha]; s != nil {
		return s, nil
	}
	proto, err := compile(source)
	if err != nil {
		return nil, err
	}
	if compiled.bySHA == nil || len(compiled.bySHA) >= maxCached {
		compiled.bySHA = map[string]*Script{}
	}
	s := &Script{sha, proto}
	compiled.bySHA[sha] = s
	return s, nil
}

func compile(source string) (proto *lua.FunctionProto, err error) {
	defer func() {
		if r := recover(); r != nil { // the parser and the compiler may panic
			proto, err = nil, fmt.Errorf("%s:1: %v", scriptName, r)
		}
	}()
	if strings.HasPrefix(source, "#!") {
		return nil, errors.New("a script with a shebang is not supported by the simulated node")
	}
	chunk, err := parse.Parse(strings.NewReader(source), scriptName)
	if err != nil {
		return nil, err
	}
	if proto, err = lua.Compile(chunk, scriptName); err != nil {
		return nil, err
	}
	proto.IsVarArg &^= lua.VarArgNeedsArg // a script has no table "arg", and creating it would cost 0.4 µs for each call
	return proto, nil
}
