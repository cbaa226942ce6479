package hidden

import (
	"strings"
	"testing"
)

func TestFromInfo(t *testing.T) {
	const observer, first, second = "ip=" + Observer + ",port=0,lag=9\r\n", "ip=127.0.0.1,port=1,lag=0\r\n", "ip=127.0.0.1,port=2,lag=0\r\n"
	comment := strings.Repeat("#", len("slave0:"+observer)-2) + "\r\n"
	for in, want := range map[string]string{
		"connected_slaves:1\r\nslave0:" + observer:                                                 "connected_slaves:0\r\n" + comment,
		"connected_slaves:3\r\nslave0:" + first + "slave1:" + observer + "slave2:" + second:        "connected_slaves:2\r\nslave0:" + first + "slave1:" + second + comment,
		"connected_slaves:2\r\nmin_slaves_good_slaves:1\r\nslave0:" + observer + "slave1:" + first: "connected_slaves:1\r\nmin_slaves_good_slaves:1\r\nslave0:" + first + comment,
		"connected_slaves:1\r\nslave0:" + first:                                                    "connected_slaves:1\r\nslave0:" + first,
		"a value with " + observer:                                                                 "a value with " + observer,
	} {
		b := []byte("role:master\r\n" + in + "master_replid:1\r\n")
		FromInfo(b)
		want = "role:master\r\n" + want + "master_replid:1\r\n"
		if string(b) != want {
			t.Errorf("got  %q\nwant %q", b, want)
		}
	}
}
