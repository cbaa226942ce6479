package observer

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	goredislib "github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/cluster/record"
	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/protocol/resp"
)

// connect continues the stream, or begins a new record with the server's current state.
func (o *Observer) connect(ctx context.Context) error {
	o.connecting.Store(true)
	defer o.connecting.Store(false)
	for started := false; o.raw == nil && !o.closed; {
		seq, _ := o.Rec.Last()
		s, err := o.queryState(ctx)
		o.server.Replica = s.replica
		switch {
		case err != nil:
			return err
		case !s.streams:
			err = o.startBacklog(ctx, started)
			started = true
		case s.runID == o.runID:
			err = o.resume(ctx, s, seq)
		default:
			err = o.begin(ctx, s, seq)
		}
		if err != nil && !errors.Is(err, errStateOld) {
			return err
		}
	}
	return nil
}

// resume continues the stream of a server that has disconnected the observer.
func (o *Observer) resume(ctx context.Context, s serverState, seq int64) error {
	early, err := o.followOn(ctx, s)
	switch {
	case err == nil:
		o.server.Feed(early, o.after)
		return nil
	case errors.Is(err, errNoMaster) && s.replid != o.replid: // the replica got a full copy, and then lost its master: record its new state
	case errors.Is(err, errOtherStream):
		if !s.replica { // a replica only repeats the changes of its master, which are recorded there
			o.server.RecordGap(o.after)
		}
	default:
		return err
	}
	return o.begin(ctx, s, seq)
}

// followOn asks for the rest of the observer's stream, unless the server no longer knows that stream. Such a request
// would make the server fork for a full copy, which delays the copies for its real replicas.
func (o *Observer) followOn(ctx context.Context, s serverState) (early []byte, err error) {
	if o.replid != s.replid && o.replid != s.earlierID {
		return nil, errOtherStream
	}
	return o.follow(ctx, s, o.replid, o.server.Offset())
}

// begin records the current state of a server, and reads the stream from there. A replica without a
// master has no stream yet: begin records its state and returns errNoMaster.
func (o *Observer) begin(ctx context.Context, s serverState, seq int64) error {
	early, err := o.follow(ctx, s, s.replid, s.offset)
	switch {
	case errors.Is(err, errNoMaster):
		o.replid = s.replid
	case err != nil:
		return err
	}
	if s.runID != o.runID {
		o.runID = s.runID
		o.starts++
	}
	o.after = seq
	o.server.BeginRecord(s.lock, s.offset, o.starts, seq)
	o.server.Feed(early, seq)
	return err
}

var (
	// errNoMaster is the answer of a replica that has no link to its master. Its data cannot
	// change.
	errNoMaster = errors.New("the replica has no link to its master")
	// errOtherStream is the answer of a server that cannot continue from an offset.
	errOtherStream = errors.New("the server cannot continue its replication stream from the requested offset")
	// errStateOld means that the server has begun a new stream since its state was read. It may have
	// become the master, and its changes would still count as those of a replica.
	errStateOld = errors.New("the role of the server may have changed")
)

// follow asks the server for its stream from an offset on. early are the bytes that have already
// arrived.
func (o *Observer) follow(ctx context.Context, s serverState, replid string, offset int64) (early []byte, err error) {
	if o.minReplicas > 0 {
		if err := o.setMinReplicas(ctx, o.minReplicas+1); err != nil {
			return nil, err
		}
		defer o.watching.Go(o.restoreMinReplicas)
	}
	c, err := o.dial(ctx)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = c.Close()
		}
	}()
	stop := context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Now()) })
	defer stop()
	in := bufio.NewReader(c)
	var line string
	for _, command := range [][]string{
		{"REPLCONF", "ip-address", observerName},
		{"REPLCONF", "capa", "psync2"},
		{"PSYNC", replid, strconv.FormatInt(offset+1, 10)},
	} {
		if line, err = wire.Exchange(c, in, command...); err != nil {
			return nil, fmt.Errorf("%s: %w", command[0], err)
		}
	}
	id, ok := strings.CutPrefix(line, "+CONTINUE")
	switch {
	case ok:
	case strings.HasPrefix(line, "-NOMASTERLINK"):
		return nil, errNoMaster
	case strings.HasPrefix(line, "+FULLRESYNC"):
		return nil, errOtherStream
	default:
		return nil, fmt.Errorf("PSYNC: the server answers %q", line)
	}
	if id = strings.TrimSpace(id); id != "" {
		replid = id
		if id != s.replid {
			return nil, errStateOld
		}
	}
	stream := c.(*wire.LoggedIn).TCPConn
	raw, err := stream.SyscallConn()
	if err != nil {
		return nil, err
	}
	o.stream, o.raw, o.replid = stream, raw, replid
	early, _ = in.Peek(in.Buffered())
	return early, nil
}

// setMinReplicas sets min-replicas-to-write: the number of replicas that must have answered lately.
// With fewer, the server refuses writes.
func (o *Observer) setMinReplicas(ctx context.Context, replicas int) error {
	return o.client.ConfigSet(ctx, "min-replicas-to-write", strconv.Itoa(replicas)).Err()
}

