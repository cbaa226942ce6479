name: single/shared-client
about: w1 and w2 are threads of one program and share its client, as in a web server; w3 is another program
lock: {system: single, ttl: 1s}
hosts: 3
threads: 2
workload: {kind: counter, rounds: 4, work: 30ms, rest: 1ms} # long enough for the other hosts to try
guards: [none]
needs: {before: {grants: 12}}
expect:
  none: {outcome: safe}
