import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A correct leader election on Redis. To test yours, change main at the end. */
public final class MyElection {
	/** Takes a free lease, or renews our own. Returns the epoch of the term, or 0 if another candidate leads. */
	private static final String CLAIM = """
			local leader = redis.call('GET', KEYS[1])
			if leader and leader ~= ARGV[1] then return 0 end
			redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
			return redis.call('INCRBY', KEYS[1] .. ':epoch', leader and 0 or 1)""";
	private static final String RESIGN = """
			if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
			return redis.call('DEL', KEYS[1])""";

	private record Term(long epoch, long endNanos) {}

	private final HostkitRedis redis;
	private final String key;
	private final String id;
	private final Duration ttl;
	private final CountDownLatch stopping = new CountDownLatch(1);
	private final Thread thread = new Thread(this::campaign, "election");
	private volatile Term term; // null for a follower

	public MyElection(HostkitRedis redis, String key, String id, Duration ttl) {
		this.redis = redis;
		this.key = key;
		this.id = id;
		this.ttl = ttl;
	}

	public void start() {
		thread.start();
	}

	/**
	 * Returns 0 for a follower. Send it with each effect, so that its store can refuse an earlier leader.
	 * The term ends by our own clock, even while a renewal hangs.
	 */
	public long epoch() {
		Term current = term;
		boolean lasts = current != null && current.endNanos() - System.nanoTime() > 0;
		return lasts ? current.epoch() : 0;
	}

	public boolean isLeader() {
		return epoch() != 0;
	}

	public void stop() throws InterruptedException {
		stopping.countDown();
		thread.join(); // a claim under way could win after the resignation
		term = null;
		try {
			redis.eval(RESIGN, key, id);
		} catch (IOException e) {
			System.err.println("cannot resign, so the lease must expire: " + e);
		}
	}

	private void campaign() {
		try {
			do {
				claim();
			} while (!stopping.await(ttl.toMillis() / 3, TimeUnit.MILLISECONDS));
		} catch (InterruptedException e) {
			Thread.currentThread().interrupt();
		}
	}

	private void claim() {
		long sent = System.nanoTime(); // the reply may come late
		try {
			long epoch = redis.eval(CLAIM, key, id, ttl.toMillis());
			term = epoch == 0 ? null : new Term(epoch, sent + ttl.toNanos());
		} catch (IOException e) {
			System.err.println("cannot claim the lease: " + e);
		}
	}

	public static void main(String[] args) throws IOException {
		HostkitElection.serve(candidate -> {
			var election = new MyElection(new HostkitRedis(candidate.init()), candidate.name(), candidate.id(), candidate.ttl());
			candidate.start(election::start);
			candidate.stop(election::stop);
			candidate.leads(election::isLeader);
		});
	}
}
