// A lock on one Redis, with a lease and a fencing token.
//
// To test your own, let open call it. For withLock(name, work), see hostkit_block.cjs.
'use strict';
const { randomUUID } = require('crypto');
const { serve, TooLate } = require('./hostkit.cjs');
const { Redis } = require('./hostkit_redis.cjs');

// The token must be created together with the lock.
const ACQUIRE = `if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
return redis.call("INCR", KEYS[1] .. ":token")`;
const EXTEND = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0';
const RELEASE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0';

/** One owner's claim to a key. Its time counts from each request, because a reply may come late. */
class Lease {
  /**
   * @param {Redis} redis
   * @param {string} key
   * @param {number} ttlMs
   */
  constructor(redis, key, ttlMs) {
    this.redis = redis;
    this.key = key;
    this.ttlMs = ttlMs;
    this.owner = randomUUID();
  }

  /** @returns {Promise<number | null>} the fencing token, or null if the lock is busy */
  async acquire() {
    const deadline = performance.now() + this.ttlMs;
    const token = await this.redis.eval(ACQUIRE, this.key, this.owner, this.ttlMs);
    if (token === 0) return null;
    if (performance.now() >= deadline) throw new TooLate();
    return token;
  }

  /** @returns {Promise<boolean>} false if the lock was lost */
  async extend() {
    const deadline = performance.now() + this.ttlMs;
    const extended = await this.redis.eval(EXTEND, this.key, this.owner, this.ttlMs);
    return extended === 1 && performance.now() < deadline;
  }

  /** @returns {Promise<boolean>} false if the lock was lost */
  async release() {
    const removed = await this.redis.eval(RELEASE, this.key, this.owner);
    return removed === 1;
  }
}

/**
 * Connects the lock to chaos.
 * @param {import('./hostkit.cjs').Init} init
 */
function open(init) {
  const redis = new Redis(init);

  /** @param {string} name */
  return async function acquire(name) {
    const lease = new Lease(redis, name, Math.floor(init.ttl_ms));
    const token = await lease.acquire();
    if (token === null) return null;
    return { owner: lease.owner, token, release: () => lease.release(), extend: () => lease.extend() };
  };
}

serve(open);
