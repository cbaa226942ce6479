package input

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// MaxDepth is the deepest nesting of a YAML or JSON file.
const MaxDepth = 256

// Limits of a JSON file. An empty object has two bytes, but its Go value can take hundreds.
const (
	maxObjects = 1_000_000
	maxValues  = 10_000_000
	maxItems   = 250_000 // in one list or object
)

// JSON decodes the content of a file into a pointer. Its errors name the line, if there is one.
func JSON(b []byte, into any) error {
	b, err := UTF8(b, "")
	if err != nil {
		return err
	}
	at, err := checkJSON(b)
	if err == nil {
		err = json.Unmarshal(b, into)
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		at = int(syntax.Offset)
	}
	if err != nil && at > 0 {
		return fmt.Errorf("%w (line %d)", err, 1+bytes.Count(b[:min(at-1, len(b))], []byte("\n")))
	}
	return err
}

// checkJSON returns an error, and the offset after the first byte beyond a limit.
func checkJSON(b []byte) (at int, err error) {
	var items []int // of each open list or object
	objects, values := 0, 0
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '"':
			for i++; i < len(b) && b[i] != '"'; i++ {
				if b[i] == '\\' {
					i++
				}
			}
		case '{':
			items, objects = append(items, 1), objects+1
		case '[':
			items = append(items, 1)
		case '}', ']':
			items = items[:max(0, len(items)-1)]
		case ',':
			values++
			if len(items) > 0 {
				items[len(items)-1]++
			}
		default:
			continue
		}
		switch {
		case len(items) > MaxDepth:
			return i + 1, fmt.Errorf("values are nested more than %d deep", MaxDepth)
		case len(items) > 0 && items[len(items)-1] > maxItems:
			return i + 1, fmt.Errorf("a list or an object has more than %d items", maxItems)
		case objects > maxObjects || values > maxValues:
			return i + 1, fmt.Errorf("the file has more than %d objects or %d values", maxObjects, maxValues)
		}
	}
	return 0, nil
}
