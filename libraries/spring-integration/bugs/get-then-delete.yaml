id: x_lockchaos-spring-integration-get-then-delete
modified: 2026-12-26T00:00:00Z
summary: a slow unlock removes the lock of the next holder
details: >-
  `unlock` checks the owner with GET and deletes with a second command. The lease can end between them.
affected:
  - package: {ecosystem: Maven, name: "org.springframework.integration:spring-integration-redis"}
    versions: [6.1.2]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 6.0.7}, {introduced: 6.1.0}, {fixed: 6.1.3}]}
references:
  - {type: FIX, url: "https://github.com/spring-projects/spring-integration/commit/0450a323ec"}
database_specific:
  evidence: replay
  causes: [foreign-release-in-release]
  passes: [spring-integration@6.1.3]
  form: spin
  scenario: single/late-delete
  finding: foreign-release
