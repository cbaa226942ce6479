package app

import (
	"strings"
	"unicode"

	"lockchaos/internal/text/redact"
)

// keyPattern returns the name of a key with * in place of each number, id and e-mail address. It
// keeps the number of the database. It must be fast, because it runs for each write of the application.
func keyPattern(key string) string { return redact.SentAs(key, withoutIDs) }

func withoutIDs(key string) string {
	var b strings.Builder
	from := 0
	for at := databaseLength(key); at < len(key); {
		n := idLength(key[at:])
		if at == 0 || !alphanumeric(key[at-1]) {
			n = max(n, emailLength(key[at:]))
		}
		if n == 0 {
			at++
			continue
		}
		b.WriteString(key[from:at])
		b.WriteByte('*')
		at += n
		from = at
	}
	if from == 0 {
		return key
	}
	b.WriteString(key[from:])
	return b.String()
}

// databaseLength returns the length of the prefix that keyName adds for a database.
func databaseLength(key string) int {
	if rest, ok := strings.CutPrefix(key, "db"); ok {
		if n := prefix(rest, isDigit); n > 0 && strings.HasPrefix(rest[n:], ":") {
			return len("db:") + n
		}
	}
	return 0
}

// idLength returns the length of the number or id at the start of s. An id has at least 16
// hexadecimal digits, or is a UUID.
func idLength(s string) int {
	n := prefix(s, isHex)
	if len(s) >= 36 && n == 8 && s[n] == '-' && prefix(s[:36], func(b byte) bool { return b == '-' || isHex(b) }) == 36 {
		return 36
	}
	if n >= 16 {
		return n
	}
	return prefix(s[:n], isDigit)
}

// emailLength returns the length of the e-mail address at the start of s.
func emailLength(s string) int {
	part := func(b byte) bool { return alphanumeric(b) || strings.IndexByte(".-_+%", b) >= 0 }
	if name := prefix(s, part); name > 0 && name < len(s) && s[name] == '@' {
		return name + 1 + prefix(s[name+1:], part)
	}
	return 0
}

// prefix returns the number of bytes at the start of s for which the given function returns true.
func prefix(s string, is func(byte) bool) int {
	for i := range len(s) {
		if !is(s[i]) {
			return i
		}
	}
	return len(s)
}

func isDigit(b byte) bool { return '0' <= b && b <= '9' }
func isHex(b byte) bool   { return isDigit(b) || 'a' <= b && b <= 'f' || 'A' <= b && b <= 'F' }

// valuesOf returns the parts of a key that may name what a lock protects.
func valuesOf(key string) []string {
	return strings.FieldsFunc(key, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) })
}

// contains reports whether a key contains a value as a whole word.
func contains(key, value string) bool {
	if value == "" {
		return false
	}
	for at := 0; ; at++ {
		i := strings.Index(key[at:], value)
		if i < 0 {
			return false
		}
		at += i
		if end := at + len(value); (at == 0 || !alphanumeric(key[at-1])) && (end == len(key) || !alphanumeric(key[end])) {
			return true
		}
	}
}

func alphanumeric(b byte) bool {
	return b >= '0' && b <= '9' || b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= 0x80
}
