package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lockchaos/cluster"
	"lockchaos/internal/remedy"
)

// handover takes the steps that chaos advises for a planned failover.
type handover struct {
	*failedOver
	group
	address   string            // the host and the port of the new master
	downAfter map[string]string // of each Sentinel, before the steps
	proof     string
}

func (f *failedOver) handOver(ctx context.Context, g group) (string, error) {
	h := &handover{failedOver: f, group: g, downAfter: map[string]string{}}
	for _, step := range remedy.Handover().Steps {
		if err := h.take(ctx, step); err != nil {
			h.abandon(ctx)
			return "", fmt.Errorf("hand over from %s: %s: %w", f.oldMaster, step.Command, err)
		}
	}
	if h.proof == "" {
		return "", nil
	}
	return f.oldMaster + " paused its writes until it was a replica; " + h.proof, nil
}

func (h *handover) take(ctx context.Context, step remedy.Step) (err error) {
	switch step.Do {
	case remedy.NoteDownAfter:
		err = h.noteDownAfter(ctx, step.Command)
	case remedy.ToEachSentinel:
		err = h.sendToSentinels(ctx, step.Command)
	case remedy.ToMaster:
		_, err = h.send(ctx, h.oldMaster, step.Command)
	case remedy.AwaitReplicas:
		err = h.awaitReplicas(ctx)
	case remedy.ToSentinel:
		err = h.replaceMaster(ctx, step.Command)
	case remedy.AwaitNewMaster:
		err = h.awaitAddress(ctx, step.Command)
	}
	return err
}

func (h *handover) send(ctx context.Context, node, command string) (any, error) {
	filled := strings.NewReplacer(remedy.MasterName, cluster.Service, remedy.NewMaster, h.address, remedy.OldDownAfter, h.downAfter[node]).Replace(command)
	var args []any
	for word := range strings.FieldsSeq(filled) {
		args = append(args, word)
	}
	return h.Command(ctx, node, args...)
}

func (h *handover) noteDownAfter(ctx context.Context, command string) error {
	for _, sentinel := range h.nodes(true) {
		reply, err := h.send(ctx, sentinel, command)
		if err != nil {
			return err
		}
		_, rest, _ := strings.Cut(fmt.Sprint(reply), "down-after-milliseconds ")
		h.downAfter[sentinel], _, _ = strings.Cut(strings.TrimSuffix(rest, "]"), " ")
	}
	return nil
}

func (h *handover) sendToSentinels(ctx context.Context, command string) (all error) {
	for _, sentinel := range h.nodes(true) {
		_, err := h.send(ctx, sentinel, command)
		all = errors.Join(all, err)
	}
	return all
}

// nodes returns the Sentinels, or the other nodes.
func (h *handover) nodes(sentinels bool) []string {
	return slices.DeleteFunc(slices.Clone(h.spec.members.nodes), func(n string) bool { return isSentinel(n) != sentinels })
}

func (h *handover) awaitReplicas(ctx context.Context) error {
	sent, err := h.replication(ctx, h.oldMaster)
	if err != nil {
		return err
	}
	return poll(ctx, func() error {
		for _, node := range h.nodes(false) {
			r, err := h.replication(ctx, node)
			if isRunning := err == nil; isRunning && r.replica && r.offset < sent.offset {
				return fmt.Errorf("%s is a %s, behind a %s", node, r, sent)
			}
		}
		return nil
	})
}

// replaceMaster repeats the command, because a Sentinel drops it if no replica is suitable at that moment.
func (h *handover) replaceMaster(ctx context.Context, command string) error {
	return poll(ctx, func() (err error) {
		if master, err := h.Master(ctx); err == nil && master == h.oldMaster {
			if _, err := h.send(ctx, h.sentinel(), command); err != nil {
				return err
			}
		}
		once, cancel := context.WithTimeout(ctx, commandTimeout)
		defer cancel()
		h.proof, err = h.AwaitFailover(once, h.oldMaster)
		return err
	})
}

// awaitAddress waits until all Sentinels name the master that most of them have confirmed.
func (h *handover) awaitAddress(ctx context.Context, command string) error {
	return poll(ctx, func() error {
		var addresses []string
		for _, sentinel := range h.nodes(true) {
			reply, err := h.send(ctx, sentinel, command)
			if err != nil {
				return err
			}
			addresses = append(addresses, strings.Trim(fmt.Sprint(reply), "[]"))
		}
		if len(slices.Compact(addresses)) > 1 {
			return fmt.Errorf("the Sentinels name several masters: %q", addresses)
		}
		h.address = addresses[0]
		return nil
	})
}

// abandon takes the last two steps after another one has failed. A fault may have stopped any of the servers.
func (h *handover) abandon(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelledLimit)
	defer cancel()
	_, _ = h.send(ctx, h.oldMaster, remedy.Unpause)
	_ = h.sendToSentinels(ctx, remedy.RestoreDownAfter)
}
