package redact

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"lockchaos/internal/text/lazy"
)

// This file lists the values that an adapter was given, in each form in which its lock may send them to a server.

// form is a value, a part of it, or an encoding of it. Its label names the variable, flag or setting, and then the
// encoding, as in TOKEN.hex. So a label is the same in each file and in each run, and tells nothing about the value.
type form struct{ text, label string }

// The sources of values. If two have the same text, the first one gives the label.
const (
	ofSavedResult = iota
	ofAdapter
	ofEnvironment
)

var given struct {
	sync.Mutex
	forms map[form]int    // with their source
	ours  map[string]bool // the names that we have given to locks, and their words
	index formIndex       // nil after a change
}

// shortestSent is the length of the shortest value that we look for. A shorter one cannot keep a secret.
const shortestSent = 3

// formIndex has the forms by their first bytes.
type formIndex map[string][]form

func addForms(source int, forms ...form) {
	given.Lock()
	defer given.Unlock()
	if given.forms == nil {
		given.forms = map[form]int{}
		for _, f := range formsOfEnvironment(shortestGiven) {
			given.forms[f] = ofEnvironment
		}
	}
	for _, f := range forms {
		if was, isKnown := given.forms[f]; !isKnown || source < was {
			given.forms[f], given.index = source, nil
		}
	}
}

// OwnName says that we have given this name to a lock. It stays, even if a value is the same.
func OwnName(name string) {
	given.Lock()
	defer given.Unlock()
	if name == "" || given.ours[name] {
		return
	}
	if given.ours == nil {
		given.ours = map[string]bool{}
	}
	for _, w := range append(strings.FieldsFunc(name, func(r rune) bool { return !isOfWord(r) }), name) {
		given.ours[w] = true
	}
	given.index = nil
}

// ownWord matches the further names that we give to an adapter or write into its commands.
var ownWord = words(`(?i:lock|other|queued|nil|true|false|localhost|127\.0\.0\.1|[nsw]\d\d?|` + Mark + `)`)

// currentForms is empty until this process knows an adapter, because a built-in lock uses no value of the user.
func currentForms() formIndex {
	given.Lock()
	defer given.Unlock()
	if given.index != nil || given.forms == nil {
		return given.index
	}
	all := slices.SortedFunc(maps.Keys(given.forms), func(a, b form) int {
		return cmp.Or(given.forms[a]-given.forms[b], len(a.label)-len(b.label), strings.Compare(a.label, b.label))
	})
	given.index = formIndex{}
	for _, f := range all {
		if len(f.text) >= shortestSent && !given.ours[f.text] && !ownWord.MatchString(f.text) {
			start := f.text[:shortestSent]
			given.index[start] = append(given.index[start], f)
		}
	}
	return given.index
}

func formsOfEnvironment(shortest int) (all []form) {
	for _, v := range os.Environ() {
		if name, value, _ := strings.Cut(v, "="); len(value) >= shortest {
			all = append(all, formsOf(name, value)...)
		}
	}
	return all
}

// formsOfCommand names each value after its flag or variable, or else after its place.
func formsOfCommand(command []string) (all []form) {
	split, taken := Split(command), map[string]bool{}
	for i, w := range split {
		if w.Value == "" || w.Value == Mark {
			continue
		}
		name := strings.TrimSuffix(w.Public, "=")
		if name == "" && i > 0 && split[i-1].Value == "" && strings.HasPrefix(split[i-1].Public, "-") {
			name = split[i-1].Public
		}
		if strings.Trim(name, "-") == "" || taken[name] {
			name = fmt.Sprint("value", len(taken)+1)
		}
		taken[name] = true
		all = append(all, formsOf(name, w.Value)...)
	}
	return all
}

func formsOfSettings(settings map[string]any) (all []form) {
	for name, value := range settings {
		all = append(all, formsOfSetting(name, value)...)
	}
	return all
}

// formsOfSetting also goes through the lists and mappings of a setting.
func formsOfSetting(name string, value any) (all []form) {
	switch value := value.(type) {
	case nil, bool:
	case map[string]any:
		for inner, v := range value {
			all = append(all, formsOfSetting(name+"-"+inner, v)...)
		}
	case []any:
		for i, v := range value {
			all = append(all, formsOfSetting(fmt.Sprint(name, "-", i+1), v)...)
		}
	case float64:
		return formsOf(name, strconv.FormatFloat(value, 'f', -1, 64))
	default:
		return formsOf(name, fmt.Sprint(value))
	}
	return all
}

var (
	notInLabel = lazy.Compile(`[^\w-]`)
	// attached matches a value that follows its own name in one word, as in -pVALUE and NAME=VALUE.
	attached      = lazy.Compile(`^(?:-?[\w.-]+=|-[A-Za-z])([^=].*)`)
	passwordInURL = lazy.Compile(`://[^/@:]*:([^/]+)@`)
)

func formsOf(name, value string) []form {
	if value == Mark {
		return nil
	}
	name = notInLabel.ReplaceAllString(name, "-")
	all := encodings(name, value)
	if m := attached.FindStringSubmatch(value); m != nil {
		all = append(all, encodings(name+".value", m[1])...)
	}
	if m := passwordInURL.FindStringSubmatch(value); m != nil {
		password, err := url.PathUnescape(m[1])
		if err != nil {
			password = m[1]
		}
		all = append(all, form{m[1], name + ".login"})
		all = append(all, encodings(name+".password", password)...)
	}
	return all
}

func encodings(label, value string) []form {
	all := []form{{value, label}}
	add := func(encoding, text string) {
		if !slices.ContainsFunc(all, func(f form) bool { return f.text == text }) {
			all = append(all, form{text, label + "." + encoding})
		}
	}
	add("quoted", escaped(strconv.Quote, value))
	add("ascii", escaped(strconv.QuoteToASCII, value))
	add("php", strings.ReplaceAll(escaped(strconv.QuoteToASCII, value), "/", `\/`))
	add("query", url.QueryEscape(value))
	add("path", url.PathEscape(value))
	percent := strings.ReplaceAll(url.QueryEscape(value), "+", "%20")
	add("percent", percent)
	add("slashes", strings.ReplaceAll(percent, "%2F", "/"))
	if len(value) < shortestGiven { // the other forms of a short value may appear by chance
		return all
	}
	add("lower", strings.ToLower(value))
	add("upper", strings.ToUpper(value))
	add("hex", hex.EncodeToString([]byte(value)))
	add("HEX", strings.ToUpper(hex.EncodeToString([]byte(value))))
	for offset := range 3 { // within a longer text, only the characters that have no bits of a neighbour are known
		text := base64.RawStdEncoding.EncodeToString(append(make([]byte, offset), value...))
		text = text[(offset*8+5)/6 : (offset+len(value))*8/6]
		add(fmt.Sprint("base64-", offset), text)
		add(fmt.Sprint("base64url-", offset), strings.NewReplacer("+", "-", "/", "_").Replace(text))
	}
	return all
}

// escaped returns a text as it stands between its quotation marks.
func escaped(quote func(string) string, text string) string {
	text = quote(text)
	return text[1 : len(text)-1]
}
