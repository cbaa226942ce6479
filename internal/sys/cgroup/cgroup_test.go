package cgroup

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestMemory(t *testing.T) {
	const machine = "MemTotal: 9000 kB\nMemAvailable:    8000 kB\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"another system": {nil, math.MaxInt64},
		"no limit": {map[string]string{
			"proc/meminfo": machine, "proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "max\n",
		}, 8000 * 1024},
		"the limit of a pod": {map[string]string{
			"proc/meminfo": machine, "proc/self/cgroup": "0::/pod/container\n",
			"sys/fs/cgroup/pod/container/memory.max": "7000\n", "sys/fs/cgroup/pod/memory.max": "5000\n",
		}, 5000},
		"MemoryHigh of systemd": {map[string]string{
			"proc/meminfo": machine, "proc/self/cgroup": "0::/slice/job\n",
			"sys/fs/cgroup/slice/job/memory.max": "7000\n", "sys/fs/cgroup/slice/job/memory.high": "max\n", "sys/fs/cgroup/slice/memory.high": "4000\n",
		}, 4000},
		"ulimit -d, of which the program has taken a part": {map[string]string{
			"proc/meminfo": machine, "proc/self/status": "VmData:\t 2 kB\nRssAnon:\t 1 kB\n",
			"proc/self/limits": "Max file size  unlimited  unlimited  bytes\nMax data size  5000  unlimited  bytes\n",
		}, 5000 - 2048},
		"ulimit -v, which leaves two whole arenas": {map[string]string{
			"proc/self/status": "VmSize:\t 800000 kB\nVmData:\t 80000 kB\n",
			"proc/self/limits": "Max address space  1000000000  unlimited  bytes\n",
		}, 128 << 20},
		"version 1, with the path on the host": {map[string]string{
			"proc/meminfo": machine, "proc/self/cgroup": "5:cpu,cpuacct:/a\n4:memory:/docker/b\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "6000\n", "sys/fs/cgroup/memory/a/memory.limit_in_bytes": "1\n",
		}, 6000},
	} {
		root := fstest.MapFS{}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := Memory(root); got != c.want {
			t.Errorf("%s: %d bytes, expected %d", name, got, c.want)
		}
	}
}
