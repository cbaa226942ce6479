import java.time.Duration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** A lock of any provider of ShedLock. */
final class ShedLockGrant implements Hostkit.Grant {
	private final Duration lease;
	private SimpleLock lock; // each extend replaces it; null after a refused one

	ShedLockGrant(SimpleLock lock, Duration lease) {
		this.lock = lock;
		this.lease = lease;
	}

	public boolean extend() {
		lock = lock.extend(lease, Duration.ZERO).orElse(null);
		return lock != null;
	}

	public boolean release() {
		if (lock != null) lock.unlock(); // does not tell whether the lock was lost
		return lock != null;
	}
}
