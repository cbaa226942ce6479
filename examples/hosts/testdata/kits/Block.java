/** A block that does what the name of the lock says. */
public class Block {
	public static void main(String[] args) {
		HostkitBlock.serve(init -> Block::run, IllegalStateException.class);
	}

	static void run(String name, HostkitBlock.Work work) throws Exception {
		System.out.println("a lock may print");
		if (name.equals("raises-busy")) throw new IllegalStateException();
		if (name.equals("fails")) throw new Exception();
		if (name.equals("signals")) work.lost(() -> true);
		if (name.equals("interrupts")) Thread.currentThread().interrupt();
		if (!name.equals("skips")) work.run();
		if (name.equals("raises-lost")) throw new IllegalStateException();
	}
}
