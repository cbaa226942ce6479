package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"lockchaos/libraries"
	"lockchaos/report/clean"
	"lockchaos/scenario"
	"lockchaos/scenario/located"
)

// libraryRows describes the libraries for chaos list.
func libraryRows() (rows [][]string) {
	for _, l := range libraries.Installable() {
		about := l.About
		if forms := l.Forms(); len(forms) > 1 {
			about += "; kinds: " + strings.Join(forms, ", ")
		}
		if options := l.Options(); len(options) > 0 {
			about += "; options: " + strings.Join(options, ", ")
		}
		rows = append(rows, []string{l.Name + "@" + l.Version, about})
	}
	return rows
}

// install installs the library that the command of a host needs, if it needs one.
func install(ctx context.Context, command []string) error {
	library, err := libraries.OfCommand(command)
	if library == nil {
		return err
	}
	return library.Install(ctx, clean.NewScreen(os.Stderr))
}

// installAll installs the libraries of the scenarios before the first run, whose time is limited.
func installAll(ctx context.Context, all []*scenario.Scenario) error {
	var done [][]string
	for _, s := range all {
		if slices.ContainsFunc(done, func(command []string) bool { return slices.Equal(command, s.Lock.Command) }) {
			continue
		}
		done = append(done, s.Lock.Command)
		err := install(ctx, s.Lock.Command)
		if err != nil && ctx.Err() != nil {
			return harness(context.Cause(ctx))
		}
		if err != nil {
			return usage(err)
		}
	}
	return nil
}

// readOptions reads the values of --option.
func readOptions(texts []string) (map[string]any, error) {
	options := map[string]any{}
	for _, option := range texts {
		var value any
		name, text, _ := strings.Cut(option, "=")
		if err := located.Parse([]byte(text), "--option", &value, nil, func() error { return nil }); err != nil || value == nil {
			return nil, fmt.Errorf("--option %q: expected NAME=VALUE, such as tries=1", option)
		}
		options[name] = value
	}
	return options, nil
}

const optionHelp = "an option of the library of --lock, such as kind=fair; may be repeated"

// withOptions makes --option a part of --lock, so that manifests and repeat commands have it.
func withOptions(lock string, texts []string) (string, error) {
	options, err := readOptions(texts)
	if len(options) == 0 {
		return lock, err
	}
	text, isLibrary := scenario.WithOptions(lock, options)
	if !isLibrary {
		return lock, errors.New("--option needs --lock with a library of chaos list. For another lock, write its options into a scenario")
	}
	return text, nil
}

func (f *runFlags) applyOptions() (err error) {
	f.lock, err = withOptions(f.lock, f.options)
	return err
}
