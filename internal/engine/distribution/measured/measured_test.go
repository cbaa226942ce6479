package measured

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// read returns the times of a file in milliseconds, or its error.
func read(content string, o Options) (*Times, string) {
	o.Flags = "--"
	text, err := Text(strings.NewReader(content))
	if err != nil {
		return nil, err.Error()
	}
	t, err := Parse(text, o)
	if err != nil {
		return nil, err.Error()
	}
	var all []string
	for _, v := range t.Values {
		all = append(all, fmt.Sprintf("%.8g", v*1000))
	}
	return t, strings.Join(all, " ")
}

const k6 = "metric_name,timestamp,metric_value,status\nhttp_reqs,1796000000,1.000000,200\nhttp_req_duration,1796000000,487.700000,200\n" +
	"http_req_duration,1796000000,1185.000000,200\nhttp_req_duration,1796000001,0.000000,200\nhttp_req_duration,1796000001,2.500000,200\n"

var tables = map[string]struct {
	text string
	Options
}{
	"list":             {text: "# times\n487.7ms\n\n1.185s\n0\n2500µs"},
	"spaces and CR":    {text: "\ufeffduration\r487.7 ms\r1,185 ms\r0 ms\r2.5\u00a0ms\r"},
	"UTF-16":           {text: "\xff\xfe" + strings.Join(strings.Split("487.7ms\r\n1185ms\r\n0ms\r\n2.5ms", ""), "\x00") + "\x00"},
	"decimal commas":   {text: "487,7 ms\n1.185,0 ms\n0,0 ms\n2,5 ms\n"},
	"Grafana":          {text: "sep=,\n\"Time\",\"job, all\"\n2026-12-01 10:00:00,\n2026-12-01 10:00:00,487.7 ms\n2026-12-01 10:01:00,1.185 s\n2026-12-01 10:02:00,0 ms\n2026-12-01 10:02:00,2.5 ms\n"},
	"spreadsheet":      {text: "Jobs 2026;;\n;;\n#;Tag;Dauer (ms)\n1;01.12.2026;487,7\n2;01.12.2026;1.185\n3;01.12.2026;0\n4;01.12.2026;2,5\nTotal;;1675,2\n"},
	"quoted":           {text: "at,duration_ms\n1796000000000,\"487.7\"\n1796000060000,\"1,185\"\n1796000120000,0\n1796000180000,2.5E+00\n"},
	"line break":       {text: "note,ms\n\"two\nlines\",487.7\n5\" disk,1185\nb,0\nc,2.5\n"},
	"# in a cell":      {text: "# by channel\nchannel,ms\nmail,487.7\n#ops,1185\n# a comment, 7\nmail,0\nmail,2.5\n"},
	"a job named sum":  {text: "job,ms\nmail,487.7\nsum,1185\nmail,0\nmail,2.5\n\nMax,1185\nCount,4\n"},
	"sum without name": {text: "job;ms\na;487,7\nb;1185\nc;0\nd;2,5\n;1675,2\n"},
	"clock":            {text: "start,duration\n10:00:00,0:00:00.4877\n09:30:00,00:00:01.185\n11:00:00,0:00:00\n11:00:07,0:00:00.0025\n"},
	"Markdown":         {text: "| job | ms |\n|---|---:|\n| a | 487.7 |\n| a | 1185 |\n| a | 0 |\n| a | 2.5 |\n"},
	"psql":             {text: " took_ms\n---------\n 487.7\n 1185\n 0\n 2.5\n(4 rows)\n"},
	"labels":           {text: "Time,\"job_seconds{q=\"\"a\"\"}\"\na,0.4877\nb,1.185\nc,0\nd,0.0025\n"},
	"no decorators":    {text: "Using G1\nGC(0) Pause Full 487.7ms\nGC(1) Pause Young 1185ms\nGC(2) Pause Remark 0.000ms\nGC(2) Pause Cleanup 2.5ms\n"},
	"stalls of ZGC":    {text: "[1s][gc] GC(0) Pause Mark Start 487.7ms\n[3s][gc] Allocation Stall (main) 1185ms\n[4s][gc] GC(0) Pause Mark End 0.000ms\n[5s][gc] Relocation Stall (pool-1 (a)) 2.5ms\n"},
	"Java 8, split": {text: "1.0: [GC (Allocation Failure) 1.0: [ParNew\nDesired survivor size 8 bytes\n: 9K->1K(9K), 0.4 secs] 9K->2K(30K), 0.4877 secs] [Times: real=0.49 secs]\n" +
		"2.0: [GC pause (young)\n, 1.185 secs]\n3.0: [GC concurrent-mark-end, 0.7 secs]\n4.0: [GC cleanup 2K->2K(30K), 0.0 secs]\n5.0: [Full GC (System.gc()) 2K->1K(30K), 0.0025 secs]\n"},
	"row numbers last": {text: "TOOK_S,n\n0.4877,0\n1.185,1\n0,2\n0.0025,3\n"},
	"row of units":     {text: "job,took\n-,s\na,0.4877\nb,1.185\nc,0\nd,0.0025\n"},
	"minutes and ISO":  {text: "note,duration\nafter GC(full),00:00.4877\nb,PT1.185S\nc,PT0S\nd,0:00.0025\n"},
	"unit by flag":     {"0.4877\n1.185\n0\n0.0025\n", Options{Unit: "s"}},
	"column by flag":   {"60s 487.7 ms\n120s 1185 ms\n180s 0 ms\n240s 2.5 ms\n", Options{Column: "2"}},
	"column by name":   {"wait (s)\twork (ms)\n7\t487.7\n3\t1185\n9\t0\n1\t2.5\n", Options{Column: "Work (ms)"}},
	"one metric of k6": {k6, Options{Column: "http_req_duration"}},
}

