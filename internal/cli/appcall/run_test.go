package appcall

import (
	"errors"
	"strings"
	"testing"
)

func TestAppNamesResetWithAnotherFlag(t *testing.T) {
	for args, want := range map[string]bool{
		"twice redis": true, "twice postgres": true, "twice redis reset": false, "twice": false, "redis": false,
	} {
		var o Options
		o.twice = strings.Contains(args, "twice")
		if strings.Contains(args, "redis") {
			o.servers.Redis = []string{"127.0.0.1:6379"}
		}
		if strings.Contains(args, "postgres") {
			o.servers.Postgres = "127.0.0.1:5432"
		}
		if strings.Contains(args, "reset") {
			o.series.Reset = "true"
		}
		if err := o.withResetAdvice(errors.New("add a flag")); strings.Contains(err.Error(), "--reset") != want {
			t.Errorf("%s: %v", args, err)
		}
	}
}
