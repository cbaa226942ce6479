package redact

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"lockchaos/internal/text/lazy"
)

// This file redacts a history. Package history imports this one, so the names of its fields are repeated here.

// ofHistory leaves out a last line that a kill has cut off.
func ofHistory(data []byte) ([]byte, error) {
	var header struct{ System string }
	first, _, _ := bytes.Cut(data, []byte("\n"))
	_ = json.Unmarshal(first, &header) // without a header, we know no adapter
	isExternal := header.System == "external" && !areShown.Load()
	events := eventRedactor{namesKeys: header.System == "application" && !areShown.Load(), owners: map[string]string{}, taken: map[string]bool{}}
	if isExternal {
		for _, m := range lockField.FindAllSubmatch(data, mostLockNames) {
			OwnName(string(m[1]))
		}
	}
	if isExternal || events.namesKeys {
		events.forms = currentForms()
	}
	now := make([]byte, 0, len(data))
	for line := range bytes.Lines(data) {
		isWhole := bytes.HasSuffix(line, []byte("\n")) || json.Valid(line)
		if !isWhole {
			break
		}
		if isExternal && bytes.Contains(line, []byte(`"text":`)) {
			line = ofOldMessage(line)
		}
		line, err := events.redact(line)
		if err != nil {
			return nil, err
		}
		now = append(now, line...)
	}
	return now, nil
}

var lockField = lazy.Compile(`"lock":"([^"\\]*)"`)

// mostLockNames bounds the search for the names of locks. Each name appears early.
const mostLockNames = 1000

// eventRedactor redacts the events of one history.
type eventRedactor struct {
	forms formIndex // the same for all events
	// namesKeys is set if the name of a lock is a key of the user's application.
	namesKeys bool
	owners    map[string]string // the redacted owner value for each true one
	taken     map[string]bool
}

func (r eventRedactor) redact(line []byte) ([]byte, error) {
	text := string(line)
	if !strings.Contains(text, `\`) && plain(text) == text && r.forms.find(text) == nil { // most lines need no decoding
		return line, nil
	}
	return changeJSON(line, func(was any) any {
		event, isEvent := was.(map[string]any)
		if !isEvent {
			return Value(was)
		}
		sent := r.sentFields(event)
		now := Value(event)
		for name, text := range sent {
			now[name] = text
		}
		return now
	})
}

// sentFields returns the redacted fields of an event that come from the lock.
func (r eventRedactor) sentFields(event map[string]any) map[string]string {
	now := map[string]string{}
	if owner, ok := event["owner"].(string); ok {
		now["owner"] = r.owner(owner)
	}
	if key, ok := event["lock"].(string); ok && r.namesKeys {
		now["lock"] = r.forms.redact(key)
	} else if ok {
		now["lock"] = key
	}
	if script, ok := event["script"].(string); ok {
		now["script"] = plain(r.forms.redact(script))
	}
	text, hasText := event["text"].(string)
	switch remark, _ := event["remark"].(string); {
	case !hasText:
	case event["code"] == "command":
		name := commandName.FindString(text)
		arguments, hasRemark := strings.CutSuffix(text[len(name):], remark)
		now["text"] = name + plain(r.forms.redact(arguments))
		if hasRemark {
			now["text"] += remark
		}
	case event["code"] == "other-key", r.namesKeys:
		now["text"] = plain(r.forms.redact(text))
	}
	return now
}

// commandName matches the start of a command in a history, such as SET or EVAL{GET DEL}.
var commandName = lazy.Compile(`^[^\s{]*(?:\{[^}]*\})?`)

// owner keeps different owner values apart, because the verdict depends on that.
func (r eventRedactor) owner(value string) string {
	if _, isKnown := r.owners[value]; !isKnown {
		redacted := plain(r.forms.redact(value))
		unique := redacted
		for n := 2; r.taken[unique] && redacted != value; n++ {
			unique = fmt.Sprintf("%s#%d", redacted, n)
		}
		r.owners[value], r.taken[unique] = unique, true
	}
	return r.owners[value]
}
