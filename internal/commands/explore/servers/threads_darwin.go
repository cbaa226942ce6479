package servers

import "time"

// threads cannot see the threads of a host on macOS. It takes a short silence for sleep, so more
// schedules diverge.
type threads struct{}

func (*threads) find(int) {}

func (*threads) asleep() bool {
	time.Sleep(time.Millisecond)
	return true
}

func yield() {}

func (*threads) close() {}
