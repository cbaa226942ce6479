package cli

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/testtier"
)

func TestOddsFromAveragesAreOnlyALowerBound(t *testing.T) {
	t.Parallel()
	var times strings.Builder
	for i := range 200 {
		fmt.Fprintf(&times, "%d\n", 400+i*i/40)
	}
	for column, isBound := range map[string]bool{"duration_ms": false, "avg_duration_ms": true} {
		file := filepath.Join(t.TempDir(), "work.csv")
		write(t, file, column+"\n"+times.String())
		call := command(t, "odds", "--ttl", "1s", "--work", file, "--rate", "1/s")
		call.expect(t, results.ExitExpected)
		if out := call.all(); strings.Contains(out, "may be higher") != isBound || strings.Contains(out, "(95 % interval") == isBound {
			t.Errorf("%s:\n%s", column, out)
		}
	}
}

func TestOddsFromIncompleteTimesOpenWithTheFigureOfTheTable(t *testing.T) {
	t.Parallel()
	var capped strings.Builder
	for i := range 897 {
		fmt.Fprintf(&capped, "%dms\n", 50+i%41)
	}
	for name, times := range map[string]string{
		"capped": capped.String() + "25s\n25s\n25s\n",
		"beyond the last bucket": `job_seconds_bucket{le="0.1"} 800` + "\n" + `job_seconds_bucket{le="1"} 890` + "\n" +
			`job_seconds_bucket{le="20"} 897` + "\n" + `job_seconds_bucket{le="+Inf"} 900` + "\n",
	} {
		file := filepath.Join(t.TempDir(), "work.txt")
		write(t, file, times)
		for _, format := range []string{"terminal", "markdown"} {
			call := command(t, "odds", "--rate", "1/s", "--pauses", "1/day,1ms", "--ttl", "10s", "--work", file, "--format", format)
			call.expect(t, results.ExitExpected)
			figures := regexp.MustCompile(`(?s)million jobs, (\d+ a day)\. The true figure may be higher.*?TTL 10s[ |]+(\d+ a day)`).FindStringSubmatch(call.out.String())
			if figures == nil || figures[1] != figures[2] {
				t.Errorf("%s, %s:\n%s", name, format, &call.out)
			}
		}
	}
}

func TestOdds(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	args := strings.Fields("odds --ttl 1s --work p50=40ms,p99=2s --rate 20/s")
	plot := filepath.Join(t.TempDir(), "odds.svg")
	command(t, append(args, "--pauses", "6/h,p50=80ms,p99=4s", "--target", "1/year", "--plot", plot)...).
		expect(t, results.ExitExpected, "violations of mutual exclusion in a million jobs (95 % interval", "TTL 1s, fence", "meets the target with a watchdog: TTL")
	if b, err := os.ReadFile(plot); err != nil || !strings.HasPrefix(string(b), "<svg") || strings.Contains(string(b), "<script") {
		t.Errorf("the plot is %.40q: %v", b, err)
	}
	command(t, append(args, "--work", "40ms", "--lock", "redlock", "--price", "2", "--format", "markdown")...).
		expect(t, results.ExitExpected, "if workers never pause: no violation of mutual exclusion seen; there are fewer than", "| TTL 1s |", "| cost a year |")
	for flag, says := range map[string]string{
		"--lock=postgres":    `--lock "postgres", expected one of single`,
		"--ttl=0s":           "--ttl 0s: expected 1ms to",
		"--work=p50=1s":      `--work "p50=1s": "p50=1s": expected at least two quantiles`,
		"--pauses=6/h":       `--pauses "6/h": expected a rate and a length`,
		"--rate=20":          `--rate "20": expected a rate like 6/h`,
		"--price=-1":         "--price -1: expected 0 or more",
		"--workers=1":        "--workers 1: expected 2 or more",
		"--keys=0":           "--keys 0: expected 1 or more",
		"--target=x":         `--target "x": expected a rate`,
		"--precision=0.1%":   `--precision "0.1%": expected 1% to 50%`,
		"--format=pdf":       `--format "pdf": expected terminal`,
		"--plot=picture.png": `--plot "picture.png": expected a file name`,
	} {
		command(t, append(args, flag)...).expect(t, results.ExitUsage, says)
	}
}

func TestPauses(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "pauses.txt")
	command(t, "pauses", "--for", "1s", "-o", file).expect(t, results.ExitExpected, "pauses of 10ms or more in 1", "saved: "+file)
	command(t, "pauses", "--for", "1ms").expect(t, results.ExitUsage, "--for 1ms: expected 1s or more")
}

func TestOddsAssumesTheBareMajoritiesOfHammer(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	numbersIn := func(pattern string, args string, more ...string) (all []float64) {
		c := command(t, append(strings.Fields(args), more...)...)
		c.expect(t, results.ExitExpected)
		found := regexp.MustCompile(pattern).FindStringSubmatch(strings.Join(strings.Fields(c.out.String()), " "))
		if found == nil {
			t.Fatal(&c.out)
		}
		for _, text := range found[1:] {
			n, _ := strconv.ParseFloat(text, 64) // the pattern has only digits
			all = append(all, n)
		}
		return all
	}
	counts := numbersIn(`(\d+) of (\d+) holders`, "hammer --locks redlock --faults none --guard none --on sim --for 10m --format markdown --results", t.TempDir())
	percent := numbersIn(`assumes that ([\d.]+) %`, "odds --lock redlock --restarts 2/year --ttl 8s --work 1s --rate 1/min")[0]
	bare, expected := counts[0], counts[1]*percent/100
	if math.Abs(bare-expected) > 3*math.Sqrt(expected) {
		t.Errorf("hammer counts %g of %g holders, but odds assumes %g %%", bare, counts[1], percent)
	}
}
