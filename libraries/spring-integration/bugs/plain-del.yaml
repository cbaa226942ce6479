id: x_lockchaos-spring-integration-plain-del
modified: 2026-12-29T00:00:00Z
summary: the unlock removes the lock of the next holder
details: >-
  `unlock` deletes the key without a look at its owner, also after the lease has ended.
affected:
  - package: {ecosystem: Maven, name: "org.springframework.integration:spring-integration-redis"}
    versions: [5.1.1.RELEASE]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 5.0.0}, {fixed: 5.0.11}, {introduced: 5.1.0}, {fixed: 5.1.2}]}
references:
  - {type: FIX, url: "https://github.com/spring-projects/spring-integration/commit/c5f29fc6ef"}
  - {type: INTRODUCED, url: "https://github.com/spring-projects/spring-integration/commit/f7f7bdd067"}
database_specific:
  kind: bug
  evidence: replay
  shows: [unlink-ignores-owner]
  form: spin
  scenario: single/overrun
  flags: [--guard, none]
  finding: foreign-release
  notes: The fix checks the owner with a command of its own, which leaves the bug get-then-delete.
