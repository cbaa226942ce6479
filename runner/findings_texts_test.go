package runner

// explanations has the findings in the order of checker.IDs, with the causes of a double-grant after
// it. brokenRules adds the findings that workloads define.
var explanations = []explained{
	{
		kind: "no-grant", blame: []string{"library", "lock service", "holder or library"},
		means: "A host reported that it had got the lock, but no server had given it. The reason decides who is to blame:\n\n- Library: its client accepts too few votes. Or the host still had the lock from an earlier acquire, which its client had reported as refused.\n- Lock service: the client still uses the lease of its last grant, but a server lost that lease too early.\n- Holder or library: in all other cases. The program went on after a failed acquire, or its client reported success by mistake.",
		file:  "claims", testCase: "a host continues after a failed acquire",
	},
	{
		kind: "false-lease", blame: []string{"library"},
		means: "A client assumed a longer lease than the servers had given. For example, its extend failed or was never sent, or it counts the lease from the reply instead of the request. With `discipline: checks-lease`, it is also this finding if the client says after the end of the lease that it still has the lock.\n\n[Small differences](#tolerances) do not count. A host that was paused before it could act on the reply does not count either.",
		file:  "claims", testCase: "the client never sent the extend",
	},
	{
		kind: "foreign-release", blame: []string{"library"},
		means:    "A host removed the lock of another host, or shortened its lease, because it did not compare the owner first. It is also this finding if a host replaced the lock of another host by its own, but was told that it did not get the lock. If it was told that it got the lock, the finding is double-grant/overwrite.",
		scenario: "single-bare-del/overrun", guard: "none",
	},
	{
		kind: "foreign-extend", blame: []string{"library"},
		means:    "A host extended the lock of another host. This alone does no harm. If the host then believes that it has the lock itself, it can become a stale-holder. If the other host has died, the extended lock can become an orphan or a wedge.",
		scenario: "single-bare-expire/late-extend", guard: "none",
	},
	{
		kind: "double-grant", blame: []string{"lock service", "unknown"},
		means: "Two hosts had the lock at once: the servers had given it to both, and both leases were still running. A lock must never allow this. If the record of the servers shows how the first host lost the lock, the finding names this cause. The next sections explain the causes. The blame is unknown if the servers were not observed when one of the hosts got the lock.",
		file:  "double-grant", testCase: "a double grant without any fault has no known cause",
	},
	{
		kind: "double-grant/state-loss", blame: []string{"lock service"},
		means:    "A server forgot the lock. There are three reasons:\n\n- it was killed or lost power before the lock was on disk;\n- it evicted the key;\n- a replica without the lock became the master.\n\nThe server usually forgets the token counter too, so a fence alone does not help.",
		scenario: "single/crash-no-persistence", guard: "none",
	},
	{
		kind: "double-grant/early-expiry", blame: []string{"lock service"},
		means:    "The clock of a server jumped or ran fast, so the key expired before the lease was over.",
		scenario: "single/clock-jump", guard: "none",
	},
	{
		kind: "double-grant/foreign-release", blame: []string{"library"},
		means:    "One host removed the lock of a second host, and a third got the lock while the second was still working.",
		scenario: "single-bare-del/overrun", guard: "none",
	},
	{
		kind: "double-grant/overwrite", blame: []string{"library"},
		means: "A host took the lock without checking whether it was free, for example with SET without NX.",
		file:  "double-grant", testCase: "a service gives the lock to two concurrent acquires",
	},
	{
		kind: "double-grant/shared-owner", blame: []string{"library"},
		means: "A server took two hosts for the same owner. This happens with a reentrant lock if several hosts use one owner value. The cause is the same if one of these hosts removes the lock, and a third host gets it.",
		file:  "claims", testCase: "a reentrant lock treats two hosts as one owner",
	},
	{
		kind: "double-grant/split", blame: []string{"lock service"},
		means:    "There were two masters for a while. The old master was cut off together with some hosts, and still gave them the lock. Meanwhile, the Sentinels had made a replica the new master.",
		scenario: "sentinel/split", guard: "none",
	},
	{
		kind: "double-grant/stale-message", blame: []string{"library"},
		means:    "A late command removed a newer lock of the host that had sent it. This is possible only if the client uses the same owner value again. This program found one such case: [a late release of redsync](redsync-late-release.md).",
		scenario: "redlock/stale-message", guard: "none",
	},
	{
		kind: "token-regression", blame: []string{"lock service", "library"},
		means:    "An acquire got a fencing token that is not greater than the token of an earlier grant. A [fence](fencing.md) can then accept an old holder or refuse the new one. The lock service is to blame if a server forgot the counter, otherwise the library. If the two acquires ran at the same time, only an equal token is a finding, except in a stepped history. If a fence then refuses the holder because of a lower token, the finding is refused-holder.",
		scenario: "redlock/token-naive", guard: "none",
	},
	{
		kind: "silent-reacquire", blame: []string{"library"},
		means:    "A client took the lock again after another host had had it, and did not report this to its program. The program may go on with data that is out of date.",
		scenario: "redlock/setnx-on-extend", guard: "none",
	},
	{
		kind: "stale-holder", blame: []string{"holder", "library", "holder or library"},
		means:    "A host went on working after another host had got the lock. The lock service had made no mistake. No library can always prevent this: a host can be paused after it has checked its lease, and before its next step. A check at the resource makes this harmless. The reason decides who is to blame:\n\n- Holder: its lease was over.\n- Library: it removed the lock during an extend or a check, asked for much less than the TTL, or reported a longer lease than the servers gave.\n- Holder or library: the lock was removed at another time, and the record does not show who decided this.",
		scenario: "single/pause-after-acquire", guard: "none",
	},
	{
		kind: "stale-write", blame: []string{"resource", "unknown"},
		means:    "The resource accepted a write of a host that had lost the lock to another host. If this did damage, there is also a lost-update. With a fence, the write counts only if the resource had already seen the token of a later holder. The blame is unknown if no server ever had a lock with the expected key.",
		scenario: "single/delayed-write", guard: "none",
	},
	{
		kind: "lost-update", blame: []string{"resource", "guard"},
		means:    "A host was told that its write succeeded, but the write is missing at the resource. This is the damage that the lock should prevent.",
		scenario: "single/pause-after-acquire", guard: "none",
	},
	{
		kind: "shared-owner", blame: []string{"library", "unknown"},
		means: "Two hosts take the lock with the same owner value. This alone does no harm, but one host can then release the lock of the other. The blame is unknown if the clients report no owner, because they may keep it in another key.",
		file:  "claims", testCase: "two hosts use one owner value",
	},
	{
		kind: "long-lease", blame: []string{"library", "unknown"},
		means:    "A server gave a lock for more than one and a half times the TTL, or without an expiry. This does harm only if the host dies: other hosts then wait that long, or for ever. Some clients keep the lease in a value or in another key. So the library is to blame only if a host was refused for that long, or if the client itself shortened the expiry later. Otherwise the blame is unknown, and the lock does not count as worse than a correct one. There is no finding if another host took the lock in time.",
		scenario: "single-set-then-expire/crash-between", guard: "none",
	},
	{
		kind: "early-loss", blame: []string{"lock service", "library"},
		means: "A server lost the lock before the lease was over. No other host got it while the first one still used it, so this did no harm. The causes are the same as for a double-grant. With several servers, the lock is lost only when fewer than a quorum have it.",
		file:  "claims", testCase: "an extend reports an early loss in time",
	},
	{
		kind: "refused-holder", blame: []string{"lock service", "library", "guard"},
		means:    "A fence refused the host that had the lock. No data is lost, but the holder cannot work. The reason decides who is to blame:\n\n- Lock service: the token is too low, because a server forgot the counter.\n- Library: the token is too low, because the client did not create it together with the grant.\n- Guard: the rule of the fence is wrong.\n\nIt is also this finding, with the library to blame, if a reentrant lock refuses its own holder.",
		scenario: "single-mint-before/pause-between", guard: "fence",
	},
	{
		kind: "orphan", blame: []string{"holder", "library", "lock service", "network", "harness", "unknown"},
		means:    "A server kept the lock for a host that no longer used it, and refused other hosts. The lock is free again after the TTL. The reason decides who is to blame:\n\n- Holder: the host had died, or was paused before its release.\n- Network: a fault stopped the release.\n- Library: the release removed nothing, or the reply to the acquire was lost without a fault. A delayed acquire can also take the lock and still report a refusal. If the delay was over by then, the library should have removed the lock. In a stepped history, a lock that stays on one reachable node of a Redlock is enough.\n- Lock service: the server hung, was read-only or forgot the release.\n- Harness: the machine was too busy to answer the client in time. The finding then does not count.\n- Unknown: the client reported the release at once, but a fault may have held the command back.\n\nThere is no finding if a release shortens the lease on purpose, or removes the lock within a tenth of the TTL after its answer.",
		scenario: "single/kill-holder", guard: "none",
	},
	{
		kind: "wedge", blame: []string{"library", "unknown"},
		means:    "Nobody got the lock for more than two TTLs before the end of the run, and at least three acquires were refused or failed. A lockout that never ends is a wedge. One cause is a key without an expiry, which somebody must delete by hand. With several servers, there is another cause: each host gets only some of the votes, again and again, or does not release them. In a stepped history, it is also this finding if a call never returns.",
		scenario: "single-set-then-expire/crash-between", guard: "none",
	},
	{
		kind: "lockout", blame: []string{"library", "unknown"},
		means: "The lock was free and no fault was active, but every acquire failed for [several TTLs](#tolerances). Later, a host got the lock again. The finding quotes the most frequent error. In a stepped history, an unreachable minority of the nodes is no excuse, and the lock is free for a reader while only readers want it. There, it is also this finding if a waiter gives up in the first half of its time without a fault. The blame is unknown if the servers may have been electing a leader.",
		file:  "lockout", testCase: "the client recovers after four TTLs",
	},
	{
		kind: "sleeping-waiter", blame: []string{"library", "unknown"},
		means: "A waiting acquire slept on for [too long](#tolerances), although the lock was free and no fault was active. It missed the signal of a release, or it waits for the release of a dead holder. The blame is unknown if the servers may have been electing a leader.",
		file:  "lockout", testCase: "a waiter misses the release",
	},
	{
		kind: "unavailable", blame: []string{"lock service"},
		means:    "The hosts got the lock less often than the scenario demands, or got too few answers. The finding says whether this was before, during or after the faults. A grant counts as \"during\" only while a fault is in full effect: not before the last of its nodes is down, not while it is being healed, and not between two healed faults.",
		scenario: "single/read-only", guard: "none",
	},
	{
		kind: "inconclusive", blame: []string{"harness"},
		means: "The run proves nothing, and the finding gives the reason. For example:\n\n- a fault had no proven effect;\n- too few operations happened around it;\n- the history is cut off;\n- a server was not observed.\n\nIf the run also shows a violation, it counts as violated.",
		file:  "inconclusive", testCase: "a fault without proof",
	},
}
