// LockRegistryLeaderInitiator of Spring Integration, on a RedisLockRegistry, as a host of lockchaos.
import java.io.IOException;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

public final class SpringLeaderHost extends AbstractCandidate {
	private final HostkitElection candidate;

	private SpringLeaderHost(HostkitElection candidate) {
		super(candidate.id(), candidate.name());
		this.candidate = candidate;
	}

	@Override
	public void onGranted(Context context) { candidate.elected(); }

	@Override
	public void onRevoked(Context context) { candidate.lost(); }

	public static void main(String[] args) throws IOException {
		HostkitElection.serve(candidate -> {
			Hostkit.Init init = candidate.init();
			RedisLockRegistry registry = new RedisLockRegistry(SpringRedis.connect(init), "locks", init.ttlMs());
			LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry, new SpringLeaderHost(candidate));
			init.toClose().add(registry::destroy);
			init.toClose().add(initiator::destroy);
			candidate.start(initiator::start);
			candidate.stop(initiator::stop);
		});
	}
}
