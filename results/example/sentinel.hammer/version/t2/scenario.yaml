name: sentinel/hammer
about: workers hammer the resource under one plan of faults
made_by: hammer
lock:
  system: sentinel
  ttl: 4s
nodes:
  persistence: none
  down_after: 1s
hosts: 5
workload:
  kind: counter
  discipline: checks-lease
  rounds: 1
  recover: 48s
  work: 50ms
  rest: 100ms
  retry:
  - 100ms
  - 71ms
  - 127ms
  - 89ms
  - 113ms
  - 79ms
  - 121ms
  beat: 12.5ms
  spacing: 8.45ms
guards:
- version
order:
- w1 acquires at 500ms
- w2 acquires at 500ms
- w3 acquires at 500ms
- w4 acquires at 500ms
- w5 acquires at 500ms
faults:
- fault: cut-replication
  nodes:
  - replicas
  from: at 0s
  for: 4s
  most: 14s
  row: lagging-crash
  try: 1
- fault: crash-node
  nodes:
  - holder
  from: at 1s then after holder read
  after: 269.25ms
  work: 3.4s
  for: 15.3s
  most: 25.3s
  linger: 1.05s
  row: lagging-crash
  try: 1
expect:
  version:
    outcome: any
    may:
    - lockout
    - sleeping-waiter
    never:
    - lost-update
control: none
needs:
  before:
    attempts: 0
    grants: 0
  during:
    attempts: 0
    grants: 0
  after:
    attempts: 0
    grants: 0
needs_each:
  before:
    attempts: 0
    grants: 0
  during:
    attempts: 0
    grants: 0
  after:
    attempts: 0
    grants: 0
deadline: 2m21.3s
