// The locks of Redisson as a host of lockchaos. The argument is the form, such as watchdog or fair.
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.lang.reflect.Proxy;
import java.util.*;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.RedissonMultiLock;
import org.redisson.api.*;
import org.redisson.client.RedisConnectionException;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.*;

public final class RedissonHost {
	private static final int PERMITS = 2;
	private static final Map<String, Object> can = new ConcurrentSkipListMap<>(
			Map.of("wait", true, "clients", true, "threads", true, "names", true, "endless", true, "cancel", true, "cancel_any", true, "release_twice", true));

	private final String form;
	private final Hostkit.Init init;
	private final List<RedissonClient> clients = new ArrayList<>();
	private final Set<String> scaled = new TreeSet<>(), semaphores = new ConcurrentSkipListSet<>();

	public static void main(String[] args) {
		String form = args.length > 0 ? args[0] : "watchdog";
		can.put("reentry", !form.equals("semaphore"));
		can.put("ttl", hasLease(form));
		can.put("silent_loss", !hasLease(form));
		can.put("tells_loss", !form.equals("redlock"));
		can.put("replica", !Set.of("semaphore", "multi", "redlock").contains(form) && waitsForReplicas());
		switch (form) {
		case "fair" -> can.put("several_keys", true);
		case "read-write" -> can.putAll(Map.of("read", true, "read_in_write", true, "downgrade", true));
		case "semaphore" -> can.put("permits", PERMITS);
		case "spin" -> can.put("poll_ms", 130); // the longest pause of its default back-off
		default -> {}
		}
		Hostkit.serve(can, init -> {
			RedissonHost host = new RedissonHost(form, init);
			return form.equals("semaphore") ? host::takePermit : host::take;
		});
	}

	/** Without a lease from the caller, the watchdog renews the lock. */
	private static boolean hasLease(String form) { return Set.of("lease", "semaphore", "multi", "redlock").contains(form); }

	/** The locks send WAIT since 3.12.5. */
	private static boolean waitsForReplicas() {
		String jar = Redisson.class.getProtectionDomain().getCodeSource().getLocation().getPath();
		return !jar.matches(".*redisson-(2\\..*|3\\.(\\d|1[01])\\..*|3\\.12\\.[0-4]\\.jar)");
	}

	/** Programs give their times in seconds where they can. */
	private static TimeUnit unitOf(long... millis) { return Arrays.stream(millis).allMatch(ms -> ms % 1000 == 0) ? SECONDS : MILLISECONDS; }

	private RedissonHost(String form, Hostkit.Init init) throws Exception {
		this.form = form;
		this.init = init;
		for (String node : form.equals("redlock") ? init.nodes().split(",") : new String[] {init.nodes()}) {
			RedissonClient client = connect(config(node));
			init.toClose().add(() -> client.shutdown(0, 100, MILLISECONDS));
			clients.add(client);
		}
		can.put("scaled", String.join(", ", scaled));
		if (!form.equals("semaphore")) lock("exists", false); // fails if this version lacks the form
	}

	/** Tries several times, because a cold JVM may need longer for its first login than the short timeout allows. */
	private static RedissonClient connect(Config config) {
		for (int tries = 1;; tries++) {
			try {
				return Redisson.create(config);
			} catch (RedisConnectionException e) {
				if (tries == 3) throw e;
			}
		}
	}

	private RLock lock(String name, boolean read) throws Exception {
		RedissonClient redisson = clients.get(0);
		return switch (form) {
		case "watchdog", "lease" -> redisson.getLock(name);
		case "fair" -> redisson.getFairLock(name);
		case "read-write" -> read ? redisson.getReadWriteLock(name).readLock() : redisson.getReadWriteLock(name).writeLock();
		case "fenced" -> (RLock) Hostkit.call(redisson, "getFencedLock", name);
		case "spin" -> (RLock) Hostkit.call(redisson, "getSpinLock", name);
		case "multi" -> new RedissonMultiLock(redisson.getLock(name), redisson.getLock(name + ":second"));
		case "redlock" -> (RLock) Hostkit.call(redisson, "getRedLock", (Object) clients.stream().map(c -> c.getLock(name)).toArray(RLock[]::new));
		default -> throw new UnsupportedOperationException("unknown form " + form);
		};
	}

