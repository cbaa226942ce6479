-- redis.call('SET', 'comment', 1, 'NX')
return redis.call('SET', KEYS[1], ARGV[1], 'NX')
