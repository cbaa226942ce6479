package redisserver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"lockchaos/cluster"
	"lockchaos/cluster/local/clock"
	"lockchaos/cluster/local/process"
	"lockchaos/internal/concurrent"
)

// Synced is the state of an append-only file after an fsync. With appendfsync everysec, Redis 7
// syncs the file at the first flush in a new second of its clock, and not again in that second:
//
//	second S                              second S+1
//	│ boundary                            │ boundary
//	├─●─────────●──────────────●──────────├─●──
//	  │fsync    │size noted    │power cut   fsync
//	            │(Sync)        │(CutPower)
//
// CutPower cuts the file to the noted size. The bytes after it were only in the page cache, because
// the fsync of that second was already over. Bytes that were written between the fsync and the note
// are kept, though a real loss of power might have taken them.
type Synced struct {
	File  string    // the incremental file that the server writes to
	Size  int64     // the number of bytes that can be on disk
	Until time.Time // the server does not sync before this time, unless its clock is set
	Sets  int       // how often the clock had been set before the sync
}

// ErrRate means that the server's clock runs too fast or too slow, so its seconds are shorter or
// longer.
var ErrRate = errors.New("its clock does not run at the rate of the machine, so the time of its next sync is unknown")

// startWindow is the first part of a second. trySync works only in this part, so that enough of the
// second is left for the power cut. Otherwise it waits for the next second.
const startWindow = 300 * time.Millisecond

// syncMargin is subtracted from the end of the second, because the machine's clock may be adjusted.
const syncMargin = 10 * time.Millisecond

// syncKey is set and deleted, because Redis syncs only after a write.
const syncKey = "lockchaos:sync"

// Sync waits for the next fsync of the append-only file, which comes once a second, and
// remembers the size of the file for CutPower.
func (n *Node) Sync(ctx context.Context) (string, error) {
	addr, err := n.Addr()
	if err != nil {
		return "", err
	}
	switch n.persist {
	case cluster.PersistNone:
		return "persistence none: nothing is on disk", nil
	case cluster.PersistAlways:
		return "persistence always: synced before each reply", nil
	}
	clock := n.setting()
	if clock.Rate != 1 {
		return "", fmt.Errorf("node %s: %w", n.Name, ErrRate)
	}
	s, err := n.firstSync(ctx, addr)
	s.Sets = clock.Sets
	if err != nil {
		return "", fmt.Errorf("node %s: %w", n.Name, err)
	}
	return n.Control(func() (string, error) {
		n.Synced = s
		return fmt.Sprintf("%s synced up to byte %d at most", filepath.Base(s.File), s.Size), nil
	})
}

// CutPower kills the server, and removes the unsynced end of its append-only file. The file may
// then end with half a command, which Redis ignores.
func (n *Node) CutPower(ctx context.Context) (string, error) {
	return n.Control(func() (string, error) {
		s := n.Synced
		n.Synced = Synced{}
		proof, err := n.Proc.Crash(ctx)
		if err != nil {
			return "", err
		}
		ended := time.Now()
		switch n.persist {
		case cluster.PersistNone:
			return proof + ", nothing was on disk", nil
		case cluster.PersistAlways:
			return proof + ", 0 bytes of its file were not synced", nil
		}
		lost, err := s.cut(n, ended)
		if err != nil {
			return "", fmt.Errorf("node %s: %w", n.Name, err)
		}
		return proof + ", " + lost, nil
	})
}

// firstSync makes the server sync its file once a second from now on. It returns after the first sync.
func (n *Node) firstSync(ctx context.Context, addr string) (Synced, error) {
	if _, err := n.group.Login.Ask(ctx, addr, "CONFIG", "SET", "appendfsync", cluster.PersistEverySec); err != nil {
		return Synced{}, err
	}
	if _, err := n.group.Login.Ask(ctx, addr, "SET", n.group.Prefix+syncKey, "1"); err != nil {
		return Synced{}, err
	}
	for {
		s, err := n.trySync(ctx, addr)
		if !errors.Is(err, errNextSecond) {
			return s, err
		}
	}
}

// errNextSecond means that the next second began before the sync was confirmed.
var errNextSecond = errors.New("the next second has begun")

