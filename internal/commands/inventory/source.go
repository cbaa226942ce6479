package inventory

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/chroma/v2"

	"lockchaos/internal/text/lazy"
)

// languages maps a file extension to the name of its language in libraries.
var languages = map[string]string{
	".go": "go", ".java": "java", ".kt": "java", ".kts": "java", ".py": "python",
	".js": "javascript", ".jsx": "javascript", ".mjs": "javascript", ".cjs": "javascript",
	".ts": "javascript", ".tsx": "javascript", ".mts": "javascript", ".cts": "javascript",
	".php": "php", ".rb": "ruby", ".rake": "ruby", ".cs": "c#",
	".sql": "sql", ".lua": "lua",
}

// lexerNames maps a file extension to its lexer, if the lexer has another name than the language.
var lexerNames = map[string]string{".kt": "kotlin", ".kts": "kotlin", ".ts": "typescript", ".tsx": "typescript", ".mts": "typescript", ".cts": "typescript"}

// source is the code of a file, in two forms of the same length.
type source struct {
	ext  string
	text string // without comments
	code string // without comments and strings: a zero byte replaces each byte of a string
	line []int  // the offset of each line
	slow bool   // the lexer ran out of time, so the source is blank
}

// lexerTime is the time that the lexer gets for a file: about ten times its need for real code. Its
// patterns backtrack, so a few odd lines can take hours. It is a variable for tests.
var lexerTime = func(size int) time.Duration { return 5*time.Second + time.Duration(size)*30*time.Microsecond }

// parse separates code, strings and comments.
func parse(ext, content string) *source {
	name := cmp.Or(lexerNames[ext], languages[ext])
	tokens, err := lexerOf(name).Tokenise(&chroma.TokeniseOptions{State: "root"}, content)
	if err != nil {
		panic(err) // the lexer itself is broken
	}
	var text, code strings.Builder
	last := ""    // the last token of code that is not white space
	docs := false // whether the current string is documentation
	deadline := time.Now().Add(lexerTime(len(content)))
	for t := tokens(); t != chroma.EOF; t = tokens() {
		if time.Until(deadline) < 0 {
			empty := strings.Repeat(" ", len(content))
			return &source{ext: ext, text: empty, code: empty, line: []int{0}, slow: true}
		}
		// SQL and Lua count as strings, because other languages have such code in strings.
		str := t.Type.InSubCategory(chroma.LiteralString) || ext == ".sql" || ext == ".lua"
		if str && ext == ".py" && strings.HasPrefix(t.Value, `"""`) {
			// A Python string that is not part of a statement is documentation.
			docs = !docs && (last == "" || !strings.Contains("=(,[{+%\\", last[len(last)-1:])) || docs
		} else if !str {
			docs = false
		}
		switch {
		case t.Type.InCategory(chroma.Comment) && t.Type != chroma.CommentPreproc, t.Type == chroma.LiteralStringDoc, docs:
			text.WriteString(blank(t.Value, ' '))
			code.WriteString(blank(t.Value, ' '))
		case str:
			text.WriteString(t.Value)
			code.WriteString(blank(t.Value, 0))
			if t.Type != chroma.LiteralStringAffix {
				last = `"`
			}
		default:
			text.WriteString(t.Value)
			code.WriteString(t.Value)
			if s := strings.TrimSpace(t.Value); s != "" {
				last = s
			}
		}
	}
	s := &source{ext: ext, text: text.String(), code: code.String(), line: []int{0}}
	for i := range len(s.text) {
		if s.text[i] == '\n' {
			s.line = append(s.line, i+1)
		}
	}
	return s
}

// blank replaces every byte except line ends.
func blank(s string, by byte) string {
	b := []byte(s)
	for i := range b {
		if b[i] != '\n' {
			b[i] = by
		}
	}
	return string(b)
}

// row returns the number of the line at an offset, from 0.
func (s *source) row(at int) int {
	i, found := slices.BinarySearch(s.line, at)
	if found {
		return i
	}
	return i - 1
}

