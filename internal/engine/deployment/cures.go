package deployment

import "time"

// This file has the text of each cure. docs/clients.md repeats it, and matrix_test.go runs each snippet as it stands.

const (
	goRedis = "go-redis"
	// Redsync is the name of that client in a result.
	Redsync = "Go's redsync"

	locksOnly = " A client for locks only. Send no other command through it.\n"

	afterTimeout = "If an acquire times out, the server may still have set the key, and would refuse a plain retry. So " + releaseFirst
	afterResend  = "If an acquire times out, the client can resend it by itself, and the key from the first send then blocks the second. So after each refusal or error, " + releaseFirst
	releaseFirst = "release the lock with the random owner value of that attempt, and then acquire with a new owner value. " +
		"Repeat each release until the server answers. " + leftoverKey
	leftoverKey  = "If a release comes too early or never, or your lock library hides the owner value, the key can stay until its lease expires."
	secondHolder = "A client that reconnects sooner can also become a second holder sooner."
	noBean       = "Do not declare this factory as a bean, because Spring Boot would then use it for all commands."
	springData   = "Spring Data Redis"
)

// cures has the fewest settings first. A client that comes back by itself needs none.
var cures = []Cure{
	{Settings: []string{"read_timeout=1s", "max_retries=-1"}, longestCall: 28 * time.Second, Advice: Advice{
		Client: goRedis, Against: LostMaster, Since: "9.0.2",
		Code: "//" + locksOnly + `lockOptions := *options // your *redis.FailoverOptions
lockOptions.ReadTimeout, lockOptions.MaxRetries = time.Second, -1
locks := redis.NewFailoverClient(&lockOptions)`,
		Price:   "Each read times out after 1 s. Each connect keeps its timeout of 5 s, and newer versions try five times.",
		Caveats: []string{afterTimeout, secondHolder},
	}},
	{Settings: []string{"breaker=true"}, versionOf: "redsync", longestCall: 4 * time.Second, Advice: Advice{
		Client: Redsync, Against: LostMinority, Since: "4.13.0",
		Code: "//" + locksOnly + `// Copy our wrapper into your project, as the package redlock.
locks := redlock.Connect(ttl, servers...) // redis.Options for each server`,
		Price:   "You copy our redsync wrapper, one file, and take each lock through it. Each process waits once for an unreachable server, for a twentieth of the lease. Lock retries until its context ends.",
		Caveats: []string{"If an acquire times out, the wrapper releases that attempt, and retries with a new value. " + wrapperLeftover},
	}},
	// Without retry, version 6 asks a dead Sentinel 16 times.
	{Settings: []string{"socket_timeout=1s", "socket_connect_timeout=1s", "retries=0"}, breaks: "python-redis-lock", longestCall: 4 * time.Second, Advice: Advice{
		Client: "redis-py", Against: LostMaster, Since: "4.1.0",
		Code: "#" + locksOnly + `once = redis.retry.Retry(redis.backoff.NoBackoff(), 0)
limits = dict(socket_timeout=1, socket_connect_timeout=1, retry=once)
locks = redis.sentinel.Sentinel(
    addresses, sentinel_kwargs=dict(sentinel_options, **limits)
).master_for(name, **dict(options, **limits))`,
		Price:   "Each connect and each read times out after 1 s, so a lock that waits with BLPOP or a subscription cannot use this client.",
		Caveats: []string{afterTimeout, secondHolder},
	}},
	{Settings: []string{"retry_on_readonly=true"}, longestCall: wholeOutage, Advice: Advice{
		Client: "redis-py", Against: Demoted, Since: "4.1.0",
		Code: "#" + locksOnly + `errors = [redis.exceptions.ReadOnlyError]
locks = redis.Redis(host, port, **dict(options, retry_on_error=errors))`,
		Price:   "A command that got READONLY is sent again.",
		Caveats: []string{redisPyPool, afterResend, secondHolder},
	}},
	// From version 6 on, Redis(…) sends a command again after a timeout, and hides that from the caller.
	{Settings: []string{"socket_timeout=5s", "retries=0"}, breaks: "python-redis-lock", longestCall: 6 * time.Second, Advice: Advice{
		Client: "redis-py", Against: Silent, Since: "4.1.0",
		Code: "#" + locksOnly + `once = redis.retry.Retry(redis.backoff.NoBackoff(), 0)
locks = redis.Redis(host, port, **dict(options, socket_timeout=5, retry=once))`,
		Price:   "Each read times out after 5 s, so a lock that waits with BLPOP or a subscription cannot use this client.",
		Caveats: []string{redisPyPool, afterTimeout, secondHolder},
	}},
	// With socketTimeout alone, ioredis waits for the reply of a hung Sentinel. maxRetriesPerRequest: 0 would stop it
	// from sending a command again, but one failed renewal of redis-semaphore then ends the whole process.
	// failoverDetector also ends the outage, but in version 5 a failover during a reconnect then closes the client for good.
	{Settings: []string{"socketTimeout=5s", "sentinelCommandTimeout=1s"}, longestCall: wholeOutage, Advice: Advice{
		Client: "ioredis", Against: LostMaster, Since: ioredisTimeout,
		Code: "//" + locksOnly + `const locks = new Redis({
  ...options, socketTimeout: 5000, sentinelCommandTimeout: 1000,
});`,
		Price:   ioredisCloses,
		Caveats: []string{afterResend, secondHolder},
	}},
	{Settings: []string{"reconnectOnError=true"}, longestCall: wholeOutage, Advice: Advice{
		Client: "ioredis", Against: Demoted, Since: "5.0.0",
		Code: "//" + locksOnly + `const locks = new Redis({
  ...options, reconnectOnError: (error) => error.message.includes('READONLY'),
});`,
		Price:   "The command that got READONLY still fails.",
		Caveats: []string{afterResend, secondHolder},
	}},
	{Settings: []string{"socketTimeout=5s"}, longestCall: wholeOutage, Advice: Advice{
		Client: "ioredis", Against: Silent, Since: ioredisTimeout,
		Code:    "//" + locksOnly + `const locks = new Redis({ ...options, socketTimeout: 5000 });`,
		Price:   ioredisCloses,
		Caveats: []string{afterResend, secondHolder},
	}},
	redissonReplicated,
	redissonPing,
	{Settings: []string{"shareNativeConnection=false"}, versionOf: springData, longestCall: wholeOutage, Advice: Advice{
		Client: "Lettuce", Against: Demoted, Since: "2.7.18",
		Code: "//" + locksOnly + `var locks = new LettuceConnectionFactory(server, builder.build()); // no pool
locks.setShareNativeConnection(false);
locks.afterPropertiesSet();`,
		Price:   "Each command opens a new connection, which is slow, above all with TLS.",
		Caveats: []string{noBean, afterResend, secondHolder},
	}},
	lettuceTimeout(Silent, 12*time.Second),
	lettuceTimeout(LostMaster, 18*time.Second),
	// The adaptive refresh is not enough: it waits for a redirect or a failed reconnect, and a dead machine causes neither.
	{versionOf: springData, longestCall: 8 * time.Second, Advice: Advice{
		Client: "Lettuce", Against: LostShard, Since: "2.7.18",
		Code: "//" + locksOnly + `var refresh = ClusterTopologyRefreshOptions.builder()
    .enablePeriodicRefresh(Duration.ofSeconds(5)).build();
var lockOptions = options.mutate() // your ClusterClientOptions
    .topologyRefreshOptions(refresh).build();
var locks = new LettuceConnectionFactory(server, builder
    .clientOptions(lockOptions).commandTimeout(Duration.ofSeconds(5)).build());
locks.afterPropertiesSet();`,
		Price:   "Each client asks every node for the topology every 5 s, and each command times out after 5 s.",
		Caveats: []string{noBean, afterResend, secondHolder},
	}},
	jedisPool(Demoted),
	jedisPool(Silent),
	jedisOnSentinel,
	jedisOnCluster,
	nodeRedisReplaced(Demoted, nodeRedisClient),
	nodeRedisReplaced(Silent, nodeRedisClient),
	nodeRedisOnSentinel(LostMaster),
	nodeRedisOnSentinel(StaleMaster),
	nodeRedisReplaced(LostShard, nodeRedisCluster),
	{Settings: []string{"conn_lifetime=5s"}, longestCall: 32 * time.Second, Advice: Advice{
		Client: "rueidis", Against: Demoted, Since: "1.0.60",
		Code: "//" + locksOnly + `lockOptions := options // your rueidis.ClientOption
lockOptions.ConnLifetime = 5 * time.Second
locks, err := rueidis.NewClient(lockOptions)`,
		Price:   "The client replaces each connection every 5 s. If a command has no reply yet when its connection closes, the command fails or the client sends it again.",
		Caveats: []string{afterResend, secondHolder},
	}},
}

const (
	wrapperLeftover = "If a worker cannot reach most servers, its key can stay until the lease expires."

	redisPyPool = "The options must have no connection_pool, because Redis(…) then ignores the other settings."

	// ioredisTimeout is the first version whose socketTimeout leaves an idle connection with a password open.
	ioredisTimeout = "5.4.2"
	ioredisCloses  = "The connection is replaced after 5 s without a reply, so a lock that waits with BLPOP cannot use this client."
)

func lettuceTimeout(against string, longestCall time.Duration) Cure {
	return Cure{Settings: []string{"validateConnection=true", "commandTimeout=5s"}, versionOf: springData, longestCall: longestCall, Advice: Advice{
		Client: "Lettuce", Against: against, Since: "2.7.18",
		Code: "//" + locksOnly + `var locks = new LettuceConnectionFactory(
    server, builder.commandTimeout(Duration.ofSeconds(5)).build());
locks.setValidateConnection(true);
locks.afterPropertiesSet();`,
		Price:   "A PING precedes each command, and each of the two times out after 5 s.",
		Caveats: []string{noBean, afterTimeout, secondHolder},
	}}
}
