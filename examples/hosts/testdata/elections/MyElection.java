import java.io.IOException;

/** Elections without a server. The name chooses the shape. */
public final class MyElection {
	private MyElection() {}

	public static void main(String[] args) throws IOException {
		HostkitElection.serve(c -> {
			switch (c.name()) {
				case "work" -> {
					c.run(c::work);
					c.stop(c::interrupt);
				}
				case "tick" -> {
					c.tick(() -> true, c.ttl());
					c.release(c::lost);
				}
				default -> c.run(() -> {
					c.elected();
					throw new IOException("no server");
				});
			}
		});
	}
}
