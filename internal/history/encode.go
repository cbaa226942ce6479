package history

import (
	"encoding/json"
	"strconv"
	"unicode/utf8"
)

// appendEvent writes e as one line of JSON, exactly as json.Marshal would. It is written by
// hand for speed: a run records thousands of events a second in the process that also
// forwards the traffic of the hosts.
func appendEvent(b []byte, e *Event) []byte {
	b = append(b, `{"seq":`...)
	b = strconv.AppendInt(b, e.Seq, 10)
	b = append(b, `,"t":`...)
	b = strconv.AppendInt(b, int64(e.T), 10)
	b = append(b, `,"kind":`...)
	b = appendString(b, string(e.Kind))
	b = text(b, "do", string(e.Do))
	b = text(b, "host", e.Host)
	b = text(b, "node", e.Node)
	b = text(b, "lock", e.Lock)
	b = number(b, "op", e.Op)
	b = number(b, "grant", e.Grant)
	b = text(b, "mode", e.Mode)
	b = number(b, "wait", int64(e.Wait))
	b = number(b, "ttl", int64(e.TTL))
	b = text(b, "owner", e.Owner)
	b = number(b, "token", e.Token)
	b = number(b, "validity", int64(e.Validity))
	if e.Exact {
		b = append(b, `,"exact":true`...)
	}
	b = number(b, "value", e.Value)
	b = number(b, "before", e.Before)
	b = text(b, "result", string(e.Result))
	b = text(b, "code", e.Code)
	b = text(b, "text", e.Text)
	b = text(b, "script", e.Script)
	b = text(b, "source", e.Source)
	if e.Fault != nil {
		b = append(b, `,"fault":`...)
		step, _ := json.Marshal(e.Fault) // cannot fail: it holds only strings and finite numbers
		b = append(b, step...)
	}
	if e.Change != nil {
		b = appendChange(append(b, `,"change":`...), e.Change)
	}
	if e.Can != nil {
		can, _ := json.Marshal(e.Can) // cannot fail: it holds only flags and finite numbers
		b = append(append(b, `,"can":`...), can...)
	}
	return append(b, "}\n"...)
}

func appendChange(b []byte, c *Change) []byte {
	b = appendString(append(b, `{"how":`...), c.How)
	b = number(b, "until", int64(c.Until))
	if c.Session {
		b = append(b, `,"session":true`...)
	}
	b = number(b, "after", c.After)
	b = number(b, "sent", c.Sent)
	if len(c.Maybe) > 0 {
		hosts, _ := json.Marshal(c.Maybe) // strings cannot fail
		b = append(append(b, `,"maybe":`...), hosts...)
	}
	b = number(b, "start", int64(c.Start))
	b = number(b, "offset", c.Offset)
	return append(b, '}')
}

func number(b []byte, name string, v int64) []byte {
	if v == 0 {
		return b
	}
	b = append(append(append(b, `,"`...), name...), `":`...)
	return strconv.AppendInt(b, v, 10)
}

func text(b []byte, name, v string) []byte {
	if v == "" {
		return b
	}
	b = append(append(append(b, `,"`...), name...), `":`...)
	return appendString(b, v)
}

// appendString quotes plain text itself and leaves all other text to encoding/json.
func appendString(b []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c >= utf8.RuneSelf || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			quoted, _ := json.Marshal(s) // a string cannot fail
			return append(b, quoted...)
		}
	}
	return append(append(append(b, '"'), s...), '"')
}
