package night

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/inventory"
	"lockchaos/internal/commands/versus"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

// Part is a planned part of a suite. at is the path of its entry in the file, such as searches[0].
type Part struct {
	*results.Result
	at   string
	From hostcmd.Origin // of its call

	hammer *hammer.Plan // nil for other kinds
}

// Plan plans the searches, comparisons and hammers of a suite. world is the value of --on, and remote has its flags. The
// error has the mistakes of all of them.
func Plan(suite *scenario.Suite, world string, remote []string) (parts []Part, errs error) {
	add := func(p Part, err error) {
		if p.Result != nil && slices.ContainsFunc(parts, func(other Part) bool { return other.Folder() == p.Folder() }) {
			err = suite.ErrorAt(p.at+".name", fmt.Sprintf("two entries have the name %s: give each its own name", p.Name))
		} else if p.Result != nil {
			parts = append(parts, p)
		}
		errs = errors.Join(errs, err)
	}
	for i, s := range suite.Searches {
		add(planEntry(suite, fmt.Sprintf("searches[%d]", i), s, func(s scenario.Search) (p Part, err error) {
			s.Lock = commandBeside(suite, cmp.Or(s.Lock, anyLock))
			p.Result, err = planSearch(suite, s)
			if err == nil && s.Name == "" && redact.Lock(s.Lock) != s.Lock { // its name lacks the values that tell it apart
				p.Name = scenario.Numbered(p.Name, func(name string) bool {
					return slices.ContainsFunc(parts, func(p Part) bool { return p.Name == name }) || slices.ContainsFunc(suite.Searches[i+1:], hasName(name))
				})
			}
			return p, err
		}))
	}
	for i, c := range suite.Comparisons {
		add(planEntry(suite, fmt.Sprintf("comparisons[%d]", i), c, func(c scenario.Comparison) (p Part, err error) {
			c.Locks = filesBeside(suite, c.Locks)
			if c.Locks == nil {
				c.Locks = []string{anyLock}
			}
			p.Result, err = planVersus(c, cmp.Or(c.On, world), remote)
			return p, err
		}))
	}
	for i, h := range suite.Hammers {
		add(planEntry(suite, fmt.Sprintf("hammers[%d]", i), h, func(h scenario.HammerCall) (p Part, err error) {
			h.Locks = filesBeside(suite, h.Locks)
			if h.Accept != "" {
				h.Accept = suite.Beside(h.Accept)
			}
			p.hammer, p.Result, err = planHammer(h, cmp.Or(h.On, world), remote)
			return p, err
		}))
	}
	if errs != nil {
		return nil, errs
	}
	return parts, nil
}

