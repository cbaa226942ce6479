id: x_lockchaos-spring-integration-colliding-names
modified: 2026-12-29T00:00:00Z
summary: holding one lock blocks some locks with other names
details: >-
  All names of a registry share 256 local locks. While one thread holds a name, other threads cannot get
  some free names.
affected:
  - package: {ecosystem: Maven, name: "org.springframework.integration:spring-integration-redis"}
    versions: [7.1.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 6.5.9}, {limit: 7.0.0}]}
      - {type: ECOSYSTEM, events: [{introduced: 7.0.5}, {fixed: 7.0.6}, {introduced: 7.1.0}, {fixed: 7.1.1}]}
references:
  - {type: FIX, url: "https://github.com/spring-projects/spring-integration/commit/1f75c8863a"}
database_specific:
  kind: bug
  evidence: program
  passes: [spring-integration@7.1.2]
  form: spin
  notes: >-
    With one name held, a second thread was refused 10 of 2000 free names.
