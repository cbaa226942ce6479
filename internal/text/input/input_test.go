package input

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
	"unicode/utf8"
)

func TestRead(t *testing.T) {
	const limit Limit = 8 << 10
	for _, size := range []int{0, 1, 512, 513, int(limit), int(limit) + 1} {
		text, path := strings.Repeat("abc", size)[:size], filepath.Join(t.TempDir(), "f")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		for name, read := range map[string]func() ([]byte, error){
			"file":   func() ([]byte, error) { return limit.ReadRegular(path) },
			"stream": func() ([]byte, error) { return limit.Read(iotest.DataErrReader(strings.NewReader(text))) },
		} {
			b, err := read()
			refused := errors.Is(err, TooLarge(limit))
			if refused != (size > int(limit)) || !refused && string(b) != text {
				t.Errorf("%s of %d bytes: got %d, %v", name, size, len(b), err)
			}
		}
	}
}

func TestEndlessFile(t *testing.T) {
	if _, err := Secret.ReadFile("/dev/zero"); fmt.Sprint(err) != "read /dev/zero: the file is larger than 64 KiB" {
		t.Error(err)
	}
	if _, err := Secret.ReadRegular("/dev/zero"); !errors.Is(err, ErrIrregular) {
		t.Error(err)
	}
}

func TestText(t *testing.T) {
	for _, saved := range []string{"\ufeffé\r\n😀\n", "é\r😀\r\x1a", "\xff\xfe\xe9\x00\r\x00\n\x00\x3d\xd8\x00\xde\n\x00", "\xfe\xff\x00\xe9\x00\n\xd8\x3d\xde\x00\x00\n"} {
		if got, err := Text([]byte(saved), "f"); string(got) != "é\n😀\n" || err != nil {
			t.Errorf("%q: %q, %v", saved, got, err)
		}
	}
}

func TestOtherEncodings(t *testing.T) {
	for name, c := range map[string]struct{ saved, want string }{
		"Windows-1252":               {"a\r\ncaf\xe9\r\n", "f:2: not UTF-8"},
		"Windows-1252 behind a mark": {"\ufeffa\n\ncaf\xe9", "f:3: not UTF-8"},
		"UTF-16 without a mark":      {"a\x00\n\x00", "f:1: a zero byte"},
		"UTF-32":                     {"\xff\xfe\x00\x00a\x00\x00\x00", "f:1: a zero byte"},
	} {
		if _, err := Text([]byte(c.saved), "f"); !strings.HasPrefix(fmt.Sprint(err), c.want) {
			t.Errorf("%s: %v, expected %s", name, err, c.want)
		}
	}
}

func TestJSON(t *testing.T) {
	list := func(item string, n int) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }
	for name, c := range map[string]struct{ text, want string }{
		"byte-order mark":    {"\ufeff{}", "<nil>"},
		"brackets in a text": {`"\"` + strings.Repeat("[", 1000) + `"`, "<nil>"},
		"deepest":            {strings.Repeat("[", MaxDepth) + strings.Repeat("]", MaxDepth), "<nil>"},
		"too deep":           {"\n" + strings.Repeat("[", MaxDepth+1), "nested more than 256 deep (line 2)"},
		"long list":          {list("0", maxItems+1), "more than 250000 items"},
		"many objects":       {list(list("{}", 1000), 1001), "more than 1000000 objects"},
		"many values":        {list(list("0", 10_000), 1001), "10000000 values"},
		"syntax":             {"{\n\"a\": 1,\n}", "(line 3)"},
	} {
		var v any
		if got := fmt.Sprint(JSON([]byte(c.text), &v)); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, expected %s", name, got, c.want)
		}
	}
}

// A text reads the same in UTF-16, and no bytes make a reader panic.
func FuzzText(f *testing.F) {
	f.Add("{\"é\": [1, \"😀\\\"\"]}\r\n")
	f.Add("\xff\xfe\x00\xd8a")
	f.Fuzz(func(t *testing.T, text string) {
		wide := []byte{0xff, 0xfe}
		for _, u := range utf16.Encode([]rune(text)) {
			wide = append(wide, byte(u), byte(u>>8))
		}
		var v any
		read := func(b []byte) string { return fmt.Sprint(Text(b, "f")) + fmt.Sprint(JSON(b, &v)) }
		got, want := read(wide), read([]byte("\ufeff"+text))
		if utf8.ValidString(text) && got != want {
			t.Errorf("%s, expected %s", got, want)
		}
	})
}
