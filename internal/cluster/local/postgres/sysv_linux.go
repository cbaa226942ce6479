package postgres

import (
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/cluster/local/process"
)

// releaseShared removes the shared memory segment of a killed server. Otherwise it would stay until
// the machine is restarted, and there can be only 4096 segments. A process that is just ending may
// still use the segment for a moment.
func releaseShared(dir string) error {
	f := ReadPostmaster(dir)
	if f.Shmid < 0 {
		return nil
	}
	const longest = 2 * time.Second
	for until := time.Now().Add(longest); ; time.Sleep(process.Tick) {
		var seg unix.SysvShmDesc
		if _, err := unix.SysvShmCtl(f.Shmid, unix.IPC_STAT, &seg); err != nil || seg.Perm.Key != f.key {
			return nil // the segment is gone, or belongs to another server
		}
		if seg.Nattch == 0 {
			break
		}
		if time.Now().After(until) {
			return fmt.Errorf("the shared memory segment %d of %s is still in use by %d process(es)", f.Shmid, dir, seg.Nattch)
		}
	}
	if _, err := unix.SysvShmCtl(f.Shmid, unix.IPC_RMID, nil); err != nil {
		return fmt.Errorf("cannot remove the shared memory segment %d of %s: %w", f.Shmid, dir, err)
	}
	return nil
}