	private Hostkit.Grant take(String name, Hostkit.Ask ask) throws Exception {
		RLock lock = lock(name, ask.read());
		Long token = tryLock(lock, ask);
		if (token == null) return null;
		boolean oneOwner = clients.size() == 1 && Hostkit.method(clients.get(0), "getId", 0) != null;
		String owner = oneOwner ? Hostkit.call(clients.get(0), "getId") + ":" + threadId() : "";
		return new Hostkit.Grant() { // an RLock has no call that extends its lease
			public boolean release() {
				try {
					lock.unlock();
					return true;
				} catch (IllegalMonitorStateException notHeld) {
					return false;
				}
			}

			public Boolean lost() { return hasLease(form) ? null : false; } // the watchdog tells nobody of a loss

			public String owner() { return owner; }

			public long token() { return token; }
		};
	}

	@SuppressWarnings("deprecation") // its successor needs Java 19
	private static long threadId() { return Thread.currentThread().getId(); }

	/** Returns the fencing token, 0 for a lock without tokens, or null if the lock is taken. */
	private Long tryLock(RLock lock, Hostkit.Ask ask) throws Exception {
		if (ask.endless()) return lockAtLast(lock, ask);
		boolean waits = ask.waitMs() > 0;
		TimeUnit unit = unitOf(ask.waitMs(), ask.ttlMs());
		long wait = unit.convert(ask.waitMs(), MILLISECONDS);
		if (form.equals("fenced")) {
			return (Long) (waits ? Hostkit.call(lock, "tryLockAndGetToken", wait, unit) : Hostkit.call(lock, "tryLockAndGetToken"));
		}
		boolean got;
		if (hasLease(form)) {
			long once = lock instanceof RedissonMultiLock ? -1 : 0; // a multi lock derives a first lease from any other wait
			got = lock.tryLock(waits ? wait : once, unit.convert(ask.ttlMs(), MILLISECONDS), unit);
		} else {
			got = waits ? lock.tryLock(wait, unit) : lock.tryLock();
		}
		return got ? 0L : null;
	}

	private Long lockAtLast(RLock lock, Hostkit.Ask ask) throws Exception {
		if (form.equals("fenced")) return (Long) Hostkit.call(lock, "lockAndGetToken");
		if (hasLease(form)) {
			TimeUnit unit = unitOf(ask.ttlMs());
			lock.lockInterruptibly(unit.convert(ask.ttlMs(), MILLISECONDS), unit);
		} else {
			lock.lockInterruptibly();
		}
		return 0L;
	}

	private Hostkit.Grant takePermit(String name, Hostkit.Ask ask) throws Exception {
		RPermitExpirableSemaphore semaphore = clients.get(0).getPermitExpirableSemaphore(name);
		if (!semaphores.contains(name)) semaphore.trySetPermits(PERMITS); // as each program does at its start
		semaphores.add(name);
		TimeUnit unit = unitOf(ask.waitMs(), ask.ttlMs());
		long lease = unit.convert(ask.ttlMs(), MILLISECONDS);
		String permit = ask.endless() ? semaphore.acquire(lease, unit) : semaphore.tryAcquire(unit.convert(ask.waitMs(), MILLISECONDS), lease, unit);
		if (permit == null) semaphores.remove(name); // a server that has lost its data needs the number again
		return permit == null ? null : new Hostkit.Grant() {
			public boolean release() { return semaphore.tryRelease(permit); }

			public boolean extend() { return semaphore.updateLeaseTime(permit, lease, unit); }

			public String owner() { return permit; }
		};
	}

	/** Returns the user's value of a time. Otherwise it is at most a share of the lease, because the defaults suit 30 s. */
	private int time(String name, long usual, double share) {
		long value = init.option(name, Math.min(usual, Math.round(init.ttlMs() * share)));
		if (value != usual && !init.options().containsKey(name)) scaled.add(name + " " + value + " ms (usually " + usual + ")");
		return (int) value;
	}

	/** Returns true unless the library keeps its pools. Small ones start faster. */
	private boolean shrinksPools() {
		if (!init.options().containsKey("own_timeouts") && !init.stepped()) scaled.add("fewer threads and idle connections");
		return !init.options().containsKey("own_pool");
	}

	/** With the option own_timeouts, the library keeps each time that the user has not set. */
	private boolean keepsDefault(String name) { return init.options().containsKey("own_timeouts") && !init.options().containsKey(name); }

