id: x_lockchaos-redisson-renewal-error
modified: 2026-12-29T00:00:00Z
summary: one failed renewal ends the watchdog
details: >-
  After one error, such as MISCONF, the watchdog never renews the lock again, and nothing tells the holder.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.43.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 2.2.13}, {fixed: 3.44.0}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/597d604a3"}
database_specific:
  kind: bug
  evidence: replay
  shows: [renewal-stops-after-error]
  search: true
  passes: [redisson@3.44.0]
  also: [fair, read-write, fenced, spin]
  form: watchdog
  scenario: ./renewal-error.scenario.yaml
  flags: [--option, retryAttempts=0]
  finding: stale-holder
  notes: >-
    Redisson repeats a command after READONLY, but not after MISCONF. The option makes the refusal in the
    scenario such a final error. The other forms inherit the watchdog, and were not run.
