package histogram

import (
	"fmt"
	"strings"
	"testing"

	"lockchaos/internal/engine/distribution/measured"
)

func lines(name string) string {
	return fmt.Sprintf("%[1]s_bucket{le=\"1\",} 9.0\n%[1]s_bucket{le=\"+Inf\"} 10 1796000000.5 # {id=\"a\"} 2\n%[1]s_sum 7\n%[1]s_count 10\n%[1]s_max 3\n", name)
}

const summary = "job_seconds_count 2000\njob_seconds_sum 700\n"

var scrapes = map[string]struct {
	text, want string
	measured.Options
}{
	"the only one":        {text: lines("job_seconds"), want: "the histogram job_seconds"},
	"beside the runtime":  {text: "go_gc_duration_seconds_sum 1\nprocess_start_time_seconds 1\nsent_bytes_sum 1\n" + lines("job_seconds"), want: "the histogram job_seconds"},
	"GC as work":          {text: lines("jvm_gc_pause_seconds"), want: "which metric"},
	"the runtime as work": {text: lines("go_sched_latencies_seconds"), want: "which metric"},
	"beside a summary":    {text: summary + lines("http_seconds"), want: "of no use: job_seconds"},
	"beside a gauge":      {text: "job_duration 3\n" + lines("http_seconds"), want: "of no use: job_duration"},
	"only a summary":      {text: summary, want: "no histogram with buckets"},
	"named":               {summary + lines("http_seconds"), "the histogram http_seconds", measured.Options{Column: "http_seconds"}},
	"a summary is named":  {summary + lines("http_seconds"), "job_seconds has no buckets", measured.Options{Column: "job_seconds"}},
	"GC as pauses":        {summary + lines("jvm_gc_pause_seconds"), "the histogram jvm_gc_pause_seconds", measured.Options{Pauses: true}},
	"work as pauses":      {lines("job_seconds"), "which metric", measured.Options{Pauses: true}},
}

func TestChoice(t *testing.T) {
	for name, c := range scrapes {
		times, err := Parse(c.text, c.Options)
		got := fmt.Sprint(err)
		if err == nil {
			got = times.Source
		}
		if !Is(c.text) || !strings.Contains(got, c.want) {
			t.Errorf("%s: recognised %t; %s, expected %s", name, Is(c.text), got, c.want)
		}
	}
}

func TestLimits(t *testing.T) {
	var names strings.Builder
	for i := range maxMetrics + 1 {
		fmt.Fprintf(&names, "m%d 1\n", i)
	}
	one := lines("job_seconds")
	for want, text := range map[string]string{"more than 100000 metrics": names.String(), "larger than 16 MiB": strings.Repeat(one, 2*maxBytes/len(one))} {
		if _, err := Parse(text, measured.Options{}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, expected %s", err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range scrapes {
		f.Add(c.text, c.Column)
	}
	f.Fuzz(func(t *testing.T, text, column string) {
		times, err := Parse(text, measured.Options{Column: column})
		if err != nil {
			return
		}
		for _, b := range times.Buckets {
			if b.Count < 0 || !(b.From >= 0 && b.From <= b.To) {
				t.Errorf("the bucket %+v", b)
			}
		}
	})
}
