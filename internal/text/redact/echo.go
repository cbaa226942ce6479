package redact

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

// shortestEcho spares values such as 1 or redis, which many messages have by chance.
const shortestEcho = 6

// innerValue matches a value inside another: after a flag or a variable of a script, or as the password of a URL.
var innerValue = lazy.Compile(`(?:=|(?:^|\s)--?[\w-]+ |^-\w)["']?([^\s"';&]+)|://[^/:@\s]*:([^/\s]+)@`)

// Echoes returns a replacer for the messages of an adapter. They may repeat a value of its command, of its settings,
// or of a variable that it inherits.
func Echoes(command []string, settings map[string]any) *strings.Replacer {
	if !IsAdapter(command) {
		return strings.NewReplacer()
	}
	values := slices.Concat(Values(command), textsIn(settings))
	for _, variable := range os.Environ() {
		if _, value, _ := strings.Cut(variable, "="); !strings.HasPrefix(value, "/") { // a message must still name its file
			values = append(values, value)
		}
	}
	for _, value := range values {
		for _, m := range innerValue.FindAllStringSubmatch(value, -1) {
			values = append(values, m[1]+m[2])
		}
	}
	slices.SortFunc(values, func(a, b string) int { return len(b) - len(a) })
	var pairs []string
	for _, value := range values {
		if len(value) >= shortestEcho {
			pairs = append(pairs, value, Mark)
		}
	}
	return strings.NewReplacer(pairs...)
}

func textsIn(value any) (texts []string) {
	switch value := value.(type) {
	case map[string]any:
		for _, inner := range value {
			texts = append(texts, textsIn(inner)...)
		}
	case []any:
		for _, inner := range value {
			texts = append(texts, textsIn(inner)...)
		}
	default:
		return []string{fmt.Sprint(value)}
	}
	return texts
}
