package cli

import (
	"testing"

	"github.com/spf13/pflag"
)

func TestEachFlagForATimeReadsWhatPeopleType(t *testing.T) {
	flags := 0
	for _, cmd := range root().Commands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() != "duration" {
				return
			}
			flags++
			for text, want := range map[string]string{"1d": "24h0m0s", "5 min": "5m0s", "1,5s": "1.5s", "1h30m": "1h30m0s"} {
				if err := f.Value.Set(text); err != nil || f.Value.String() != want {
					t.Errorf("%s --%s %q is read as %s (%v), expected %s", cmd.Name(), f.Name, text, f.Value, err, want)
				}
			}
			if f.Value.Set("30") == nil {
				t.Errorf("%s --%s takes a number without a unit", cmd.Name(), f.Name)
			}
		})
	}
	if flags == 0 {
		t.Error("no command has a flag for a time")
	}
}
