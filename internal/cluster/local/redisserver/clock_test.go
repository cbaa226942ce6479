package redisserver

import (
	"io"
	"net"
	"testing"
	"time"

	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// If the readings do not show the expected jump, there is no proof. A jump during a change of the
// rate is an error.
func TestReadings(t *testing.T) {
	t.Parallel()
	now := time.Now()
	read := func(at, ahead time.Duration) clock.Reading {
		return clock.Reading{Shown: now.Add(at + ahead), At: now.Add(at), Doubt: 100 * time.Microsecond}
	}
	const ms = time.Millisecond
	for _, x := range []struct {
		moved, by time.Duration
		rate      float64
		ok        bool
	}{
		{500 * ms, 500 * ms, 1, true}, {-500 * ms, -500 * ms, 1, true}, {501 * ms, 500 * ms, 1.1, true},
		{0, 500 * ms, 1, false}, {500 * ms, -500 * ms, 1, false}, {498 * ms, 500 * ms, 1, false},
		{500 * time.Microsecond, 500 * time.Microsecond, 1, false}, {0, 0, 1, false},
	} {
		proof, err := checkJump(read(0, 7*ms), read(10*ms, 7*ms+x.moved), x.by, x.rate)
		if (err == nil) != x.ok || x.ok != (proof != "") {
			t.Errorf("%+v: %q, %v", x, proof, err)
		}
	}
	for moved, ok := range map[time.Duration]bool{0: true, ms: true, -ms: true, 5 * ms: false, -3 * ms: false} {
		if err := checkNoJump(read(0, 0), read(10*ms, moved), 1, 1.1); (err == nil) != ok {
			t.Errorf("moved %s when its rate changed: %v", moved, err)
		}
	}
}

// slowProxy passes one connection on, and delays each request by a millisecond.
func slowProxy(t *testing.T, to string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server, err := net.Dial("tcp", to)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close(); server.Close() })
	go func() {
		client, err := l.Accept()
		if err != nil {
			return
		}
		go io.Copy(client, server)
		for request := make([]byte, 1024); err == nil; {
			var n int
			n, err = client.Read(request)
			time.Sleep(time.Millisecond)
			server.Write(request[:n])
		}
	}()
	return l.Addr().String()
}

// Slow replies, as on a busy machine, only make the proof of a small change take longer.
func TestRateIsSeenWithSlowReplies(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	reader, err := clock.DialReader(t.Context(), "pw", slowProxy(t, redistest.Start(t, "--requirepass", "pw").Addr))
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	first, err := reader.Best()
	if err != nil {
		t.Fatal(err)
	}
	showsAfter := 2 * usualWatch
	old := 1 + 3*float64(uncertainty(first, first, 1))/float64(showsAfter)
	if _, err := checkRate(t.Context(), reader, first, old, 1); err != nil {
		t.Error(err)
	}
	if _, err := checkRate(t.Context(), reader, first, 1.000001, 1); err == nil {
		t.Error("it has proved a change that is too small to measure")
	}
}
