import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A lock on one Redis, with a lease and a fencing token. To test your own, let main call it. For
 * withLock(name, work), see HostkitBlock.java.
 */
public final class MyLock implements Hostkit.Grant {
	// The token must be created together with the lock.
	static final String ACQUIRE = "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and redis.call('INCR', KEYS[1] .. ':token') or 0";
	static final String EXTEND = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('PEXPIRE', KEYS[1], ARGV[2]) or 0";
	static final String RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

	private final HostkitRedis redis;
	private final String key;
	private final long ttlMs;
	private final String owner = UUID.randomUUID().toString();
	private long token;

	MyLock(HostkitRedis redis, String key, long ttlMs) {
		this.redis = redis;
		this.key = key;
		this.ttlMs = ttlMs;
	}

	/** Returns false if the lock is busy. */
	boolean acquire() throws IOException {
		long asked = System.nanoTime();
		token = redis.eval(ACQUIRE, key, owner, ttlMs);
		if (token != 0 && isOver(asked)) {
			throw new Hostkit.TooLate();
		}
		return token != 0;
	}

	@Override
	public boolean extend() throws IOException {
		long asked = System.nanoTime();
		boolean extended = redis.eval(EXTEND, key, owner, ttlMs) == 1;
		return extended && !isOver(asked);
	}

	@Override
	public boolean release() throws IOException {
		return redis.eval(RELEASE, key, owner) == 1;
	}

	@Override
	public String owner() {
		return owner;
	}

	@Override
	public long token() {
		return token;
	}

	/** A lease counts from its request, because the reply may come late. */
	private boolean isOver(long asked) {
		return System.nanoTime() - asked >= TimeUnit.MILLISECONDS.toNanos(ttlMs);
	}

	/** Connects the lock to chaos. */
	public static void main(String[] args) {
		Hostkit.serve(init -> {
			HostkitRedis redis = new HostkitRedis(init);
			return name -> {
				MyLock lock = new MyLock(redis, name, init.ttlMs());
				return lock.acquire() ? lock : null;
			};
		});
	}
}
