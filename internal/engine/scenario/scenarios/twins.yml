# Each of these scenarios is another scenario with the lock that its name begins with.
# If this lock has no fencing token, the guards that need one are left out.
redislock/baseline: {of: single/baseline}
redlock/baseline: {of: single/baseline}
redsync-single/baseline: {of: single/baseline}
single-bare-del/baseline: {of: single/baseline}
single-bare-expire/baseline: {of: single/baseline}
single-mint-after/baseline: {of: single/baseline}
single-mint-before/baseline: {of: single/baseline}
single-set-then-expire/baseline: {of: single/baseline}
redislock/pause-after-acquire: {of: single/pause-after-acquire}
redlock/pause-after-acquire: {of: single/pause-after-acquire, ttl: 500ms}
redsync-single/pause-after-acquire: {of: single/pause-after-acquire}
sentinel/pause-after-acquire: {of: single/pause-after-acquire, guards: [none, fence]}
redlock/payment:
  of: single/payment
  ttl: 500ms
  about: an order is charged twice in spite of Redlock, because a worker is stopped between its check and its charge
