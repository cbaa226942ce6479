// Package hidden keeps the observer of a server out of the hosts' sight. The observer connects as a
// replica, but acknowledges nothing. A client that counts the replicas in INFO would wait for it in
// each WAIT.
package hidden

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
)

// Observer is the address that the observer announces. A Sentinel cannot resolve it, and so does not
// take the observer for a replica.
const Observer = "lockchaos-observer"

var (
	mark     = []byte("ip=" + Observer + ",")
	replicas = regexp.MustCompile(`connected_slaves:(\d+)\r\n((?:min_slaves_good_slaves:\d+\r\n)?)((?:slave\d+:[^\r]*\r\n)+)`)
)

// FromInfo removes the observer from the replies to INFO in b. A comment takes its place, so that
// the length of each reply stays the same.
func FromInfo(b []byte) {
	if !bytes.Contains(b, mark) {
		return
	}
	for _, at := range replicas.FindAllSubmatchIndex(b, -1) {
		count, _ := strconv.Atoi(string(b[at[2]:at[3]])) // it has only digits
		var lines []byte
		kept := 0
		for line := range bytes.Lines(b[at[6]:at[7]]) {
			if bytes.Contains(line, mark) {
				count--
				continue
			}
			_, fields, _ := bytes.Cut(line, []byte(":"))
			lines = fmt.Appendf(lines, "slave%d:%s", kept, fields)
			kept++
		}
		text := fmt.Appendf(nil, "connected_slaves:%d\r\n%s%s", count, b[at[4]:at[5]], lines)
		if gap := at[1] - at[0] - len(text); gap > len("\r\n") {
			copy(b[at[0]:], fmt.Appendf(text, "%s\r\n", bytes.Repeat([]byte("#"), gap-len("\r\n"))))
		}
	}
}
