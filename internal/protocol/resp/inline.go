package resp

import (
	"bytes"
	"strconv"
)

// inline splits a command that was typed by hand. Words may have quotes, as in SET "my lock" 'a'.
func inline(line []byte) [][]byte {
	if !bytes.ContainsAny(line, `"'`) {
		return bytes.Fields(line)
	}
	var words [][]byte
	for line = bytes.TrimSpace(line); len(line) > 0; line = bytes.TrimSpace(line) {
		var word []byte
		var quote byte
		for ; len(line) > 0 && (quote != 0 || !bytes.ContainsAny(line[:1], " \t\r\n")); line = line[1:] {
			switch b := line[0]; {
			case b == quote:
				quote = 0
			case quote == 0 && (b == '"' || b == '\''):
				quote = b
			case b == '\\' && quote != 0 && len(line) > 1:
				word = append(word, escaped(&line, quote))
			default:
				word = append(word, b)
			}
		}
		words = append(words, word)
	}
	return words
}

// escaped returns the byte for the escape sequence at the start of line. It moves line to the last
// byte of the sequence, which the caller skips.
func escaped(line *[]byte, quote byte) byte {
	rest := (*line)[1:]
	if quote == '\'' && rest[0] != '\'' { // between single quotes, \' is the only escape sequence
		return '\\'
	}
	if rest[0] == 'x' && len(rest) > 2 {
		if n, err := strconv.ParseUint(string(rest[1:3]), 16, 8); err == nil {
			*line = rest[2:]
			return byte(n)
		}
	}
	*line = rest
	if i := bytes.IndexByte([]byte("nrtba"), rest[0]); i >= 0 {
		return "\n\r\t\b\a"[i]
	}
	return rest[0]
}
