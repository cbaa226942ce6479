package input

import (
	"bytes"
	"unicode/utf16"
	"unicode/utf8"
)

// Text returns the content of a file as UTF8 does, and with \n as its line end.
func Text(b []byte) []byte {
	b = UTF8(b)
	if bytes.IndexByte(b, '\r') < 0 {
		return b
	}
	return bytes.ReplaceAll(bytes.ReplaceAll(b, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}

// UTF8 converts UTF-16, and removes a byte-order mark and the end-of-file mark of DOS. It does not use
// golang.org/x/text, which would enlarge the playground's download.
func UTF8(b []byte) []byte {
	switch {
	case bytes.HasPrefix(b, []byte("\xff\xfe")):
		b = fromUTF16(b, 0)
	case bytes.HasPrefix(b, []byte("\xfe\xff")):
		b = fromUTF16(b, 1)
	}
	return bytes.TrimRight(bytes.TrimLeft(b, "\ufeff"), "\x1a")
}

// fromUTF16 decodes pairs of bytes. low is the place of the less significant byte in a pair.
func fromUTF16(b []byte, low int) []byte {
	unit := func(i int) rune { return rune(b[i+low]) | rune(b[i+1-low])<<8 }
	size := 0 // an upper bound, so that a large text is never copied
	for i := 0; i+1 < len(b); i += 2 {
		size += utf8.RuneLen(min(unit(i), 0x800))
	}
	text := make([]byte, 0, size)
	for i := 0; i+1 < len(b); i += 2 {
		r := unit(i)
		if utf16.IsSurrogate(r) && i+3 < len(b) && utf16.IsSurrogate(unit(i+2)) {
			r = utf16.DecodeRune(r, unit(i+2))
			i += 2
		}
		text = utf8.AppendRune(text, r)
	}
	return text
}
