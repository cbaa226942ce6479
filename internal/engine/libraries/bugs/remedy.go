package bugs

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"

	"lockchaos/checker"
)

// Remedy says what a user of a version can do about the bug.
func (b *Bug) Remedy(version string) string {
	system := systems[b.Affected[0].Package.Ecosystem]
	for _, fixed := range b.Fixed() {
		if system.Compare(version, fixed) < 0 {
			return strings.TrimSpace("Upgrade to " + fixed + ". " + b.workaround())
		}
	}
	if finding, _, _ := strings.Cut(b.Finding, "/"); finding != "" && checker.Safety(finding) {
		return cmp.Or(b.workaround(), "There is no fix yet. Protect the data with compare-and-set or a fencing token.")
	}
	return cmp.Or(b.workaround(), "There is no fix yet.")
}

// workaround returns the workaround with its conditions, or "".
func (b *Bug) workaround() string {
	if !b.ShortTimeout {
		return b.Workaround
	}
	return "Use a separate client for locks only. " + b.Workaround + " After a timeout, your own key can block the lock for one lease."
}

//go:embed causes.txt
var oldCauses string

// HasName reports whether a search shows the bug under the name of a wrong step or of a cause.
func (b *Bug) HasName(name string) bool {
	for line := range strings.Lines(oldCauses) {
		if words := strings.Fields(line); words[0] == b.FullName() && slices.Contains(words[1:], name) {
			return true
		}
	}
	return slices.Contains(b.Shows, name)
}
