package pgwire

import (
	"slices"
	"strconv"
	"strings"
)

// Statement is one SQL statement of a client.
type Statement struct {
	// Text is the statement without comments, and with single spaces. Each number and string is
	// replaced by ?, and parameters are $1, $2 and so on. So Text is the same each time the client
	// runs the same code.
	Text string
	// Values has one value for each literal and parameter of Text, in the same order. A null
	// parameter is NULL.
	Values []string
	Kind   Kind
}

// Kind is the effect of a statement, as far as its text shows. The functions that it calls may do
// more.
type Kind string

const (
	Read  Kind = "read"
	Write Kind = "write" // also CALL, DO and EXECUTE, which may write
	// Lock is a statement that acquires or releases locks, but changes no data: FOR UPDATE, FOR
	// SHARE, LOCK, or an advisory lock.
	Lock     Kind = "lock"
	Begin    Kind = "begin"
	Commit   Kind = "commit"
	Rollback Kind = "rollback" // not ROLLBACK TO a savepoint
	Other    Kind = "other"
)

// template is a statement without the values of its parameters.
type template struct {
	text       string
	kind       Kind
	values     []string
	parameters []parameter
}

type parameter struct{ value, number int } // values[value] is the parameter $number

func (t template) bind(parameters []string) Statement {
	s := Statement{Text: t.text, Kind: t.kind, Values: t.values}
	if len(t.parameters) > 0 {
		s.Values = slices.Clone(t.values)
	}
	for _, p := range t.parameters {
		if p.number > 0 && p.number <= len(parameters) {
			s.Values[p.value] = parameters[p.number-1]
		}
	}
	return s
}

// split parses a text into its statements.
func split(sql string) []template {
	var all []template
	var t template
	var text strings.Builder
	var words []string // the tokens in upper case, with ? for each literal
	depth := 0         // depth of parentheses and function bodies, which may contain semicolons
	end := func() {
		if t.text = strings.TrimSpace(text.String()); t.text != "" {
			t.kind = classify(words)
			all = append(all, t)
		}
		t, words, depth = template{}, words[:0], 0
		text.Reset()
	}
	space := false
	operator := byte(0) // the last token, if it is an operator that needs an operand after it
	for sql != "" {
		kind, size := next(sql)
		if operator != 0 && kind == symbol && sql[0] == '-' && len(sql) > 1 && isDigit(sql[1]) {
			kind, size = literal, 1+number(sql[1:])
		}
		token := sql[:size]
		sql = sql[size:]
		if kind == blank {
			space = true
			continue
		}
		if kind == symbol && token == ";" && depth <= 0 {
			end()
			continue
		}
		// Write no space after ( and one space after a comma. Otherwise the text would depend on the
		// values, because psycopg2 puts a space before a negative number.
		if text.Len() > 0 && operator != '(' && (space || operator == ',') {
			text.WriteByte(' ')
		}
		space, operator = false, 0
		switch kind {
		case literal:
			t.values = append(t.values, unquote(token))
			token = "?"
			words = append(words, token)
		case placeholder:
			number, _ := strconv.Atoi(token[1:]) // 0 if the number is too large
			t.parameters = append(t.parameters, parameter{len(t.values), number})
			t.values = append(t.values, "")
		case word:
			w := strings.ToUpper(token)
			words = append(words, w)
			if words[0] == "CREATE" {
				switch {
				case w == "ATOMIC", w == "CASE":
					depth++
				case w == "END":
					depth--
				}
			}
		case symbol:
			words = append(words, token)
			switch token[0] {
			case '(':
				depth++
			case ')':
				depth--
			}
			if strings.IndexByte(`)]"`, token[0]) < 0 {
				operator = token[0]
			}
		}
		text.WriteString(token)
	}
	end()
	return all
}

func classify(words []string) Kind {
	has := func(any ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(any, w) })
	}
	first := ""
	if i := slices.IndexFunc(words, func(w string) bool { return w != "(" }); i >= 0 {
		first = words[i]
	}
	switch first {
	case "BEGIN", "START":
		return Begin
	case "COMMIT", "END", "ROLLBACK", "ABORT":
		switch {
		case has("TO", "PREPARED"):
			return Other
		case first == "COMMIT" || first == "END":
			return Commit
		}
		return Rollback
	case "INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE", "CALL", "DO", "EXECUTE":
		return Write
	case "LOCK":
		return Lock
	case "COPY":
		if len(words) > 1 && words[1] != "(" && has("FROM") {
			return Write
		}
	case "SELECT", "WITH", "TABLE", "VALUES", "SHOW", "FETCH", "DECLARE":
	default:
		return Other
	}
	kind := Read
	for i, w := range words[1:] {
		before := words[i]
		switch w {
		case "INSERT", "UPDATE", "DELETE", "MERGE":
			if before == "(" || before == ")" { // WITH changed AS (UPDATE ...), WITH old AS (...) DELETE ...
				return Write
			}
		}
		if before == "FOR" && slices.Contains([]string{"UPDATE", "NO", "SHARE", "KEY"}, w) ||
			strings.HasPrefix(w, "PG_ADVISORY_") || strings.HasPrefix(w, "PG_TRY_ADVISORY_") {
			kind = Lock
		}
	}
	return kind
}

