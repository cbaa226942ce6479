package manifests

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

// table is a table of TOML. Its methods return nothing for a value of another type.
type table map[string]any

// maxKeys limits the time of the parser, which compares each key with the earlier ones.
const maxKeys = 20_000

func parseTOML(text []byte) (table, error) {
	keys := 0
	for _, sign := range []byte("=[.") {
		keys += bytes.Count(text, []byte{sign})
	}
	if keys > maxKeys {
		return nil, fmt.Errorf("more than %d keys and values", maxKeys)
	}
	var file table
	err := toml.Unmarshal(text, &file)
	if place, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, _ := place.Position()
		return nil, fmt.Errorf("%s (line %d)", strings.TrimPrefix(err.Error(), "toml: "), line)
	}
	return file, err
}

func (t table) table(keys ...string) table {
	for _, key := range keys {
		t, _ = t[key].(map[string]any)
	}
	return t
}

func (t table) text(key string) string {
	text, _ := t[key].(string)
	return text
}

func (t table) list(key string) []any {
	list, _ := t[key].([]any)
	return list
}
