// A lock in a row of PostgreSQL, with a lease.
//
// To test your own, let open call it. For withLock(name, work), see hostkit_block.cjs.
'use strict';
const { randomUUID } = require('crypto');
const { serve, TooLate } = require('./hostkit.cjs');
const { Database } = require('./hostkit_postgres.cjs');

const TABLE = 'CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY, owner text NOT NULL, until timestamptz NOT NULL)';
// All times come from the server, so the clocks and zones of the clients do not matter.
const ACQUIRE = `INSERT INTO locks VALUES ($1, $2, clock_timestamp() + $3 * interval '1 ms')
ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, until = excluded.until WHERE locks.until <= clock_timestamp()`;
const EXTEND = `UPDATE locks SET until = clock_timestamp() + $3 * interval '1 ms'
WHERE name = $1 AND owner = $2 AND until > clock_timestamp()`;
const RELEASE = 'DELETE FROM locks WHERE name = $1 AND owner = $2';

/** One owner's claim to a row. Its time counts from each request, because a reply may come late. */
class Lease {
  /**
   * @param {Database} database
   * @param {string} name
   * @param {number} ttlMs
   */
  constructor(database, name, ttlMs) {
    this.database = database;
    this.name = name;
    this.ttlMs = ttlMs;
    this.owner = randomUUID();
  }

  /** @returns {Promise<boolean>} false if the lock is busy */
  async acquire() {
    const deadline = performance.now() + this.ttlMs;
    const acquired = await this.database.changesRow(ACQUIRE, this.name, this.owner, this.ttlMs);
    if (acquired && performance.now() >= deadline) throw new TooLate();
    return acquired;
  }

  /** @returns {Promise<boolean>} false if the lock was lost */
  async extend() {
    const deadline = performance.now() + this.ttlMs;
    const extended = await this.database.changesRow(EXTEND, this.name, this.owner, this.ttlMs);
    return extended && performance.now() < deadline;
  }

  /** @returns {Promise<boolean>} false if the lock was lost */
  release() {
    return this.database.changesRow(RELEASE, this.name, this.owner);
  }
}

/**
 * Connects the lock to chaos.
 * @param {import('./hostkit.cjs').Init} init
 */
async function open(init) {
  const database = new Database(init);
  await database.changesRow(TABLE);

  /** @param {string} name */
  return async function acquire(name) {
    const lease = new Lease(database, name, init.ttl_ms);
    if (!(await lease.acquire())) return null;
    return { release: () => lease.release(), extend: () => lease.extend() };
  };
}

serve(open);
