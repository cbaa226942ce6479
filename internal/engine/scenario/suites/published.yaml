suite: published
about: published lock libraries, all under the same faults
control: none # single/baseline shows each lock without faults
canary: {scenario: single/pause-after-acquire, guard: none}
locks: [redsync-single, redislock, redis-py, symfony, go-zero, rueidislock, etcd, nats, go-zookeeper, kazoo, curator, leaderelection, leaderelection-release, postgres]
known: # see docs/bugs.md
  redislock/late-answer: {outcome: violated, findings: [false-lease], may: [stale-holder, stale-write, lost-update]}
  redis-py/late-answer: {outcome: violated, findings: [false-lease], may: [stale-holder, stale-write, lost-update]}
  symfony/late-answer: {outcome: safe, findings: [long-lease]}
  symfony/kill-acquiring: {outcome: safe, findings: [long-lease, wedge]}
  symfony/hung-node: {outcome: safe, may: [unavailable, long-lease]} # if the server hangs between the two commands
  go-zero/late-answer: {outcome: violated, findings: [false-lease], may: [stale-holder, stale-write, lost-update]}
  go-zero/late-extend: {outcome: violated, findings: [silent-reacquire, stale-write, lost-update]}
  rueidislock/clock-jump: {outcome: violated, findings: [no-grant], may: [double-grant, stale-holder, stale-write, lost-update]}
  etcd/late-answer: {outcome: any, may: [stale-holder, stale-write, lost-update]}
  etcd/told-in-time: {outcome: any, may: [false-lease, stale-holder, stale-write, lost-update]}
  etcd/lost-release: {outcome: safe, findings: [wedge]}
  go-zookeeper/lost-release: {outcome: safe, findings: [wedge]}
  go-zookeeper/reset-links: {outcome: safe, may: [wedge]}
  go-zookeeper/hung-node: {outcome: safe, findings: [unavailable], may: [wedge]} # if a waiting host loses its connection
  leaderelection-release/pause-after-acquire: {outcome: any, may: [foreign-release, double-grant, silent-reacquire, stale-holder, stale-write, lost-update]}
  leaderelection-release/partition-holder: {outcome: any, may: [foreign-release, double-grant, silent-reacquire, stale-holder, stale-write, lost-update]}
  nats: {outcome: any, may: [unavailable]} # NATS servers before 2.9.21
scenarios: # without guards, which protect the resource from any lock
  - {scenario: single/baseline, guards: [none]}
  - {scenario: single/pause-after-acquire, guards: [none]}
  - scenario: single/overrun
    guards: [none]
    except: [rueidislock, etcd, go-zookeeper, kazoo, curator, leaderelection, leaderelection-release, postgres] # they keep the lock while the host works
  - single/watchdog-long-work
  - {scenario: single/partition-holder, guards: [none]}
  - single/told-in-time
  - {scenario: single/kill-holder, guards: [none]}
  - single/crash-no-persistence
  - {scenario: single/clock-jump, guards: [none]}
  - single/reset-links
  - single/hung-node
  - single/late-answer
  - single/late-extend
  - single/extend-while-taken
  - single/kill-acquiring
  - single/lost-release
