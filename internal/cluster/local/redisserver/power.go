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

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/sys/concurrent"
)

// Synced is the state of an append-only file after an fsync that Sync has forced early in a second
// of the server's clock. With appendfsync everysec, Redis 7.0 syncs again in the next second, and
// newer servers after 1000 ms. So no server syncs again in the same second:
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
	File     string      // the incremental file that the server writes to
	Size     int64       // the number of bytes that can be on disk
	Until    time.Time   // the server does not sync before this time, unless its clock is set
	Sets     int         // how often the clock had been set before the sync
	identity os.FileInfo // identifies File: before Redis 7, a rewrite replaces it under the same name
	receipt  *receipt    // nil if the server has no WAITAOF that waits for a sync
}

func (s Synced) close() {
	if s.receipt != nil {
		s.receipt.conn.Close()
	}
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

// Sync makes the server sync its append-only file at the start of a second, and
// remembers the size of the file for CutPower.
func (n *Node) Sync(ctx context.Context) (string, error) {
	addr, err := n.Addr()
	if err != nil {
		return "", err
	}
	switch n.persist {
	case cluster.PersistNone:
		return "persistence none: nothing is on disk", nil
	case cluster.PersistSnapshots:
		return "persistence snapshots: there is no file to sync", nil
	case cluster.PersistAlways:
		return "persistence always: synced before each reply", nil
	}
	clock := n.setting()
	if clock.Rate != 1 {
		return "", fmt.Errorf("node %s: %w", n.Name, ErrRate)
	}
	s, err := n.trySync(ctx, addr)
	for errors.Is(err, errNextSecond) {
		s, err = n.trySync(ctx, addr)
	}
	if err != nil {
		return "", fmt.Errorf("node %s: %w", n.Name, err)
	}
	s.Sets = clock.Sets
	n.swapSynced(s).close()
	return fmt.Sprintf("%s synced up to byte %d at most", filepath.Base(s.File), s.Size), nil
}

func (n *Node) swapSynced(s Synced) (old Synced) {
	n.Mu.Lock()
	defer n.Mu.Unlock()
	old, n.Synced = n.Synced, s
	return old
}

// Crash kills the server. All acknowledged writes stay in its append-only file.
func (n *Node) Crash(ctx context.Context) (string, error) {
	n.stopSyncs(ctx)
	return n.Server.Crash(ctx)
}

// stopSyncs prepares a kill. While an fsync runs, a server with everysec keeps new writes in its
// memory. Without stopSyncs, the load on the machine's disk would decide what the kill loses.
func (n *Node) stopSyncs(ctx context.Context) {
	if addr, err := n.Addr(); err == nil && n.persist == cluster.PersistEverySec && !n.halted() {
		ctx, cancel := context.WithTimeout(ctx, askLimit)
		defer cancel()
		_, _ = n.group.Login.Ask(ctx, addr, "CONFIG", "SET", "appendfsync", "no") // a server that does not answer is killed all the same
	}
}

// CutPower kills the server, and removes the unsynced end of its append-only file. The file may
// then end with half a command, which Redis ignores.
func (n *Node) CutPower(ctx context.Context) (string, error) {
	s := n.swapSynced(Synced{})
	defer s.close()
	n.stopSyncs(ctx)
	confirmed, unsure := s.receipt.given(ctx)
	return n.Control(func() (string, error) {
		proof, err := n.Proc.Crash(ctx)
		ended := time.Now()
		switch {
		case err != nil:
			return "", err
		case n.persist == cluster.PersistNone:
			return proof + ", nothing was on disk", nil
		case n.persist == cluster.PersistSnapshots:
			return proof + ", only its last snapshot was on disk", nil
		case n.persist == cluster.PersistAlways:
			return proof + ", 0 bytes of its file were not synced", nil
		case unsure != nil:
			return "", fmt.Errorf("node %s: cannot ask which writes it has confirmed as synced: %w", n.Name, unsure)
		case confirmed && ended.Before(s.Until):
			return "", fmt.Errorf("node %s: WAITAOF confirmed a sync before the next one was due, so the unsynced part of its file is unknown", n.Name)
		case confirmed:
			return proof + ", 0 bytes cut: WAITAOF had confirmed a sync", nil
		}
		lost, err := s.cut(n, ended)
		if err != nil {
			return "", fmt.Errorf("node %s: %w", n.Name, err)
		}
		return proof + ", " + lost, nil
	})
}

// errNextSecond means that too little of this second is left.
var errNextSecond = errors.New("too little of the second is left")

// trySync waits for the start of a second, and forces an fsync in it.
func (n *Node) trySync(ctx context.Context, addr string) (Synced, error) {
	c, err := wire.Connect(ctx, n.group.Login, addr) // on a busy machine, a connection for each command takes most of the second
	if err != nil {
		return Synced{}, err
	}
	defer c.Close()
	asked := time.Now()
	_, into, err := n.SyncClock(ctx)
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
	key := n.group.SlotKey(syncKey)
	if err := c.Client.ConfigSet(ctx, "appendfsync", cluster.PersistAlways).Err(); err != nil {
		return Synced{}, err
	}
	err = c.Client.Set(ctx, key, "1", 0).Err()
	if err := errors.Join(err, c.Client.ConfigSet(ctx, "appendfsync", cluster.PersistEverySec).Err()); err != nil {
		return Synced{}, err
	}
	s := Synced{Until: asked.Add(left - syncMargin)}
	if s.receipt, err = newReceipt(ctx, n.group.Login, addr, key); err != nil {
		return Synced{}, err
	}
	if s.File, s.Size, err = n.Aof(); err == nil && time.Until(s.Until) < startWindow { // the disk was slow
		err = errNextSecond
	}
	if err == nil {
		s.identity, err = os.Stat(s.File)
	}
	if err != nil {
		s.close()
	}
	return s, err
}

// SyncClock returns the current second of the server's clock, and the time since that second began.
func (n *Node) SyncClock(ctx context.Context) (second int64, into time.Duration, err error) {
	info, err := n.group.Login.Info(ctx, n.Port.Addr(), "everything")
	if err != nil {
		return 0, 0, err
	}
	us, err := strconv.ParseInt(info["server_time_usec"], 10, 64)
	if err != nil {
		return 0, 0, fmt.Errorf("INFO: server_time_usec: %w", err)
	}
	if _, ok := info["aof_pending_bio_fsync"]; !ok {
		return 0, 0, errors.New("INFO has no aof_pending_bio_fsync: the append-only file is off")
	}
	return us / 1e6, time.Duration(us%1e6) * time.Microsecond, nil
}

// Aof returns the append-only file that the server writes to, and its size.
func (n *Node) Aof() (path string, size int64, err error) {
	path, err = n.aofPath()
	if err != nil {
		return "", 0, err
	}
	st, err := os.Stat(path)
	if err != nil {
		return "", 0, err
	}
	return path, st.Size(), nil
}

// aofPath returns the last incremental file in the manifest. Before Redis 7, there is only one file.
func (n *Node) aofPath() (string, error) {
	if before7(n.program) {
		return filepath.Join(n.dir, "appendonly.aof"), nil
	}
	dir := filepath.Join(n.dir, "appendonlydir")
	b, err := os.ReadFile(filepath.Join(dir, "appendonly.aof.manifest"))
	if err != nil {
		return "", err
	}
	name := lastIncrement(string(b))
	if name == "" {
		return "", fmt.Errorf("%s names no incremental file:\n%s", dir, b)
	}
	return filepath.Join(dir, name), nil
}

// lastIncrement returns the name of the last incremental file in a manifest. A line has pairs of a
// key and a value, in any number and order: file NAME seq 1 type i.
func lastIncrement(manifest string) (name string) {
	for line := range strings.Lines(manifest) {
		pairs, words := map[string]string{}, strings.Fields(line)
		for i := 1; i < len(words); i += 2 {
			pairs[words[i-1]] = words[i]
		}
		if pairs["type"] == "i" && !strings.HasPrefix(line, "#") {
			name = pairs["file"]
		}
	}
	return name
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
	case !s.isFile(file):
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

// isFile reports whether a path names the file that was synced.
func (s Synced) isFile(path string) bool {
	now, err := os.Stat(path)
	return err == nil && path == s.File && os.SameFile(now, s.identity)
}
