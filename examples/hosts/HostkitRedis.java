import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A small client for Redis, so that the examples need no package. Use a real one for your lock. */
public final class HostkitRedis {
	private final Hostkit.Init init;

	public HostkitRedis(Hostkit.Init init) {
		this.init = init;
	}

	/** Runs a script that returns a number, over a new connection. */
	public long eval(String script, String key, Object... arguments) throws IOException {
		List<Object> command = new ArrayList<>(List.of("EVAL", script, "1", key));
		command.addAll(List.of(arguments));
		String[] address = init.nodes().split("[:,]");
		try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
			socket.setSoTimeout((int) init.ttlMs());
			if (!init.password().isEmpty()) {
				ask(socket, List.of("AUTH", init.password()));
			}
			return Long.parseLong(ask(socket, command));
		}
	}

	/** Sends a command whose reply is one line. */
	private static String ask(Socket socket, List<Object> command) throws IOException {
		StringBuilder request = new StringBuilder("*").append(command.size()).append("\r\n");
		for (Object word : command) {
			request.append('$').append(word.toString().getBytes(UTF_8).length).append("\r\n");
			request.append(word).append("\r\n");
		}
		socket.getOutputStream().write(request.toString().getBytes(UTF_8));
		String reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
		if (reply == null) {
			throw new IOException("the node closed the connection");
		}
		if (reply.startsWith("-")) {
			throw new IOException(reply);
		}
		return reply.substring(1);
	}
}
