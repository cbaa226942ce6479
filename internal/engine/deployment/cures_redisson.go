package deployment

import "time"

// This file has the cures of Redisson.

const (
	redisson = "Redisson"

	redissonRelease = "If an acquire times out, the server may still have granted it, and a retry then holds the lock twice. " +
		"So release by calling unlock() in the same thread until isHeldByCurrentThread() returns false. Do that after each error too, and only then acquire again. " + redissonLeftover
	redissonLeftover = "The key can still stay until its lease expires."
)

// useReplicatedServers() gets no snippet, because the matrix has found a worker of 4.9.0 stuck with it.
var redissonReplicated = Cure{Advice: Advice{
	Client: redisson, Against: Demoted,
	Otherwise: "With useSingleServer(), close the client after READONLY, and create a new one. " +
		"If each node has an address, a separate client for locks with useReplicatedServers() finds the new primary by itself, as it did in our tests of 3.23.5 and 4.9.0. " +
		"But if the old primary returns as a primary, that client can fail for good with \"RedisClient is shutdown\", so replace it after that error, too",
}}

// A closed connection fails a renewal, and until 3.43.0 that ends the watchdog: see the bug renewal-error.
const pingHarm = "In Redisson 3.43.0 and earlier, a short PING interval stops the watchdog during a stall, so a second worker gets the lock."

var redissonPing = Cure{Settings: []string{"pingConnectionInterval=2s"}, harm: pingHarm, longestCall: 12 * time.Second, Advice: Advice{
	Client: redisson, Against: Silent, Since: "3.44.0",
	Code: "//" + locksOnly + `Config lockConfig = new Config(config);
lockConfig.useSingleServer().setPingConnectionInterval(2000);
RedissonClient locks = Redisson.create(lockConfig);`,
	Price: "Each connection sends a PING every 2 s, and is closed if the reply is late.",
	Caveats: []string{
		"useSingleServer() throws an IllegalStateException if config has another mode, such as useReplicatedServers().",
		redissonRelease, secondHolder,
	},
}}
