package redact

import (
	"html"
	"os"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// This file finds the commands that this process has seen in any text, however the text quotes, wraps or cuts them.

// phrase is a command, or a part of a message, that has values. head is how a text that quotes it begins.
type phrase struct {
	head  string
	words []Word // without punctuation
}

var known struct {
	sync.RWMutex
	phrases map[string]phrase
	values  map[string]bool // of the phrases
}

// Learn makes Value find the values of a command in each text that quotes it, such as an error.
func Learn(command []string) {
	words := Split(command)
	if IsAdapter(command) {
		notePublic(words)
		addForms(ofAdapter, formsOfCommand(command)...)
	}
	if len(words) > 1 && command[0] == "env" && variable.MatchString(command[1]) { // the user need not have typed it
		words = words[1:]
	}
	if slices.ContainsFunc(words, func(w Word) bool { return w.Value != "" && w.Value != Mark }) && words[0].Public != "" {
		remember(words[0].Public, words)
	}
}

// LearnSettings makes Value find the settings of an adapter in the texts that its lock sends.
func LearnSettings(settings map[string]any) { addForms(ofAdapter, formsOfSettings(settings)...) }

// A value with fewer characters than shortestGiven may appear in a message by chance.
const shortestGiven = 6

// variables has the values of the environment, which an adapter inherits.
var variables = sync.OnceValue(func() (values []string) {
	for _, v := range os.Environ() {
		_, value, _ := strings.Cut(v, "=")
		values = append(values, value)
	}
	return values
})

// givenIn finds the values of the known commands and of the environment in a message.
func givenIn(message string) (found []span) {
	known.RLock()
	defer known.RUnlock()
	find := func(value string) {
		for at := 0; len(value) >= shortestGiven && value != Mark && value != "127.0.0.1"; at += len(value) {
			next := strings.Index(message[at:], value)
			if next < 0 {
				return
			}
			at += next
			found = append(found, span{at, at + len(value)})
		}
	}
	for value := range known.values {
		find(value)
	}
	for _, value := range variables() {
		find(value)
	}
	return found
}

func remember(head string, words []Word) {
	known.Lock()
	defer known.Unlock()
	if known.phrases == nil {
		known.phrases, known.values = map[string]phrase{}, map[string]bool{}
	}
	var key strings.Builder
	for i, w := range words {
		known.values[w.Value] = true
		words[i] = Word{Public: withoutPunctuation(w.Public), Value: withoutPunctuation(w.Value)}
		key.WriteString(w.Public + "\x00" + w.Value + "\x00")
	}
	known.phrases[key.String()] = phrase{head, words}
}

// isPunctuation matches the characters with which a shell, a list, JSON or a line break separates and quotes words.
func isPunctuation(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`'"\,`, r) }

func withoutPunctuation(text string) string {
	return strings.Join(strings.FieldsFunc(text, isPunctuation), "")
}

type span struct{ from, to int }

// withoutKnown puts Mark in place of each value of the known phrases.
func withoutKnown(text string) string {
	var spans []span
	known.RLock()
	for _, p := range known.phrases {
		for at := 0; ; at++ {
			next := strings.Index(text[at:], p.head)
			if next < 0 {
				break
			}
			at += next
			if before, _ := utf8.DecodeLastRuneInString(text[:at]); !isOfWord(before) {
				spans = append(spans, p.valuesAt(text, at)...)
			}
		}
	}
	known.RUnlock()
	return withMarks(text, spans)
}

// withMarks puts Mark in place of some parts of a text.
func withMarks(text string, spans []span) string {
	if spans == nil {
		return text
	}
	slices.SortFunc(spans, func(a, b span) int { return a.from - b.from })
	var now strings.Builder
	done := 0
	for i, s := range spans {
		if i == 0 || s.from >= done { // the values of two commands may overlap
			now.WriteString(text[done:s.from] + Mark)
		}
		done = max(done, s.to)
	}
	return now.String() + text[done:]
}

func isOfWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// valuesAt returns the places of the values, as far as the text follows the phrase.
func (p phrase) valuesAt(text string, at int) (values []span) {
	for _, w := range p.words {
		public, isWhole := follow(text, at, w.Public)
		if !isWhole {
			break
		}
		value, isWhole := follow(text, public.to, w.Value)
		after, _ := utf8.DecodeRuneInString(text[value.to:])
		isCut := strings.HasPrefix(strings.TrimLeftFunc(text[value.to:], isPunctuation), "…")
		if value.from < value.to && (isWhole && !isOfWord(after) || isCut) {
			values = append(values, value)
		} else if w.Value != "" {
			if value, isWhole = follow(text, public.to, Mark); !isWhole {
				break
			}
		}
		at = value.to
	}
	return values
}

// follow returns the part of a text from at on that has the characters of want, between any punctuation.
func follow(text string, at int, want string) (found span, isWhole bool) {
	found = span{at, at}
	for i, wanted := range want {
		r, size := runeAt(text, at, wanted)
		for isPunctuation(r) {
			at += size
			r, size = runeAt(text, at, wanted)
		}
		if r != wanted || size == 0 {
			return found, false
		}
		if i == 0 {
			found.from = at
		}
		at += size
		found.to = at
	}
	return found, true
}

// runeAt also reads an entity of HTML, if that stands for the wanted character or for punctuation.
func runeAt(text string, at int, wanted rune) (r rune, size int) {
	const longestEntity = len("&quot;")
	if entity, _, isClosed := strings.Cut(text[at:min(len(text), at+longestEntity)], ";"); isClosed && strings.HasPrefix(entity, "&") {
		if r, _ := utf8.DecodeRuneInString(html.UnescapeString(entity + ";")); r == wanted && (r != '&' || entity == "&amp") || isPunctuation(r) {
			return r, len(entity) + 1
		}
	}
	return utf8.DecodeRuneInString(text[at:])
}
