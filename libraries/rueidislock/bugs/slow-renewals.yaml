id: x_lockchaos-rueidislock-slow-renewals
modified: 2026-12-29T00:00:00Z
summary: the delays of slow renewals add up until the lock expires
details: >-
  Each renewal adds a fixed interval to the deadline, but the next interval begins only after the reply.
affected:
  - package: {ecosystem: Go, name: github.com/redis/rueidis}
    versions: [1.0.69]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 1.0.70}]}
references:
  - {type: FIX, url: "https://github.com/redis/rueidis/pull/924"}
database_specific:
  kind: bug
  evidence: replay
  shows: [renewal-falls-behind]
  search: true
  passes: [rueidislock@1.0.70]
  scenario: ./slow-renewals.scenario.yaml
  finding: stale-holder
