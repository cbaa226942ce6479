suite: default
about: the default suite; each experiment once, without its variants and without the longest experiments
# This run must be violated. Otherwise the other results prove nothing.
canary: {scenario: single/pause-after-acquire, guard: none}
scenarios:
  - "*/baseline"
  - "*/pause-after-acquire"
  - "single/*"
  - single-bare-del/overrun
  - single-mint-after/pause-between
  - redlock/amnesia
  - redlock/clock-jump
  - redlock/hung-node
  - redlock/late-set-after-cancel
  - redlock/majority-down
  - redlock/minority-down
  - redlock/pause-after-acquire-fenced
  - redlock/pause-before-validity-check
  - redlock/setnx-on-extend
  - redlock/stale-message
  - redlock/stale-message-fresh-value
  - redlock/token-naive
  - redlock/token-quorum
  - redlock/token-quorum-amnesia
  - sentinel/failover
  - sentinel/lost-lock
  - sentinel/split
  - sentinel/wait-one
