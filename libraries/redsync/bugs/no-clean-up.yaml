id: x_lockchaos-redsync-no-clean-up
modified: 2026-12-29T00:00:00Z
summary: a failed call of Lock leaves its key behind
details: >-
  If no node answers in time, `Lock` returns the error and sends no release. The key blocks everybody for
  one TTL.
affected:
  - package: {ecosystem: Go, name: github.com/go-redsync/redsync/v4}
    versions: [4.6.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.0.0}, {fixed: 4.7.1}]}
references:
  - {type: FIX, url: "https://github.com/go-redsync/redsync/commit/3d3e3d5"}
database_specific:
  kind: bug
  evidence: replay
  shows: [acquire-outlives-error]
  search: true
  passes: [redsync@4.7.1]
  scenario: ./no-clean-up.scenario.yaml
  finding: orphan
