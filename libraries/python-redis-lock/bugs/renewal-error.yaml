id: x_lockchaos-python-redis-lock-renewal-error
modified: 2026-12-29T00:00:00Z
summary: one failed renewal ends all renewals
details: The thread of `auto_renewal` ends at its first error, and nothing tells the holder.
affected:
  - package: {ecosystem: PyPI, name: python-redis-lock}
    versions: [4.0.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 2.2.0}]}
database_specific:
  kind: bug
  condition: >-
    `auto_renewal` is on
  evidence: replay
  shows: [renewal-stops-after-error]
  search: true
  form: renew
  with: one Redis, redis-py 8.2.1
  scenario: ./renewal-error.scenario.yaml
  finding: stale-holder
  change: >-
    Catch the errors of Redis in `_lock_renewer`, and try again after a short pause while the lease lasts.
  workaround: Turn `auto_renewal` off, and call `extend` yourself.
  option: kind=extend
