package failure

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

// This file puts back the values that a failure file lacks.

func (l lock) redacted() lock {
	return lock{redact.Command(l.Command), redact.Settings(l.Command, l.Settings), redact.Settings(l.Command, l.Options)}
}

// filled returns the lock with next() in place of each redacted value: first in the command, and then in the settings.
func (l lock) filled(next func() string) lock {
	l = lock{slices.Clone(l.Command), maps.Clone(l.Settings), maps.Clone(l.Options)}
	for i, word := range l.Command {
		if public, lacks := strings.CutSuffix(word, redact.Mark); lacks {
			l.Command[i] = public + next()
		}
	}
	for _, settings := range []map[string]any{l.Settings, l.Options} {
		for _, name := range slices.Sorted(maps.Keys(settings)) {
			if settings[name] == redact.Mark {
				settings[name] = settingOf(next())
			}
		}
	}
	return l
}

// settingOf reads a value as --option does. A text that is no YAML stays as it is.
func settingOf(text string) (value any) {
	if err := yaml.Unmarshal([]byte(text), &value); err != nil || value == nil {
		return text
	}
	return value
}

// variables returns the lock with $VALUE1, $VALUE2 … in place of its redacted values, and their number.
func (l lock) variables() (with lock, n int) {
	with = l.filled(func() string { n++; return fmt.Sprint("$VALUE", n) })
	return with, n
}

// with returns the lock with these values in place of its first redacted ones.
func (l lock) with(values []string) lock {
	return l.filled(func() string {
		if len(values) == 0 {
			return redact.Mark
		}
		next := values[0]
		values = values[1:]
		return next
	})
}

// running returns the lock with another command, which gets the same settings.
func (l lock) running(command []string) lock { return lock{command, l.Settings, l.Options} }

// Supply gives the saved adapter its values. own is the command of --lock, or nil. It takes over only the saved settings,
// so their values are enough. If own is the saved adapter, it has the values of the saved command.
func (o *Opened) Supply(values, own []string) error {
	_, all := o.lock.variables()
	_, ofSettings := o.lock.running(nil).variables()
	switch {
	case all == 0 && values == nil:
	case len(values) == all:
		o.lock = o.lock.with(values)
	case values == nil || own != nil && len(values) == ofSettings:
		command := o.lock.Command
		if slices.Equal(redact.Command(own), command) {
			command = own
		}
		o.lock = o.lock.running(nil).with(values).running(command)
	case own != nil && ofSettings < all:
		return fmt.Errorf("--value: got %s, but the file lacks %d, of which the adapter of --lock needs %d", plural.Count(len(values), "value"), all, ofSettings)
	default:
		return fmt.Errorf("--value: got %s, but the file lacks %d", plural.Count(len(values), "value"), all)
	}
	keys := o.keysWithValues(own)
	if reflect.DeepEqual(o.lock, o.saved) && len(keys) == 0 {
		return nil
	}
	w := rewriter{o.lock, func(text string) string { return cmp.Or(keys[text], text) }}
	for _, name := range []string{results.ManifestFile, results.ScenarioFile} {
		data, err := maxUnpacked.ReadRegular(filepath.Join(o.Run, name))
		if errors.Is(err, fs.ErrNotExist) { // a schedule has no scenario
			continue
		}
		if err == nil {
			data, err = w.file(name, data)
		}
		if err := cmp.Or(err, results.SaveBytes(o.Run, name, data)); err != nil {
			return err
		}
	}
	return nil
}

// keysWithValues returns the true key for each key with placeholders, because a replay must watch that key.
func (o *Opened) keysWithValues(own []string) map[string]string {
	keys := map[string]string{}
	for _, saved := range o.keys {
		key := saved
		if own != nil {
			key, _ = redact.WithValues(key, own) // the saved command may have the rest
		}
		key, lacking := redact.WithValues(key, o.lock.Command, o.lock.Settings, o.lock.Options)
		o.lackingInKeys = append(o.lackingInKeys, lacking...)
		if key != saved {
			keys[saved] = key
		}
	}
	return keys
}

// CheckValues returns an error if a command, or the settings that it gets, lack a value. again is this call of replay.
func (o *Opened) CheckValues(command []string, again string) error {
	switch _, n := o.lock.running(command).variables(); {
	case !redact.IsAdapter(command), n == 0 && o.lackingInKeys == nil:
		return nil
	case n == 0:
		return fmt.Errorf("the key of the lock contains the value of %s, which the file lacks. Give your adapter that value, and replay again\nOr ask the sender to run:\n  %s",
			oneLine(plural.List(slices.Compact(slices.Sorted(slices.Values(o.lackingInKeys))), "and")), o.packAgain("--show-values"))
	}
	with, n := o.saved.running(command).variables()
	adapter := strings.Join(with.Command, " ")
	for _, settings := range []map[string]any{with.Settings, with.Options} {
		for _, name := range slices.Sorted(maps.Keys(settings)) {
			adapter += fmt.Sprintf(", with %s=%v", name, settings[name])
		}
	}
	for i := range n {
		again += fmt.Sprintf(` --value "${VALUE%d?}"`, i+1)
	}
	return fmt.Errorf("the file lacks %s of the adapter:\n  %s\nPut each into its variable, and run:\n  %s\nOr ask the sender to run:\n  %s",
		plural.Count(n, "value"), oneLine(adapter), again, o.packAgain("--show-values"))
}

// packAgain returns the sender's command that writes this file again, with a further flag.
func (o *Opened) packAgain(flag string) string {
	line := "chaos report " + program.Quote("./"+cmp.Or(o.index.Run, "RUN")) + " -o failure" + Extension
	if o.incident != "" {
		line += " --incident=" + program.Quote(o.incident)
	}
	for _, name := range o.index.Include {
		line += " --include=" + program.Quote(name)
	}
	if _, n := o.saved.variables(); n == 0 && !reflect.DeepEqual(o.saved, o.saved.redacted()) {
		line += " --show-values"
	}
	if !strings.HasSuffix(line, " "+flag) {
		line += " " + flag
	}
	return oneLine(line)
}

// oneLine makes a stranger's text harmless for a terminal, and cuts nothing.
func oneLine(text string) string { return clean.Line(text, 2*len(text)+100) }
