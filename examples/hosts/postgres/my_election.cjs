// A correct leader election in a row of PostgreSQL. To test yours, change the call of serve at the end.
'use strict';
const { serve } = require('./hostkit_election.cjs');
const { Database } = require('./hostkit_postgres.cjs');

const TABLE = 'CREATE TABLE IF NOT EXISTS leaders (name text PRIMARY KEY, leader text NOT NULL, epoch bigint NOT NULL, until timestamptz NOT NULL)';
// Takes a free lease, or renews our own. Returns the epoch of the term, or no row if another candidate leads.
const CLAIM = `INSERT INTO leaders VALUES ($1, $2, 1, now() + $3 * interval '1 ms')
ON CONFLICT (name) DO UPDATE
SET leader = excluded.leader, until = excluded.until, epoch = leaders.epoch + (leaders.until <= now())::int
WHERE leaders.leader = excluded.leader OR leaders.until <= now()
RETURNING epoch`;
// The row stays, so that the next epoch is higher.
const RESIGN = 'UPDATE leaders SET until = now() WHERE name = $1 AND leader = $2';

/** Send epoch with each effect, so that its store can refuse an earlier leader. */
class Elector {
  epoch = 0;
  #leadsUntil = 0;
  #claiming = Promise.resolve();
  /** @type {NodeJS.Timeout | undefined} */
  #nextClaim;

  /**
   * @param {Database} database
   * @param {string} name
   * @param {string} id
   * @param {number} ttlMs
   */
  constructor(database, name, id, ttlMs) {
    this.database = database;
    this.name = name;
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
      await this.database.changesRow(RESIGN, this.name, this.id);
    } catch (error) {
      console.warn(`cannot resign, so the lease must expire: ${error}`);
    }
  }

  async #claim() {
    const sent = performance.now(); // the reply may come late
    try {
      this.epoch = await this.database.number(CLAIM, this.name, this.id, this.ttlMs);
      this.#leadsUntil = this.epoch ? sent + this.ttlMs : 0;
    } catch (error) {
      console.warn(`cannot claim the lease: ${error}`);
    }
    this.#nextClaim = setTimeout(() => this.start(), this.ttlMs / 3);
  }
}

serve(async (candidate) => {
  const database = new Database(candidate.init);
  await database.changesRow(TABLE);
  const elector = new Elector(database, candidate.name, candidate.id, candidate.ttlMs);
  return { start: () => elector.start(), stop: () => elector.stop(), leads: () => elector.isLeader() };
});