// lineText returns a line of code without comments.
func (s *source) lineText(row int) string {
	end := len(s.text)
	if row+1 < len(s.line) {
		end = s.line[row+1]
	}
	return strings.TrimRight(s.text[s.line[row]:end], " \t\r\n")
}

// indent returns the width of the indentation of a line, and the first character after it. Both are
// 0 for an empty line.
func (s *source) indent(row int) (width int, first byte) {
	for _, c := range []byte(s.lineText(row)) {
		switch c {
		case ' ':
			width++
		case '\t':
			width += 4
		default:
			return width, c
		}
	}
	return 0, 0
}

// maxArgs limits the length of a list of arguments, in bytes. It may contain the work under the lock.
const maxArgs = 40_000

// noBracket matches the code after the arguments of a call without brackets, which Ruby allows.
var noBracket = lazy.Compile(`^(?:\s*\n| (?:do|if|unless|and|or)\b| [{&|?])`)

// arguments returns the arguments of a call, and the offset after its closing bracket. from is the
// offset after the opening bracket. Ruby code may have a space instead of the brackets.
func (s *source) arguments(from int) (string, int) {
	in := s.code
	if s.code[from-1] == 0 { // the call is in a string
		in = s.text
	}
	depth := 1
	for i := from; i < len(in) && i < from+maxArgs; i++ {
		if depth == 1 && in[from-1] == ' ' && noBracket.MatchString(in[i:]) && !s.continues(i) {
			return s.text[from:i], i
		}
		switch in[i] {
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			depth--
		}
		if depth == 0 {
			return strings.TrimRight(s.text[from:i], ", \t\n"), i + 1
		}
	}
	return "", from
}

// split separates arguments at their commas.
func split(args string) []string {
	var all []string
	depth, from := 0, 0
	var quote byte
	for i := range len(args) {
		switch c := args[i]; {
		case quote != 0:
			if c == quote && args[i-1] != '\\' {
				quote = 0
			}
		case c == '"' || c == '\'' || c == '`':
			quote = c
		case strings.IndexByte("([{", c) >= 0:
			depth++
		case strings.IndexByte(")]}", c) >= 0:
			depth--
		case c == ',' && depth == 0:
			all, from = append(all, strings.TrimSpace(args[from:i])), i+1
		}
	}
	return append(all, strings.TrimSpace(args[from:]))
}

// scope is the function around some code, or the whole file if there is none.
type scope struct {
	name     string
	from, to int    // offsets
	around   string // the first lines of all blocks around the code within the function, with annotations
	owners   string // the same for the blocks around the function, such as its class
	outer    []int  // the rows of these blocks, from the inside out
}

// Patterns for the first line of a function: with a keyword, as an arrow function, and as a method.
// noName matches lines that only look like a method, unless modifier matches, too.
var (
	keyword  = lazy.Compile(`\b(?:func|def|fun|function)\s+(?:\([^)]*\)\s*|<[^>]*>\s*|self\.)?&?([\w.]+[?!]?)`)
	arrow    = lazy.Compile(`\b([\w$]+)\s*(?::[^=]+)?[:=]\s*(?:async\s*)?(?:function\b|(?:<[^>]*>)?(?:\((?:[^()]|\([^()]*\))*\)|\w+)\s*(?::[^=]+)?=>)`)
	method   = lazy.Compile(`^\s*(?:[\w<>\[\],.?]+\s+)*([\w$]+)\s*(?:<[^>]*>)?\([^;]*$`)
	modifier = lazy.Compile(`^\s*(?:public|private|protected|static|async)\s+\w|^\s*\w+(?:<.*>)?\(\w+\??: `)
	noName   = lazy.Compile(`^\s*[})]*\s*(?:if|for|foreach|while|switch|catch|return|new|else|elseif|using|lock|synchronized|await|with|match|fixed|when|try|do|super|this|throw|yield|case)\b|=>|->`)
)

