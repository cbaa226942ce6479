name: redlock/hammer
about: workers hammer the resource under one plan of faults
lock:
  system: redlock
  ttl: 1s
  timeout_factor: 0.25
  fail_fast: true
  token: quorum
  context_timeout: true
nodes:
  persistence: everysec
hosts: 5
workload:
  kind: counter
  discipline: checks-lease
  rounds: 1
  for: 30s
  work: 10ms
  rest: 100ms
  retry:
  - 100ms
  - 71ms
  - 127ms
  - 89ms
  - 113ms
  - 79ms
  - 121ms
guards:
- none
- fence-read
faults:
- fault: pause-host
  hosts:
  - holder
  from: at 979ms then before holder writes
  for: 2.002s
  most: 10s
- fault: hold
  hosts:
  - holder
  nodes:
  - resource
  direction: requests
  optional: true
  from: at 3.961s then before holder writes
  for: 2.1s
  most: 10s
- fault: reset
  hosts:
  - holder
  optional: true
  from: at 3.961s then before holder writes
  most: 10s
- fault: partition
  hosts:
  - holder
  optional: true
  from: at 3.961s then before holder writes
  for: 2.1s
  most: 10s
- fault: delay
  nodes:
  - holder
  latency: 20ms
  optional: true
  from: at 6.89s then after holder released
  for: 579ms
  most: 10s
- fault: partition
  hosts:
  - holder
  nodes:
  - holder
  how: split
  optional: true
  from: at 8.364s then before holder writes
  for: 3.322s
  most: 10s
- fault: crash-node
  nodes:
  - holder
  from: at 12.447s then before holder writes
  for: 3.396s
  most: 10s
- fault: clock-jump
  nodes:
  - holder
  by: 1.646s
  from: at 16.566s then before holder writes
  most: 10s
- fault: crash-node
  nodes:
  - holder
  from: at 17.1s then before holder writes
  for: 3.17s
  most: 10s
- fault: hold
  hosts:
  - holder
  nodes:
  - resource
  direction: requests
  optional: true
  from: at 20.938s then before holder writes
  for: 1.889s
  most: 10s
- fault: reset
  hosts:
  - holder
  optional: true
  from: at 20.938s then before holder writes
  most: 10s
- fault: partition
  hosts:
  - holder
  optional: true
  from: at 20.938s then before holder writes
  for: 1.889s
  most: 10s
- fault: clock-jump
  nodes:
  - holder
  by: 1.694s
  from: at 23.749s then before holder writes
  most: 10s
- fault: partition
  hosts:
  - holder
  nodes:
  - holder
  how: split
  optional: true
  from: at 24.606s then before holder writes
  for: 3.437s
  most: 10s
expect:
  fence-read:
    outcome: any
    may:
    - lockout
    - sleeping-waiter
    never:
    - lost-update
  none:
    outcome: any
    may:
    - lockout
    - sleeping-waiter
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
deadline: 1m6.2s
