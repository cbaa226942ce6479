package checker

import "cmp"

// releasedCauses has the names that hammer gave to some causes up to 0.10.0.
var releasedCauses = map[string]string{"lost-lock": CauseStateLoss, "two-masters": CauseSplit, "late-command": CauseStaleMessage}

// CauseNamed returns today's name for a cause in a stored file or in a command. Any other name stays as it is.
func CauseNamed(name string) string { return cmp.Or(releasedCauses[name], name) }
