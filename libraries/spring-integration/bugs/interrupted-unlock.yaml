id: x_lockchaos-spring-integration-interrupted-unlock
modified: 2026-12-29T00:00:00Z
summary: the unlock of an interrupted thread deletes a newer lock of the same RedisLockRegistry
details: >-
  An interrupted thread deletes its key in the background. If its registry takes the lock again at once,
  that key is deleted.
affected:
  - package: {ecosystem: Maven, name: "org.springframework.integration:spring-integration-redis"}
    versions: [7.0.4]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 5.0.5}, {fixed: 6.5.9}, {introduced: 7.0.0}, {fixed: 7.0.5}]}
references:
  - {type: FIX, url: "https://github.com/spring-projects/spring-integration/commit/c0c90c03f9"}
database_specific:
  kind: bug
  evidence: program
  passes: [spring-integration@7.0.5]
  form: spin
  notes: >-
    A thread sets its interrupt flag, unlocks, clears the flag and locks again. A second registry then
    also got the lock in 35 of 50 rounds, and in none with 7.0.5.