	@SuppressWarnings({"deprecation", "removal"}) // old versions have only the deprecated setters
	private Config config(String node) throws Exception {
		Config config = new Config().setCodec(StringCodec.INSTANCE).setLockWatchdogTimeout(init.ttlMs());
		if (shrinksPools()) config.setThreads(1).setNettyThreads(2);
		if (form.equals("fair")) setTime(config, "fairLockWaitTimeout", 300_000, 1);
		Object servers; // old versions hide the class BaseConfig
		if (init.cluster() || !init.master().isEmpty() || !init.replica().isEmpty()) {
			servers = replicated(config);
		} else {
			SingleServerConfig single = config.useSingleServer().setAddress("redis://" + node);
			servers = shrinksPools() ? single.setConnectionMinimumIdleSize(2) : single;
		}
		if (init.options().containsKey("pingConnectionInterval")) Hostkit.call(servers, "setPingConnectionInterval", (int) init.option("pingConnectionInterval", 0));
		if (!keepsDefault("timeout")) Hostkit.call(servers, "setTimeout", time("timeout", 3000, 0.4)); // the retry of a lost renewal must come within the lease
		if (!keepsDefault("retryInterval")) Hostkit.call(servers, "setRetryInterval", time("retryInterval", 1500, 0.05));
		Hostkit.call(servers, "setRetryAttempts", (int) init.option("retryAttempts", (Integer) Hostkit.call(servers, "getRetryAttempts")));
		Hostkit.call(servers, "setConnectTimeout", (int) init.option("connectTimeout", (Integer) Hostkit.call(servers, "getConnectTimeout")));
		if (!init.password().isEmpty()) Hostkit.call(servers, "setPassword", init.password());
		return config;
	}

	/** Sets a time that old versions lack. It fails there only if the user asks for it. */
	private void setTime(Config config, String name, long usual, double share) throws Exception {
		if (keepsDefault(name)) return;
		String setter = "set" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
		if (init.options().containsKey(name) || Hostkit.method(config, setter, 1) != null) Hostkit.call(config, setter, (long) time(name, usual, share));
	}

	private Object replicated(Config config) throws Exception {
		setTime(config, "slavesSyncTimeout", 1000, 0.1);
		String checkReplicas = init.options().get("checkLockSyncedSlaves");
		if (checkReplicas != null) Hostkit.call(config, "setCheckLockSyncedSlaves", Boolean.parseBoolean(checkReplicas));
		BaseMasterSlaveServersConfig<?> servers;
		if (!init.replica().isEmpty()) {
			servers = config.useMasterSlaveServers().setMasterAddress("redis://" + init.nodes()).addSlaveAddress("redis://" + init.replica());
			can.put("synced", waitsForReplicas() && !"false".equals(checkReplicas));
		} else if (init.cluster()) {
			ClusterServersConfig cluster = config.useClusterServers().addNodeAddress(uris(init.nodes()));
			servers = keepsDefault("scanInterval") ? cluster : cluster.setScanInterval(time("scanInterval", cluster.getScanInterval(), 0.25));
		} else {
			SentinelServersConfig sentinel = config.useSentinelServers().setMasterName(init.master()).addSentinelAddress(uris(init.sentinels()));
			servers = keepsDefault("scanInterval") ? sentinel : sentinel.setScanInterval(time("scanInterval", sentinel.getScanInterval(), 0.25));
			if (Hostkit.method(sentinel, "setSentinelPassword", 1) != null) Hostkit.call(sentinel, "setSentinelPassword", init.password());
		}
		if (shrinksPools()) {
			servers.setMasterConnectionMinimumIdleSize(2);
			servers.setSlaveConnectionMinimumIdleSize(1);
		}
		if (init.replica().isEmpty()) mapAddresses(servers);
		return servers;
	}

	private static String[] uris(String addresses) { return Arrays.stream(addresses.split(",")).map(a -> "redis://" + a).toArray(String[]::new); }

	/** Leads the addresses that the servers announce through the proxies of chaos. The type NatMapper has moved between versions. */
	private void mapAddresses(Object servers) throws Exception {
		Map<String, String> addresses = init.addresses();
		java.lang.reflect.Method setter = Hostkit.method(servers, "setNatMapper", 1);
		if (setter == null) {
			Hostkit.call(servers, "setNatMap", addresses);
			return;
		}
		setter.invoke(servers, Proxy.newProxyInstance(getClass().getClassLoader(), setter.getParameterTypes(), (mapper, method, arguments) -> {
			if (!method.getName().equals("map")) return method.invoke(addresses, arguments);
			String to = addresses.get(Hostkit.call(arguments[0], "getHost") + ":" + Hostkit.call(arguments[0], "getPort"));
			return to == null ? arguments[0] : method.getReturnType().getConstructor(String.class).newInstance("redis://" + to);
		}));
	}
}
