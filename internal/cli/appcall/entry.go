package appcall

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/google/shlex"

	"lockchaos/internal/commands/app"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/program"
)

// Plan checks an entry of a suite, and returns the heading of its result. It does not look for the command, because
// the setup may build it.
func Plan(entry experiment.Entry) (*results.Result, error) {
	command, err := shlex.Split(entry.Text("command"))
	if err != nil || len(command) == 0 {
		return nil, input.BadFlag("command", fmt.Errorf("%q: %w", entry.Text("command"), cmp.Or(err, errors.New("expected a command"))))
	}
	args := []string{string(results.KindApp), "--twice"}
	for _, key := range experiment.App.Keys() {
		flag, values := strings.ReplaceAll(key.Name, "_", "-"), entry[key.Name]
		switch {
		case key.Name == "name", key.Name == "command":
			continue
		case key.Name == "faults" && len(values) > 0:
			values = []string{program.CommaList(values)}
		}
		for _, value := range values {
			if strings.TrimSpace(value) == "" {
				return nil, input.BadValue(flag, "%q: expected a value", value)
			}
			args = append(args, "--"+flag+"="+value)
		}
	}
	o, err := Parse(append(append(args, "--"), command...))
	if err != nil {
		return nil, err
	}
	r := app.Heading(command, true)
	r.Name, r.Call = cmp.Or(entry.Text("name"), "job"), o.call
	return r, nil
}
