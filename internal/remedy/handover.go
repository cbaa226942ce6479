package remedy

import "lockchaos/internal/redisconf"

// Action says how a run takes a step of Handover.
type Action int

// The actions.
const (
	NoteDownAfter  Action = iota + 1 // read down-after from the reply of each Sentinel to the command
	ToEachSentinel                   // send the command to each Sentinel
	ToMaster                         // send the command to the old master
	AwaitReplicas                    // wait until the replicas have all writes of the old master
	ToSentinel                       // send the command to one Sentinel
	AwaitNewMaster                   // wait until the command gives the same new address on each Sentinel
)

// The placeholders in the commands of the steps. NewMaster stands for a host and a port.
const (
	MasterName   = "MASTER_NAME"
	NewMaster    = "NEW_HOST NEW_PORT"
	OldDownAfter = "OLD_VALUE"
)

// The commands that undo the preparation of a Handover.
const (
	Unpause          = "CLIENT UNPAUSE"
	RestoreDownAfter = setDownAfter + OldDownAfter
)

const setDownAfter = "SENTINEL SET " + MasterName + " " + redisconf.DownAfter + " "

// Handover replaces a master without a moment in which two servers take writes. The steps race with no timer and with
// no service manager: the Sentinels would take a paused master for dead, so they first get a long down-after. And the
// old master is a replica before its pause ends.
func Handover() Remedy {
	const tenMinutes = "600000"
	run := func(do Action, words, command string) Step {
		s := step(words, command)
		s.Do, s.Command = do, command
		return s
	}
	return Remedy{
		Name: "handover", Title: "Pause the writes during each planned failover",
		Steps: []Step{
			run(NoteDownAfter, "On each Sentinel, note `"+redisconf.DownAfter+"` from `%s`. It is the "+OldDownAfter+" of the last step.", "SENTINEL MASTER "+MasterName),
			run(ToEachSentinel, "On each Sentinel, send `%s`. Never skip this: a second failover would begin by itself, and lose data.", setDownAfter+tenMinutes),
			run(ToMaster, "On the master, send `%s`. It needs Redis 6.2 or later. If a later step fails while this server is still the master, take the last two steps.",
				"CLIENT PAUSE "+tenMinutes+" WRITE").setting("pause_writes", true),
			run(AwaitReplicas, "On the master, read `master_repl_offset` from `%s`. Wait until `slave_repl_offset` has reached it on each running replica.", "INFO replication"),
			run(ToSentinel, "On one Sentinel, send `%s`. Do not repeat it after the reply OK.", "SENTINEL FAILOVER "+MasterName),
			run(AwaitNewMaster, "On each Sentinel, wait until `%s` shows the same new master.", "SENTINEL GET-MASTER-ADDR-BY-NAME "+MasterName),
			run(ToMaster, "On the old master, send `%s`, with that address.", "REPLICAOF "+NewMaster),
			run(ToMaster, "On the old master, send `%s`.", "CLIENT KILL TYPE normal"),
			run(ToMaster, "On the old master, send `%s`. Only now may you stop it.", Unpause),
			run(ToEachSentinel, "On each Sentinel, send `%s`.", RestoreDownAfter),
		},
		Price: "No client can write from the pause until the new master is there, so put the steps into a script. " +
			"They must end within 10 minutes. Until the last one, the Sentinels replace no dead master.",
	}
}
