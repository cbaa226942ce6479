package faults

import (
	"context"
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
	address string // the host and the port of the new master
	proof   string
}

func (f *failedOver) handOver(ctx context.Context, g group) (string, error) {
	h := &handover{failedOver: f, group: g}
	for _, step := range remedy.Handover().Steps {
		if err := h.take(ctx, step); err != nil {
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
	filled := strings.NewReplacer(remedy.MasterName, cluster.Service, remedy.NewMaster, h.address).Replace(command)
	var args []any
	for word := range strings.FieldsSeq(filled) {
		args = append(args, word)
	}
	return h.Command(ctx, node, args...)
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

// endPause lets the old master write again if a step has failed.
func (f *failedOver) endPause(ctx context.Context, g group) {
	h := &handover{failedOver: f, group: g}
	_, _ = h.send(ctx, f.oldMaster, remedy.Unpause) // another fault may have stopped the server
}
