package verdict

import "testing"

// A file is a stop unless it is a semaphore that ends with the copy.
func TestPlanSkipsSemaphores(t *testing.T) {
	c := &Case{Files: []string{"/dev/shm/sem.balance"}}
	for path, want := range map[string]int{"/dev/shm/sem.mp-x1y2": 0, "/dev/shm/sem.balance": 1, "/dev/shm/staged": 1, "sem.tmp": 1} {
		if stops := c.Plan([]Step{{Kind: File, Path: path}}, false); len(stops) != want {
			t.Errorf("%s: %d stops, want %d", path, len(stops), want)
		}
	}
}
