package remedy

// Action says how a run takes a step of Handover.
type Action int

// The actions.
const (
	ToMaster       Action = iota + 1 // send the command to the old master
	AwaitReplicas                    // wait until the replicas have all writes of the old master
	ToSentinel                       // send the command to a Sentinel, unless the master has been replaced
	AwaitNewMaster                   // wait until the command gives another address on each Sentinel
)

// The placeholders in the commands of the steps. NewMaster stands for a host and a port.
const (
	MasterName = "MASTER_NAME"
	NewMaster  = "NEW_HOST NEW_PORT"
)

// Unpause ends the pause of a Handover.
const Unpause = "CLIENT UNPAUSE"

// Handover replaces a master without a moment in which two servers take writes. The old master is a replica before
// its pause ends, so the steps race with no timer and with no service manager.
func Handover() Remedy {
	const pause, askSentinel = "CLIENT PAUSE 600000 WRITE", "SENTINEL GET-MASTER-ADDR-BY-NAME " + MasterName
	run := func(do Action, words, command string) Step {
		s := step(words, command)
		s.Do, s.Command = do, command
		return s
	}
	return Remedy{
		Name: "handover", Title: "Pause the writes during each planned failover",
		Steps: []Step{
			run(ToMaster, "On the master, send `%s`. It needs Redis 6.2 or later. If the failover then fails, end the pause with `"+Unpause+"`.", pause).setting("pause_writes", true),
			run(AwaitReplicas, "On the master, read `master_repl_offset` from `%s`. Wait until `slave_repl_offset` has reached it on each running replica.", "INFO replication"),
			run(ToSentinel, "On one Sentinel, send `%s`, unless `"+askSentinel+"` shows a new master by now. Go on after the reply INPROG, too.", "SENTINEL FAILOVER "+MasterName),
			run(AwaitNewMaster, "On each Sentinel, wait until `%s` shows a new master.", askSentinel),
			run(ToMaster, "On the old master, send `%s`, with that address.", "REPLICAOF "+NewMaster),
			run(ToMaster, "On the old master, send `%s`.", "CLIENT KILL TYPE normal"),
			run(ToMaster, "On the old master, send `%s`. Only now may you stop it.", Unpause),
		},
		Price: "No client can write until the new master is there. So put the steps into a script, which must send the failover within down-after. " +
			"The pause ends by itself only after 10 minutes.",
	}
}
