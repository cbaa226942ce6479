suite: full
about: every experiment, with all variants
canary: {scenario: single/pause-after-acquire, guard: none}
scenarios:
  # No faults, with each lock system.
  - "*/baseline"
  - single/shared-client
  - single/shared-overrun
  # The hosts use the abilities that a lock announces. Built-in locks announce none.
  - single/abilities
  - single/abilities-kill-holder
  # The holder is paused for longer than its TTL.
  - "*/pause-after-acquire"
  - single/pause-after-last-check
  - redlock/pause-after-acquire-fenced
  - single/postgres-pause-after-acquire
  - single/counter
  # The holder checks its lease, but its write arrives after the lease is over.
  - single/delayed-write
  - single/postgres-delayed-write
  # More streams than allowed. Mutual exclusion is the same with a limit of one.
  - single/streams
  - single/streams-partition
  - single/streams-crash
  - sentinel/streams
  - redlock/streams-clock
  # An order is charged twice, with each lock system and after each kind of fault.
  - "*/payment"
  - single/payment-crash
  - single/payment-partition
  - single/postgres-payment
  # A gift card pays for too much, and twice for one purchase.
  - "*/gift-card"
  - single/gift-card-crash
  - single/gift-card-partition
  - single/gift-card-retry
  # An outbox relay has two leaders, and loses an event.
  - "*/relay"
  - single/relay-crash
  - single/relay-partition
  # A nightly job runs twice, or not at all.
  - "*/nightly"
  - single/nightly-crash
  - single/nightly-partition
  # A fence that checks only writes does not protect a read-modify-write.
  - single/fence-on-write-only
  # A plain DEL removes the lock of the next holder. The second scenario compares the owner first.
  - single-bare-del/overrun
  - single/overrun
  # An extend that comes too late. A plain PEXPIRE extends the lock of the next holder.
  - "*/late-extend"
  - single/extend-while-taken
  - single/late-delete
  - single/late-expire
  # The client is killed before it has set the TTL, so the lock never expires.
  - single-set-then-expire/crash-between
  # A watchdog helps with long work, but not if it is stopped too.
  - single/watchdog-paused
  - single/watchdog-long-work
  # A server crash, without the lock on disk and with it.
  - single/crash-no-persistence
  - single/crash-aof-always
  # A power loss. The second server syncs before each reply.
  - single/aof-everysec-power-loss
  - single/aof-always-power-loss
  # The server's clock jumps forward, or back.
  - single/clock-jump
  - single/clock-jump-back
  # A failover loses the lock, with min-replicas-to-write too.
  - sentinel/lost-lock
  - sentinel/lost-lock-min-replicas
  # Two masters at once. min-replicas-to-write stops the old one.
  - sentinel/split
  - sentinel/split-min-replicas
  # WAIT for one replica, and for all.
  - sentinel/wait-one
  - sentinel/wait-all
  # The four failovers behind one address.
  - managed/*
  # Redlock without two of its five nodes, and without three.
  - redlock/minority-down
  - redlock/majority-down
  # The clock of one Redlock node jumps.
  - redlock/clock-jump
  # One Redlock node forgets its vote. The second scenario delays its restart past the TTL.
  - redlock/amnesia
  - redlock/amnesia-delayed-restart
  # The votes arrive after the TTL.
  - redlock/pause-before-validity-check
  # A late release removes the lock of the next try, unless each try has a new value.
  - redlock/stale-message
  - redlock/stale-message-fresh-value
  # One Redlock node hangs, with each combination of context_timeout and fail_fast.
  - redlock/hung-node
  - redlock/hung-node-context-timeout
  - redlock/hung-node-fail-fast
  - redlock/hung-node-both
  # A late extend, with set_nx_on_extend and without.
  - redlock/setnx-on-extend
  - redlock/extend-told
  # Redlock clocks run at different rates.
  - redlock/clock-rate-half-percent
  - redlock/clock-rate-two-percent
  - redlock/clock-rate-ten-percent
  # Fencing tokens for Redlock.
  - redlock/token-naive
  - redlock/token-quorum
  - redlock/token-quorum-amnesia
  - redlock/token-quorum-persistent
  # The token is created after the lock, together with it, or before it.
  - single-mint-after/pause-between
  - single/token-from-the-same-script
  - single-mint-before/pause-between
  - single-mint-before/overrun
  # The token comes from a separate server.
  - single/token-external-crash
  - single/token-external-pause-between
  - single/token-external-lost-between
  - single/token-clock
  - single/token-clock-paused
  # The library does not check the time after an acquire.
  - redislock/late-answer
  # The caller gives up, and its commands arrive later.
  - redlock/late-set-after-cancel
  # Wrong rules of a fence.
  - single/fence-rule-greater
  - single/fence-rule-greater-or-equal
  # Failovers that lose nothing.
  - sentinel/failover
  - sentinel/two-failovers
  # After a planned failover, the old master accepts writes for a while.
  - sentinel/planned-failover
  # Other faults. Most of them only slow the lock down.
  - single/kill-holder
  - single/hung-node
  - single/late-answer
  - single/kill-acquiring
  - single/lost-release
  - single/partition-holder
  - single/told-in-time
  - single/reset-links
  - single/cut-waiting
  - single/slow-link
  - single/slow-server
  - single/read-only
  - single/flush-scripts
  - single/postgres-crash
  # The database fails, and the workers repeat their jobs.
  - single/db-lost-reply
  - single/postgres-failover
  - redlock/slow-node
  - redlock/flush-scripts
  # A server without free memory evicts the lock.
  - single/evict
  # Replies arrive in pieces.
  - single/sliced-replies
  # Redis Cluster.
  - cluster/lost-lock
  - cluster/minority-master
  - cluster/moving-slot
  - cluster/planned-failover
  - cluster-redlock/no-majority
