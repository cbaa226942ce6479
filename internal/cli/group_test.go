package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

func TestARecoveryTimeNamesTheSentinelsThatItNeeds(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	masters := filepath.Join(t.TempDir(), "masters.txt")
	write(t, masters, "name\nm\ndown-after-milliseconds\n10000\nnum-slaves\n2\nnum-other-sentinels\n4\nquorum\n2\n")
	for _, call := range []string{"versus", "hammer --guard none"} {
		root := t.TempDir()
		c := command(t, append(strings.Fields(call), "--ttl", "10s", "--on", "sim", "--faults", "crash", "--locks", "sentinel:config="+masters, "--results", root)...)
		c.expect(t, results.ExitExpected, "back in ")
		outputs := map[string]string{"terminal": c.out.String()}
		for _, format := range formatsOf(t, "report") {
			outputs[format] = reported(t, only(t, root), "--format", format)
		}
		for format, text := range outputs {
			text = strings.Join(strings.Fields(text), " ")
			hasTime := strings.Contains(text, "back in ") || strings.Contains(text, "outage")
			asks := strings.Contains(text, "How many of the 5 are alive? A failover needs 3") && strings.Contains(text, "Replace a Sentinel")
			if format == "json" {
				asks = strings.Contains(text, "only if 3 of your 5 Sentinels") || strings.Contains(text, `"sentinels_needed": 3`)
			}
			if hasTime && !asks {
				t.Errorf("%s, %s: %.3000s", call, format, text)
			}
		}
	}
}
