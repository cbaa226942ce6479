package versus

import (
	"encoding/json"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/experiment"
)

func TestBrokenJSONIsRefused(t *testing.T) {
	for _, text := range []string{`{}`, `{"locks":[null],"guards":[{}]}`, `{"locks":[{"name":"x"}],"guards":[{}],"rows":[{"cells":[]}]}`,
		`{"locks":[{"name":"x"},{"name":"x"}],"guards":[{}]}`, `{"locks":[{"name":"y"},{"name":"x"}],"guards":[{}],"trials":{"version":1,"method":6,"rows":[{}]}}`,
	} {
		if err := json.Unmarshal([]byte(text), new(Comparison)); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}

func TestStockObeysOnlyAGivenDownAfter(t *testing.T) {
	for _, c := range []struct {
		downAfter time.Duration
		isGiven   bool
		want      time.Duration
	}{{time.Second, false, 30 * time.Second}, {time.Second, true, time.Second}, {4 * time.Second, true, 4 * time.Second}} {
		o := experiment.For(experiment.Versus)
		o.Locks.Value, o.DownAfter.Value, o.DownAfter.Given = []string{"sentinel:stock"}, c.downAfter, c.isGiven
		planned, err := Plan(o, hammer.Caller{}, func([]string) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		if got := planned.file.Locks[0].Setup.DownAfter; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
