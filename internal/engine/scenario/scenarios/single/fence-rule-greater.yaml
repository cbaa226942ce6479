name: single/fence-rule-greater
about: each holder writes twice; a fence that demands a greater token each time refuses the second write
lock: {system: single, ttl: 2s}
hosts: 2
workload: {kind: counter, rounds: 3, writes: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read, fence-greater, fence-greater-or-equal]
needs: {before: {grants: 6}}
expect:
  none: {outcome: safe}
  fence: {outcome: safe, never: [refused-holder]}
  fence-read: {outcome: safe, never: [refused-holder]}
  # No update is lost, because the host gets an error for the refused write. But it cannot finish
  # its work.
  fence-greater: {outcome: safe, findings: [refused-holder], never: [stale-write, lost-update]}
  fence-greater-or-equal: {outcome: safe, never: [refused-holder]}
