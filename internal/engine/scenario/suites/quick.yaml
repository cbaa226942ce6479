suite: quick
about: a smoke test of a few seconds; one scenario of each kind
canary: {scenario: single/pause-after-acquire, guard: none}
scenarios:
  - "*/baseline"
  - {scenario: single/pause-after-acquire, guards: [none, fence]}
  - single/crash-no-persistence
  - {scenario: redlock/pause-after-acquire, guards: [none]}
  - redlock/minority-down
