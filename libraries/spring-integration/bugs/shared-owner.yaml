id: x_lockchaos-spring-integration-shared-owner
modified: 2026-12-29T00:00:00Z
summary: a delayed unlock deletes a newer lock of the same RedisLockRegistry
details: All holds of one `RedisLockRegistry` have the same owner value.
affected:
  - package: {ecosystem: Maven, name: "org.springframework.integration:spring-integration-redis"}
    versions: [7.2.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 5.0.0}]}
references:
  - {type: INTRODUCED, url: "https://github.com/spring-projects/spring-integration/commit/f7f7bdd067"}
database_specific:
  kind: bug
  evidence: replay
  shows: [release-hits-next-hold]
  finding: double-grant
  search: true
  change: >-
    Add a random value for each hold to the id of the registry, and compare both in the scripts that unlock
    and renew.
