package scenario

import (
	"strings"
	"testing"
)

func TestToxicAttributesAreWholeNumbers(t *testing.T) {
	const file = `lock: {system: single, ttl: 1s}
hosts: 2
workload: {rounds: 1}
guards: [none]
expect: {none: {outcome: any}}
faults: [{fault: toxic, type: latency, attributes: {latency: VALUE}, from: at 10ms, for: 1s}]
`
	for _, value := range []string{"200ms", "1.5"} {
		_, err := Parse([]byte(strings.Replace(file, "VALUE", value, 1)), "toxic.yaml")
		if want := "toxic.yaml:6: " + value + ", expected a whole number"; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, expected %s", err, want)
		}
	}
}
