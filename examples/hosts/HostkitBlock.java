import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;

/**
 * A host for a lock that runs work inside itself:
 *
 * <pre>
 * HostkitBlock.serve(init -> {
 *     Locks locks = new Locks(new JedisPooled(init.redisUrl()), init.ttlMs());
 *     return (name, work) -> locks.withLock(name, work::run);
 * }, LockBusyException.class);
 * </pre>
 *
 * Call the lock as your program does. The work returns when chaos wants the release. If the lock returns without
 * running it, or throws one of the named exceptions, it was busy. It may also wait.
 */
public final class HostkitBlock {
	private HostkitBlock() {}

	/** Connects to the servers. */
	public interface Open {
		Run open(Hostkit.Init init) throws Exception;
	}

	/** Runs the work under the lock. */
	public interface Run {
		void run(String name, Work work) throws Exception;
	}

	/** Runs the host. */
	public static void serve(Open open, Class<?>... refusals) {
		serve(Map.of(), open, refusals);
	}

	/** Runs the host of a lock with abilities, as in Hostkit. */
	public static void serve(Map<String, ?> can, Open open, Class<?>... refusals) {
		Map<String, Object> asBlock = new HashMap<>(can);
		asBlock.put("block", true);
		Hostkit.divertOutput();
		Hostkit.serve(asBlock, init -> {
			Run run = open.open(init);
			// The blocks of one caller share a thread, because a connection or an owner may belong to a thread.
			ThreadLocal<ExecutorService> workers = ThreadLocal.withInitial(() -> newWorker(init));
			return (name, ask) -> {
				Block block = new Block();
				workers.get().execute(() -> block.runToEnd(run, name, refusals));
				return await(block.entered) ? block : null;
			};
		});
	}

	private static ExecutorService newWorker(Hostkit.Init init) {
		ExecutorService worker = Executors.newSingleThreadExecutor();
		init.toClose().add(worker::shutdownNow);
		return worker;
	}

	/** The work under a lock. An interrupt tells it of a loss. */
	public static final class Work {
		private final Block block;

		private Work(Block block) {
			this.block = block;
		}

		/** Passes on how the lock tells its holder of a loss. */
		public Work lost(BooleanSupplier lost) {
			block.lost = lost;
			return this;
		}

		/** Passes on how the holder extends the lease. The call returns false if the lock was lost. */
		public Work extend(Callable<Boolean> extend) {
			block.extend = extend;
			return this;
		}

		public Work token(long token) {
			block.token = token;
			return this;
		}

		/** Serves as a Runnable. */
		public void run() {
			block.work();
		}

		/** Serves as a Callable or a Supplier, and returns null. */
		public <T> T call() {
			run();
			return null;
		}
	}

	/** One call of Run, which stays in its work until the release. */
	private static final class Block implements Hostkit.Grant {
		final CompletableFuture<Boolean> entered = new CompletableFuture<>();
		final CompletableFuture<Boolean> left = new CompletableFuture<>();
		final CompletableFuture<Void> abandoned = new CompletableFuture<>();
		final BlockingQueue<Runnable> orders = new LinkedBlockingQueue<>();
		BooleanSupplier lost;
		Callable<Boolean> extend;
		long token;
		boolean released;

		void runToEnd(Run run, String name, Class<?>[] refusals) {
			try {
				run.run(name, new Work(this));
				left.complete(true);
			} catch (Throwable e) {
				abandoned.complete(null);
				if (Arrays.stream(refusals).noneMatch(refusal -> refusal.isInstance(e))) {
					entered.completeExceptionally(e);
					left.completeExceptionally(e);
				}
			}
			entered.complete(false); // each keeps its first result
			left.complete(false);
		}

		void work() {
			entered.complete(true);
			try {
				while (!released) {
					orders.take().run();
				}
			} catch (InterruptedException e) {
				abandoned.complete(null);
			}
		}

		@Override
		public boolean release() throws Exception {
			orders.add(() -> released = true);
			return await(left);
		}

		@Override
		public boolean extend() throws Exception {
			if (extend == null) {
				throw new UnsupportedOperationException("the work has no extend");
			}
			FutureTask<Boolean> answer = new FutureTask<>(extend);
			abandoned.thenRun(() -> answer.cancel(false));
			orders.add(answer);
			return await(answer);
		}

		@Override
		public Boolean lost() {
			return lost == null ? null : lost.getAsBoolean();
		}

		@Override
		public long token() {
			return token;
		}

		@Override
		public void onAbandon(Runnable report) {
			abandoned.thenRun(report);
		}
	}

	private static boolean await(Future<Boolean> answer) throws Exception {
		try {
			return answer.get();
		} catch (ExecutionException e) {
			throw e.getCause() instanceof Exception cause ? cause : e;
		}
	}
}
