id: x_lockchaos-nats-double-create
modified: 2026-12-29T00:00:00Z
summary: two workers that ask at the same time both get the lock
details: >-
  The server can accept two creates of one key in a bucket. The versions are those of the server.
affected:
  - package: {ecosystem: Go, name: github.com/nats-io/nats-server/v2}
    versions: [2.9.10]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 2.9.21}]}
references:
  - {type: REPORT, url: "https://github.com/nats-io/nats-server/issues/4320"}
database_specific:
  kind: bug
  evidence: replay
  passes: [nats@2.15.3]
  with: three members of NATS, client 1.56.0
  scenario: single/baseline
  lock: nats
  finding: double-grant
  rate: 18 of 20 runs
  notes: The host uses a key-value bucket as the documentation of NATS says.
