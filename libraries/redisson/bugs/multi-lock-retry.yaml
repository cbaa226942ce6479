id: x_lockchaos-redisson-multi-lock-retry
modified: 2026-12-29T00:00:00Z
summary: a multi lock counts its retry as a re-entry, so the unlock leaves the key
details: >-
  A waiter tries again after an error. If the failed command also runs, the unlock leaves the key.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0]
database_specific:
  kind: bug
  evidence: replay
  shows: [acquire-runs-twice]
  also: [redlock]
  form: multi
  search: true
  finding: orphan
  change: Give each acquire an id, and let the script ignore an id that it has seen.