// trySync waits for the start of a second and for the fsync in it.
func (n *Node) trySync(ctx context.Context, addr string) (Synced, error) {
	asked := time.Now()
	second, into, _, err := n.SyncClock(ctx)
	if err != nil {
		return Synced{}, err
	}
	left := time.Second - into
	if into > startWindow {
		if err := concurrent.Sleep(ctx, left); err != nil {
			return Synced{}, err
		}
		return Synced{}, errNextSecond
	}
	file, before, err := n.Aof()
	if err != nil {
		return Synced{}, err
	}
	if _, err := n.group.Login.Ask(ctx, addr, "DEL", n.group.Prefix+syncKey); err != nil {
		return Synced{}, err
	}
	var size int64
	// Once the file has grown and no fsync is running, the file was synced in this second. If Redis
	// delays a flush because an fsync is running, the file has not grown yet.
	err = process.Poll(ctx, func() (bool, error) {
		now, _, pending, err := n.SyncClock(ctx)
		if err != nil {
			return false, err
		}
		if now != second {
			return false, errNextSecond
		}
		_, size, err = n.Aof()
		return size > before && !pending, err
	})
	if errors.Is(err, errNextSecond) { // in the next second, Redis syncs only after another write
		_, err2 := n.group.Login.Ask(ctx, addr, "SET", n.group.Prefix+syncKey, "1")
		return Synced{}, errors.Join(err2, err)
	}
	return Synced{File: file, Size: size, Until: asked.Add(left - syncMargin)}, err
}

// SyncClock returns the current second of the server's clock, and the time since that second began.
// pending reports whether an fsync is running.
func (n *Node) SyncClock(ctx context.Context) (second int64, into time.Duration, pending bool, err error) {
	info, err := n.group.Login.Info(ctx, n.Port.Addr(), "everything")
	if err != nil {
		return 0, 0, false, err
	}
	us, err := strconv.ParseInt(info["server_time_usec"], 10, 64)
	if err != nil {
		return 0, 0, false, fmt.Errorf("INFO: server_time_usec: %w", err)
	}
	fsyncs, ok := info["aof_pending_bio_fsync"]
	if !ok {
		return 0, 0, false, errors.New("INFO has no aof_pending_bio_fsync: the append-only file is off")
	}
	return us / 1e6, time.Duration(us%1e6) * time.Microsecond, fsyncs != "0", nil
}

// Aof returns the last incremental file in the manifest, and its size.
func (n *Node) Aof() (path string, size int64, err error) {
	dir := filepath.Join(n.dir, "appendonlydir")
	b, err := os.ReadFile(filepath.Join(dir, "appendonly.aof.manifest"))
	if err != nil {
		return "", 0, err
	}
	for line := range strings.Lines(string(b)) { // a line is like: file NAME seq N type i
		if f := strings.Fields(line); len(f) == 6 && f[5] == "i" {
			path = filepath.Join(dir, f[1])
		}
	}
	if path == "" {
		return "", 0, fmt.Errorf("%s names no incremental file:\n%s", dir, b)
	}
	st, err := os.Stat(path)
	if err != nil {
		return "", 0, err
	}
	return path, st.Size(), nil
}

// setting returns the setting of the node's clock. A node without a Clock has the setting of a
// clock that was never set.
func (n *Node) setting() clock.Setting {
	if n.Clock == nil {
		return clock.Setting{Rate: 1}
	}
	return n.Clock.Setting()
}

// cut shortens the file of a killed server: it removes the data that cannot have been on disk.
func (s Synced) cut(n *Node, ended time.Time) (string, error) {
	file, size, err := n.Aof()
	switch {
	case err != nil:
		return "", err
	case s.File == "":
		return "", errors.New("it never synced its file, so the unsynced part is unknown")
	case file != s.File:
		return "", fmt.Errorf("it has started the new file %s since it synced %s", filepath.Base(file), filepath.Base(s.File))
	case n.setting().Sets != s.Sets:
		return "", fmt.Errorf("%w: its clock was set meanwhile, so it may have synced the file again", cluster.ErrIdle)
	case ended.After(s.Until):
		return "", fmt.Errorf("%w: the power was cut %s too late, and the file may have been synced again",
			cluster.ErrIdle, ended.Sub(s.Until).Round(time.Millisecond))
	case size <= s.Size:
		return "", fmt.Errorf("%w: nothing was written since the last sync", cluster.ErrIdle)
	}
	if err := os.Truncate(file, s.Size); err != nil {
		return "", err
	}
	return fmt.Sprintf("%d bytes cut that were not synced (%s: %d → %d)", size-s.Size, filepath.Base(file), size, s.Size), nil
}
