id: x_lockchaos-redis-semaphore-shorter-timeout
modified: 2026-12-29T00:00:00Z
summary: a client removes permits that other clients still hold
details: >-
  Each client judges all permits by its own `lockTimeout`. A client with a shorter one takes live permits
  for expired.
affected:
  - package: {ecosystem: npm, name: redis-semaphore}
    versions: [5.8.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
database_specific:
  kind: bug
  condition: clients use different values of `lockTimeout` for the same key
  evidence: replay
  shows: [acquire-ignores-holder]
  finding: double-grant
  search: true
  form: semaphore
  workaround: Use one `lockTimeout` for all clients of a key.
  change: >-
    Store the end of each permit as its score, instead of its start, and remove only permits whose own end
    has passed.
