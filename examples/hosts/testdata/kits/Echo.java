// The lock of echo.py.
import java.util.Map;

public class Echo {
	static int entries;

	public static void main(String[] args) {
		Hostkit.serve(Map.of("wait", true, "permits", 2), init -> (name, ask) -> {
			if (entries == 2) return null;
			entries++;
			return new Hostkit.Grant() {
				public boolean release() { return entries-- > 0; }
				public boolean extend() { return true; }
				public String owner() { return ask.waitMs() + (ask.read() ? " read " : " write ") + ask.ttlMs(); }
				public Long since() { return System.nanoTime() + 100_000_000_000L; }
			};
		});
	}
}