type token int

const (
	blank token = iota // white space or a comment
	literal
	placeholder
	word
	symbol // also a quoted identifier
)

// next returns the type and the length of the first token. A token without an end extends to the
// end of the text.
func next(sql string) (token, int) {
	first := sql[0]
	switch {
	case isSpace(first):
		return blank, span(sql, isSpace)
	case strings.HasPrefix(sql, "--"):
		return blank, through(sql, 2, "\n")
	case strings.HasPrefix(sql, "/*"):
		return blank, comment(sql)
	case first == '\'':
		return literal, quoted(sql, false)
	case first == '"':
		return symbol, quoted(sql, false)
	case isDigit(first), first == '.' && len(sql) > 1 && isDigit(sql[1]):
		return literal, number(sql)
	case first == '$':
		if digits := span(sql[1:], isDigit); digits > 0 {
			return placeholder, 1 + digits
		}
		tag := 1 + span(sql[1:], func(c byte) bool { return isLetter(c) || isDigit(c) })
		if strings.HasPrefix(sql[tag:], "$") {
			return literal, through(sql, tag+1, sql[:tag+1])
		}
	case isLetter(first):
		size := span(sql, func(c byte) bool { return isLetter(c) || isDigit(c) || c == '$' })
		prefix := size
		if strings.EqualFold(sql[:size], "U") && strings.HasPrefix(sql[size:], "&") {
			prefix++
		}
		if strings.HasPrefix(sql[prefix:], "'") && (prefix > size || size == 1 && strings.Contains("eEbBxXnN", sql[:1])) {
			return literal, prefix + quoted(sql[prefix:], first == 'e' || first == 'E')
		}
		return word, size
	}
	return symbol, 1
}

func isSpace(c byte) bool  { return strings.IndexByte(" \t\r\n\f\v", c) >= 0 }
func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' || c == '_' || c >= 0x80 }

// span returns the length of the prefix of s whose bytes all belong to a class.
func span(s string, class func(byte) bool) int {
	for i := range len(s) {
		if !class(s[i]) {
			return i
		}
	}
	return len(s)
}

// through returns the index after the next delimiter.
func through(s string, from int, delimiter string) int {
	if i := strings.Index(s[from:], delimiter); i >= 0 {
		return from + i + len(delimiter)
	}
	return len(s)
}

// comment returns the length of a comment, which may contain other comments.
func comment(s string) int {
	depth := 0
	for i := 0; i < len(s); i++ {
		switch {
		case strings.HasPrefix(s[i:], "/*"):
			depth++
			i++
		case strings.HasPrefix(s[i:], "*/"):
			depth--
			i++
		}
		if depth == 0 {
			return i + 1
		}
	}
	return len(s)
}

// quoted returns the length of a string or identifier. A doubled quote does not end it.
func quoted(s string, backslash bool) int {
	for i := 1; i < len(s); i++ {
		switch {
		case backslash && s[i] == '\\':
			i++
		case s[i] != s[0]:
		case i+1 < len(s) && s[i+1] == s[0]:
			i++
		default:
			return i + 1
		}
	}
	return len(s)
}

func number(s string) int {
	hex := strings.HasPrefix(s, "0x") || strings.HasPrefix(s, "0X")
	for i := range len(s) {
		exponent := i > 0 && !hex && s[i-1]|0x20 == 'e' && (s[i] == '-' || s[i] == '+')
		if !exponent && !isDigit(s[i]) && !isLetter(s[i]) && s[i] != '.' {
			return i
		}
	}
	return len(s)
}

var escapes = strings.NewReplacer(`''`, `'`, `\'`, `'`, `\\`, `\`, `\n`, "\n", `\r`, "\r", `\t`, "\t", `\b`, "\b", `\f`, "\f")

// unquote returns the value of a literal. It does not decode escaped characters.
func unquote(token string) string {
	if token[0] == '$' {
		size := through(token, 1, "$")
		return strings.TrimSuffix(token[size:], token[:size])
	}
	prefix, value, isString := strings.Cut(token, "'")
	if !isString {
		return token
	}
	value = strings.TrimSuffix(value, "'")
	if strings.EqualFold(prefix, "E") {
		return escapes.Replace(value)
	}
	return strings.ReplaceAll(value, "''", "'")
}
