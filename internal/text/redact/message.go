package redact

import (
	"slices"
	"strings"
	"sync"

	"lockchaos/internal/text/lazy"
)

// This file handles the messages of an adapter. They can quote anything, also its code or a file of settings. So a word
// is private unless clients use it in their errors.

// These marks enclose a private word in a saved result. A terminal shows the word without them.
const (
	opening = "⟦"
	closing = "⟧"
)

const errorVocabulary = `a aborted acquire acquired address after again against all allowed already an and another any are at attempt
	attempts auth authentication be because been before broken busy but by call called can canceled cancelled cannot client close
	closed cluster clusterdown command commands connect connected connecting connection connections context could database deadline
	deadlock defined denied dial did disconnected does down dropped due during econnaborted econnrefused econnreset ehostunreach
	end ended enetunreach eof epipe err errno error errors etimedout exceeded exception execabort exist expired extend failed
	failure few file for found free from function get got had has have held hold holder host i in internal invalid io is it its key
	last lease limit loading lock locked longer lost many master masterdown max maxmemory maxretriesperrequest memory misconf module
	moved ms must name named network never new nil no noauth node nodes none noperm noreplicas noscript not null o of on only oom open
	operation option or our out owned owner peer permission pipe pool protocol queue quorum reach reached read reading readonly redis refer
	refused release released remote renew replica replicas reply request required reset response retries retry retrying s script
	second seconds sentinel sentinels server servers session socket stream such t taken tcp that the this time timed timeout to token
	too tries try tryagain unable unavailable undefined unexpected unexpectedly unknown unlock unreachable unsupported use used version
	wait waiting was were when while with without writable write writeable writing wrongpass wrongtype you`

var vocabulary = sync.OnceValue(func() []string { return slices.Sorted(strings.FieldsSeq(errorVocabulary)) })

var (
	field = lazy.Compile(`\S+`)
	word  = lazy.Compile(`127\.0\.0\.1:\d+|[\pL\pM\pN]+`)
	// plainWord matches an address of a run, a small number, a time, one of our machines, and the type of an exception.
	plainWord = words(`127\.0\.0\.1:\d+|\d{1,3}|\d+m?s|[nsw]\d\d?|(?:[A-Z]+[a-z]+)+(?:Error|Exception)|OSError`)
	// marked also matches a word that a limit has cut in two.
	marked = lazy.Compile(opening + `[\pL\pM\pN.:]*` + closing + `|` + opening + `[\pL\pM\pN]*|[\pL\pM\pN]*` + closing)
)

func isPrivate(w string) bool {
	_, isKnown := slices.BinarySearch(vocabulary(), strings.ToLower(w))
	return !isKnown && !plainWord.MatchString(w)
}

// Message marks the private words in a message of an adapter, and each word that is joined to two of them.
func Message(text string) string {
	return field.ReplaceAllStringFunc(Unmarked(text), func(f string) string {
		from, to := len(f), len(f)
		for _, at := range word.FindAllStringIndex(f, -1) {
			if isPrivate(f[at[0]:at[1]]) {
				from, to = min(from, at[0]), at[1]
			}
		}
		return f[:from] + word.ReplaceAllString(f[from:to], opening+"${0}"+closing) + f[to:]
	})
}

// HasMarks reports whether a text quotes private words of a message.
func HasMarks(text string) bool {
	return strings.Contains(text, opening) || strings.Contains(text, closing)
}

// Messages puts Mark in place of each marked word.
func Messages(text string) string {
	switch {
	case !HasMarks(text):
		return text
	case areShown.Load():
		return Unmarked(text)
	}
	return marked.ReplaceAllString(text, Mark)
}

// Unmarked returns a text for the user's own eyes.
func Unmarked(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, opening, ""), closing, "")
}
