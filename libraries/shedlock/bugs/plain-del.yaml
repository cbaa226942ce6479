id: x_lockchaos-shedlock-plain-del
modified: 2026-12-29T00:00:00Z
summary: the unlock removes the lock of the next holder
details: The Redis providers unlock with a plain `DEL`, and extend with `SET XX`, also after `lockAtMostFor`.
affected:
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-redis-spring"}
    versions: [7.10.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-redis-jedis4"}
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-redis-lettuce"}
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
references:
  - {type: WEB, url: "https://github.com/lukas-krecan/ShedLock/commit/b0efa014c"}
database_specific:
  kind: limit
  documented: >-
    ShedLock's README says that the result is unpredictable if a task runs longer than `lockAtMostFor`.
    The Redis lock provider offers `safeUpdate` for this case.
  condition: >-
    `safeUpdate` is off, as by default
  evidence: replay
  shows: [del-ignores-owner, set-ignores-owner]
  form: default
  scenario: single/overrun
  flags: [--guard, none]
  finding: foreign-release
  workaround: Turn on `safeUpdate`, which exists since 6.7.0.
  notes: With `kind=safe-update`, the same scenario has no foreign-release.
  change: >-
    Make `safeUpdate` the default, so that the unlock and the extend compare the value first.
  option: kind=safe-update
