package yamlfile

import (
	"fmt"

	"github.com/goccy/go-yaml/token"

	"lockchaos/internal/text/input"
)

// The YAML parser stores the whole path with each value, and copies a mapping for each of its keys. So its
// cost grows with the square of the nesting, of the length of the keys, and of their number.
const (
	maxPath = 1024 // bytes in all keys above a value
	maxKeys = 1000 // in one mapping
)

// level is a list or a mapping that is still open.
type level struct {
	column  int // 0 for brackets
	list    bool
	keys    int
	keySize int // of its latest key
}

// nesting is the open levels at a token, the outermost first.
type nesting []level

func (n nesting) inBrackets() bool { return len(n) > 0 && n[len(n)-1].column == 0 }

// item returns the levels at a key or a dash outside of brackets. A list can have the column of its key.
func (n nesting) item(column int, list bool) nesting {
	for ; len(n) > 0; n = n[:len(n)-1] {
		last := n[len(n)-1]
		if last.column == column && last.list == list {
			return n
		}
		if last.column < column || last.column == column && list {
			break
		}
	}
	return append(n, level{column: column, list: list})
}

// after returns the levels after a token. start is the first token of the value before it.
func (n nesting) after(t, start *token.Token) nesting {
	switch t.Type {
	case token.SequenceStartType, token.MappingStartType:
		return append(n, level{})
	case token.SequenceEndType, token.MappingEndType:
		if n.inBrackets() {
			return n[:len(n)-1]
		}
	case token.SequenceEntryType, token.MappingKeyType:
		return n.item(max(1, t.Position.Column), t.Type == token.SequenceEntryType)
	case token.MappingValueType:
		if !n.inBrackets() {
			n = n.item(max(1, start.Position.Column), false)
		}
		last := &n[len(n)-1]
		last.keys++
		if t.Prev != nil {
			last.keySize = len(t.Prev.Value)
		}
	}
	return n
}

// excess says which limit the levels exceed, or returns "". marks is the number of tags and anchors in a
// row, each of which wraps the next.
func (n nesting) excess(marks int) string {
	path := 0
	for _, l := range n {
		path += l.keySize
	}
	switch {
	case len(n)+marks > input.MaxDepth:
		return fmt.Sprintf("values are nested more than %d deep", input.MaxDepth)
	case path > maxPath:
		return fmt.Sprintf("this key and the keys above it are longer than %d bytes", maxPath)
	case len(n) > 0 && n[len(n)-1].keys > maxKeys:
		return fmt.Sprintf("a mapping has more than %d keys", maxKeys)
	}
	return ""
}

// checkNesting refuses tokens that the parser cannot handle quickly.
func checkNesting(tokens token.Tokens, file string) error {
	var n nesting
	var start *token.Token
	marks := 0
	for _, t := range tokens {
		if startsValue(t) {
			start = t
		}
		switch {
		case t.Type == token.TagType || t.Type == token.AnchorType:
			marks++
		case t.Type != token.CommentType && t.PreviousType() != token.AnchorType:
			marks = 0
		}
		n = n.after(t, start)
		if message := n.excess(marks); message != "" {
			return &Error{File: file, Line: t.Position.Line, Message: message}
		}
	}
	return nil
}

// startsValue reports whether a token is the first in its line, or follows a dash or a colon.
func startsValue(t *token.Token) bool {
	if t.Prev == nil || t.Prev.Position.Line != t.Position.Line {
		return true
	}
	return t.Prev.Indicator == token.BlockStructureIndicator
}
