// A lock with a blind release for each client. The argument names the client, and a comment marks its wrong line.
'use strict';
const { randomUUID } = require('crypto');
const { setTimeout: sleep } = require('timers/promises');
const { serveBlock, redisUrl, postgresUrl } = require('../../../../../examples/hosts/hostkit_block.cjs');

const TAKE = `INSERT INTO jobs VALUES ($1, clock_timestamp() + interval '1 s')
ON CONFLICT (name) DO UPDATE SET until = excluded.until WHERE jobs.until <= clock_timestamp()`;

const clients = {
  tiny(init) {
    const { Redis } = require('../../../../../examples/hosts/hostkit_redis.cjs');
    const redis = new Redis(init);
    return async function withLock(name, work) {
      if (!(await redis.eval('return redis.call("SET", KEYS[1], ARGV[1], "NX", "EX", 1) and 1 or 0', name, randomUUID()))) return;
      await work();
      await redis.eval('return redis.call("DEL", KEYS[1])', name); // wrong: tiny
    };
  },

  async redis(init) {
    const redis = require('redis').createClient({ url: redisUrl(init) });
    await redis.connect();
    return async function withLock(name, work) {
      if (!(await redis.set(name, randomUUID(), { NX: true, EX: 1 }))) throw new Error('the lock is taken');
      console.log('got the lock');
      await work();
      await redis.del(name); // wrong: redis
    };
  },

  ioredis(init) {
    const Redis = require('ioredis');
    const redis = new Redis(redisUrl(init));
    return async function withLock(name, work) {
      while (!(await redis.set('report', randomUUID(), 'EX', 1, 'NX'))) await sleep(70);
      await work();
      await redis.del('report'); // wrong: ioredis
    };
  },

  async pg(init) {
    const { Pool } = require('pg');
    const pool = new Pool({ connectionString: postgresUrl(init) });
    await pool.query('CREATE TABLE IF NOT EXISTS jobs (name text PRIMARY KEY, until timestamptz)');
    return async function withLock(name, work) {
      const { rowCount } = await pool.query(TAKE, [name]);
      if (rowCount === 0) return;
      await work();
      await pool.query('DELETE FROM jobs WHERE name = $1', [name]); // wrong: pg
    };
  },
};

serveBlock(clients[process.argv[2]], /is taken/);
