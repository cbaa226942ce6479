name: cluster-redlock/no-majority
about: Redlock over the masters of one cluster; two of three answer MOVED, so nobody ever gets the lock
lock: {system: cluster-redlock, ttl: 300ms}
hosts: 2
deadline: 3s
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms, retry: 50ms}
guards: [none]
needs: {before: {attempts: 10}}
expect:
  # Without a grant, the run says nothing about safety. Its reason quotes MOVED.
  none: {outcome: inconclusive}
