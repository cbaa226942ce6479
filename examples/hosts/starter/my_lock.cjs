// A correct lock on one Redis, and its adapter for chaos. To test your own lock, call it in serveBlock.
'use strict';
const { randomUUID } = require('crypto');
const { serveBlock } = require('./hostkit_block.cjs');
const { Redis } = require('./hostkit_redis.cjs');

// The fencing token must be created together with the lock.
const ACQUIRE = `if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
return redis.call("INCR", KEYS[1] .. ":token")`;
const EXTEND = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0';
const RELEASE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0';

/** Another worker has the lock, or the reply came after the lease. */
class LockBusy extends Error {}
/** The lease ended before the job did. */
class LockLost extends Error {}

/**
 * Runs a job under the lock. The job gets the fencing token, and a function that renews the lease.
 * @param {Redis} redis
 * @param {string} key
 * @param {number} ttlMs
 * @param {(held: {token: number, extend: () => Promise<boolean>}) => Promise<unknown>} job
 */
async function withLock(redis, key, ttlMs, job) {
  const owner = randomUUID();

  /** @param {string} script The lease counts from the request, so a late reply is a failure. */
  async function lease(script) {
    const deadline = performance.now() + ttlMs;
    const reply = await redis.eval(script, key, owner, ttlMs);
    return performance.now() < deadline ? reply : 0;
  }

  const token = await lease(ACQUIRE);
  if (!token) throw new LockBusy(key);
  let released;
  try {
    await job({ token, extend: async () => (await lease(EXTEND)) === 1 });
  } finally {
    released = await redis.eval(RELEASE, key, owner);
  }
  if (!released) throw new LockLost(key);
}

// chaos calls this function once for each worker. With ioredis, use new Redis(redisUrl(init)), from hostkit_block.cjs.
serveBlock((init) => {
  const redis = new Redis(init);
  // For a lock without a token and a renewal, pass work instead of work.with.
  return (name, work) => withLock(redis, name, Math.floor(init.ttl_ms), work.with);
}, LockBusy, LockLost);
