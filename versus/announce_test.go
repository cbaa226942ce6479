package versus

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestALongStepIsNotSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var progress strings.Builder
		announce(&progress, "searching", func() { time.Sleep(70 * time.Second) })
		time.Sleep(time.Hour)
		if got := progress.String(); got != "searching\nstill searching, after 30 s\nstill searching, after 60 s\n" {
			t.Error(got)
		}
	})
}
