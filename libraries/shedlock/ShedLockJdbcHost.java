// The JDBC provider of ShedLock as a host of lockchaos. The argument is the form: jdbc or jdbc-db-time.
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import java.util.*;
import net.javacrumbs.shedlock.core.*;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

public final class ShedLockJdbcHost {
	private static final String TABLE = "CREATE TABLE IF NOT EXISTS shedlock"
			+ " (name varchar(64) PRIMARY KEY, lock_until timestamp NOT NULL, locked_at timestamp NOT NULL, locked_by varchar(255) NOT NULL)";

	private ShedLockJdbcHost() {}

	public static void main(String[] args) {
		Map<String, Object> can = new TreeMap<>(Map.of("ttl", true, "clients", true, "names", true));
		Hostkit.serve(can, init -> {
			if (!init.options().containsKey("own_timeouts") && !init.stepped()) can.put("scaled", "minimumIdle 0 (usually 10)");
			HikariDataSource pool = new HikariDataSource();
			init.toClose().add(pool);
			pool.setJdbcUrl(init.jdbcUrl() + "&socketTimeout=" + (long) Math.ceil(init.option("commandTimeout", 0) / 1000.0));
			if (!init.options().containsKey("own_pool")) pool.setMinimumIdle(0); // each connection costs a process
			JdbcTemplate database = new JdbcTemplate(pool);
			database.execute(TABLE);
			var settings = JdbcTemplateLockProvider.Configuration.builder().withJdbcTemplate(database);
			settings.withLockedByValue(init.host()); // by default the name of the machine, which all hosts share here
			if (List.of(args).contains("jdbc-db-time")) Hostkit.call(settings, "usingDbTime");
			LockProvider provider = new JdbcTemplateLockProvider(settings.build());
			return (name, ask) -> {
				Duration lease = Duration.ofMillis(ask.ttlMs());
				Duration atLeast = Duration.ofMillis(Math.min(init.option("lockAtLeastFor", 0), ask.ttlMs()));
				return provider.lock(new LockConfiguration(ClockProvider.now(), name, lease, atLeast)).map(lock -> new ShedLockGrant(lock, lease)).orElse(null);
			};
		});
	}
}
