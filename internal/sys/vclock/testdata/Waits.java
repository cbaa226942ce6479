import java.nio.channels.Selector;
import java.util.concurrent.locks.LockSupport;

/** Waits for 10 s in each of four ways, and prints the seconds on both clocks. */
public final class Waits {
	private Waits() {}

	public static void main(String[] args) throws Exception {
		long monotonic = System.nanoTime(), wall = System.currentTimeMillis();
		Thread.sleep(10_000);
		System.gc();
		LockSupport.parkUntil(System.currentTimeMillis() + 10_000);
		synchronized (Waits.class) {
			Waits.class.wait(10_000);
		}
		try (Selector selector = Selector.open()) {
			selector.select(10_000);
		}
		System.out.println((System.nanoTime() - monotonic) / 1_000_000_000 + " " + (System.currentTimeMillis() - wall) / 1000);
	}
}
