import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A lock in a row of PostgreSQL, with a lease. To test your own, let main call it. For withLock(name, work),
 * see HostkitBlock.java.
 */
public final class MyLock implements Hostkit.Grant {
	static final String TABLE = "CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY, owner text NOT NULL, until timestamptz NOT NULL)";
	// All times come from the server, so the clocks and zones of the clients do not matter.
	static final String ACQUIRE = "INSERT INTO locks (until, name, owner) VALUES (clock_timestamp() + ? * interval '1 ms', ?, ?)"
			+ " ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, until = excluded.until WHERE locks.until <= clock_timestamp()";
	static final String EXTEND = "UPDATE locks SET until = clock_timestamp() + ? * interval '1 ms' WHERE name = ? AND owner = ? AND until > clock_timestamp()";
	static final String RELEASE = "DELETE FROM locks WHERE name = ? AND owner = ?";

	private final HostkitPostgres database;
	private final String name;
	private final long ttlMs;
	private final String owner = UUID.randomUUID().toString();

	MyLock(HostkitPostgres database, String name, long ttlMs) {
		this.database = database;
		this.name = name;
		this.ttlMs = ttlMs;
	}

	/** Returns false if the lock is busy. */
	boolean acquire() throws SQLException {
		long asked = System.nanoTime();
		boolean acquired = database.changesRow(ACQUIRE, ttlMs, name, owner);
		if (acquired && isOver(asked)) {
			throw new Hostkit.TooLate();
		}
		return acquired;
	}

	@Override
	public boolean extend() throws SQLException {
		long asked = System.nanoTime();
		boolean extended = database.changesRow(EXTEND, ttlMs, name, owner);
		return extended && !isOver(asked);
	}

	@Override
	public boolean release() throws SQLException {
		return database.changesRow(RELEASE, name, owner);
	}

	/** A lease counts from its request, because the reply may come late. */
	private boolean isOver(long asked) {
		return System.nanoTime() - asked >= TimeUnit.MILLISECONDS.toNanos(ttlMs);
	}

	/** Connects the lock to chaos. */
	public static void main(String[] args) {
		Hostkit.serve(Map.of("clients", true), init -> {
			HostkitPostgres database = new HostkitPostgres(init);
			database.changesRow(TABLE);
			return (name, ask) -> {
				MyLock lock = new MyLock(database, name, init.ttlMs());
				return lock.acquire() ? lock : null;
			};
		});
	}
}
