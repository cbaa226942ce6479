// Connects Spring Data Redis, over Lettuce, to the servers of a run.
import io.lettuce.core.internal.HostAndPort;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.MappingSocketAddressResolver;
import java.time.Duration;
import java.util.*;
import java.util.function.Function;
import org.springframework.data.redis.connection.*;
import org.springframework.data.redis.connection.lettuce.*;

final class SpringRedis {
	private SpringRedis() {}

	static RedisConnectionFactory connect(Hostkit.Init init) throws Exception {
		var client = LettuceClientConfiguration.builder().commandTimeout(Duration.ofMillis(init.option("commandTimeout", 60_000)));
		LettuceConnectionFactory factory = init.master().isEmpty()
				? new LettuceConnectionFactory(server(init), client.build())
				: new LettuceConnectionFactory(sentinels(init), client.clientResources(throughProxies(init)).build());
		factory.setShareNativeConnection(!"false".equals(init.options().get("shareNativeConnection")));
		factory.setValidateConnection("true".equals(init.options().get("validateConnection")));
		factory.afterPropertiesSet();
		init.toClose().add(factory::destroy);
		factory.getConnection().close(); // opens the shared connection
		return factory;
	}

	private static RedisStandaloneConfiguration server(Hostkit.Init init) {
		String[] node = init.nodes().split(":");
		RedisStandaloneConfiguration server = new RedisStandaloneConfiguration(node[0], Integer.parseInt(node[1]));
		server.setPassword(RedisPassword.of(init.password()));
		return server;
	}

	private static RedisSentinelConfiguration sentinels(Hostkit.Init init) throws Exception {
		var group = new RedisSentinelConfiguration(init.master(), new LinkedHashSet<>(List.of(init.sentinels().split(","))));
		group.setPassword(RedisPassword.of(init.password()));
		// Old versions lack the setter, and new ones have several of this name.
		group.getClass().getMethod("setSentinelPassword", RedisPassword.class).invoke(group, RedisPassword.of(init.password()));
		return group;
	}

	/** Leads the address that a Sentinel announces through a proxy of chaos. */
	private static ClientResources throughProxies(Hostkit.Init init) {
		Map<String, String> proxies = init.addresses();
		Function<HostAndPort, HostAndPort> proxyOf = told -> HostAndPort.parse(proxies.getOrDefault(told.toString(), told.toString()));
		return ClientResources.builder().socketAddressResolver(MappingSocketAddressResolver.create(proxyOf)).build();
	}
}
