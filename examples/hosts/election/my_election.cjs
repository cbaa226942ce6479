// A correct leader election on Redis. To test yours, change the call of serve at the end.
'use strict';
const { serve } = require('./hostkit_election.cjs');
const { Redis } = require('./hostkit_redis.cjs');

// Takes a free lease, or renews our own. Returns the epoch of the term, or 0 if another candidate leads.
const CLAIM = `
local leader = redis.call('GET', KEYS[1])
if leader and leader ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return redis.call('INCRBY', KEYS[1] .. ':epoch', leader and 0 or 1)`;
const RESIGN = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1])`;

/** Send epoch with each effect, so that its store can refuse an earlier leader. */
class Elector {
  epoch = 0;
  #leadsUntil = 0;
  #claiming = Promise.resolve();
  /** @type {NodeJS.Timeout | undefined} */
  #nextClaim;

  /**
   * @param {Redis} redis
   * @param {string} key
   * @param {string} id
   * @param {number} ttlMs
   */
  constructor(redis, key, id, ttlMs) {
    this.redis = redis;
    this.key = key;
    this.id = id;
    this.ttlMs = ttlMs;
  }

  start() {
    this.#claiming = this.#claim();
  }

  /** The term ends by our own clock, even while a renewal hangs. */
  isLeader() {
    return performance.now() < this.#leadsUntil;
  }

  async stop() {
    await this.#claiming; // it could win after the resignation
    clearTimeout(this.#nextClaim);
    this.#leadsUntil = 0;
    try {
      await this.redis.eval(RESIGN, this.key, this.id);
    } catch (error) {
      console.warn(`cannot resign, so the lease must expire: ${error}`);
    }
  }

  async #claim() {
    const sent = performance.now(); // the reply may come late
    try {
      this.epoch = await this.redis.eval(CLAIM, this.key, this.id, this.ttlMs);
      this.#leadsUntil = this.epoch ? sent + this.ttlMs : 0;
    } catch (error) {
      console.warn(`cannot claim the lease: ${error}`);
    }
    this.#nextClaim = setTimeout(() => this.start(), this.ttlMs / 3);
  }
}

serve((candidate) => {
  const elector = new Elector(new Redis(candidate.init), candidate.name, candidate.id, candidate.ttlMs);
  return { start: () => elector.start(), stop: () => elector.stop(), leads: () => elector.isLeader() };
});
