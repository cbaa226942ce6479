name: redlock/hammer
about: workers hammer the resource under one plan of faults
made_by: hammer
lock:
  system: redlock
  ttl: 1s
  tries: 32
  timeout_factor: 0.15
nodes:
  persistence: none
hosts: 5
workload:
  kind: counter
  discipline: checks-lease
  rounds: 1
  for: 1m10.395s
  recover: 20s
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
faults:
- fault: pause-host
  hosts:
  - holder
  from: at 829ms then before holder writes
  for: 1.729s
  most: 11.729s
  row: pause
  try: 1
- fault: partition
  nodes:
  - minority
  optional: true
  from: at 3.453s then after holder released
  until: after holder read
  for: 320ms
  most: 10.32s
  row: minority-clock
  try: 2
- fault: clock-jump
  nodes:
  - holder
  by: 1.733s
  from: at 3.454s then after holder read
  after: 61ms
  work: 430ms
  most: 10s
  row: minority-clock
  try: 2
- fault: crash-node
  nodes:
  - holder
  from: at 5.519s then after holder read
  after: 186ms
  work: 850ms
  for: 6.05s
  most: 16.05s
  linger: 1.05s
  row: crash
  try: 3
- fault: pause-node
  nodes:
  - holder
  from: at 12.239s then after holder read
  after: 23ms
  work: 850ms
  for: 6.05s
  most: 16.05s
  linger: 1.05s
  row: server-pause
  try: 4
- fault: restart-node
  nodes:
  - holder
  from: at 19.212s then after holder read
  after: 113ms
  work: 850ms
  most: 10s
  row: restart
  try: 5
- fault: partition
  hosts:
  - holder
  nodes:
  - holder
  how: split
  optional: true
  from: at 20.732s then after holder read
  after: 196ms
  work: 850ms
  for: 6.05s
  most: 16.05s
  linger: 1.05s
  row: partition
  try: 6
- fault: kill-host
  hosts:
  - holder
  from: at 27.85s then after holder read
  most: 10s
  row: holder-crash
  try: 7
- fault: hold
  hosts:
  - holder
  nodes:
  - resource
  direction: requests
  optional: true
  from: at 29.707s then before holder writes
  until: after holder read
  for: 2.087s
  most: 12.087s
  row: late-write
  try: 8
- fault: reset
  hosts:
  - holder
  optional: true
  from: at 29.707s then before holder writes
  most: 10s
  row: late-write
  try: 8
- fault: partition
  hosts:
  - holder
  optional: true
  from: at 29.707s then before holder writes
  until: after holder read
  for: 2.087s
  most: 12.087s
  row: late-write
  try: 8
- fault: partition
  nodes:
  - minority
  optional: true
  from: at 32.423s then after holder released
  until: after holder read
  for: 320ms
  most: 10.32s
  row: minority-restart
  try: 9
- fault: restart-node
  nodes:
  - holder
  from: at 32.424s then after holder read
  after: 81ms
  work: 430ms
  most: 10s
  row: minority-restart
  try: 9
- fault: clock-jump
  nodes:
  - holder
  by: 1.614s
  from: at 34.417s then after holder read
  after: 318ms
  work: 850ms
  most: 10s
  row: clock-jump
  try: 10
- fault: crash-node
  nodes:
  - holder
  from: at 35.838s then after holder read
  after: 130ms
  work: 850ms
  for: 6.05s
  most: 16.05s
  linger: 1.05s
  row: crash
  try: 11
- fault: restart-node
  nodes:
  - holder
  from: at 42.504s then after holder read
  after: 127ms
  work: 850ms
  most: 10s
  row: restart
  try: 12
- fault: clock-jump
  nodes:
  - holder
  by: 1.292s
  from: at 43.888s then after holder read
  after: 154ms
  work: 850ms
  most: 10s
  row: clock-jump
  try: 13
- fault: pause-host
  hosts:
  - holder
  from: at 45.429s then before holder writes
  until: after holder read
  for: 2.103s
  most: 12.103s
  row: pause
  try: 14
- fault: partition
  nodes:
  - minority
  optional: true
  from: at 48.422s then after holder released
  until: after holder read
  for: 320ms
  most: 10.32s
  row: minority-restart
  try: 15
- fault: restart-node
  nodes:
  - holder
  from: at 48.423s then after holder read
  after: 64ms
  work: 430ms
  most: 10s
  row: minority-restart
  try: 15
- fault: pause-node
  nodes:
  - holder
  from: at 50.265s then after holder read
  after: 182ms
  work: 850ms
  for: 6.05s
  most: 16.05s
  linger: 1.05s
  row: server-pause
  try: 16
- fault: kill-host
  hosts:
  - holder
  from: at 57.364s then after holder read
  most: 10s
  row: holder-crash
  try: 17
- fault: partition
  nodes:
  - minority
  optional: true
  from: at 59.2s then after holder released
  until: after holder read
  for: 320ms
  most: 10.32s
  row: minority-clock
  try: 18
- fault: clock-jump
  nodes:
  - holder
  by: 1.452s
  from: at 59.201s then after holder read
  after: 112ms
  work: 430ms
  most: 10s
  row: minority-clock
  try: 18
- fault: hold
  hosts:
  - holder
  nodes:
  - resource
  direction: requests
  optional: true
  from: at 1m1.048s then before holder writes
  for: 1.716s
  most: 11.716s
  row: late-write
  try: 19
- fault: reset
  hosts:
  - holder
  optional: true
  from: at 1m1.048s then before holder writes
  most: 10s
  row: late-write
  try: 19
- fault: partition
  hosts:
  - holder
  optional: true
  from: at 1m1.048s then before holder writes
  for: 1.716s
  most: 11.716s
  row: late-write
  try: 19
- fault: partition
  hosts:
  - holder
  nodes:
  - holder
  how: split
  optional: true
  from: at 1m3.302s then after holder read
  after: 93ms
  work: 850ms
  for: 6.05s
  most: 16.05s
  linger: 1.05s
  row: partition
  try: 20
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
deadline: 13m40.913s
