import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** The connection of the examples to PostgreSQL: one session in autocommit. It connects again after an error. */
public final class HostkitPostgres {
	private final String url;
	private Connection connection;

	public HostkitPostgres(Hostkit.Init init) {
		url = init.jdbcUrl();
	}

	public boolean changesRow(String sql, Object... values) throws SQLException {
		try (PreparedStatement statement = prepare(sql, values)) {
			return statement.executeUpdate() == 1;
		}
	}

	/** Returns the first column of the first row, or 0 if there is no row. */
	public long number(String sql, Object... values) throws SQLException {
		try (PreparedStatement statement = prepare(sql, values); ResultSet rows = statement.executeQuery()) {
			return rows.next() ? rows.getLong(1) : 0;
		}
	}

	private PreparedStatement prepare(String sql, Object... values) throws SQLException {
		if (connection == null || connection.isClosed()) {
			connection = DriverManager.getConnection(url);
		}
		PreparedStatement statement = connection.prepareStatement(sql);
		for (int i = 0; i < values.length; i++) {
			statement.setObject(i + 1, values[i]);
		}
		return statement;
	}
}
