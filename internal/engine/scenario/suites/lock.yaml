suite: lock
about: the scenarios for any lock on one server; chaos run --lock uses them
canary: {scenario: single/pause-after-acquire, guard: none}
scenarios:
  - single/baseline
  - single/shared-client
  - single/shared-overrun
  - single/pause-after-acquire
  - single/overrun
  - single/watchdog-long-work
  - single/partition-holder
  - single/told-in-time
  - single/kill-holder
  - single/crash-no-persistence
  - single/clock-jump
  - single/reset-links
  - single/hung-node
  - single/read-only
  - single/late-answer
  - single/late-extend
  - single/extend-while-taken
  - single/late-delete
  - single/late-expire
  - single/kill-acquiring
