package suiterun

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/cli/appcall"
	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/inventory"
	"lockchaos/internal/commands/versus"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// Part is a planned part of a suite.
type Part struct {
	*results.Result
	entry *scenario.Part // nil unless a suite has planned it
	From  hostcmd.Origin // of its call

	hammer *hammer.Plan // nil for other kinds
}

// Plan plans the searches, comparisons and hammers of a suite. world is the value of --on, and remote has its flags. The
// error has the mistakes of all of them.
func Plan(suite *scenario.Suite, world string, remote []string) (parts []Part, errs error) {
	for i, part := range suite.Parts {
		p, err := planEntry(suite, part, func(entry experiment.Entry) (Part, error) {
			if part.Command == experiment.App {
				return planApp(entry)
			}
			return planPart(suite, part.Command, entry, world, remote)
		})
		errs = errors.Join(errs, err)
		if p.Result == nil {
			continue
		}
		if lock := part.Entry.Text("lock"); part.Entry["name"] == nil && part.Command == experiment.Explore && redact.Lock(lock) != lock { // its name lacks the values that tell it apart
			p.Name = scenario.Numbered(p.Name, func(name string) bool {
				return slices.ContainsFunc(parts, func(p Part) bool { return p.Name == name }) || slices.ContainsFunc(suite.Parts[i+1:], hasName(name))
			})
		}
		if slices.ContainsFunc(parts, func(other Part) bool { return other.Folder() == p.Folder() }) {
			errs = errors.Join(errs, suite.ErrorAt(part.At+".name", fmt.Sprintf("two entries have the name %s: give each its own name", p.Name)))
		}
		parts = append(parts, p)
	}
	if errs != nil {
		return nil, errs
	}
	return parts, nil
}

// hasName matches a search that gets a name without a number.
func hasName(name string) func(scenario.Part) bool {
	return func(p scenario.Part) bool {
		given, lock := p.Entry.Text("name"), p.Entry.Text("lock")
		l, err := scenario.ParseLock(lock)
		return p.Command == experiment.Explore && (given == name || given == "" && err == nil && redact.Lock(lock) == lock && l.Family() == name)
	}
}

// filesBeside returns the locks with the path of each config= relative to the suite, and see commandBeside.
func filesBeside(suite *scenario.Suite, locks []string) (all []string) {
	for _, text := range locks {
		if spec, err := lockspec.Parse(text); err == nil { // the plan reports a wrong lock
			for i, s := range spec.Settings {
				if s.Name == lockspec.Config && s.Value != "" {
					spec.Settings[i].Value = suite.Beside(s.Value)
				}
			}
			text = spec.String()
		}
		all = append(all, commandBeside(suite, text))
	}
	return all
}

// commandBeside lets the command of a lock use the files next to the suite, if the working folder lacks them.
func commandBeside(suite *scenario.Suite, text string) string {
	spec, _ := lockspec.Parse(text) // the plan reports a wrong lock
	if !spec.IsCommand() || hostcmd.FitsHere(spec.Command) {
		return text
	}
	return spec.WithWords(func(word string) string {
		if !input.Exists(word) && input.Exists(suite.Beside(word)) && strings.ContainsAny(word, "./") {
			return suite.Beside(word)
		}
		return word
	}).String()
}

// checkCommand gives no advice to start anew, because the author of a suite has a lock already.
func checkCommand(command []string) error {
	err := hostcmd.Find(command)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w. It is neither in the working folder nor next to the suite", err)
	}
	return hostcmd.Check(command)
}

// complete returns a copy of an entry with the values that come from its suite: the paths of its files, the version of its
// library, and the world.
func complete(suite *scenario.Suite, c experiment.Command, entry experiment.Entry, world string) (experiment.Entry, error) {
	entry = maps.Clone(entry)
	if file := entry.Text("accept"); file != "" {
		entry["accept"] = []string{suite.Beside(file)}
	}
	if c != experiment.Explore {
		if c == experiment.Versus && entry["locks"] == nil {
			entry["locks"] = []string{anyLock}
		}
		entry["locks"], entry["on"] = filesBeside(suite, entry["locks"]), []string{cmp.Or(entry.Text("on"), world)}
		return entry, nil
	}
	var err error
	lock := commandBeside(suite, cmp.Or(entry.Text("lock"), anyLock))
	if project := entry.Text("version_from"); project != "" {
		lock, err = inventory.WithVersion(lock, suite.Beside(project))
	}
	entry["lock"] = []string{lock}
	return entry, input.BadFlag("version-from", err)
}

// planPart lets a command check an entry, as it would check its flags.
func planPart(suite *scenario.Suite, c experiment.Command, typed experiment.Entry, world string, remote []string) (p Part, err error) {
	entry, err := complete(suite, c, typed, world)
	if err != nil {
		return p, err
	}
	e, args, err := entry.Parse(c)
	if err != nil {
		return p, err
	}
	e.World.Given = typed["on"] != nil
	switch c {
	case experiment.Explore:
		p.Result, err = planSearch(e)
	case experiment.Versus:
		p.Result, err = planVersus(e)
	default:
		p.hammer, p.Result, err = planHammer(e)
	}
	if err != nil {
		return p, err
	}
	if p.World != e.World.Value { // the call must choose the simulation itself, so that it says why
		args = slices.DeleteFunc(args, func(arg string) bool { return arg == "--on="+e.World.Value })
	}
	if p.World == scenario.Remote {
		args = append(args, remote...)
	}
	p.Name, p.Call = cmp.Or(entry.Text("name"), p.Name, "locks"), args
	return p, nil
}

func planApp(entry experiment.Entry) (Part, error) {
	r, err := appcall.Plan(entry)
	return Part{Result: r}, err
}

func planSearch(e experiment.Experiment) (*results.Result, error) {
	o, err := explore.OptionsOf(e)
	if err != nil {
		return nil, input.BadFlag("option", err)
	}
	heading, err := o.Heading()
	if err := cmp.Or(err, o.CheckOnly()); err != nil {
		return nil, err
	}
	lock, _ := scenario.Choose(o.Lock, o.Settings, "") // Heading has checked it
	heading.Name = cmp.Or(lock.Family(), "lock")       // it has no version, so it stays after an upgrade
	return heading, checkCommand(lock.Command)
}

func planVersus(e experiment.Experiment) (*results.Result, error) {
	plan, err := versus.Plan(e, hammer.Caller{}, checkCommand)
	if err != nil {
		return nil, err
	}
	return call.Heading(plan.Describe(), nil), nil
}

func planHammer(e experiment.Experiment) (*hammer.Plan, *results.Result, error) {
	plan, err := hammer.New(e, hammer.Caller{})
	if err != nil {
		return nil, nil, err
	}
	for _, command := range plan.Commands() {
		if err := checkCommand(command); err != nil {
			return nil, nil, err
		}
	}
	return plan, call.Heading(plan.Describe(), nil), nil
}
