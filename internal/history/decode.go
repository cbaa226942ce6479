//go:build !js

package history

import (
	gojson "github.com/goccy/go-json"
	"github.com/goccy/go-json/v2"
)

var strictOptions = json.JoinOptions(json.RejectUnknownMembers(true), gojson.FormatDurationAsNano(true))

// strict refuses an unknown field, a repeated field, and a second value on the line. With encoding/json, a
// history would take seven times as long to read.
func strict(line []byte, v any) error { return json.Unmarshal(line, v, strictOptions) }
