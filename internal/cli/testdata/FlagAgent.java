import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Asks each traced JVM whether it may read the time stamp counter, and adds the answer to a file. */
public final class FlagAgent {
	private FlagAgent() {}

	public static void premain(String file) throws IOException {
		if (Files.readAllLines(Path.of("/proc/self/status")).contains("TracerPid:\t0")) {
			return;
		}
		Files.writeString(Path.of(file), answer() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
	}

	private static String answer() {
		try {
			VMOption flag = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).getVMOption("UseFastUnorderedTimeStamps");
			return flag.getValue() + " from " + flag.getOrigin();
		} catch (IllegalArgumentException locked) {
			return "left to the processor";
		}
	}
}
