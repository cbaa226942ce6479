package failure

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/goccy/go-yaml"

	"lockchaos/results"
)

// runFile cleans a file of a run. A clean file keeps its bytes, because a simulated replay compares them.
func (s *scrubber) runFile(name string, data []byte) ([]byte, error) {
	switch name {
	case results.ScenarioFile:
		return s.scenario(data)
	case results.HistoryFile:
		return s.history(data)
	}
	return s.json(data)
}

func (s *scrubber) scenario(data []byte) ([]byte, error) {
	var was any
	if err := yaml.Unmarshal(data, &was); err != nil {
		return nil, err
	}
	now := s.value("", was)
	if reflect.DeepEqual(was, now) && s.evidence(string(data)) == string(data) { // a comment is no value
		return data, nil
	}
	return yaml.Marshal(now)
}

func (s *scrubber) history(data []byte) (clean []byte, err error) {
	for line := range bytes.Lines(data) {
		mayHide := bytes.ContainsAny(line, `/\`) || s.known.Replace(string(line)) != string(line)
		if mayHide {
			line, err = s.json(line)
		}
		if err != nil {
			return nil, err
		}
		clean = append(clean, line...)
	}
	return clean, nil
}

func (s *scrubber) json(data []byte) ([]byte, error) {
	var was any
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(&was); err != nil {
		return nil, err
	}
	now := s.value("", was)
	if reflect.DeepEqual(was, now) {
		return data, nil
	}
	clean, err := json.Marshal(now)
	return append(clean, '\n'), err
}

// value returns a clean copy of a value of JSON or YAML. key is its name.
func (s *scrubber) value(key string, v any) any {
	switch v := v.(type) {
	case map[string]any:
		clean := make(map[string]any, len(v))
		for name, inner := range v {
			clean[name] = s.value(name, inner)
		}
		return clean
	case []any:
		return s.list(key, v)
	case nil, bool:
		return v
	}
	if secretName.MatchString(key) {
		return removed
	}
	if text, ok := v.(string); ok {
		return s.evidence(text)
	}
	return v
}

func (s *scrubber) list(key string, items []any) []any {
	clean := make([]any, len(items))
	isCommand := key == "command" && slices.EqualFunc(items, s.was, func(item any, word string) bool { return fmt.Sprint(item) == word })
	for i, item := range items {
		if isCommand {
			clean[i] = s.now[i]
		} else {
			clean[i] = s.value(key, item)
		}
	}
	return clean
}