// restoreMinReplicas waits until the server no longer counts the observer as a replica, which takes
// a second more than maxLag. Then it resets min-replicas-to-write, which was raised by one for the observer.
func (o *Observer) restoreMinReplicas() {
	ctx := context.Background()
	for {
		info, err := o.client.Info(ctx, "replication").Result()
		if err != nil { // the server is gone; its next start uses the right number
			return
		}
		if !o.countsAsReplica(info) {
			_ = o.setMinReplicas(ctx, o.minReplicas) // the server may be gone
			return
		}
		time.Sleep(attachPeriod / 2)
	}
}

// ownLag matches the observer's line in INFO.
var ownLag = regexp.MustCompile(`ip=` + observerName + `,.*,lag=(\d+)`)

func (o *Observer) countsAsReplica(info string) bool {
	for _, match := range ownLag.FindAllStringSubmatch(info, -1) {
		if lag, _ := strconv.Atoi(match[1]); lag <= o.maxLag {
			return true
		}
	}
	return false
}

// startBacklog makes a server create its replication backlog, from which the observer reads. A
// server creates it when the first replica asks for a copy of the data. again means that an earlier
// call had no effect: startBacklog then also waits for an error reply.
func (o *Observer) startBacklog(ctx context.Context, again bool) error {
	c, err := o.dial(ctx)
	if err != nil {
		return err
	}
	defer c.Close() // close before the server has copied its data
	stop := context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Now()) })
	defer stop()
	in := bufio.NewReader(c)
	if line, err := wire.Exchange(c, in, "REPLCONF", "capa", "eof"); line != "+OK" { // without this, the server would start a copy at once
		return cmp.Or(err, fmt.Errorf("REPLCONF: the server answers %q", line))
	}
	_, err = c.Write(resp.Encode("PSYNC", "?", "-1"))
	if !again || err != nil {
		return err
	}
	_ = c.SetReadDeadline(time.Now().Add(attachPeriod)) // without an error, the server does not answer yet
	if line, _ := in.ReadString('\n'); strings.HasPrefix(line, "-") {
		return fmt.Errorf("PSYNC: %s", strings.TrimSpace(line[1:]))
	}
	return nil
}

// serverState is the state of a server, with the offset of its stream at that time.
type serverState struct {
	lock    record.Lock
	runID   string
	replica bool
	streams bool // the server has a replication backlog
	replid  string
	offset  int64
	// earlierID names the stream before the last promotion. The server can continue that stream, too.
	earlierID string
}

func (o *Observer) queryState(ctx context.Context) (serverState, error) {
	var server, replication *goredislib.StringCmd
	l, err := o.look(ctx, func(p goredislib.Pipeliner) {
		server, replication = p.Info(ctx, "server"), p.Info(ctx, "replication")
	})
	if err != nil {
		return serverState{}, err
	}
	r := resp.Info(replication.Val())
	s := serverState{
		lock: record.Seen(o.Key, l), runID: resp.Info(server.Val())["run_id"],
		replica: r["role"] != "master", streams: r["repl_backlog_active"] == "1", replid: r["master_replid"],
		earlierID: r["master_replid2"],
	}
	if s.offset, err = strconv.ParseInt(r["master_repl_offset"], 10, 64); err != nil {
		return s, fmt.Errorf("INFO replication: master_repl_offset: %w", err)
	}
	return s, nil
}

// look reads the lock, and runs more commands in the same transaction.
func (o *Observer) look(ctx context.Context, more func(goredislib.Pipeliner)) (witness.Look, error) {
	if o.sharded {
		return o.lookInShard(ctx, more)
	}
	return o.lookOver(ctx, o.client, more)
}

func (o *Observer) lookOver(ctx context.Context, client goredislib.Cmdable, more func(goredislib.Pipeliner)) (witness.Look, error) {
	var clock, end *goredislib.TimeCmd
	var value *goredislib.StringCmd
	var names, values, members *goredislib.StringSliceCmd
	var left *goredislib.DurationCmd
	key, addFieldTTL := o.Key, func(*witness.Look) {}
	_, err := client.TxPipelined(ctx, func(p goredislib.Pipeliner) error {
		clock, value, names, values, left = p.Time(ctx), p.Get(ctx, key), p.HKeys(ctx, key), p.HVals(ctx, key), p.PTTL(ctx, key)
		members = p.ZRange(ctx, key, 0, -1)
		if o.fieldTTLs {
			addFieldTTL = witness.QueueFieldTTLs(ctx, p, key)
		}
		end = p.Time(ctx)
		if more != nil {
			more(p)
		}
		return nil
	})
	if clock.Err() != nil { // any other error means that GET or HVALS does not fit the type of the key
		return witness.Look{}, err
	}
	l := witness.Look{At: clock.Val(), Took: end.Val().Sub(clock.Val()), Held: value.Err() == nil, Value: value.Val()}
	if n := len(names.Val()); n > 0 && n == len(values.Val()) {
		l.Held = true
		l.Field, l.Value = witness.HashOwner(names.Val(), values.Val())
	}
	for _, m := range members.Val() {
		if !strings.HasPrefix(m, "__") { // see record.Lock
			l.Held, l.Value = true, m
		}
	}
	if left.Val() >= 0 {
		l.Ends, l.Left = true, left.Val()
	}
	addFieldTTL(&l)
	return l, nil
}
