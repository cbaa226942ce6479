package deployment

import "time"

// This file has the cures of Jedis. Its own timeouts are short enough, so they matter if a program has raised or removed them.

const (
	jedis       = "Jedis"
	jedisSince  = "4.0.0"
	jedisConfig = `// builder is your DefaultJedisClientConfig.Builder.
var config = builder.timeoutMillis(2000).build();
`
)

// Jedis returns a connection to its pool after an error reply, and has no option to close it.
func jedisPool(against string) Cure {
	return Cure{longestCall: 5 * time.Second, Advice: Advice{
		Client: jedis, Against: against, Since: jedisSince,
		Code: "//" + locksOnly + jedisConfig + `class LockPool extends JedisPool {
  LockPool() { super(server, config); }
  <T> T run(Function<Jedis, T> command) {
    try (Jedis jedis = getResource()) {
      return command.apply(jedis);
    } catch (JedisException e) {
      clear(); // reconnect after READONLY or a timeout
      throw e;
    }
  }
}
var locks = new LockPool(); // locks.run(jedis -> jedis.set(…))`,
		Price:   "You send each command through run(). Each connect and each read times out after 2 s, and each error closes the idle connections. The command that got READONLY still fails.",
		Caveats: []string{afterTimeout, secondHolder},
	}}
}

var jedisOnSentinel = Cure{longestCall: 5 * time.Second, Advice: Advice{
	Client: jedis, Against: LostMaster, Since: jedisSince,
	Code: "//" + locksOnly + jedisConfig + `var locks = new JedisSentinelPool(
    name, sentinels, config, sentinelBuilder.timeoutMillis(2000).build());`,
	Price:   "Each connect and each read times out after 2 s.",
	Caveats: []string{afterTimeout, secondHolder},
}}

var jedisOnCluster = Cure{longestCall: 13 * time.Second, Advice: Advice{
	Client: jedis, Against: LostShard, Since: jedisSince,
	Code: "//" + locksOnly + jedisConfig + `var locks = new JedisCluster(
    nodes, config, 5, Duration.ofSeconds(10), new ConnectionPoolConfig());`,
	Price:   "A command is sent again after 2 s without a reply, up to five times. Between these attempts, Jedis asks the other nodes for the new master.",
	Caveats: []string{afterResend, secondHolder},
}}
