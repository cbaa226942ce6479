// A lock that swallows interrupts, and must not be closed during a call.
import java.util.Map;
import java.util.concurrent.CountDownLatch;

public class Stubborn {
	static final CountDownLatch called = new CountDownLatch(1);
	static volatile boolean returned;

	public static void main(String[] args) {
		Hostkit.serve(Map.of("clients", true), init -> {
			if (init.host().equals("witness")) called.await();
			init.toClose().add(() -> {
				if (!returned) System.exit(3);
			});
			return (name, ask) -> {
				if (name.startsWith("warm-up")) return null;
				called.countDown();
				for (int swallowed = 0; swallowed < 2;) {
					try {
						Thread.sleep(600_000);
					} catch (InterruptedException e) {
						swallowed++;
					}
				}
				returned = true;
				return null;
			};
		});
	}
}
