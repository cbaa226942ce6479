package shop

// take takes a lock and counts its holders in one step.
var take = redis.NewScript(`
	if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
		return redis.call('INCR', 'lock:token')
	end
`)

var takeLockForever = redis.NewScript(`return redis.call("setnx", KEYS[1], ARGV[1])`)
