package scenario

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/distribution"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/yamlfile"
)

// randomTime is a random time in a file. It is given by its distribution (law), such as "p50=40ms
// p99=2s".
type randomTime struct {
	at       *token.Token
	before   string // the text before the law, such as "at " in a trigger
	law      distribution.Law
	repeated bool // hosts use the time repeatedly, so they need many values
	isWrong  bool
}

// afterAt matches a trigger or an order with a time.
var afterAt = regexp.MustCompile(`^((?:.* )?at )(.*)$`)

// randomTimes finds the laws in a file. The tokens contain the whole text of the file.
func (s *Scenario) randomTimes(m *mistakes, source []byte) (found []randomTime, all token.Tokens) {
	all = lexer.Tokenize(string(source))
	f, perr := parser.Parse(all, 0, parser.AllowDuplicateMapKey())
	if perr != nil || len(f.Docs) == 0 {
		return nil, nil // the decoder reports the error
	}
	yamlfile.Walk(f.Docs[0].Body, reflect.TypeFor[Scenario](), func(n ast.Node, t reflect.Type) {
		if _, ok := n.(ast.ScalarNode); !ok {
			return
		}
		r := randomTime{at: n.GetToken(), repeated: t == reflect.TypeFor[Times]()}
		text := r.at.Value
		switch t {
		case reflect.TypeFor[locks.Duration](), reflect.TypeFor[Times]():
		case reflect.TypeFor[faults.Trigger](), reflect.TypeFor[faults.Order]():
			parts := afterAt.FindStringSubmatch(text)
			if parts == nil {
				return
			}
			r.before, text = parts[1], parts[2]
		default:
			return
		}
		if !isLaw(text) {
			return
		}
		var known bool
		if r.law, known = s.laws[text]; !known {
			var err error
			if r.law, err = distribution.Parse(text); err != nil {
				m.Add(wrong(strings.TrimPrefix(n.GetPath(), "$."), err.Error()))
				r.isWrong = true
				found = append(found, r)
				return
			}
			if s.laws == nil {
				s.laws = map[string]distribution.Law{}
			}
			s.laws[text] = r.law
		}
		found = append(found, r)
	})
	return found, all
}

// isLaw reports whether a text is a random time: a law with parameters, or the name of a file with
// measured times.
func isLaw(text string) bool {
	if strings.Contains(text, "=") {
		return true
	}
	if _, err := time.ParseDuration(text); err == nil {
		return false
	}
	return input.IsFile(text)
}

// withTimes returns the file with a time in place of each law. draw returns the seconds for a law.
func (s *Scenario) withTimes(m *mistakes, source []byte, values int, draw func(distribution.Law) float64) []byte {
	found, all := s.randomTimes(m, source)
	if len(found) == 0 {
		return source
	}
	for _, r := range found {
		times := make([]string, 1)
		if r.repeated {
			times = make([]string, values)
		}
		for i := range times {
			times[i] = "1s" // the decoder must not report a wrong law again
			if !r.isWrong {
				times[i] = rounded(draw(r.law)).String()
			}
		}
		text := r.before + times[0]
		if len(times) > 1 {
			text = "[" + strings.Join(times, ", ") + "]"
		}
		core := strings.TrimSpace(r.at.Origin)
		r.at.Origin = strings.Replace(r.at.Origin, core, text, 1)
	}
	var b strings.Builder
	for _, t := range all {
		b.WriteString(t.Origin)
	}
	return []byte(strings.TrimRight(b.String(), "\n") + "\n") // the lexer drops the last line end
}

// Laws names the laws of random times, by the texts in the file.
func (s *Scenario) Laws() map[string]string {
	names := map[string]string{}
	for text, l := range s.laws {
		names[text] = l.Text
	}
	return names
}

// rounded turns seconds into a time that is easy to read: whole milliseconds, or microseconds if it
// is shorter.
func rounded(seconds float64) time.Duration {
	d := time.Duration(seconds * float64(time.Second))
	if d < time.Millisecond {
		return max(d.Round(time.Microsecond), time.Microsecond)
	}
	return d.Round(time.Millisecond)
}

// maxDraws is the maximum number of draws before drawTimes returns an error.
const maxDraws = 100

// drawTimes returns the scenario with times that it draws from its laws. If the scenario with these
// times is invalid, it draws again.
func (s *Scenario) drawTimes(seed int64) (*Scenario, error) {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	values := min(max(s.Workload.Rounds*s.Hosts, 100), 1000)
	var last error
	for range maxDraws {
		// All laws were valid when the scenario was read.
		source := s.withTimes(new(mistakes), s.Source, values, func(l distribution.Law) float64 { return l.Above(max(r.Float64(), 1e-12)) })
		d, err := Parse(source, s.File)
		if err == nil {
			return d, nil
		}
		last = err
	}
	return nil, fmt.Errorf("the random times were invalid in all of %d draws: %w", maxDraws, last)
}
