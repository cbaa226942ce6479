package experiment

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/program"
)

// declaration says how some commands take a setting.
type declaration struct {
	commands   Command
	flag, help string
	// key is "" if a suite cannot give the setting. keyHelp is "" if the key means the same as the flag.
	key, keyHelp string
	isPositive   bool

	value any // points into the experiment
	given *bool
	reset func()
}

func declare[T any](s *Setting[T], commands Command, flag string, usual T, help string) declaration {
	return declaration{commands: commands, flag: flag, help: help, value: &s.Value, given: &s.Given, reset: func() { *s = Default(usual) }}
}

// inSuite gives the setting a key in a suite. A key that differs from its flag needs a help.
func (d declaration) inSuite(help ...string) declaration {
	d.key, d.keyHelp = strings.ReplaceAll(d.flag, "-", "_"), strings.Join(help, " ")
	return d
}

// positive refuses a given number or time that is not above 0.
func (d declaration) positive() declaration {
	d.isPositive = true
	return d
}

// pairs is the value of a flag that takes one NAME=VALUE, and may be repeated. A suite has a mapping in its place.
type pairs []string

// asPairs changes a list into pairs, which a suite has under key.
func (d declaration) asPairs(key string) declaration {
	d.value, d.key = (*pairs)(d.value.(*[]string)), key
	return d
}

// asTime lets a text take only a length of time.
func (d declaration) asTime() declaration {
	d.value = (*timeText)(d.value.(*string))
	return d
}

// declared returns the settings of the command, sorted by their flags.
func (e *Experiment) declared() []declaration {
	all := slices.DeleteFunc(e.settings(), func(d declaration) bool { return d.commands&e.Command == 0 })
	slices.SortFunc(all, func(a, b declaration) int { return cmp.Compare(a.flag, b.flag) })
	return all
}

// AddFlags adds a flag for each setting of the command. The flags write into e. Call Read after they are parsed.
func (e *Experiment) AddFlags(flags *pflag.FlagSet) {
	for _, d := range e.declared() {
		switch v := d.value.(type) {
		case *string:
			flags.StringVar(v, d.flag, *v, d.help)
		case *bool:
			flags.BoolVar(v, d.flag, *v, d.help)
		case *int:
			flags.IntVar(v, d.flag, *v, d.help)
		case *int64:
			flags.Int64Var(v, d.flag, *v, d.help)
		case *time.Duration:
			TimeVar(flags, v, d.flag, *v, d.help)
		case *[]string:
			flags.StringSliceVar(v, d.flag, *v, d.help)
		case *pairs:
			flags.StringArrayVar((*[]string)(v), d.flag, *v, d.help)
		default:
			flags.Var(v.(pflag.Value), d.flag, d.help)
		}
	}
}

// Read notes which settings the user gave. Its error is an *input.FlagError. The command checks the other limits,
// because they depend on the locks.
func (e *Experiment) Read(flags *pflag.FlagSet) (err error) {
	for _, d := range e.declared() {
		*d.given = flags.Changed(d.flag)
		text := flags.Lookup(d.flag).Value.String()
		if isBelowOne := text == "0" || text == "0s" || strings.HasPrefix(text, "-"); *d.given && d.isPositive && isBelowOne {
			err = cmp.Or(err, input.BadValue(d.flag, "%s: expected more than 0", text))
		}
	}
	return err
}

// Arguments returns the flags that the user has set and that fit, each as --NAME=VALUE.
func Arguments(flags *pflag.FlagSet, fits func(name string) bool) (args []string) {
	flags.Visit(func(f *pflag.Flag) {
		if !fits(f.Name) {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range asTyped(f, values) {
			args = append(args, fmt.Sprintf("--%s=%s", f.Name, value))
		}
	})
	return args
}

// asTyped joins the items of a list, unless its flag must be repeated for each.
func asTyped(f *pflag.Flag, items []string) []string {
	if f.Value.Type() == "stringSlice" {
		return []string{program.CommaList(items)}
	}
	return items
}
