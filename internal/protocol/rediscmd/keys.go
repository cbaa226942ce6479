package rediscmd

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
)

// Info is what a server says about one of its commands.
type Info struct {
	Name   string // in upper case; that of a subcommand is like "XGROUP|CREATE"
	Writes bool
	// Keys are the keys that the command changes. For a command that does not write, they are all keys.
	Keys Places
	// Sources is set if the command writes only with an option such as STORE. It has the keys that it reads.
	Sources Places
}

// Places says which words of a command are keys.
type Places []place

// place is a key specification of Redis 7.
type place struct {
	from    int    // the first word, or the start of the search for keyword; negative for a search from the end
	keyword string // the keys begin after this word
	// The other indexes count from the beginning of the keys. A negative last counts from the end.
	first, last, step int
	share             int // only one in so many of the remaining words is a key
	counted           bool
	countAt           int // replaces last if counted is set
	readOnly          bool
}

// supplements has the keys that Redis 6.2 does not tell, and those of SORT, which no server tells.
var supplements = map[string]Places{}

func init() {
	source := place{from: 1, readOnly: true}
	for names, places := range map[string]Places{
		"XREAD":                       {{from: 1, keyword: "STREAMS", last: -1, share: 2}},
		"XREADGROUP":                  {{from: 4, keyword: "STREAMS", last: -1, share: 2}},
		"ZDIFF ZINTER ZUNION":         {{from: 1, counted: true, first: 1}},
		"MIGRATE":                     {{from: 3}, {from: -2, keyword: "KEYS", last: -1}},
		"SORT":                        {source, {from: 2, keyword: "STORE"}},
		"SORT_RO":                     {source},
		"GEORADIUS GEORADIUSBYMEMBER": {source, {from: 5, keyword: "STORE"}, {from: 5, keyword: "STOREDIST"}},
		"BITOP":                       {{from: 2}},

		"GEOSEARCHSTORE PFMERGE SDIFFSTORE SINTERSTORE SUNIONSTORE ZRANGESTORE": {{from: 1}},
	} {
		for name := range strings.FieldsSeq(names) {
			supplements[name] = places
		}
	}
}

// Infos converts the reply to COMMAND, as go-redis returns it from Do in RESP2 or RESP3.
func Infos(reply []any) (all []Info) {
	const nameAt, flagsAt, firstAt, lastAt, stepAt, specsAt, subcommandsAt = 0, 2, 3, 4, 5, 8, 9
	for _, entry := range reply {
		e := make([]any, subcommandsAt+1) // older servers give fewer elements
		copy(e, list(entry))
		info := Info{Name: strings.ToUpper(text(e[nameAt])), Writes: slices.Contains(list(e[flagsAt]), "write")}
		places, complete := readSpecs(list(e[specsAt]))
		first, last := number(e[firstAt]), number(e[lastAt])
		switch {
		case !complete && supplements[info.Name] != nil:
			places, complete = supplements[info.Name], true
		case places == nil && first > 0:
			if last >= 0 {
				last -= first
			}
			places = Places{{from: first, last: last, step: number(e[stepAt])}}
		}
		written := slices.DeleteFunc(slices.Clone(places), func(p place) bool { return p.readOnly })
		info.Keys = places
		if info.Writes && len(written) > 0 { // XREADGROUP writes, but calls its keys read-only
			info.Keys = written
		}
		optional := !slices.ContainsFunc(info.Keys, func(p place) bool { return p.keyword == "" })
		if complete && optional && len(info.Keys) < len(places) {
			info.Sources = places
		}
		all = append(append(all, info), Infos(list(e[subcommandsAt]))...)
	}
	return all
}

// readSpecs converts key specifications. complete means that they describe all keys.
func readSpecs(specs []any) (places Places, complete bool) {
	complete = len(specs) > 0
	for _, spec := range specs {
		flags, begin, find := list(field(spec, "flags")), field(spec, "begin_search"), field(spec, "find_keys")
		if field(begin, "type") == "unknown" || field(find, "type") == "unknown" {
			complete = false
			continue
		}
		b, f := field(begin, "spec"), field(find, "spec")
		places = append(places, place{
			from: number(field(b, "index")) + number(field(b, "startfrom")), keyword: text(field(b, "keyword")),
			first: number(field(f, "firstkey")), last: number(field(f, "lastkey")), step: number(field(f, "keystep")),
			share: number(field(f, "limit")), counted: field(find, "type") == "keynum", countAt: number(field(f, "keynumidx")),
			readOnly: slices.Contains(flags, "RO") || slices.Contains(flags, "not_key"),
		})
	}
	return places, complete
}

// In returns the indexes of the keys among the words of a command.
func (all Places) In(words [][]byte) (keys []int) {
	for _, p := range all {
		begin, step := p.begin(words), max(1, p.step)
		last := begin + p.last
		switch {
		case begin < 1 || begin+p.countAt >= len(words):
			continue
		case p.counted:
			count, _ := strconv.Atoi(string(words[begin+p.countAt])) // the server refuses other texts
			last = begin + p.first + (min(max(count, 0), len(words))-1)*step
		case p.last < 0:
			last += (len(words) - begin) / max(1, p.share)
		}
		for i := begin + p.first; i <= last && i < len(words); i += step {
			keys = append(keys, i)
		}
	}
	return keys
}

// begin returns the index at which the keys begin, or 0 if the keyword is missing.
func (p place) begin(words [][]byte) int {
	if p.keyword == "" {
		return p.from
	}
	i, step := p.from, 1
	if i < 0 {
		i, step = len(words)+i, -1
	}
	for ; i > 0 && i < len(words); i += step {
		if bytes.EqualFold(words[i], []byte(p.keyword)) {
			return i + 1
		}
	}
	return 0
}

// These functions return the zero value for a reply of another type.

func list(reply any) []any {
	l, _ := reply.([]any)
	return l
}

func text(reply any) string {
	s, _ := reply.(string)
	return s
}

func number(reply any) int {
	n, _ := reply.(int64)
	return int(n)
}

func field(reply any, name string) any {
	for pair := range slices.Chunk(list(reply), 2) {
		if pair[0] == name {
			return pair[len(pair)-1]
		}
	}
	m, _ := reply.(map[any]any)
	return m[name]
}
