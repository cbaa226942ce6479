package suiterun

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/engine/scenario/scenarios"
	"lockchaos/internal/engine/scenario/suites"
	"lockchaos/internal/text/redact"
)

// This file lets a redacted copy of a result be repeated. The values that it lacks are in the file of its suite.

func lacksValue(text string) bool { return strings.Contains(text, redact.Mark) }

// CallWithValues returns the call of a part of a result, or of the result itself. The error continues a sentence about it.
func CallWithValues(whole, part *results.Result) ([]string, error) {
	if !slices.ContainsFunc(part.Call, lacksValue) {
		return part.Call, nil
	}
	suite, err := suiteOf(whole)
	if err != nil {
		return nil, err
	}
	planned, err := Plan(suite, whole.World, nil)
	if err != nil {
		return nil, fmt.Errorf("%w, and their suite has an error: %w", errRedacted, err)
	}
	call := slices.Clone(part.Call)
	if i := slices.IndexFunc(planned, func(p Part) bool { return p.Folder() == part.Folder() }); i >= 0 {
		for j, public := range redact.Call(planned[i].Call) {
			if at := slices.Index(call, public); at >= 0 {
				call[at] = planned[i].Call[j]
			}
		}
	}
	if slices.ContainsFunc(call, lacksValue) {
		return nil, errChanged(whole, part.Title())
	}
	return call, nil
}

// LockWithValues returns the lock that has replaced that of a scenario in a result. The error is as in CallWithValues.
func LockWithValues(r *results.Result, name, lock string) (string, error) {
	if !lacksValue(lock) {
		return lock, nil
	}
	suite, err := suiteOf(r)
	if err != nil {
		return "", err
	}
	selected, err := suite.Select(scenario.NewCatalogue(scenarios.Files))
	if err != nil {
		return "", fmt.Errorf("%w, and their suite has an error: %w", errRedacted, err)
	}
	for _, s := range selected.Scenarios {
		if s.Name == name && redact.Lock(s.ReplacementLock) == redact.Lock(lock) {
			return s.ReplacementLock, nil
		}
	}
	return "", errChanged(r, name)
}

var errRedacted = errors.New("are a copy without the values of your adapter")

func errChanged(r *results.Result, test string) error {
	return fmt.Errorf("%w, and %s does not have the same lock for %s: check out the commit of that result, or run the whole suite", errRedacted, r.SuiteFile, test)
}

func suiteOf(r *results.Result) (*scenario.Suite, error) {
	if r.SuiteFile == "" {
		return nil, fmt.Errorf("%w, and name no suite that has them: run the command again yourself", errRedacted)
	}
	suite, err := scenario.FindSuite(r.SuiteFile, suites.Files)
	if err != nil {
		return nil, fmt.Errorf("%w, and their suite has an error: %w", errRedacted, err)
	} else if suite == nil {
		return nil, fmt.Errorf("%w, and the suite %s is not here: run this command in the root of your repository", errRedacted, r.SuiteFile)
	}
	return suite, nil
}
