// The host protocol (docs/host-protocol.md) for a lock in Java. Copy this file next to your host.
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;

public class Hostkit {
	/** The settings of the run. nodes has the addresses of the servers, separated by commas. */
	public record Init(String host, String nodes, String password, long ttlMs, boolean checksLease) {}

	/** Connects to the servers. */
	public interface Open { Acquire open(Init init) throws Exception; }

	/** Tries once to take a lock. It returns null if another host holds it. */
	public interface Acquire { Grant acquire(String name) throws Exception; }

	/** How to take a lock: the longest wait or 0, as a reader or not, and the length of the lease. */
	public record Ask(long waitMs, boolean read, long ttlMs) {}

	/** Like Open, for a lock that announces abilities. */
	public interface OpenAsked { AcquireAsked open(Init init) throws Exception; }

	/** Like Acquire. A re-entry calls it again in the same thread. */
	public interface AcquireAsked { Grant acquire(String name, Ask ask) throws Exception; }

	/** Throw it if the lock was granted, but its lease was already over. */
	public static class TooLate extends RuntimeException {}

	/** A lock that is held. */
	public interface Grant {
		/** Returns false if the lock was lost before. */
		boolean release() throws Exception;

		/** Extends the lease by a full TTL. It returns false if the lock was lost before. */
		default boolean extend() throws Exception { throw new UnsupportedOperationException(); }

		/** Returns whether the library has noticed a loss, or null if it does not renew the lock by itself. */
		default Boolean lost() { return null; }

		default String owner() { return ""; }

		default long token() { return 0; }

		/** After a wait, returns the System.nanoTime() before the last try. */
		default Long since() { return null; }
	}

	private static class Held {
		Grant grant;
		Ask ask;
		Deque<Grant> inner = new ArrayDeque<>();
		long end; // of the lease, in nanoseconds
		boolean over;

		boolean lost() { return over || Boolean.TRUE.equals(grant.lost()); }

		String left() {
			return grant.lost() != null ? "" : ",\"validity_ms\":" + Math.max(0, (end - System.nanoTime()) / 1_000_000);
		}
	}

	/** Runs the host. */
	public static void serve(Open open) {
		serve(Map.of(), init -> {
			Acquire plain = open.open(init);
			return (name, ask) -> plain.acquire(name);
		});
	}

	/** Runs the host of a lock with abilities, such as Map.of("wait", true, "permits", 2). */
	public static void serve(Map<String, ?> can, OpenAsked open) {
		Map<String, Held> held = new ConcurrentHashMap<>();
		Init init = null;
		AcquireAsked library = null;
		for (Scanner in = new Scanner(System.in); in.hasNextLine();) {
			String line = in.nextLine(), op = field(line, "op"), id = field(line, "id"), thread = field(line, "thread"), code = null, text = "", reply = "";
			Held h = held.get(field(line, "grant"));
			try {
				long began = System.nanoTime(); // a lease begins before its command is sent
				AcquireAsked take = library;
				switch (op) {
				case "init" -> {
					init = new Init(field(line, "host"), field(line, "nodes"), field(line, "password"),
							number(line, "ttl_ms", 0), field(line, "discipline").equals("checks-lease"));
					library = open.open(init);
					StringJoiner fields = new StringJoiner(",", ",\"can\":{", "}").setEmptyValue("");
					can.forEach((name, value) -> fields.add("\"" + name + "\":" + value));
					reply = fields.toString();
				}
				case "acquire" -> {
					h = new Held();
					Ask ask = new Ask(number(line, "wait_ms", 0), field(line, "mode").equals("read"), number(line, "ttl_ms", init.ttlMs));
					h.grant = in(thread, () -> take.acquire(field(line, "lock"), ask));
					if (h.grant == null) {
						code = "refused";
						break;
					}
					h.ask = new Ask(0, ask.read, ask.ttlMs);
					h.end = Objects.requireNonNullElse(h.grant.since(), began) + ask.ttlMs * 1_000_000;
					held.put(id, h);
					reply = ",\"owner\":\"" + h.grant.owner() + "\",\"token\":" + h.grant.token() + h.left();
					if (h.grant.lost() != null) watch(id, h);
				}
				case "extend" -> {
					if (h.over || !in(thread, h.grant::extend)) code = "lost";
					else h.end = began + h.ask.ttlMs * 1_000_000;
					reply = h.left();
				}
				case "reenter" -> {
					Ask ask = h.ask;
					Grant inner = h.over ? null : in(thread, () -> take.acquire(field(line, "lock"), ask));
					if (inner == null) code = "lost";
					else h.inner.push(inner);
				}
				case "leave" -> {
					if (!in(thread, h.inner.pop()::release)) code = "lost";
				}
				case "check" -> { // does not query the servers
					if (h.lost() || init.checksLease && h.grant.lost() == null && h.end <= System.nanoTime()) code = "lost";
					reply = h.left();
				}
				case "release" -> {
					boolean known = h.lost();
					h.over = true;
					if (!in(thread, h.grant::release) || known) code = "lost";
				}
				}
			} catch (UnsupportedOperationException e) {
				code = "unsupported";
			} catch (TooLate e) {
				code = "too-late";
			} catch (Exception e) { // the server may have run the command or not
				code = "unavailable";
				text = e.toString().replaceAll("[\"\\\\\\p{Cntrl}]", "'");
			}
			if (code != null) {
				if (code.equals("lost")) h.over = true;
				reply = ",\"error\":{\"code\":\"" + code + "\",\"definite\":" + !Set.of("unavailable", "too-late").contains(code) + ",\"text\":\"" + text + "\"}";
			}
			say("{\"id\":" + id + ",\"ok\":" + (code == null) + reply + "}");
			if (op.equals("close")) System.exit(0);
		}
	}

	private static final Map<String, ExecutorService> threads = new HashMap<>();

	/** Calls the library in the thread of the request, because a reentrant lock belongs to a thread. */
	private static <T> T in(String thread, Callable<T> call) throws Exception {
		if (thread.isEmpty()) return call.call();
		try {
			return threads.computeIfAbsent(thread, t -> Executors.newSingleThreadExecutor()).submit(call).get();
		} catch (ExecutionException e) {
			throw e.getCause() instanceof Exception cause ? cause : e;
		}
	}

	/** Sends an event when the library notices that a lock is lost. */
	private static void watch(String id, Held h) {
		Thread t = new Thread(() -> {
			while (!h.lost()) sleep();
			if (!h.over) say("{\"event\":\"lost\",\"grant\":" + id + "}");
		});
		t.setDaemon(true);
		t.start();
	}

	private static void sleep() {
		try {
			Thread.sleep(5);
		} catch (InterruptedException e) {
			Thread.currentThread().interrupt();
		}
	}

	private static synchronized void say(String message) {
		System.out.println(message);
		System.out.flush();
	}

	private static long number(String line, String name, long absent) {
		String text = field(line, name);
		return text.isEmpty() ? absent : (long) Double.parseDouble(text);
	}

	/** Returns a field of a request, or "". A list is returned with commas. This works because no value contains quotes. */
	private static String field(String line, String name) {
		Matcher m = Pattern.compile("\"" + name + "\":(\\[[^\\]]*|[^,}]*)").matcher(line);
		return m.find() ? m.group(1).replaceAll("[\\[\"]", "") : "";
	}
}
