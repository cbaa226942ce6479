package lockspec

import (
	"encoding/csv"
	"strings"

	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/program"
)

// InCall returns the values of --locks and --lock in the arguments of a saved call, in the order of their columns.
func InCall(args []string) []string { return inCall(program.ParseCall(program.Line(args))) }

func inCall(call program.Call) (listed []string) {
	for _, value := range call.Values("locks") {
		texts, _ := csv.NewReader(strings.NewReader(value)).Read() // a damaged list names no lock
		listed = append(listed, texts...)
	}
	return append(listed, call.Values("lock")...)
}

// Releases returns NAME@VERSION for each library to which a call gives a version.
func Releases(call program.Call) (all []string) {
	for _, text := range inCall(call) {
		if s, _ := Parse(text); s.Version != "" {
			all = lists.AppendNew(all, s.Release())
		}
	}
	return all
}
