//go:build !js

package history

import (
	"io"

	"github.com/goccy/go-json"
	jsonv2 "github.com/goccy/go-json/v2"
)

// This library writes an event three times as fast as encoding/json, and reads it seven times as fast.

type encoder = json.Encoder

func newEncoder(w io.Writer) *encoder { return json.NewEncoder(w) }

var strictOptions = jsonv2.JoinOptions(jsonv2.RejectUnknownMembers(true), json.FormatDurationAsNano(true))

// strict refuses an unknown field, a repeated field, and a second value on the line.
func strict(line []byte, v any) error { return jsonv2.Unmarshal(line, v, strictOptions) }
