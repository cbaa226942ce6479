// A lock in a row of PostgreSQL, with a lease. To test your own, replace TABLE and the statements.
import java.sql.*;
import java.util.Map;
import java.util.UUID;

public final class MyLock {
	static final String TABLE = "CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY, owner text NOT NULL, until timestamptz NOT NULL)";
	// All times come from the server, so the clocks and zones of the clients do not matter.
	static final String ACQUIRE = "INSERT INTO locks (until, name, owner) VALUES (clock_timestamp() + ? * interval '1 ms', ?, ?)"
			+ " ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, until = excluded.until WHERE locks.until <= clock_timestamp()";
	static final String EXTEND = "UPDATE locks SET until = clock_timestamp() + ? * interval '1 ms' WHERE name = ? AND owner = ? AND until > clock_timestamp()";
	static final String RELEASE = "DELETE FROM locks WHERE name = ? AND owner = ?";

	private final Hostkit.Init init;
	private Connection connection;

	private MyLock(Hostkit.Init init) { this.init = init; }

	public static void main(String[] args) {
		Hostkit.serve(Map.of("clients", true), init -> {
			MyLock lock = new MyLock(init);
			lock.changesRow(TABLE);
			return (name, ask) -> lock.acquire(name);
		});
	}

	private Hostkit.Grant acquire(String name) throws SQLException {
		String owner = UUID.randomUUID().toString();
		if (!lease(ACQUIRE, name, owner)) return null; // another host has the lock
		return new Hostkit.Grant() {
			public boolean release() throws SQLException { return changesRow(RELEASE, name, owner); }

			public boolean extend() throws SQLException { return lease(EXTEND, name, owner); }
		};
	}

	private boolean lease(String sql, String name, String owner) throws SQLException {
		long began = System.nanoTime();
		boolean got = changesRow(sql, init.ttlMs(), name, owner);
		if (got && System.nanoTime() - began >= init.ttlMs() * 1_000_000) throw new Hostkit.TooLate(); // the reply has come after the lease
		return got;
	}

	private boolean changesRow(String sql, Object... values) throws SQLException {
		if (connection == null || connection.isClosed()) connection = DriverManager.getConnection(init.jdbcUrl());
		try (PreparedStatement statement = connection.prepareStatement(sql)) {
			for (int i = 0; i < values.length; i++) statement.setObject(i + 1, values[i]);
			return statement.executeUpdate() == 1;
		}
	}
}
