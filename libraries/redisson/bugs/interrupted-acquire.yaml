id: x_lockchaos-redisson-interrupted-acquire
modified: 2026-12-29T00:00:00Z
summary: an interrupted acquire keeps the lock forever
details: >-
  A thread is interrupted before the reply to its `tryLock` arrives. It gets an exception, but the
  watchdog renews the key.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.16.2, 3.17.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 3.16.3}, {introduced: 3.17.1}, {fixed: 3.17.2}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/6153d0557"}
database_specific:
  kind: bug
  evidence: replay
  shows: [acquire-outlives-cancel]
  finding: wedge
  search: true
  passes: [redisson@3.16.3]
  also: [read-write, spin]
  form: watchdog
  notes: In 3.17.1, the renewals of `redisson/released-thread` keep the key once the thread has locked again.
