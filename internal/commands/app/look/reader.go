package look

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/protocol/rediscmd"
)

// Reader reads keys over one connection of its own. It sends all waiting requests together, so a caller
// waits for at most two round trips.
type Reader struct {
	client   *redis.Client
	limits   Limits
	patience time.Duration

	mu      sync.Mutex
	waiting map[place]*request
	since   time.Time // when the server got the current requests; zero if there are none
	failed  time.Time // when the connection failed last
	err     error     // why it failed
}

type place struct {
	db         int
	key, field string
}

type request struct {
	done chan struct{}
	key  Key
	err  error
}

// ErrSlow means that the server did not answer in time.
var ErrSlow = errors.New("the server was too slow")

// retryAfter is the time after a failed connection in which requests fail at once.
const retryAfter = time.Second

var scriptHash = rediscmd.Digest(script)

// NewReader returns a reader whose callers wait for at most patience.
func NewReader(options redis.Options, limits Limits, patience time.Duration) *Reader {
	options.PoolSize, options.MaxRetries, options.DialerRetries = 1, -1, 1
	return &Reader{client: redis.NewClient(&options), limits: limits, patience: patience}
}

// Close ends the connection.
func (r *Reader) Close() { _ = r.client.Close() }

// Ask begins to read a key, and returns a function that waits for the result. field may be empty.
func (r *Reader) Ask(db int, key, field string) (wait func() (Key, error)) {
	deadline := time.Now().Add(r.patience)
	q, err := r.enqueue(place{db, key, field})
	return func() (Key, error) {
		if err != nil {
			return Key{}, err
		}
		late := time.NewTimer(time.Until(deadline))
		defer late.Stop()
		select {
		case <-q.done:
		case <-late.C:
		}
		select {
		case <-q.done:
			return q.key, q.err
		default:
			return Key{}, ErrSlow
		}
	}
}

func (r *Reader) enqueue(p place) (*request, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case time.Since(r.failed) < retryAfter:
		return nil, r.err
	case r.since.IsZero():
		r.since = time.Now()
		go r.work()
	case time.Since(r.since) > r.patience: // a server in trouble gets no further load
		return nil, ErrSlow
	}
	if r.waiting == nil {
		r.waiting = map[place]*request{}
	}
	if r.waiting[p] == nil {
		r.waiting[p] = &request{done: make(chan struct{})}
	}
	return r.waiting[p], nil
}

func (r *Reader) work() {
	for batch := r.next(); batch != nil; batch = r.next() {
		r.send(batch)
	}
}

func (r *Reader) next() map[place]*request {
	r.mu.Lock()
	defer r.mu.Unlock()
	batch := r.waiting
	r.waiting, r.since = nil, time.Now()
	if batch == nil {
		r.since = time.Time{}
	}
	return batch
}

// send reads each key with a command of its own, because a cluster refuses keys of different slots.
func (r *Reader) send(batch map[place]*request) {
	ctx, pipe := context.Background(), r.client.Pipeline()
	steps := map[*request][]*redis.Cmd{} // the last one reads the key
	for p, q := range batch {
		var words []any
		for _, w := range r.limits.Command([]string{p.key}, slices.DeleteFunc([]string{p.field}, func(f string) bool { return f == "" })) {
			words = append(words, w)
		}
		if len(steps) > 0 { // the first command has loaded the script
			words[0], words[1] = "EVALSHA", scriptHash
		}
		if p.db == 0 {
			steps[q] = []*redis.Cmd{pipe.Do(ctx, words...)}
			continue
		}
		steps[q] = []*redis.Cmd{pipe.Do(ctx, "SELECT", p.db), pipe.Do(ctx, words...)}
		pipe.Do(ctx, "SELECT", 0)
	}
	_, err := pipe.Exec(ctx)
	if _, refused := errors.AsType[redis.Error](err); err != nil && !refused {
		r.mu.Lock()
		r.failed, r.err = time.Now(), err
		r.mu.Unlock()
	}
	for q, commands := range steps {
		q.key, q.err = result(commands)
		close(q.done)
	}
}

func result(commands []*redis.Cmd) (Key, error) {
	if err := commands[0].Err(); err != nil {
		return Key{}, err
	}
	words, err := commands[len(commands)-1].StringSlice()
	if err != nil {
		return Key{}, err
	}
	keys, err := parse(words, 1)
	if err != nil {
		return Key{}, err
	}
	return keys.List[0], nil
}
