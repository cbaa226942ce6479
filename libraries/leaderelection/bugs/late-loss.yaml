id: x_lockchaos-leaderelection-late-loss
modified: 2026-12-29T00:00:00Z
summary: a leader learns too late that it has lost the lease
details: >-
  With `ReleaseOnCancel`, the context of a leader that is cut off ends only after `release` has waited for
  up to `RenewDeadline`. Another candidate can already lead.
affected:
  - package: {ecosystem: Go, name: k8s.io/client-go}
    versions: [0.36.8]
database_specific:
  kind: bug
  condition: >-
    `ReleaseOnCancel` is on
  evidence: replay
  with: one API server of Kubernetes 1.36.8 with its etcd
  scenario: single/partition-holder
  lock: leaderelection-release
  finding: stale-holder
  rate: 19 of 20 runs
  workaround: Leave `ReleaseOnCancel` off.
  change: End the context of `OnStartedLeading` before the release.
  notes: >-
    `RenewDeadline` is 10 s by default, with a lease of 15 s. No Debian package has the API server of
    Kubernetes. `scripts/kube-apiserver.sh` builds it in 10 minutes on two processors.
