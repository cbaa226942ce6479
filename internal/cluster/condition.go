package cluster

import (
	"context"
	"errors"
	"time"
)

// ErrIdle means that a control found nothing to act on.
var ErrIdle = errors.New("there was nothing to do")

// Conditions are the controls of a node's storage, memory and speed.
type Conditions interface {
	StorageControl
	MemoryControl
	SpeedControl
}

// StorageControl cuts the power of nodes. A SIGKILL is not enough, because the page cache of the
// system survives it.
type StorageControl interface {
	// SyncNode returns right after an fsync of the node. The node's next fsync is then almost a
	// second away. Only with PersistEverySec does SyncNode wait for an fsync.
	SyncNode(ctx context.Context, name string) (proof string, err error)
	// CutPower kills a node, and removes from its files the data that was written after SyncNode
	// and not synced yet. StartNode starts it again.
	CutPower(ctx context.Context, name string) (proof string, err error)
	// EmptyNode removes the files of a crashed node. StartNode then adds it to its cluster again.
	EmptyNode(ctx context.Context, name string) (proof string, err error)
}

// MemoryControl limits the memory of nodes.
type MemoryControl interface {
	// EvictKeys limits the memory of a node, and fills it until the node has evicted all keys that
	// it stored before.
	EvictKeys(ctx context.Context, name string) (proof string, err error)
	// FreeMemory removes the limit, and the data that filled the memory.
	FreeMemory(ctx context.Context, name string) (proof string, err error)
}

// Pings returns the number of PINGs that prove that a node is slow, or fast again. The proof is
// their median time. A long latency needs fewer PINGs: a busy machine alone does not cause such a
// delay. Many PINGs would also take too long, because each PING takes up to twice the latency.
func Pings(latency time.Duration) int {
	const long = 100 * time.Millisecond
	if latency > long {
		return 3
	}
	return 5
}

// SpeedControl makes nodes slow.
type SpeedControl interface {
	// SlowNode delays each answer of a node by about the given latency.
	SlowNode(ctx context.Context, name string, latency time.Duration) (proof string, err error)
	RestoreSpeed(ctx context.Context, name string) (proof string, err error)
}
