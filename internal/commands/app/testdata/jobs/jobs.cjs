// Jobs with a planted mistake, each with a correct twin. Usage: jobs.cjs JOB mistake|correct [PORT]
const { randomUUID } = require('node:crypto');
const http = require('node:http');
const Redis = require('ioredis');
const { Pool } = require('pg');

const [name, variant, port] = process.argv.slice(2);
const correct = variant === 'correct';
const store = new Redis(process.env.REDIS_URL);

async function locked(work) {
  const owner = randomUUID();
  if (!await store.set('lock:job', owner, 'PX', 30000, 'NX')) throw new Error('busy');
  try {
    await work();
  } finally {
    await store.eval("return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])", 1, 'lock:job', owner);
  }
}

const jobs = {
  // The mistake leaves an INCRBY to ioredis, which resends it after a reconnect.
  credit: () => correct
    ? store.eval("return redis.call('sadd', KEYS[2], ARGV[1]) == 1 and redis.call('incrby', KEYS[1], 25)", 2, 'credit', 'credited', 'coupon-4')
    : store.incrby('credit', 25),

  // The mistake marks the mail as sent before it sends it.
  async mail() {
    if (correct ? await store.exists('mailed:ann') : !await store.sadd('mailed', 'ann')) return;
    await fetch(`${process.env.VENDOR}/mails`, { method: 'POST', body: '{"to": "ann"}', headers: { 'Idempotency-Key': 'welcome-ann' } });
    if (correct) await store.set('mailed:ann', 'yes');
  },
};

// The mistake answers with 200 although its transaction has failed.
function deposit() {
  const pool = new Pool({ connectionString: process.env.DATABASE_URL });
  http.createServer((_, response) => locked(async () => {
    const db = await pool.connect();
    db.on('error', () => {});
    try {
      await db.query('begin');
      await db.query('update accounts set balance = balance + $1 where id = $2', [40, 1]);
      await db.query('commit');
    } catch (error) {
      if (correct) throw error;
    } finally {
      db.release(true);
    }
  }).then(() => response.end('booked'), error => response.writeHead(500).end(error.message))).listen(port, '127.0.0.1');
}

if (name === 'deposit') deposit();
else locked(jobs[name]).finally(() => store.disconnect());