// hasName matches a search that gets a name without a number.
func hasName(name string) func(scenario.Search) bool {
	return func(s scenario.Search) bool {
		l, err := scenario.ParseLock(s.Lock)
		return s.Name == name || s.Name == "" && err == nil && redact.Lock(s.Lock) == s.Lock && l.Family() == name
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
		_, missing := os.Stat(word)
		if _, err := os.Stat(suite.Beside(word)); missing != nil && err == nil && strings.ContainsAny(word, "./") {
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

func planSearch(suite *scenario.Suite, s scenario.Search) (heading *results.Result, err error) {
	o := explore.Options{Lock: s.Lock, Settings: s.Options, World: s.On, Replica: s.Replica, Clock: s.Clock, Only: s.Only}
	if s.Accept != "" {
		o.Accept = suite.Beside(s.Accept)
	}
	if s.VersionFrom != "" {
		o.Lock, err = inventory.WithVersion(s.Lock, suite.Beside(s.VersionFrom))
	}
	if err != nil {
		return nil, input.BadFlag("version-from", err)
	}
	if s.Nodes == nil {
		o.Server = string(s.Layout)
	}
	args := arguments{"explore"}
	args.text("accept", o.Accept)
	args.text("clock", o.Clock)
	setFlag(&args, "depth", s.Depth, &o.Depth)
	setFlag(&args, "for", (*time.Duration)(s.For), &o.For)
	setFlag(&args, "hosts", s.Hosts, &o.Hosts)
	args.toggle("keep-going", s.KeepGoing)
	args.text("lock", o.Lock)
	args.text("nodes", o.Server)
	setFlag(&args, "nodes", s.Nodes, &o.Nodes)
	args.text("on", o.World)
	args.text("only", program.CommaList(o.Only))
	for _, name := range slices.Sorted(maps.Keys(s.Options)) {
		args.text("option", call.OptionText(name, s.Options[name]))
	}
	args.toggle("replica", o.Replica)
	setFlag(&args, "ttl", (*time.Duration)(s.TTL), &o.TTL)
	if heading, err = o.Heading(); err != nil {
		return nil, err
	}
	lock, _ := scenario.Choose(o.Lock, o.Settings, "")   // Heading has checked it
	heading.Name = cmp.Or(s.Name, lock.Family(), "lock") // it has no version, so it stays after an upgrade
	heading.Call = args
	return heading, checkCommand(lock.Command)
}

func planVersus(c scenario.Comparison, world string, remote []string) (*results.Result, error) {
	o := versus.Defaults()
	o.Locks, o.World = c.Locks, world
	o.Workload, o.Persistence = cmp.Or(c.Workload, o.Workload), cmp.Or(c.Persistence, o.Persistence)
	o.CheckHost, o.MaySimulate = checkCommand, c.On == ""
	o.TTLGiven, o.DownAfterGiven = c.TTL != nil, c.DownAfter != nil
	args := arguments{"versus"}
	setFlag(&args, "down-after", (*time.Duration)(c.DownAfter), &o.DownAfter)
	setFlag(&args, "hosts", c.Hosts, &o.Hosts)
	args.text("locks", program.CommaList(c.Locks))
	args.text("on", world)
	args.text("persistence", c.Persistence)
	setFlag(&args, "seeds", c.Seeds, &o.Seeds)
	setFlag(&args, "ttl", (*time.Duration)(c.TTL), &o.TTL)
	setFlag(&args, "work", (*time.Duration)(c.Work), &o.Work)
	args.text("workload", c.Workload)
	if world == scenario.Remote {
		args = append(args, remote...)
	}
	plan, err := versus.Plan(o)
	if err != nil {
		return nil, err
	}
	if plan.Describe().World != world { // the call must choose the simulation itself, so that it says why
		args = slices.DeleteFunc(args, func(arg string) bool { return arg == "--on="+world })
	}
	heading := call.Heading(plan.Describe(), args)
	heading.Name = cmp.Or(c.Name, "locks")
	return heading, nil
}

func planHammer(h scenario.HammerCall, world string, remote []string) (*hammer.Plan, *results.Result, error) {
	o := hammer.Defaults()
	o.World, o.Guards = world, h.Guard
	o.Workload, o.Work = cmp.Or(h.Workload, o.Workload), cmp.Or(h.Work, o.Work)
	if h.Locks != nil {
		o.Locks = h.Locks
	}
	if h.Faults != nil {
		o.Faults = h.Faults
	}
	o.Persistence, o.Accept = h.Persistence, h.Accept
	args := arguments{"hammer"}
	args.text("accept", h.Accept)
	for _, name := range slices.Sorted(maps.Keys(h.Assume)) {
		o.Assume = append(o.Assume, fmt.Sprint(name, "=", h.Assume[name]))
		args.text("assume", o.Assume[len(o.Assume)-1])
	}
	o.Budget = h.Budget
	args.text("budget", h.Budget)
	setFlag(&args, "down-after", (*time.Duration)(h.DownAfter), &o.DownAfter)
	setFlag(&args, "every", (*time.Duration)(h.Every), &o.Every)
	args.text("faults", program.CommaList(h.Faults))
	setFlag(&args, "for", (*time.Duration)(h.For), &o.For)
	args.text("guard", program.CommaList(h.Guard))
	setFlag(&args, "keys", h.Keys, &o.Keys)
	args.text("locks", program.CommaList(h.Locks))
	args.text("on", world)
	args.text("persistence", h.Persistence)
	setFlag(&args, "rest", (*time.Duration)(h.Rest), &o.Rest)
	setFlag(&args, "seed", h.Seed, &o.Seed)
	setFlag(&args, "ttl", (*time.Duration)(h.TTL), &o.TTL)
	args.text("work", h.Work)
	setFlag(&args, "workers", h.Workers, &o.Workers)
	args.text("workload", h.Workload)
	if world == scenario.Remote {
		args = append(args, remote...)
	}
	plan, err := hammer.New(o)
	if err != nil {
		return nil, nil, err
	}
	for _, command := range plan.Commands() {
		if err := checkCommand(command); err != nil {
			return nil, nil, err
		}
	}
	heading := call.Heading(plan.Describe(), args)
	heading.Name = cmp.Or(h.Name, "locks")
	return plan, heading, nil
}

// arguments repeat a part as a command. They have a flag for each key that the suite has set.
type arguments []string

func (a *arguments) text(flag, value string) {
	if value != "" {
		*a = append(*a, "--"+flag+"="+value)
	}
}

func (a *arguments) toggle(flag string, on bool) {
	if on {
		a.text(flag, "true")
	}
}

// setFlag gives the value of a key to its option and to its flag, unless it is nil.
func setFlag[T any](a *arguments, flag string, key, option *T) {
	if key != nil {
		*option = *key
		a.text(flag, fmt.Sprint(*key))
	}
}
