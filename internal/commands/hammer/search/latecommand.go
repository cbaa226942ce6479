package search

import (
	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// lateCommand delays a command from before the hold of w1 until w1 has the lock. At a timed moment, it delays what w1
// sends or receives then.
func lateCommand(d *draft) {
	f := catalogue.LateCommand.Parts(d.injection())[0]
	f.Nodes = d.DataNodes()
	if d.lead == 0 && d.racer == "" {
		d.outliveItsCall(f)
		return
	}
	if d.way.pick("the replies are late", "the requests are late") == 0 {
		f.Direction = string(cluster.Replies)
	}
	f.Optional = true // the holder may send nothing meanwhile
	d.patience = 0    // it gets the lock after the fault, at the latest
	d.pickLengthOf(d.aroundTimeouts())
	d.lasting(f, d.holding, w1Released)
}

// lockCommands are the commands with which clients take, extend and release a lock.
var lockCommands = []string{"EVAL", "EVALSHA", "SET"}

// outliveItsCall lets w1 ask while another client has the lock. The late command is the release of that client, or a
// part of the try that w1 has made in vain.
func (d *draft) outliveItsCall(f faults.Spec) {
	d.Hosts = max(d.Hosts, 3)
	d.earlier++
	d.overlaps = true
	last := scenario.HostName(2)
	// That client cannot read, and gives up. If it did its work, w1 and w2 might find none left.
	noRead := faults.Spec{Kind: "partition", Hosts: []string{last}, Nodes: []string{cluster.Resource}, For: locks.Duration(d.settings.Margin())}
	d.add(noRead, faults.On(before(last, history.Read, d.earlier)))
	options := []string{"the release of the last holder is late"}
	if d.lock.System.Service == "" {
		for _, command := range lockCommands {
			options = append(options, "the "+command+" of a refused attempt arrives after the next attempt")
		}
	}
	granted := faults.On(after("w1", history.Read, 1))
	i := d.way.pick(options...)
	if i == 0 {
		f.Hosts = []string{last}
		d.lasting(f, faults.On(before(last, history.Release, d.earlier)), granted)
		return
	}
	f.Commands, f.Once = lockCommands[i-1:i], true
	f.Optional = true // each client uses only some of the commands
	d.length += max(d.Lock.ReadTimeout, locks.DefaultReadTimeout).D()
	d.lasting(f, d.acquiring, granted)
}
