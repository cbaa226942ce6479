import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A correct leader election in a row of PostgreSQL. To test yours, change main at the end. */
public final class MyElection {
	private static final String TABLE = "CREATE TABLE IF NOT EXISTS leaders (name text PRIMARY KEY, leader text NOT NULL, epoch bigint NOT NULL, until timestamptz NOT NULL)";
	/** Takes a free lease, or renews our own. Returns the epoch of the term, or no row if another candidate leads. */
	private static final String CLAIM = """
			INSERT INTO leaders VALUES (?, ?, 1, now() + ? * interval '1 ms')
			ON CONFLICT (name) DO UPDATE
			SET leader = excluded.leader, until = excluded.until, epoch = leaders.epoch + (leaders.until <= now())::int
			WHERE leaders.leader = excluded.leader OR leaders.until <= now()
			RETURNING epoch""";
	/** The row stays, so that the next epoch is higher. */
	private static final String RESIGN = "UPDATE leaders SET until = now() WHERE name = ? AND leader = ?";

	private record Term(long epoch, long endNanos) {}

	private final HostkitPostgres database;
	private final String name;
	private final String id;
	private final Duration ttl;
	private final CountDownLatch stopping = new CountDownLatch(1);
	private final Thread thread = new Thread(this::campaign, "election");
	private volatile Term term; // null for a follower

	public MyElection(HostkitPostgres database, String name, String id, Duration ttl) {
		this.database = database;
		this.name = name;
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
			database.changesRow(RESIGN, name, id);
		} catch (SQLException e) {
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
			long epoch = database.number(CLAIM, name, id, ttl.toMillis());
			term = epoch == 0 ? null : new Term(epoch, sent + ttl.toNanos());
		} catch (SQLException e) {
			System.err.println("cannot claim the lease: " + e);
		}
	}

	public static void main(String[] args) throws IOException {
		HostkitElection.serve(candidate -> {
			var database = new HostkitPostgres(candidate.init());
			database.changesRow(TABLE);
			var election = new MyElection(database, candidate.name(), candidate.id(), candidate.ttl());
			candidate.start(election::start);
			candidate.stop(election::stop);
			candidate.leads(election::isLeader);
		});
	}
}
