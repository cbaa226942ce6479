package resp

import (
	"slices"
	"strings"
	"testing"
)

// Replies finds the same ends, no matter how the bytes are split into parts.
func TestReplies(t *testing.T) {
	replies := []string{
		"+OK\r\n", "-ERR " + strings.Repeat("long ", 100) + "\r\n", ":1\r\n", "_\r\n", "$-1\r\n", "*-1\r\n", "$0\r\n\r\n", "*0\r\n",
		"$5\r\na\r\nbc\r\n", "*3\r\n$1\r\na\r\n*1\r\n:1\r\n$-1\r\n", "%1\r\n+a\r\n*2\r\n:1\r\n:2\r\n",
		"|1\r\n+ttl\r\n:3\r\n$1\r\na\r\n", ">2\r\n+message\r\n+a\r\n", "*2\r\n*0\r\n%0\r\n",
		"*2\r\n:1\r\n>1\r\n+message\r\n:2\r\n",
	}
	stream := []byte(strings.Join(replies, ""))
	for size := 1; size <= 40; size++ {
		var r Replies
		var got []string
		var one []byte
		for part := range slices.Chunk(stream, size) {
			for len(part) > 0 {
				n, end, err := r.Next(part)
				if err != nil {
					t.Fatal(err)
				}
				if one, part = append(one, part[:n]...), part[n:]; end {
					got, one = append(got, string(one)), nil
				}
			}
		}
		if !slices.Equal(got, replies) || !r.Between() {
			t.Errorf("in parts of %d bytes: %q", size, got)
		}
	}
	if _, _, err := new(Replies).Next([]byte("nonsense\r\n")); err == nil {
		t.Error("no error for a line that is no reply")
	}
}
