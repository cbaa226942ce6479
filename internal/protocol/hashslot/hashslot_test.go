package hashslot

import (
	"net"
	"strconv"
	"testing"

	"lockchaos/internal/testkit/redistest"
)

func TestSlotsAreThoseOfRedis(t *testing.T) {
	bus, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	bus.Close()
	s := redistest.Start(t, "--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(bus.Addr().(*net.TCPAddr).Port))
	for _, key := range []string{"", "counter", "é\xff", "a{b}c{d}", "a{}{b}", "{{a}}", "a{b", "}a{b}"} {
		if want, err := s.ClusterKeySlot(t.Context(), key).Result(); err != nil || Of(key) != int(want) {
			t.Errorf("%q: got %d, want %d, %v", key, Of(key), want, err)
		}
	}
	for _, key := range []string{"counter", "app:{counter}"} {
		if other := Beside(key, ":token"); Of(other) != Of(key) {
			t.Errorf("%q is not in the slot of %q", other, key)
		}
	}
}
