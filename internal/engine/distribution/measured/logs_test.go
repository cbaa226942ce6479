package measured

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func access(ends ...string) (log string) {
	agents := []string{"curl/8.1", `Mozilla/5.0 (X11; \"Linux\") 1.500 s`}
	for i, end := range ends {
		log += fmt.Sprintf("192.0.2.1 - - [01/Mar/2026:00:00:0%d +0000] \"GET /a HTTP/1.1\" 200 1813 \"-\" \"%s\" %s\n", i, agents[i%2], end)
	}
	return log
}

func everyMinute(header string) string {
	for i := range 15 {
		header += fmt.Sprintf("\n2026-03-01 00:%02d:00,%dms", i, 7+i%2)
	}
	return header
}

// want is the times in milliseconds, or the start of the error. warns is a part of the only warning.
var logs = map[string]struct {
	text, want, warns string
	Options
}{
	"CMS, a concurrent phase in a pause": {want: "12000 20", text: "5.1: [GC (Allocation Failure) 5.1: [ParNew: 9K->9K(9K), 0.0000200 secs]5.1: [CMS5.9: [CMS-concurrent-sweep: 1.100/31.300 secs] [Times: user=3.00 sys=0.10, real=31.30 secs]\n" +
		" (concurrent mode failure): 3K->2K(3K), 11.999 secs] 4K->2K(5K), [Metaspace: 3K->3K(9K)], 12.0 secs] [Times: user=12.00 sys=0.00, real=12.00 secs]\n30.0: [GC (CMS Initial Mark) [1 CMS-initial-mark: 1K(2K)] 3K(4K), 0.02 secs]\n"},
	"Java 6 and 7": {want: "300 30 9000", text: "1.0: [GC [1 CMS-initial-mark: 1K(2K)] 3K(4K), 0.3 secs]\n2.0: [GC2.0: [ParNew\n- age 1: 8 bytes\n: 9K->1K(9K), 0.02 secs] 9K->2K(30K), 0,03 secs]\n" +
		"3.0: [Full GC {Heap before\n eden [0x01, 0x02, 0x03)\n 9K->2K(30K), 9.0 secs]\n"},
	"G1 of Java 8": {want: "8000 50", text: "1.0: [Full GC (Allocation Failure) 1.1: [GC concurrent-mark-end, 40.0 secs]\n 9G->5G(9G), 8.0 secs]\n" +
		"10.0: [GC remark 10.0: [GC ref-proc, 0.01 secs], 0.05 secs]\n   [GC Worker Start (ms): Min: 1.0]\n"},
	"Shenandoah of Java 8": {text: "1.0: [Pause Init Mark, 0.5 ms]\n1.1: [Concurrent marking 5M->6M(9M), 900.0 ms]\n3.0: [Pause Full 9M->1M(9M), 700.0 ms]\n", want: "0.5 700", warns: "Shenandoah"},
	"begins in a pause":    {text: ": 3K->2K(3K), 11.9 secs] 4K->2K(5K), 12.0 secs]\n30.0: [GC pause (young), 0.02 secs]\n", want: "12000 20"},
	"ends in a pause":      {text: "1.0: [GC pause (young), 0.02 secs]\n2.0: [Full GC (Ergonomics) [PSYoungGen: 1K->0K(2K)]", want: "20", warns: "do not end in the log: 1, the first in line 2"},
	"killed in a pause": {want: "2 3", warns: "the first in line 3", text: "[8s][gc,start] GC(0) Pause Young\n[8s][gc] GC(0) Pause Young 2ms\n[9s][gc,start] GC(1) Pause Full\n" +
		"[1s][gc] GC(0) Pause Young 3ms\n"},
	"safepoints of Java 8": {want: "12000 3000", text: "1.0: [GC pause (young), 0.02 secs]\n13.0: Total time for which application threads were stopped: 12.0 seconds, Stopping threads took: 11.9 seconds\n" +
		"20.0: Total time for which application threads were stopped: 3.0 seconds\n"},
	"safepoints": {want: "12000 1", text: "[13.000s][gc] GC(0) Pause Young 6.3ms\n[13.001s][safepoint] Safepoint \"G1CollectForAllocation\", Reaching safepoint: 11993000000 ns, At safepoint: 7000000 ns, Total: 12000000000 ns\n" +
		"[14.000s][safepoint] Safepoint \"Cleanup\", Reaching safepoint: 1 ns, At safepoint: 2 ns, Total: 1000000 ns\n"},
	"stalls at one time": {want: "510 100", text: "[1.800s][gc,phases] GC(0) y: Pause Mark End 0.02ms\n[2.000s][gc] Allocation Stall (a) 500ms\n[1.999s][gc] Allocation Stall (b) 30ms\n" +
		"[2.010s][gc] Allocation Stall (c) 400ms\n[2.011s][gc] GC(0) Minor Collection (Allocation Stall) 9M->1M 0.6s\n[3.000s][gc] Relocation Stall (a) 100ms\n"},
	"stalls after a restart": {want: "9000 500", warns: "only the stalls", text: "[10s][gc] Allocation Stall (a) 9000ms\n[2s][gc] Allocation Stall (a) 500ms\n"},
	"stalls without a time":  {want: "1 5 6", warns: "no timestamps", text: "GC(0) Pause Mark End 1ms\nAllocation Stall (a) 5ms\nAllocation Stall (b) 6ms\n"},

	"nginx":            {text: access("0.367", "12.000"), want: "367 12000"},
	"upstream times":   {text: access("0.300 0.367 .", "5.000, 6.000 : 0.500 12.000 ."), want: "367 12000"},
	"names":            {text: access(`uct="0.001" urt="-" rt=0.367`, `uct="0.002" urt="11.000" rt=12.000`), want: "367 12000"},
	"ingress":          {text: access("84 0.367 [a-80] [] 192.0.2.9:80 612 0.360 200", "99 12.000 [a-80] [] 192.0.2.9:80 612 11.000 200"), want: "367 12000"},
	"a timestamp":      {text: access("1796000000.123 0.367", "1796000001.123 12.000"), want: "367 12000"},
	"Traefik":          {text: access(`1 "web" 367ms`, `2 "web" 12000ms`), want: "367 12000"},
	"Apache":           {text: access("367000", "12000000"), want: "367 12000", Options: Options{Unit: "us"}},
	"Apache, no unit":  {text: access("367000", "12000000"), want: `line 1: column 13 ("367000") has no unit`},
	"two numbers":      {text: access("84 367", "99 12000"), want: `line 1: which column has the times: 13 ("84") 14 ("367")`},
	"two, and a flag":  {text: access("84 367", "99 12000"), want: "367 12000", Options: Options{Unit: "ms", Column: "14"}},
	"no times":         {text: access("", ""), want: "line 1: this access log has no times"},
	"with other lines": {text: access("0.367", "-") + "[error] upstream timed out\n", want: "367", warns: "left out: 2, the first in line 2"},
	"request in CSV":   {text: "request,ms\n\"GET / HTTP/1.1\",367\n\"GET / HTTP/1.1\",12000\n", want: "367 12000"},

	"average":           {text: "at,avg job duration (s)\na,0.5\nb,0.25\n", want: "500 250", warns: "Averages hide the tail"},
	"camel case":        {text: "jobMeanMs\n5\n7\n", want: "5 7", warns: "Averages hide the tail"},
	"quantile":          {text: "latency_p95_ms\n5\n7\n", want: "5 7", warns: "Averages hide the tail"},
	"query":             {text: "at,a_sum / a_count\na,5ms\nb,7ms\n", want: "5 7", warns: "Averages hide the tail"},
	"title":             {text: "Statistic,Average\nat,ms\na,5\nb,7\nc,9\n", want: "5 7 9", warns: "Averages hide the tail"},
	"comment":           {text: "# Mittelwert pro Minute\n5ms\n7ms\n", want: "5 7", warns: "Averages hide the tail"},
	"even steps":        {text: everyMinute("Time,Value"), want: strings.Repeat("7 8 ", 7) + "7", warns: "one row every 1m0s"},
	"maximum of a step": {text: everyMinute("Time,max"), want: strings.Repeat("7 8 ", 7) + "7"},
	"another column":    {text: "avg,meantime (min)\nx,1\ny,3\n", want: "60000 180000"},
}

