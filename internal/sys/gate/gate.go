// Package gate decides which commands of hosts may start. A program that reads files of strangers closes the
// gate. From then on, a command starts only after Admit.
package gate

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"sync"
)

// variable hands the admitted commands to a child that runs a part of our work.
const variable = "LOCKCHAOS_ADMITTED"

var state struct {
	sync.Mutex
	closed    bool
	inherited bool
	admitted  [][]string
}

// Close closes the gate. A program that embeds the runner, such as a test, leaves it open.
func Close() {
	state.Lock()
	defer state.Unlock()
	state.closed = true
	list, inherited := os.LookupEnv(variable)
	state.inherited = inherited
	_ = json.Unmarshal([]byte(list), &state.admitted) // a damaged list admits nothing
	_ = os.Unsetenv(variable)                         // a host may call this program itself
}

// HandOn lets child processes start the commands that are admitted now, and no others.
func HandOn() error {
	state.Lock()
	defer state.Unlock()
	list, _ := json.Marshal(state.admitted) // texts always have a JSON form
	return os.Setenv(variable, string(list))
}

// Inherited reports whether a parent has decided. The arguments of this process may then come from a file.
func Inherited() bool {
	state.Lock()
	defer state.Unlock()
	return state.inherited
}

// Admit lets a command pass.
func Admit(command []string) {
	if Check(command) == nil {
		return
	}
	state.Lock()
	defer state.Unlock()
	state.admitted = append(state.admitted, command)
}

// Check returns an error unless a command may start. An empty command stands for the built-in host.
func Check(command []string) error {
	state.Lock()
	defer state.Unlock()
	isCommand := func(admitted []string) bool { return slices.Equal(admitted, command) }
	if !state.closed || len(command) == 0 || slices.ContainsFunc(state.admitted, isCommand) {
		return nil
	}
	return fmt.Errorf("the command %q did not start, because you have neither typed it nor agreed to it", command)
}
