package suiterun

import (
	"errors"
	"maps"
	"slices"

	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
)

// This file finds all mistakes of a search, comparison or hammer. A command refuses only its first wrong flag. So we take
// that key out of the entry, and plan again.

// anyLock stands in for a wrong lock.
const anyLock = "single"

// restOn has the keys whose valid values depend on a key. They leave the entry together with it.
var restOn = map[string][]string{
	"lock":       {"options", "version_from", "nodes", "replica", "on", "only", "clock"},
	"locks":      {"faults", "guard", "on"},
	"nodes":      {"replica", "only"},
	"options":    {"only"},
	"on":         {"clock", "replica"},
	"ttl":        {"work", "rest", "for"},
	"work":       {"assume", "for"},
	"faults":     {"for", "every"},
	"down_after": {"for"},
	"workload":   {"guard"},
	"workers":    {"assume"},
	"keys":       {"workers"},
	"through":    {"env"},
	"serve":      {"command"},
}

// planEntry plans a part of the suite. If its entry has a mistake, the part is empty.
func planEntry(suite *scenario.Suite, part scenario.Part, plan func(experiment.Entry) (Part, error)) (p Part, errs error) {
	var gone []string
	var takeOut func(string)
	entry := maps.Clone(part.Entry)
	takeOut = func(key string) {
		gone = append(gone, key)
		delete(entry, key)
		for _, other := range restOn[key] {
			takeOut(other)
		}
	}
	for _, key := range part.Command.Keys() {
		if !suite.Sound(part.At + "." + key.Name) {
			takeOut(key.Name)
		}
	}
	for {
		p, err := plan(entry)
		if err == nil && gone == nil {
			p.entry = &part
			return p, nil
		}
		if err == nil {
			return Part{}, errs
		}
		flag, message := flagOf(err)
		if slices.Contains(gone, keyOf(part, flag)) {
			return Part{}, errs
		}
		errs = errors.Join(errs, errorOfPart(suite, part, flag, message))
		takeOut(keyOf(part, flag))
	}
}

// flagOf returns the flag that an error is about, or "".
func flagOf(err error) (flag, message string) {
	if wrong, isFlag := errors.AsType[*input.FlagError](err); isFlag {
		return wrong.Name, wrong.Problem.Error()
	}
	return "", err.Error()
}

// keyOf returns the key of a flag in a part. An error without a flag is about the lock.
func keyOf(part scenario.Part, flag string) string {
	switch {
	case flag != "":
		return part.Command.KeyOf(flag)
	case part.Command == experiment.Explore:
		return "lock"
	case part.Command == experiment.App:
		return "command"
	}
	return "locks"
}

// errorOfPart points to the key of a flag.
func errorOfPart(suite *scenario.Suite, part scenario.Part, flag, message string) error {
	return suite.ErrorAt(part.At+"."+keyOf(part, flag), message)
}
