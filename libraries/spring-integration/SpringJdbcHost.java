// JdbcLockRegistry of Spring Integration as a host of lockchaos.
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.jdbc.lock.*;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

public final class SpringJdbcHost {
	// Only versions since 7.0 fill the last column.
	private static final String TABLE = "CREATE TABLE IF NOT EXISTS int_lock (lock_key char(36), region varchar(100), client_id char(36),"
			+ " created_date timestamp NOT NULL, expired_after timestamp, PRIMARY KEY (lock_key, region))";

	private SpringJdbcHost() {}

	public static void main(String[] args) {
		Map<String, Object> can = new TreeMap<>(
				Map.of("wait", true, "poll_ms", 100, "reentry", true, "clients", true, "threads", true, "names", true, "endless", true, "cancel", true));
		Hostkit.serve(can, init -> {
			if (!init.options().containsKey("own_timeouts") && !init.stepped()) can.put("scaled", "minimumIdle 0 (usually 10)");
			JdbcLockRegistry registry = open(init);
			return (name, ask) -> take(registry, name, ask);
		});
	}

	private static JdbcLockRegistry open(Hostkit.Init init) throws Exception {
		HikariDataSource pool = new HikariDataSource();
		init.toClose().add(pool);
		pool.setJdbcUrl(init.jdbcUrl() + "&socketTimeout=" + (long) Math.ceil(init.option("commandTimeout", 0) / 1000.0));
		if (!init.options().containsKey("own_pool")) pool.setMinimumIdle(0); // each connection costs a process
		new JdbcTemplate(pool).execute(TABLE);
		DefaultLockRepository repository = new DefaultLockRepository(pool);
		Hostkit.call(repository, "setTransactionManager", new DataSourceTransactionManager(pool));
		if (Hostkit.method(repository, "setTimeToLive", 1) != null) Hostkit.call(repository, "setTimeToLive", (int) init.ttlMs());
		repository.afterPropertiesSet();
		Hostkit.call(repository, "afterSingletonsInstantiated");
		try {
			return JdbcLockRegistry.class.getConstructor(LockRepository.class, Duration.class).newInstance(repository, Duration.ofMillis(init.ttlMs()));
		} catch (NoSuchMethodException before7) {
			return new JdbcLockRegistry(repository);
		}
	}

	private static Hostkit.Grant take(JdbcLockRegistry registry, String name, Hostkit.Ask ask) throws Exception {
		Lock lock = registry.obtain(name);
		if (ask.endless()) {
			lock.lockInterruptibly();
		} else if (!lock.tryLock(ask.waitMs(), TimeUnit.MILLISECONDS)) {
			return null;
		}
		return new Hostkit.Grant() {
			public boolean release() {
				try {
					lock.unlock();
					return true;
				} catch (ConcurrentModificationException expired) {
					return false;
				}
			}

			public boolean extend() throws Exception {
				try {
					Hostkit.call(registry, "renewLock", name);
					return true;
				} catch (IllegalMonitorStateException expired) {
					return false;
				}
			}
		};
	}
}
