id: x_lockchaos-rueidislock-server-clock
modified: 2026-12-29T00:00:00Z
summary: all clients get the lock if the clock of the server is ahead
details: >-
  The client calculates the time of expiry (`PXAT`, `PEXPIREAT`). If the server is ahead by more than
  `KeyValidity`, the key expires at once.
affected:
  - package: {ecosystem: Go, name: github.com/redis/rueidis}
    versions: [1.0.80]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
database_specific:
  kind: bug
  condition: the server's clock is ahead by more than `KeyValidity`
  evidence: replay
  shows: [lock-trusts-clock]
  search: true
  scenario: single/clock-jump
  finding: no-grant
  rate: 20 of 20 runs
  change: >-
    Send the duration (`PX`, `PEXPIRE`), so that the server calculates the time. `FallbackSETPX` does this
    only for the first command.
  workaround: Keep the difference between the clocks far below `KeyValidity`.
