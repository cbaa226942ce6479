id: x_lockchaos-redisson-multi-lock-unlock
modified: 2026-12-27T00:00:00Z
summary: a multi lock hides the errors of its unlock
details: >-
  `unlock` returns as usual if its command gets lost. After a re-entry, the count stays too high, so the
  last unlock leaves the key.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0]
database_specific:
  evidence: replay
  causes: [orphan-in-release-after-repeated-leave]
  form: redlock
  search: true
  finding: orphan
  change: Throw the first error after all locks have been tried.
