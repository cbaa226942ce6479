package failure

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

// This file rewrites the files of a run.

// absolutePath matches a path in a word of a command, with the character before it.
var absolutePath = lazy.Compile(`(?:^|[=:])/[^:]*[^:/]`)

// rewriter gives a run another command and other settings, and changes its texts.
type rewriter struct {
	lock lock
	text func(string) string
}

// scrubber returns a rewriter that replaces the lock, and removes the paths of this machine.
func scrubber(m *results.Manifest, was, now lock, root string) rewriter {
	home, _ := os.UserHomeDir() // without one, no path is the home folder
	paths := regexp.MustCompile(`(^|[\s"'(\[=,:]|file://)((?:` + regexp.QuoteMeta(root) + `|/[\w.@+-]+)(?:/[\w.@+-]*)*)`)
	paths.Longest()
	shorten := func(match string) string {
		parts := paths.FindStringSubmatch(match)
		before, file := parts[1], parts[2]
		top, rest, _ := strings.Cut(file[1:], "/")
		switch {
		case root != "/" && below(root, file):
			return before + "." + strings.TrimPrefix(file, root)
		case rest == "" || !input.Exists("/"+top): // the name of a lock can look like a path
			return match
		case filepath.Clean(file) == home:
			return before + "~"
		}
		return before + "…/" + filepath.Base(file)
	}
	rename, publicLock := renamer(m, was.Command), redact.Lock(m.Lock)
	return rewriter{now, func(text string) string {
		if (text == m.Lock || text == publicLock) && m.Search == nil && redact.IsAdapter(was.Command) && text != "" {
			return program.Line(now.Command)
		}
		return paths.ReplaceAllStringFunc(rename(text), shorten)
	}}
}

// renamer removes the values from the name that an earlier release gave an adapter.
func renamer(m *results.Manifest, command []string) func(string) string {
	l := scenario.Lock{System: locks.External, Command: command}
	if !redact.IsAdapter(command) || l.FormerName() == l.Name() {
		return unchanged
	}
	former := regexp.MustCompile(`(^|[/.])` + l.FormerName() + `\b`)
	if !strings.HasPrefix(m.Scenario, l.FormerName()) || strings.HasPrefix(m.Scenario, l.Name()+"/") {
		return unchanged
	}
	return func(text string) string { return former.ReplaceAllString(text, "${1}"+l.Name()) }
}

func unchanged(text string) string { return text }

// file rewrites a file of a run. A history that does not change keeps its bytes, because a simulated replay compares them.
func (w rewriter) file(name string, data []byte) (now []byte, err error) {
	switch name {
	case results.ScenarioFile: // it loses its comments, which may quote the command
		var v any
		if err := yaml.Unmarshal(data, &v); err != nil {
			return nil, err
		}
		return yaml.Marshal(w.value("", v))
	case results.HistoryFile:
		for line := range bytes.Lines(data) {
			if bytes.ContainsAny(line, `/\`) {
				if line, err = w.json(line); err != nil {
					return nil, err
				}
			}
			now = append(now, line...)
		}
		return now, nil
	}
	return w.json(data)
}

func (w rewriter) json(data []byte) ([]byte, error) {
	var was any
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(&was); err != nil {
		return nil, err
	}
	now := w.value("", was)
	if reflect.DeepEqual(was, now) {
		return data, nil
	}
	data, err := json.Marshal(now)
	return append(data, '\n'), err
}

// value returns a new copy of a value of JSON or YAML. key is its name.
func (w rewriter) value(key string, v any) any {
	switch v := v.(type) {
	case map[string]any:
		now := make(map[string]any, len(v))
		for name, inner := range v {
			now[name] = w.value(name, inner)
		}
		if (key == "lock" || key == "subject") && v["command"] != nil && redact.IsAdapter(w.lock.Command) {
			for name, part := range map[string]any{"command": w.lock.Command, "settings": w.lock.Settings, "options": w.lock.Options} {
				if v[name] != nil {
					now[name] = part
				}
			}
		}
		return now
	case []any:
		now := make([]any, len(v))
		for i, inner := range v {
			now[i] = w.value(key, inner)
		}
		return now
	case string:
		return w.text(v)
	}
	return v
}
