package deployment

import "time"

// This file has the cures of node-redis.

const nodeRedis = "node-redis"

// No option of node-redis limits the wait for a reply. Its command timeout ends when the command is sent, and each
// further command restarts socketTimeout. So a function replaces the client, which also reads a cluster's slots again.
func nodeRedisReplaced(against, create string) Cure {
	return Cure{longestCall: 8 * time.Second, Advice: Advice{
		Client: nodeRedis, Against: against, Since: "4.6.0",
		Code: "//" + locksOnly + create + `
let client, ready;
async function locks(command) { // await locks((redis) => redis.set(…))
  if (!client?.isOpen) {
    client = create().on('error', console.error);
    ready = client.connect();
  }
  const used = client;
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(reject, 5000, new Error('Redis did not answer'));
  });
  try {
    await Promise.race([ready, late]);
    return await Promise.race([command(used), late]);
  } catch (error) { // reconnect after READONLY or a timeout
    if (client === used) client = undefined;
    Promise.resolve().then(() => used.disconnect()).catch(() => {});
    throw error;
  } finally {
    clearTimeout(timer);
  }
}`,
		Price:   "Your code must send each lock command through the function locks() above. That function fails a command after 5 s, and replaces the client after each error, so the other commands in flight fail too.",
		Caveats: []string{afterTimeout, secondHolder},
	}}
}

const (
	nodeRedisClient = `const create = () => createClient({
  ...options, socket: { ...options.socket, reconnectStrategy: false },
});`
	// With minimizeConnections, a dead master does not keep a new client from the others.
	nodeRedisCluster = `const socket = { ...options.defaults?.socket, reconnectStrategy: false };
const create = () => createCluster({
  ...options, minimizeConnections: true,
  defaults: { ...options.defaults, socket },
});`
)

// The client learns of a failover from one Sentinel, so it must notice when that one is gone.
func nodeRedisOnSentinel(against string) Cure {
	return Cure{longestCall: wholeOutage, Advice: Advice{
		Client: nodeRedis, Against: against, Since: "6.2.1",
		Code: "//" + locksOnly + `const limited = (usual) => ({
  ...usual, pingInterval: 1000,
  socket: { ...usual?.socket, socketTimeout: 3000 },
});
const locks = createSentinel({
  ...options,
  nodeClientOptions: limited(options.nodeClientOptions),
  sentinelClientOptions: limited(options.sentinelClientOptions),
}).on('error', console.error);
await locks.connect();`,
		Price: "Each connection sends a PING every second, and is replaced after 3 s without traffic, so a lock that waits with BLPOP cannot use this client.",
		Caveats: []string{
			"Upgrade first: an older version can keep reconnecting to a dead master, and then never asks a Sentinel again.",
			afterResend, secondHolder,
		},
	}}
}
