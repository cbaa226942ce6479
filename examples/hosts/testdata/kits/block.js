// A block that does what the name of the lock says.
const { serveBlock } = require('../../hostkit_block.cjs');

async function run(name, work) {
  console.log('a lock may print');
  if (name === 'raises-busy') throw new Error('it is taken');
  if (name === 'fails') throw new Error('no route');
  if (name === 'signals') await work({ signal: AbortSignal.abort() });
  else if (name === 'interrupts') await Promise.race([work(), Promise.reject(new RangeError())]);
  else if (name !== 'skips') await work();
  if (name === 'raises-lost') throw new RangeError();
}

serveBlock(() => run, /taken/, RangeError);
