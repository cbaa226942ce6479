id: x_lockchaos-spring-integration-dead-holder
modified: 2026-12-29T00:00:00Z
summary: a waiter keeps sleeping if the lock expires without a release
details: >-
  With `PUB_SUB_LOCK`, only an unlock wakes a waiter. After an expiry, it sleeps to the end of its wait.
affected:
  - package: {ecosystem: Maven, name: "org.springframework.integration:spring-integration-redis"}
    versions: [7.2.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 5.5.7}]}
database_specific:
  kind: bug
  evidence: replay
  shows: [wait-relies-on-signal]
  form: pub-sub
  search: true
  finding: sleeping-waiter
  change: >-
    Wait at most for the rest of the lease, and then try again.
  workaround: Use the default lock type `SPIN_LOCK` instead of `PUB_SUB_LOCK`.
  option: kind=spin
