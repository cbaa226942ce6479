// The Redis provider of ShedLock as a host of lockchaos. The argument is the form: default or safe-update.
import java.time.Duration;
import java.util.*;
import net.javacrumbs.shedlock.core.*;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;

public final class ShedLockHost {
	private ShedLockHost() {}

	public static void main(String[] args) {
		Hostkit.serve(Map.of("ttl", true, "clients", true, "threads", true, "names", true, "release_twice", true, "key", "job-lock:default:{lock}"), init -> {
			RedisLockProvider.Builder builder = new RedisLockProvider.Builder(SpringRedis.connect(init));
			if (List.of(args).contains("safe-update")) Hostkit.call(builder, "safeUpdate", true);
			LockProvider provider = builder.build();
			return (name, ask) -> {
				Duration lease = Duration.ofMillis(ask.ttlMs());
				Duration atLeast = Duration.ofMillis(Math.min(init.option("lockAtLeastFor", 0), ask.ttlMs()));
				return provider.lock(new LockConfiguration(ClockProvider.now(), name, lease, atLeast)).map(lock -> new ShedLockGrant(lock, lease)).orElse(null);
			};
		});
	}
}
