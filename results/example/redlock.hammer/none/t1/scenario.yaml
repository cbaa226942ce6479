name: redlock/hammer
about: workers hammer the resource under one plan of faults
lock:
  system: redlock
  ttl: 1s
  tries: 32
  timeout_factor: 0.25
nodes:
  persistence: none
hosts: 5
workload:
  kind: counter
  discipline: checks-lease
  rounds: 1
  for: 53.529s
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
  spacing: 6.42ms
guards:
- none
faults:
- fault: pause-host
  hosts:
  - holder
  from: at 980ms then before holder writes
  for: 2.14s
  most: 12.14s
- fault: hold
  hosts:
  - holder
  nodes:
  - resource
  direction: requests
  optional: true
  from: at 3.949s then before holder writes
  for: 1.929s
  most: 11.929s
- fault: reset
  hosts:
  - holder
  optional: true
  from: at 3.949s then before holder writes
  most: 10s
- fault: partition
  hosts:
  - holder
  optional: true
  from: at 3.949s then before holder writes
  for: 1.929s
  most: 11.929s
- fault: pause-host
  hosts:
  - holder
  from: at 6.8s then before holder writes
  for: 2.103s
  most: 12.103s
- fault: hold
  hosts:
  - holder
  nodes:
  - resource
  direction: requests
  optional: true
  from: at 9.793s then before holder writes
  for: 1.73s
  most: 11.73s
- fault: reset
  hosts:
  - holder
  optional: true
  from: at 9.793s then before holder writes
  most: 10s
- fault: partition
  hosts:
  - holder
  optional: true
  from: at 9.793s then before holder writes
  for: 1.73s
  most: 11.73s
- fault: partition
  hosts:
  - holder
  nodes:
  - holder
  how: split
  optional: true
  from: at 12.294s then after holder read
  after: 278ms
  work: 850ms
  for: 3.261s
  most: 13.261s
- fault: delay
  nodes:
  - holder
  latency: 20ms
  optional: true
  from: at 19.556s then after holder read
  after: 121ms
  work: 850ms
  for: 658ms
  most: 10.658s
- fault: clock-jump
  nodes:
  - holder
  by: 1.694s
  from: at 21.074s then after holder read
  after: 251ms
  work: 850ms
  most: 10s
- fault: delay
  nodes:
  - holder
  latency: 20ms
  optional: true
  from: at 22.861s then after holder read
  after: 53ms
  work: 850ms
  for: 974ms
  most: 10.974s
- fault: partition
  hosts:
  - holder
  nodes:
  - holder
  how: split
  optional: true
  from: at 24.533s then after holder read
  after: 130ms
  work: 850ms
  for: 3.225s
  most: 13.225s
- fault: clock-jump
  nodes:
  - holder
  by: 1.292s
  from: at 31.424s then after holder read
  after: 154ms
  work: 850ms
  most: 10s
- fault: restart-node
  nodes:
  - holder
  from: at 32.965s then after holder read
  after: 277ms
  work: 850ms
  most: 10s
- fault: partition
  nodes:
  - minority
  optional: true
  from: at 34.637s then after holder released
  until: after holder read
  for: 320ms
  most: 10.32s
- fault: restart-node
  nodes:
  - holder
  from: at 34.638s then after holder read
  after: 9ms
  work: 430ms
  most: 10s
- fault: crash-node
  nodes:
  - holder
  from: at 36.014s then after holder read
  after: 315ms
  work: 850ms
  for: 3.029s
  most: 13.029s
- fault: crash-node
  nodes:
  - holder
  from: at 43.19s then after holder read
  after: 109ms
  work: 850ms
  for: 3.194s
  most: 13.194s
- fault: restart-node
  nodes:
  - holder
  from: at 50.485s then after holder read
  after: 147ms
  work: 850ms
  most: 10s
- fault: partition
  nodes:
  - minority
  optional: true
  from: at 51.916s then after holder released
  until: after holder read
  for: 320ms
  most: 10.32s
- fault: restart-node
  nodes:
  - holder
  from: at 51.917s then after holder read
  after: 42ms
  work: 430ms
  most: 10s
expect:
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
deadline: 1m33.066s
