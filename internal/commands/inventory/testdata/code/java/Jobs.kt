package shop

import org.redisson.api.RedissonClient
import redis.clients.jedis.Jedis
import redis.clients.jedis.params.SetParams

class Jobs(private val redisson: RedissonClient, private val jedis: Jedis) {
    fun run() {
        val lock = redisson.getLock("jobs")
        if (!lock.tryLock()) return
        try {
            work()
        } finally {
            lock.unlock()
        }
    }

    // The last expression is the value of the block.
    fun take(name: String) = redisson.getLock(name).let { lock ->
        lock.tryLock()
    }

    fun lockByHand(owner: String): Boolean =
        jedis.set("jobs:lock", owner, SetParams().nx().px(30_000)) == "OK"

    fun lockForever(owner: String): Boolean =
        jedis.set("jobs:lock", owner, SetParams().nx()) == "OK"

    fun save(user: String) {
        jedis.set("user", user)
    }
}
