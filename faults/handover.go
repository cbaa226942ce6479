package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/cluster"
	"lockchaos/internal/protocol/redisconf"
)

// handover is a planned failover in which the old master takes no write from before the promotion until it is a replica.
// Saved runs depend on its commands and their order.
type handover struct {
	*failedOver
	group
	address   string            // the host and the port of the new master
	downAfter map[string]string // of each Sentinel, before the steps
	proof     string
}

// The placeholders in the commands, and the commands that undo the preparation.
const (
	newMasterAddress = "NEW_HOST NEW_PORT"
	oldDownAfter     = "OLD_VALUE"

	setDownAfter     = "SENTINEL SET " + cluster.Service + " " + redisconf.DownAfter + " "
	restoreDownAfter = setDownAfter + oldDownAfter
	unpause          = "CLIENT UNPAUSE"
)

func (f *failedOver) handOver(ctx context.Context, g group) (string, error) {
	const tenMinutes = "600000"
	h := &handover{failedOver: f, group: g, downAfter: map[string]string{}}
	for _, step := range []struct {
		take    func(context.Context, string) error
		command string
	}{
		{h.noteDownAfter, "SENTINEL MASTER " + cluster.Service},
		{h.sendToSentinels, setDownAfter + tenMinutes}, // they would take a paused master for dead
		{h.sendToMaster, "CLIENT PAUSE " + tenMinutes + " WRITE"},
		{h.awaitReplicas, "INFO replication"},
		{h.replaceMaster, "SENTINEL FAILOVER " + cluster.Service},
		{h.awaitAddress, "SENTINEL GET-MASTER-ADDR-BY-NAME " + cluster.Service},
		{h.sendToMaster, "REPLICAOF " + newMasterAddress},
		{h.sendToMaster, "CLIENT KILL TYPE normal"},
		{h.sendToMaster, unpause},
		{h.sendToSentinels, restoreDownAfter},
	} {
		if err := step.take(ctx, step.command); err != nil {
			h.abandon(ctx)
			return "", fmt.Errorf("hand over from %s: %s: %w", f.oldMaster, step.command, err)
		}
	}
	if h.proof == "" {
		return "", nil
	}
	return f.oldMaster + " paused its writes until it was a replica; " + h.proof, nil
}

func (h *handover) send(ctx context.Context, node, command string) (any, error) {
	filled := strings.NewReplacer(newMasterAddress, h.address, oldDownAfter, h.downAfter[node]).Replace(command)
	var args []any
	for word := range strings.FieldsSeq(filled) {
		args = append(args, word)
	}
	return h.Command(ctx, node, args...)
}

func (h *handover) sendToMaster(ctx context.Context, command string) error {
	_, err := h.send(ctx, h.oldMaster, command)
	return err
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

func (h *handover) awaitReplicas(ctx context.Context, _ string) error {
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
	_ = h.sendToMaster(ctx, unpause)
	_ = h.sendToSentinels(ctx, restoreDownAfter)
}
