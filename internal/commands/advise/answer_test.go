package advise

import (
	"html"
	"strings"
	"testing"

	"lockchaos/internal/text/program"
)

// In each format, the limits of a file stand between that file and the next.
func TestEachCodeHasItsLimits(t *testing.T) {
	for _, c := range Cases {
		a := &Answer{Case: c, Proven: true, Rows: []Row{{}}}
		var terminal, page strings.Builder
		if _, err := a.Markdown(&page, c.Name); err != nil || a.Document().Write(&terminal, "terminal", 0) != nil {
			t.Fatal(err)
		}
		for _, text := range []string{terminal.String(), page.String()} {
			for code, limits := range map[string][]string{c.Code: c.Limits, c.RedisCode: c.RedisLimits, c.fence: fenceLimits} {
				if code == "" {
					continue
				}
				_, below, _ := strings.Cut(text, code)
				below, _, _ = strings.Cut(below, "\n-- ") // each file begins with a comment
				if len(limits) == 0 {
					t.Errorf("%s: %.20q has no limits", c.Name, code)
				}
				for _, limit := range limits {
					if !strings.Contains(html.UnescapeString(strings.ReplaceAll(below, `\`, "")), program.In(limit)) {
						t.Errorf("%s: %.20q lacks the limit %q:\n%s", c.Name, code, limit, text)
					}
				}
			}
		}
	}
}
