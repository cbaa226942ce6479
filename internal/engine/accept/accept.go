// Package accept reads the files that name the failures which a team has accepted. One file serves explore and hammer.
package accept

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/nearest"
)

// endings has the second part of each name that explore gives to a bug. The first part is a call or a command.
var endings = strings.Fields(`ignores-owner checks-too-early hits-next-hold removes-lock retakes-lock trusts-session floods-server never-returns ends-early
	ends-late crashes raises mixes-units sets-long-lease sets-no-lease sets-short-lease trusts-clock trusts-time-zone
	outlives-cancel runs-twice outlives-error outlives-lag drops-grant outlives-program blocks-others ignores-replica falls-behind
	goes-unnoticed stops-after-error stops-after-downgrade outlives-release has-no-effect stops-after-leave never-starts stops-early
	leaves-lock relies-on-signal misses-wake-up fails-while-free comes-too-late claims-too-much ignores-holder refuses-holder
	looks-expired hides-loss goes-back is-shared ignores-leader loses-lease steps-down awaits-reply ignores-errors ignores-loss
	outlives-stop outlives-leader gives-up keeps-failing never-ends has-unknown-step`)

// sameBugs pairs the names of explore with those of hammer. The first finding stands for the bug, and the others are
// its consequences. The first matching row counts.
var sameBugs = []struct{ bug, findings string }{
	{`^(release|second-release|leave|unlink|\w*del\w*|\wrem\w*)-(ignores-owner|checks-too-early)`,
		"foreign-release double-grant-foreign-release early-loss-foreign-release double-grant-stale-message early-loss-stale-message"},
	{`^(acquire|\w*set\w*)-(ignores-owner|checks-too-early|ignores-holder)`, "double-grant-overwrite early-loss-overwrite"},
	{`ignores-owner|checks-too-early`, "foreign-extend"},
	{`hits-next-hold`, "double-grant-stale-message early-loss-stale-message"},
	{`is-shared`, "shared-owner double-grant-shared-owner early-loss-shared-owner"},
	{`retakes-lock`, "silent-reacquire"},
	{`sets-long-lease|sets-no-lease|mixes-units`, "long-lease"},
	{`comes-too-late|claims-too-much|sets-short-lease`, "false-lease"},
	{`leaves-lock|drops-grant|runs-twice|outlives-(cancel|error|lag)`, "orphan"},
	{`relies-on-signal|misses-wake-up`, "sleeping-waiter"},
	{`goes-back`, "token-regression"},
	{`crashes`, "crash"},
}

// Findings returns the names under which hammer reports a bug or a cause of explore. Other names stay as they are.
func Findings(name string) []string {
	for _, same := range sameBugs {
		if matches, _ := regexp.MatchString(same.bug, name); matches { // the tests compile each pattern
			return strings.Fields(same.findings)
		}
	}
	finding, _, _ := strings.Cut(name, "-in-")
	return []string{finding}
}

// Covers reports whether a finding, such as foreign-release or foreign-release-in-release, stands for a bug of explore.
func Covers(name, bug string) bool {
	finding, call, hasCall := strings.Cut(name, "-in-")
	return Findings(bug)[0] == finding && (!hasCall || strings.HasPrefix(bug, call+"-"))
}

// Includes reports whether a name is that of a bug of hammer, or that of its finding without the cause.
func Includes(name, bug string) bool {
	hasCauses := name == checker.DoubleGrant || name == checker.EarlyLoss
	return name == bug || hasCauses && strings.HasPrefix(bug, name)
}

// Read returns the names in a file with one name in each line. # begins a comment. Without a path, there are none.
func Read(path string) ([]string, error) {
	if path == "" {
		return nil, nil
	}
	text, err := input.Source.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return parse(path, text)
}

func parse(path string, text []byte) (names []string, err error) {
	if text, err = input.Text(text, path); err != nil {
		return nil, err
	}
	for i, line := range strings.Split(string(text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		name := strings.ToLower(line)
		if finding, cause, hasCause := strings.Cut(name, "/"); hasCause && slices.Contains(checker.IDs(), finding) {
			name = finding + "-" + cause
		}
		switch {
		case name == "" || slices.Contains(names, name):
		case IsName(name):
			names = append(names, name)
		default:
			return nil, fmt.Errorf("%s:%d: %.80q is not the name of a bug%s", path, i+1, line, advice(name))
		}
	}
	return names, nil
}

// IsName reports whether explore or hammer may give this name to a bug or a cause.
func IsName(name string) bool {
	begins := func(id string) bool { return name == id || strings.HasPrefix(name, id+"-") }
	ends := func(ending string) bool { return strings.HasSuffix(name, "-"+ending) }
	isKnown := name == "clock-skew" || name == "never-came-back" || slices.ContainsFunc(checker.IDs(), begins) || slices.ContainsFunc(endings, ends)
	return isKnown && name == scenario.Word(name)
}

// advice ends the error about an unknown name.
func advice(name string) string {
	if strings.Contains(name, "/") {
		return ": for a known bug, write the name that the answer has in brackets after it, such as acquire-runs-twice"
	}
	var alike []string
	if subject, _, hasMore := strings.Cut(name, "-"); hasMore {
		for _, ending := range endings {
			alike = append(alike, subject+"-"+ending)
		}
	}
	finding, _, _ := strings.Cut(name, "-after-")
	return cmp.Or(nearest.Hint(name, alike), nearest.Hint(Findings(finding)[0], checker.IDs()), ": expected one name in a line, as explore or hammer prints it, and # before a comment")
}
