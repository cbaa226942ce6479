id: x_lockchaos-spring-integration-get-then-delete
modified: 2026-12-29T00:00:00Z
summary: a slow unlock removes the lock of the next holder
details: >-
  `unlock` checks the owner with GET and deletes with a second command. The lease can end between them.
affected:
  - package: {ecosystem: Maven, name: "org.springframework.integration:spring-integration-redis"}
    versions: [6.1.2]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.0.0}, {limit: 5.0.0}]}
      - {type: ECOSYSTEM, events: [{introduced: 5.0.11}, {limit: 5.1.0}]}
      - {type: ECOSYSTEM, events: [{introduced: 5.1.2}, {fixed: 6.0.7}, {introduced: 6.1.0}, {fixed: 6.1.3}]}
references:
  - {type: FIX, url: "https://github.com/spring-projects/spring-integration/commit/0450a323ec"}
database_specific:
  kind: bug
  evidence: replay
  shows: [release-checks-too-early]
  passes: [spring-integration@6.1.3]
  form: spin
  scenario: single/late-delete
  finding: foreign-release
