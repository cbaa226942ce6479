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
		announce(&progress, "searching", 3, func(count func()) {
			for range 3 {
				time.Sleep(7 * time.Second)
				count()
			}
		})
		time.Sleep(time.Hour)
		if got := progress.String(); got != "searching\nsearching: 1 of 3 parts done after 10 s\nsearching: 2 of 3 parts done after 20 s\n" {
			t.Error(got)
		}
	})
}
