id: x_lockchaos-leaderelection-late-release
modified: 2026-12-29T00:00:00Z
summary: a leader that was cut off releases the lease of the next leader
details: >-
  With `ReleaseOnCancel`, `release` gets the newest Lease, but `IsLeader` checks an older copy. A third
  candidate then leads while the second one still works.
affected:
  - package: {ecosystem: Go, name: k8s.io/client-go}
    versions: [0.36.8]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 0.34.0}]}
references:
  - {type: INTRODUCED, url: "https://github.com/kubernetes/kubernetes/pull/132849"}
database_specific:
  kind: bug
  condition: >-
    `ReleaseOnCancel` is on
  evidence: replay
  with: one API server of Kubernetes 1.36.8 with its etcd
  scenario: ./late-release.scenario.yaml
  lock: none
  finding: foreign-release
  rate: 19 of 20 runs
  change: Return if `oldLeaderElectionRecord.HolderIdentity` is not this candidate.
  notes: >-
    A pause of the leader has the same effect. `Update` succeeds, because it uses the newest
    `resourceVersion`. The third candidate becomes the leader a second later. No Debian package has the API
    server of Kubernetes. `scripts/kube-apiserver.sh` builds it in 10 minutes on two processors.
