package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/text/yamlfile"
)

// aliases maps the finding names of earlier releases to today's findings.
var aliases = map[string]struct {
	means  []string // each of these counts as the old finding
	allows []string // a file that allows the old finding allows these
	advice string
}{
	"silent-loss": {
		[]string{checker.EarlyLoss, checker.DoubleGrant}, []string{checker.EarlyLoss},
		"early-loss, or double-grant if another worker gets the lock",
	},
	"double-grant/foreign-extend": {
		[]string{checker.ForeignExtend}, []string{checker.ForeignExtend, checker.StaleHolder},
		"foreign-extend and stale-holder",
	},
}

// Names reports whether a name from a file stands for a kind of finding, see checker.Finding.Kind. A
// name without a cause stands for all causes.
func Names(name, kind string) bool {
	return kind == name || strings.HasPrefix(kind, name+"/") ||
		slices.ContainsFunc(aliases[name].means, func(today string) bool { return Names(today, kind) })
}

// readAliases notes each old name in Outdated, and allows the findings that have replaced it.
func (s *Scenario) readAliases(source []byte) {
	for _, guard := range slices.Sorted(maps.Keys(s.Expect)) {
		e := s.Expect[guard]
		var allowed []string
		for i, list := range [][]string{e.Findings, e.May, e.Never} {
			key := []string{"findings", "may", "never"}[i]
			for n, name := range list {
				alias, old := aliases[name]
				if !old || slices.Index(list, name) < n {
					continue
				}
				at := yamlfile.At(source, s.File, "", fmt.Sprintf("expect.%s.%s[%d]", guard, key, n))
				s.Outdated = append(s.Outdated, fmt.Sprintf("%s:%d: %s is an old name and still works. Today it is %s", s.File, at.Line, name, alias.advice))
				if key != "never" {
					allowed = append(allowed, alias.allows...)
				}
			}
		}
		if allowed != nil {
			e.May = slices.DeleteFunc(slices.Concat(e.May, allowed), isAlias)
			s.Expect[guard] = e
		}
	}
}

func isAlias(name string) bool { return aliases[name].means != nil }
