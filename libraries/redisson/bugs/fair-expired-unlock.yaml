id: x_lockchaos-redisson-fair-expired-unlock
modified: 2026-12-30T00:00:00Z
summary: the unlock does not report that a fair lock had expired
details: >-
  If the key is gone, `unlock` throws no exception. The holder does not learn of the loss.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0, 3.32.0]
database_specific:
  kind: bug
  evidence: replay
  shows: [release-hides-loss]
  finding: hidden-loss
  search: true
  form: fair
  workaround: Do not treat a successful unlock as proof that you still had the lock.
  change: Return nil if the key is gone, as the plain lock does.
