package pauses

import (
	"testing"
	"testing/fstest"
	"time"
)

func TestThrottled(t *testing.T) {
	const v1, v2 = "nr_periods 9\nnr_throttled 3\nthrottled_time 2500000\n", "usage_usec 7\nnr_throttled 3\nthrottled_usec 2500\n"
	for name, c := range map[string]struct {
		files map[string]string
		ok    bool
	}{
		"version 2":              {map[string]string{"proc/self/cgroup": "0::/app\n", "sys/fs/cgroup/app/cpu.stat": v2}, true},
		"version 2, container":   {map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/cpu.stat": v2}, true},
		"version 1":              {map[string]string{"proc/self/cgroup": "3:cpuset:/\n2:cpu,cpuacct:/app\n", "sys/fs/cgroup/cpu/app/cpu.stat": v1}, true},
		"version 1, container":   {map[string]string{"proc/self/cgroup": "2:cpu:/docker/1\n0::/\n", "sys/fs/cgroup/cpu/cpu.stat": v1}, true},
		"the limit of a parent":  {map[string]string{"proc/self/cgroup": "0::/pod/app\n", "sys/fs/cgroup/pod/app/cpu.stat": "nr_throttled 0\n", "sys/fs/cgroup/pod/cpu.stat": v2}, true},
		"no limit possible":      {map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/cpu.stat": "usage_usec 7\n"}, false},
		"no control groups":      {nil, false},
		"an unexpected format":   {map[string]string{"proc/self/cgroup": "0\n::\n", "cpu.stat": v2}, false},
		"a number is not a time": {map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/cpu.stat": "nr_throttled x\n"}, false},
	} {
		root := fstest.MapFS{}
		for path, text := range c.files {
			root[path] = &fstest.MapFile{Data: []byte(text)}
		}
		got, ok := Throttled(root)
		if want := (Throttling{3, 2500 * time.Microsecond}); ok != c.ok || ok && got != want {
			t.Errorf("%s: %v, %v", name, got, ok)
		}
	}
}