func TestLogsAndAverages(t *testing.T) {
	for name, c := range logs {
		times, got := read(c.text, c.Options)
		if times == nil && !strings.HasPrefix(got, c.want) || times != nil && got != c.want {
			t.Errorf("%s: %s, expected %s", name, got, c.want)
		}
		if times == nil {
			continue
		}
		warnings := strings.Join(times.Warnings, "\n")
		if len(times.Warnings) != min(1, len(c.warns)) || !strings.Contains(warnings, c.warns) {
			t.Errorf("%s: warns %q, expected %q", name, warnings, c.warns)
		}
	}
}

func TestLimits(t *testing.T) {
	for want, text := range map[string]string{
		"line 3 is longer than 1 MiB":     "1ms\r\n2ms\r\n" + strings.Repeat("1", MaxLine+1) + "\r\n3ms",
		"line 1 is longer than 1 MiB":     "\xff\xfe" + strings.Repeat("\n\n", MaxLine/2),
		"more than 10001000 lines":        strings.Repeat("\r", maxLines+1),
		"line 1: more than 10000 columns": strings.Repeat("1ms;", maxColumns+1),
	} {
		if _, got := read(text, Options{}); !strings.Contains(got, want) {
			t.Errorf("%.100s, expected %s", got, want)
		}
	}
}

func TestLimitsOfFiles(t *testing.T) {
	for size, want := range map[int64]string{256<<20 + 1: "larger than 256 MiB", 200 << 20: "a zero byte"} {
		f, err := os.Create(filepath.Join(t.TempDir(), "sparse"))
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		if err := f.Truncate(size); err != nil {
			t.Fatal(err)
		}
		if _, err := Text(f); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%d bytes: %v, expected %s", size, err, want)
		}
	}
}
