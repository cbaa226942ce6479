id: x_lockchaos-redisson-failed-subscribe
modified: 2026-12-30T00:00:00Z
summary: after one interrupted or failed wait, a release no longer wakes the waiting threads
details: >-
  A waiter is interrupted, or its SUBSCRIBE times out. The client does not clean up, so its later
  waiters for that lock miss each release.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.17.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.17.1}, {fixed: 3.17.2}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/6dac3399a"}
database_specific:
  kind: bug
  evidence: replay
  shows: [wait-relies-on-signal]
  search: true
  also: [read-write]
  form: watchdog
  finding: sleeping-waiter