// function returns the name of the function that starts in a line.
func (s *source) function(line string) string {
	if m := keyword.FindStringSubmatch(line); m != nil {
		return m[1]
	}
	switch languages[s.ext] {
	case "java", "c#", "javascript":
		if m := arrow.FindStringSubmatch(line); m != nil && !(modifier.MatchString(line) && method.MatchString(line)) {
			return m[1]
		}
		if m := method.FindStringSubmatch(line); m != nil && s.ext != ".kt" && (!noName.MatchString(line) || modifier.MatchString(line)) {
			return m[1]
		}
	}
	return ""
}

// isAnnotation reports whether a line that begins with this character is an annotation.
func (s *source) isAnnotation(first byte) bool {
	return first == '@' && languages[s.ext] != "ruby" || first == '[' && s.ext == ".cs"
}

// scopeOf finds the function around an offset. It uses the indentation, because that works for all
// languages.
func (s *source) scopeOf(at int) scope {
	found := scope{to: len(s.text)}
	row := s.row(at)
	width, first := s.indent(row)
	annotation := s.isAnnotation(first)
	for w := width; annotation && (s.isAnnotation(first) || w > width || first == ')' || first == '}') && row+1 < len(s.line); { // the function begins below its annotations
		row++
		w, first = s.indent(row)
	}
	for i := row; i >= 0 && (i == row || width > 0); i-- {
		w, first := s.indent(i)
		if first == 0 || i < row && (w >= width || inherits.MatchString(s.lineText(i))) {
			continue
		}
		if i < row && strings.IndexByte(")}]{", first) >= 0 { // a line such as "} else {": its block begins further up, with the same indentation
			width = w + 1
			continue
		}
		width = w
		line, name := s.lineText(i), ""
		if i < row || annotation || keyword.MatchString(line) {
			name = s.function(line)
		}
		if head, _, ok := strings.Cut(line, ") {"); name == "" && ok && i == row && (annotation || s.line[i]+len(head) < at) { // a method on one line
			name = s.function(head)
		} else if m := arrow.FindStringSubmatchIndex(line); name == "" && m != nil && s.line[i]+m[1] <= at && languages[s.ext] == "javascript" {
			name = line[m[2]:m[3]]
		}
		if found.name != "" {
			found.outer = append(found.outer, i)
			found.owners += s.annotated(i, w) + "\n"
			continue
		}
		found.around += s.annotated(i, w) + "\n"
		if name != "" && s.endOf(i, w) > at { // with a wrong indentation, the function can have ended
			found.name, found.from, found.to = name, s.line[i], s.endOf(i, w)
		}
	}
	return found
}

// statement returns the start of the statement that contains the offset.
func (s *source) statement(at int) int {
	for i := at - 1; i >= 0; i-- {
		switch c := s.code[i]; {
		case c == ';' || c == '{' || c == '}':
			return i + 1
		case c == '\n' && !s.continues(i):
			return i + 1
		}
	}
	return 0
}

// continues reports whether a statement continues after the end of a line.
func (s *source) continues(end int) bool {
	before, after := strings.TrimRight(s.code[:end], " \t\r\n"), strings.TrimLeft(s.code[end:], " \t\r\n")
	return before != "" && strings.IndexByte("=(,.&|+\\[", before[len(before)-1]) >= 0 || strings.HasSuffix(before, "=>") ||
		after != "" && strings.IndexByte(".?&|,)]", after[0]) >= 0 || strings.HasPrefix(after, "->")
}

// annotated returns a line and the annotations above it.
func (s *source) annotated(row, width int) string {
	text := s.lineText(row)
	for i := row - 1; i >= 0; i-- {
		w, first := s.indent(i)
		if first == 0 || w != width || strings.IndexByte("@[#", first) < 0 {
			break
		}
		text = s.lineText(i) + "\n" + text
	}
	return text
}

// endOf returns the offset after the block that starts in a line.
func (s *source) endOf(row, width int) int {
	for i := row + 1; i < len(s.line); i++ {
		if w, first := s.indent(i); first != 0 && w <= width && first != '{' && first != ')' && (first != '}' || !strings.HasSuffix(s.lineText(i), "{")) {
			if strings.IndexByte("}]", first) >= 0 && i+1 < len(s.line) {
				return s.line[i+1]
			}
			return s.line[i]
		}
	}
	return len(s.text)
}
