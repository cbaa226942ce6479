// The lock of echo.py.
import java.util.*;

public class Echo {
	static final List<Boolean> entries = new ArrayList<>(); // whether each reads

	public static void main(String[] args) {
		Hostkit.serve(Map.of("wait", true, "permits", 2), init -> (name, ask) -> {
			if (entries.size() == 2) return null;
			entries.add(ask.read());
			return new Hostkit.Grant() {
				public boolean release() { return entries.remove(Boolean.valueOf(ask.read())); }
				public boolean extend() { return ask.read() && !entries.contains(false); }
				public String owner() { return ask.waitMs() + (ask.read() ? " read " : " write ") + ask.ttlMs(); }
				public Long since() { return System.nanoTime() + 100_000_000_000L; }
			};
		});
	}
}
