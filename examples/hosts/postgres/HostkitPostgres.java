import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** The connection of the examples to PostgreSQL: one session in autocommit. It connects again after an error. */
public final class HostkitPostgres {
	private final String url;
	private Connection connection;

	public HostkitPostgres(Hostkit.Init init) {
		url = init.jdbcUrl();
	}

	public boolean changesRow(String sql, Object... values) throws SQLException {
		if (connection == null || connection.isClosed()) {
			connection = DriverManager.getConnection(url);
		}
		try (PreparedStatement statement = connection.prepareStatement(sql)) {
			for (int i = 0; i < values.length; i++) {
				statement.setObject(i + 1, values[i]);
			}
			return statement.executeUpdate() == 1;
		}
	}
}
