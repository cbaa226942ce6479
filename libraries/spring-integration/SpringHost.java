// RedisLockRegistry of Spring Integration as a host of lockchaos. The argument is the form: spin, pub-sub or renew.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

public final class SpringHost {
	private final RedisLockRegistry registry;
	private final long ttlMs;
	private final boolean ownLeases; // since 7.0, each call can name its lease
	private boolean renews;

	public static void main(String[] args) {
		boolean subscribes = List.of(args).contains("pub-sub");
		Map<String, Object> can = new ConcurrentSkipListMap<>(Map.of("wait", true, "reentry", true, "clients", true, "key", "locks:{lock}"));
		for (String ability : List.of("threads", "names", "endless", "cancel", "release_twice")) can.put(ability, true);
		can.put("cancel_any", true);
		boolean renews = List.of(args).contains("renew");
		can.put("silent_loss", renews);
		if (!subscribes) can.put("poll_ms", 100);
		Hostkit.serve(can, init -> {
			SpringHost host = new SpringHost(init, subscribes);
			if (renews) host.startRenewals(init);
			can.put("ttl", host.ownLeases && !renews);
			return host::take;
		});
	}

	private SpringHost(Hostkit.Init init, boolean subscribes) throws Exception {
		ttlMs = init.ttlMs();
		registry = new RedisLockRegistry(SpringRedis.connect(init), "locks", init.ttlMs());
		init.toClose().add(registry::destroy);
		ownLeases = Hostkit.method(registry, "renewLock", 2) != null;
		if (subscribes) {
			java.lang.reflect.Method setter = Hostkit.method(registry, "setRedisLockType", 1);
			if (setter == null) throw new UnsupportedOperationException("this version has no method setRedisLockType");
			setter.invoke(registry, setter.getParameterTypes()[0].getField("PUB_SUB_LOCK").get(null));
		}
	}

	private void startRenewals(Hostkit.Init init) throws Exception {
		ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
		scheduler.initialize();
		init.toClose().add(scheduler::shutdown);
		Hostkit.call(registry, "setRenewalTaskScheduler", scheduler);
		renews = true;
	}

	private Hostkit.Grant take(String name, Hostkit.Ask ask) throws Exception {
		Lock lock = registry.obtain(name);
		Duration lease = Duration.ofMillis(ask.ttlMs());
		if (ask.endless() && ask.ttlMs() == ttlMs) {
			lock.lockInterruptibly();
		} else if (!tryLock(lock, Duration.ofMillis(ask.waitMs()), lease)) {
			return null;
		}
		return new Hostkit.Grant() {
			public boolean release() {
				try {
					lock.unlock();
					return true;
				} catch (ConcurrentModificationException | IllegalStateException expired) { // the type depends on the version
					return false;
				}
			}

			public Boolean lost() { return renews ? false : null; } // the renewals tell nobody of a loss

			public boolean extend() throws Exception {
				if (renews) throw new UnsupportedOperationException();
				try {
					Hostkit.call(registry, "renewLock", ownLeases ? new Object[] {name, lease} : new Object[] {name});
					return true;
				} catch (IllegalStateException expired) {
					return false;
				}
			}
		};
	}

	private boolean tryLock(Lock lock, Duration wait, Duration lease) throws Exception {
		if (!ownLeases) return lock.tryLock(wait.toMillis(), TimeUnit.MILLISECONDS);
		return (Boolean) Hostkit.call(lock, "tryLock", wait, lease);
	}
}
