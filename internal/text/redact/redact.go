// Package redact keeps the values of an adapter's flags, variables and settings, and the private words of its messages,
// out of everything that leaves the machine, also if its lock has put them into a key, an owner value or a command.
// It never asks whether a value is a secret. A word stays only if its place
// shows that it is a name.
//
// Value is the one step that does this. A format passes its content through Value before it escapes or wraps any text,
// and File does that for a saved file.
package redact

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"reflect"
	"strings"
	"sync/atomic"
)

var areShown, isSaved atomic.Bool

// ShowValues makes this package hide nothing, because the user has asked for the values.
func ShowValues() { areShown.Store(true) }

// SaveScreen says that the text for a terminal goes into a file, which the user may pass on.
func SaveScreen() { isSaved.Store(true) }

// ScreenIsPublic reports whether others may read the text for a terminal. A CI service sets CI, and keeps the log.
func ScreenIsPublic() bool {
	ci := os.Getenv("CI")
	return isSaved.Load() || ci != "" && ci != "false" && ci != "0"
}

// Value returns a deep copy of v for others to read. It redacts each exported text. In decoded JSON or YAML, it also
// redacts the commands, settings and calls. v must have no cycle.
func Value[T any](v T) T {
	learnFrom(v)
	public, _ := copied(reflect.ValueOf(&v).Elem()).Interface().(T) // a nil interface stays nil
	return public
}

// OnScreen is like Value for the content of a terminal, which keeps its values on the user's own machine.
func OnScreen[T any](v T) T {
	if ScreenIsPublic() {
		return Value(v)
	}
	return v
}

// Printed returns a finished text as a terminal or the log of a CI job shows it.
func Printed(text string) string {
	if ScreenIsPublic() {
		return finished(text)
	}
	return Unmarked(text)
}

func copied(v reflect.Value) reflect.Value {
	now := reflect.New(v.Type()).Elem()
	now.Set(v)
	switch kind := v.Kind(); {
	case v.IsZero():
	case kind == reflect.String:
		now.SetString(plain(v.String()))
	case kind == reflect.Interface:
		now.Set(copied(v.Elem()))
	case kind == reflect.Pointer:
		now.Set(copied(v.Elem()).Addr())
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if now.Field(i).CanSet() {
				now.Field(i).Set(copied(v.Field(i)))
			}
		}
	case kind == reflect.Slice:
		now.Set(reflect.MakeSlice(v.Type(), v.Len(), v.Len()))
		for i := range v.Len() {
			now.Index(i).Set(copied(v.Index(i)))
		}
	case kind == reflect.Map:
		now.Set(reflect.MakeMap(v.Type()))
		for key, inner := range v.Seq2() {
			now.SetMapIndex(copied(key), copied(inner))
		}
		if object, ok := now.Interface().(map[string]any); ok && !areShown.Load() {
			redactFields(object, v.Interface().(map[string]any))
		}
	}
	return now
}

// redactedKeys returns the fields of an object that have keys of a lock, with placeholders.
func redactedKeys(object map[string]any) (now map[string]any) {
	set := func(name string, v any) {
		if now == nil {
			now = map[string]any{}
		}
		now[name] = v
	}
	key, _ := object["key"].(string)
	isOfLock := strings.Contains(key, "{lock}") || object["command"] != nil || object["series"] != nil // a bug has a key too
	if key != "" && isOfLock {
		set("key", plain(currentForms().redact(key)))
	}
	if pattern, ok := object["pattern"].(string); ok {
		set("pattern", plain(currentForms().redact(pattern)))
	}
	if keys := texts(object["fixed_keys"]); keys != nil {
		for i := range keys {
			keys[i] = plain(currentForms().redact(keys[i]))
		}
		set("fixed_keys", list(keys))
	}
	return now
}

var isCommit = words(`[0-9a-f]{40,64}`)

// redactFields redacts the fields of an object that have values without any text around them.
func redactFields(object, was map[string]any) {
	maps.Copy(object, redactedKeys(was))
	if commit, ok := was["commit"].(string); ok && isCommit.MatchString(commit) { // a variable of a CI service has it too
		object["commit"] = commit
	}
	if command := texts(object["command"]); IsAdapter(command) {
		object["command"] = list(Command(command))
	}
	if call := texts(was["call"]); isAppCall(call) { // the other redactions would split or join its values
		object["call"] = list(Call(call))
	} else if call := texts(object["call"]); call != nil {
		object["call"] = list(Call(call))
	}
	eachSettings(object, func(lock map[string]any, field string, settings map[string]any) {
		lock[field] = Settings(texts(lock["command"]), settings)
	})
}

// eachSettings visits the settings of the lock of a scenario or a search.
func eachSettings(object map[string]any, visit func(lock map[string]any, field string, settings map[string]any)) {
	for _, name := range []string{"lock", "subject"} {
		lock, _ := object[name].(map[string]any)
		for _, field := range []string{"settings", "options"} {
			if settings, ok := lock[field].(map[string]any); ok {
				visit(lock, field, settings)
			}
		}
	}
}

// LearnJSON learns the commands and settings in a part of a saved result.
func LearnJSON(data []byte) {
	var v any
	if json.Unmarshal(data, &v) == nil {
		learnFrom(v)
	}
}

// learnFrom learns the commands in decoded JSON or YAML, because its other texts may quote them.
func learnFrom(v any) {
	switch v := v.(type) {
	case map[string]any:
		Learn(texts(v["command"]))
		Call(texts(v["call"]))
		eachSettings(v, func(lock map[string]any, _ string, settings map[string]any) {
			if IsAdapter(texts(lock["command"])) {
				LearnSettings(settings)
			}
		})
		for _, inner := range v {
			learnFrom(inner)
		}
		redactedKeys(v) // it notes their values
	case []any:
		for _, inner := range v {
			learnFrom(inner)
		}
	case string:
		if strings.Contains(v, "--lock") {
			withoutFlagValues(v)
		}
	}
}

// texts returns the words of a decoded list, or nil for any other value. YAML reads a word of digits as a number.
func texts(v any) (words []string) {
	all, _ := v.([]any)
	for _, word := range all {
		words = append(words, fmt.Sprint(word))
	}
	return words
}

func list(words []string) (all []any) {
	for _, word := range words {
		all = append(all, word)
	}
	return all
}
