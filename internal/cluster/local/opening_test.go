package local

import (
	"testing"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/testkit/testtier"
)

// Two chaos processes may start at the same time. Then one removes old work directories while the
// other makes its own.
func TestSweepWhileOpening(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	base := t.TempDir()
	stop, swept := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(swept)
		for {
			select {
			case <-stop:
				return
			default:
				if dirs, err := Sweep(base); err != nil || len(dirs) > 0 {
					t.Errorf("%v, %v", dirs, err)
				}
			}
		}
	}()
	for range 2000 {
		w, err := process.NewWorkdir(base)
		if err != nil {
			t.Error(err)
			break
		}
		if err := w.Remove(); err != nil {
			t.Error(err)
		}
	}
	close(stop)
	<-swept
}
