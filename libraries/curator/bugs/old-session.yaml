id: x_lockchaos-curator-old-session
modified: 2026-12-29T00:00:00Z
summary: two clients have the lock after a session has ended
details: >-
  The session ends during `InterProcessMutex.acquire`, and the client takes the znode of its old session
  for the lock. ZooKeeper then deletes this znode, and a second client gets the lock.
affected:
  - package: {ecosystem: Maven, name: "org.apache.curator:curator-recipes"}
    versions: [5.4.0]
references:
  - {type: REPORT, url: "https://github.com/apache/curator/issues/1121"}
database_specific:
  kind: bug
  condition: the retry policy keeps retrying for longer than the session timeout
  evidence: replay
  with: three members of ZooKeeper 3.8.0
  scenario: ./old-session.scenario.yaml
  lock: none
  finding: false-lease
  rate: 20 of 20 runs
  change: >-
    Compare the `ephemeralOwner` of the znode with the current session, and create a new znode if they
    differ.
  notes: >-
    The report is CURATOR-604. The bug needs a retry policy that lasts longer than the session. The tests
    use `RetryNTimes(100, 100)`.
