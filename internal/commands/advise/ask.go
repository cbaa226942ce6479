package advise

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"lockchaos/internal/text/lists"
)

const (
	yes = "yes"
	no  = "no"
)

// ErrNobody means that an answer is missing, and there is no terminal to ask for it.
var ErrNobody = errors.New("an answer is missing")

// Person answers questions. If In is nil, there is nobody to ask.
type Person struct {
	In  *bufio.Scanner
	Out io.Writer
}

// other is the answer of a user whose work is not in the list of cases.
const other = "other"

// Lead finds the advice for a user. If given holds no answers, the user first chooses a case from the
// list, and Lead returns this case. If no case fits, or if given holds answers, Lead asks the
// questions that given does not answer. It then returns the advice and the cases to which the answers
// lead.
func (p Person) Lead(given map[string]string) (advice string, fit []Case, err error) {
	if len(given) == 0 {
		if c, err := p.choose(); err != nil || c.Name != "" {
			return "", []Case{c}, err
		}
	}
	for _, q := range Questions {
		answer := pick(given[q.Flag], yes, no)
		switch {
		case given[q.Flag] != "" && answer == "":
			return "", nil, fmt.Errorf("--%s %q: expected yes or no", q.Flag, given[q.Flag])
		case answer == "":
			if answer, err = p.ask(q.Asks+" (yes or no)", yes, no); err != nil {
				return "", nil, err
			}
		}
		if answer == q.Ends {
			return q.Then, lists.Where(Cases, func(c Case) bool { return c.Question == q.Flag }), nil
		}
	}
	return Otherwise, nil, nil
}

// choose asks the user for a case. It returns an empty Case if none fits.
func (p Person) choose() (Case, error) {
	text := fmt.Sprintf("What do you do? Type the first word of a line.%s\n  %-10s none of these", List(), other)
	name, err := p.ask(text, append(names(), other)...)
	if err != nil || name == other {
		return Case{}, err
	}
	return Find(name)
}

// ask repeats a question until the user types an allowed answer or the start of one.
func (p Person) ask(text string, allowed ...string) (string, error) {
	if p.In == nil {
		return "", ErrNobody
	}
	for {
		fmt.Fprintf(p.Out, "%s\n> ", text)
		if !p.In.Scan() {
			return "", errors.Join(ErrNobody, p.In.Err())
		}
		if answer := pick(p.In.Text(), allowed...); answer != "" {
			return answer, nil
		}
		fmt.Fprintf(p.Out, "%q is not an answer, expected one of %s.\n", p.In.Text(), strings.Join(allowed, ", "))
	}
}

// pick returns the allowed answer that starts with the given text, or "".
func pick(text string, allowed ...string) string {
	text = strings.ToLower(strings.TrimSpace(text))
	return lists.Find(allowed, func(a string) bool { return text != "" && strings.HasPrefix(a, text) })
}