func TestTables(t *testing.T) {
	for name, c := range tables {
		if _, got := read(c.text, c.Options); got != "487.7 1185 0 2.5" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestNothingIsGuessed(t *testing.T) {
	for text, want := range map[string]string{
		"487.7\n296.6\n":                        `line 1: "487.7" has no unit: pass --unit`,
		"min\n48\n29\n":                         "has no unit",
		"488ms\n297ms\n1,185ms\n":               `line 3: "1,185ms" can be a fraction or have thousands: pass --decimal`,
		"488ms\n297ms\n1.185ms\n":               "can be a fraction or have thousands",
		"1,48ms\n2,29ms\n3,80ms\n":              "can be one number or two columns",
		"60s 487.7ms\n120s 296.6ms\n":           "which column",
		k6:                                      "which metric of k6 has the times: http_req_duration, http_reqs?",
		"4ms\n5ms\ntimeout\n6ms\n":              `line 3: expected a time like 12.5ms, not "timeout"`,
		"-4ms\n5ms\n6ms\n":                      "line 1: expected a time",
		"4.5ms\n5,5ms\n6.5ms\n":                 "line 2:",
		"job,ms\na,5\nb,1,200\nc,9\nd,7\ne,8\n": "line 3: 3 columns, expected 2",
		"at,took\n10:00,timeout\n10:01,4ms\n10:02,5ms\n10:03,6ms\n":      "line 2: expected a time",
		"at,a,b\nx,4ms,\nx,,30s\nx,5ms,\nx,6ms,\n":                       "which column",
		"at,a,b\n" + strings.Repeat("x,4ms,\n", sampleRows) + "x,,30s\n": "which column",
		"{\"ms\": 4.5, \"n\": 1}\n{\"ms\": 5, \"n\": 1}\n":               "JSON",
		"[\n 4.5,\n 5\n]\n": "JSON",
		"job_id,duration\n71,long\n12,short\n55,short\n": "which column",
		"job,took_ms\na,#DIV/0!\nb,4\nc,9\nd,6\n":        "line 2: expected a time",
		"4ms\n99999h\n":                     "is not between",
		"PK\x03\x04\x00":                    "line 1: a zero byte",
		"487.7ms\n2500\xb5s\n":              "line 2: not UTF-8",
		"x: med=300ms max=2s p(90)=830ms":   "p50=300ms,p90=830ms",
		"[1s][gc] GC(0) Concurrent 9.5ms\n": "has no pauses",
	} {
		if _, got := read(text, Options{}); !strings.Contains(got, want) {
			t.Errorf("%q: %s, expected %s", text, got, want)
		}
	}
}

func TestUnitAgainstHeader(t *testing.T) {
	if times, got := read("took (s)\n1\n2\n", Options{Unit: "ms"}); times == nil || len(times.Warnings) != 1 {
		t.Errorf("%s: %+v", got, times)
	}
}

// OpenJDK 17 and Go 1.26 wrote these logs.
func TestLogs(t *testing.T) {
	for file, want := range map[string]string{
		"g1.log":         "19.19 15.453 14.86 10.157 10.619 0.249 0.597 in 0.4 s",
		"g1-details.log": "19.19 15.453 in 0.2 s",
		"zgc.log":        "0.007 0.012 0.014 in 0.4 s",
		"gctrace.log":    "156 0.051 83 134 in 0.5 s",
	} {
		b, err := os.ReadFile("testdata/" + file)
		if err != nil {
			t.Fatal(err)
		}
		if times, got := read(string(b), Options{}); times == nil || fmt.Sprintf("%s in %.1f s", got, times.Period) != want {
			t.Errorf("%s: %s, %+v", file, got, times)
		}
	}
}

// The uptimes of two programs do not add up to a period, so the user must give the rate.
func TestLogOfTwoPrograms(t *testing.T) {
	var log string
	for i := range 20 {
		log += fmt.Sprintf("gc %d @%d.0s 0%%: 1+2+3 ms clock, 1+2/2/2+3 ms cpu\n", i, i+i%2*90_000)
	}
	if times, got := read(log, Options{}); times == nil || times.Period != 0 {
		t.Errorf("%s: %+v", got, times)
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range tables {
		f.Add(c.text, c.Column)
	}
	for _, c := range logs {
		f.Add(c.text, c.Column)
	}
	f.Fuzz(func(t *testing.T, text, column string) {
		if times, _ := read(text, Options{Column: column}); times != nil {
			for _, v := range times.Values {
				if !(v >= 0 && v <= Longest.Seconds()) {
					t.Errorf("the time %g", v)
				}
			}
		}
	})
}

func BenchmarkMillion(b *testing.B) {
	n := 1_000_000
	text := "Time,duration\n" + strings.Repeat("2026-12-01 10:00:00,487.7 ms\n", n)
	for b.Loop() {
		if t, err := Parse(text, Options{}); err != nil || len(t.Values) != n {
			b.Fatal(err)
		}
	}
}
