package shop;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.transaction.annotation.Transactional;

public class Locks {
    private final RedissonClient redisson;
    private final LockRegistry lockRegistry;
    private final StringRedisTemplate redis;

    /** Right: the result of tryLock is used. */
    public void right() throws InterruptedException {
        RLock lock = redisson.getLock("right");
        if (lock.tryLock(1, 10, TimeUnit.SECONDS)) {
            try {
                work();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Risky: the work also runs without the lock. */
    public void careless() throws InterruptedException {
        RLock lock = redisson.getLock("careless");
        lock.tryLock(1, 10, TimeUnit.SECONDS);
        try {
            work();
        } finally {
            lock.unlock();
        }
    }

    /** Risky: Spring commits after this method, and so after the unlock. */
    @Transactional
    public void pay(String order) {
        RLock lock = redisson.getFairLock("pay:" + order);
        lock.lock();
        try {
            work();
        } finally {
            lock.unlock();
        }
    }

    @Scheduled(cron = "0 */15 * * * *")
    @SchedulerLock(name = "report", lockAtMostFor = "14m", lockAtLeastFor = "1m")
    public void report() {
        work();
    }

    public void spring(String id) {
        Lock lock = lockRegistry.obtain(id);
        lock.lock();
        try {
            work();
        } finally {
            lock.unlock();
        }
    }

    public void zooKeeper() throws Exception {
        InterProcessMutex mutex = new InterProcessMutex(client, "/locks/job");
        if (mutex.acquire(5, TimeUnit.SECONDS)) {
            try {
                work();
            } finally {
                mutex.release();
            }
        }
    }

    public void zooKeeperCareless() throws Exception {
        InterProcessMutex mutex = new InterProcessMutex(client, "/locks/job");
        mutex.acquire(5, TimeUnit.SECONDS);
        work();
    }

    public void leader() throws Exception {
        LeaderLatch latch = new LeaderLatch(client, "/leader");
        latch.start();
    }

    /** Risky: without a TTL, and everybody removes it. */
    public boolean byHand(String id) {
        String key = "lock:" + id;
        Boolean taken = redis.opsForValue().setIfAbsent(key, "1");
        if (!Boolean.TRUE.equals(taken)) {
            return false;
        }
        try {
            work();
        } finally {
            redis.delete(key);
        }
        return true;
    }

    public boolean tryLock(String id, String token) {
        return redis.opsForValue()
                .setIfAbsent("job:" + id, token, Duration.ofSeconds(30));
    }

    /** Risky: the holder may die between the two commands. */
    public boolean twoSteps(String lockKey) {
        if (redis.opsForValue().setIfAbsent(lockKey, "1")) {
            redis.opsForValue().set(lockKey, "1", 10, TimeUnit.SECONDS);
            return true;
        }
        return false;
    }

    /** Risky: it releases before Spring commits. */
    @Transactional
    public void bookWithLock(String lockKey) {
        if (!redis.opsForValue().setIfAbsent(lockKey, "1", Duration.ofSeconds(30))) {
            return;
        }
        work();
        redis.delete(lockKey);
    }

    /** No distributed lock. */
    public void local() {
        ReentrantLock lock = new ReentrantLock();
        lock.tryLock();
        redis.opsForValue().setIfAbsent("user:1", "cached");
    }
}
