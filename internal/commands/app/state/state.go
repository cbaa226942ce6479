// Package state reads the data that a command has left in its services, and compares runs by it.
package state

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// State has tables by their names. A Redis key, or all HTTP requests to one path, also form a table.
type State map[string]*Table

// Table is a set of rows.
type Table struct {
	Rows []Row
	// Family stands for the name of the table if that differs from run to run. It may be empty.
	Family string
	// Unit is the word for the rows in a report, and Note explains a number of rows that is too high.
	Unit, Note string
	TTL        time.Duration // 0 if the table does not expire
	// Facts are values of the table as a whole: when it expires, and the order of a list.
	Facts map[string]string
	// MaybeIDs are the columns that only their name links to the generated ids of a table.
	MaybeIDs []string

	Ordered   bool              `json:",omitempty"` // the rows without a key are a list
	Sequences map[string]Column `json:",omitempty"` // for each column with generated numbers, the column that generates them
	Key       []string          `json:",omitempty"` // the columns of Row.Key
}

// End is the data at the end of a run.
type End struct {
	State
	Began, Ended time.Time
	Skipped      bool      // the sequences had skipped numbers: see Skip
	Requests     []Request `json:",omitempty"` // all HTTP requests so far
}

// Column is a column of an SQL table.
type Column struct{ Table, Name string }

// Row has values by their columns.
type Row struct {
	Key    string // such as id=42; empty if nothing identifies the row
	Values map[string]string
}

// Only is the key of the row in a table that is a single value.
const Only = " "

// MaxRows limits the rows of a table, and the keys of a Redis database.
const MaxRows = 100_000

var fieldName = regexp.MustCompile(`^[A-Za-z_-]+[0-9]?$`)

// NewRow splits JSON objects among the values into their fields. So a time in one field does not
// hide the others.
func NewRow(key string, values map[string]string) Row {
	r := Row{key, make(map[string]string, len(values))}
	for name, value := range values {
		r.set(name, value)
	}
	return r
}

func (r Row) set(name, value string) {
	if !utf8.ValidString(value) { // JSON could not store it
		value = strconv.Quote(value)
	}
	var object map[string]json.RawMessage
	var list []json.RawMessage
	if strings.HasPrefix(value, "[") && json.Unmarshal([]byte(value), &list) == nil {
		r.Values[name+".length"] = strconv.Itoa(len(list))
	}
	isID := func(field string) bool { return !fieldName.MatchString(field) }
	if !strings.HasPrefix(value, "{") || json.Unmarshal([]byte(value), &object) != nil || len(object) == 0 || slices.ContainsFunc(slices.Collect(maps.Keys(object)), isID) {
		r.Values[name] = value
		return
	}
	for field, raw := range object {
		text := string(raw)
		_ = json.Unmarshal(raw, &text) // removes the quotes of a string, and leaves other values
		r.set(strings.TrimPrefix(name+"."+field, "."), text)
	}
}

// Lines makes a table from the output of a command. Each word is a value.
func Lines(output string) *Table {
	t := &Table{Unit: "lines"}
	for line := range strings.Lines(output) {
		values, words := map[string]string{}, strings.FieldsFunc(line, func(r rune) bool { return unicode.IsSpace(r) || r == '|' || r == ',' })
		for i, word := range words {
			values["word "+strconv.Itoa(i+1)] = word
		}
		t.Rows = append(t.Rows, Row{"line " + strconv.Itoa(len(t.Rows)+1), values})
	}
	return t
}

// Since returns a state without what another order of harmless work changes: the numbers that sequences
// have generated since start, and the places of new entries in a list, which reordered compares.
func (s State) Since(start State) State {
	plain := State{}
	for name, original := range s {
		t := new(*original)
		plain[name] = t
		if t.Ordered && start[name] != nil {
			t.Facts = maps.Clone(t.Facts)
			t.Facts[order] = t.orderOf(start[name].Rows)
		}
		for column, source := range t.Sequences {
			t.hideNewNumbers(column, start[source.Table], source.Name)
		}
	}
	return plain
}

// hideNewNumbers replaces each value of a column that the source did not have yet. before may be nil.
func (t *Table) hideNewNumbers(column string, before *Table, source string) {
	old := map[string]bool{null: true}
	if before != nil {
		for _, r := range before.Rows {
			old[r.Values[source]] = true
		}
	}
	t.Rows = slices.Clone(t.Rows)
	for i := range t.Rows {
		r := &t.Rows[i]
		if old[r.Values[column]] {
			continue
		}
		r.Values = maps.Clone(r.Values)
		r.Values[column] = "new"
		if slices.Contains(t.Key, column) {
			r.Key = ""
		}
	}
}

// orderOf returns the positions that the entries of a list had among some older rows.
func (t *Table) orderOf(old []Row) string {
	was := map[string]int{}
	for i, r := range slices.Backward(old) {
		was[fmt.Sprint(r.Values)] = i + 1
	}
	var positions []string
	for _, r := range t.Rows {
		if at := was[fmt.Sprint(r.Values)]; at > 0 && r.Key == "" {
			positions = append(positions, strconv.Itoa(at))
			delete(was, fmt.Sprint(r.Values))
		}
	}
	return strings.Join(positions, " ")
}
