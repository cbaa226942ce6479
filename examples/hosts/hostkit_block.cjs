// A host for a lock that runs work inside itself:
//
//   serveBlock((init) => {
//     const redis = new Redis(redisUrl(init));
//     return (name, work) => withLock(redis, name, init.ttl_ms, work);
//   }, LockBusyError);
//
// Call the lock as your program does, and return its promise. work() resolves when chaos wants the release. If the
// lock ends without calling work, or throws one of the named errors, it was busy. It may also wait. Name an error by
// its class, or by a regular expression for its text.
//
// An abort signal among the arguments of work tells of a loss, also as {signal}. For anything else that the lock offers
// to its holder, call work.with({lost, extend, token}), as in a grant.
'use strict';
const { serve, No, divertOutput, redisUrl, postgresUrl } = require('./hostkit.cjs');

/**
 * @typedef {{lost?: () => boolean, extend?: () => unknown, token?: number}} Offers
 * @typedef {((...given: any[]) => Promise<void>) & {with: (offers: Offers) => Promise<void>}} Work
 * @typedef {(name: string, work: Work) => unknown} Run
 */

/**
 * Runs the host.
 * @param {(init: import('./hostkit.cjs').Init) => Run | Promise<Run>} open
 * @param {...(Function | RegExp | object)} more the errors that mean busy or lost, and an object with abilities
 */
function serveBlock(open, ...more) {
  const classes = more.filter((x) => typeof x === 'function');
  const texts = more.filter((x) => x instanceof RegExp);
  const can = more.find((x) => !classes.includes(x) && !texts.includes(x));

  async function openBlocks(init) {
    const run = await open(init);
    return (name) => enter(run, name, texts);
  }

  divertOutput();
  serve(openBlocks, ...classes, { ...can, block: true });
}

/**
 * Starts a call of run, which stays in its work until the release.
 * @param {Run} run
 * @param {string} name
 * @param {RegExp[]} refusals
 */
async function enter(run, name, refusals) {
  const entered = deferred();
  const released = deferred();
  const abandoned = deferred();

  function work(...given) {
    const signal = given.flatMap((x) => [x, x?.signal]).find((x) => typeof x?.aborted === 'boolean');
    return work.with(signal ? { lost: () => signal.aborted } : {});
  }
  work.with = (offers) => {
    entered.resolve(offers);
    return released.promise;
  };

  async function runToEnd() {
    try {
      await run(name, work);
    } catch (error) {
      throw refusals.some((text) => text.test(String(error))) ? new No(String(error)) : error;
    }
  }

  const left = runToEnd();
  left.catch(abandoned.resolve);
  const offers = await Promise.race([entered.promise, left]);
  if (!offers) return null;
  return {
    ...offers,
    abandoned: abandoned.promise,
    release() {
      released.resolve();
      return left;
    },
  };
}

function deferred() {
  let resolve;
  const promise = new Promise((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}

/**
 * Returns the options of ioredis for each server. For Sentinel, it returns those of one client that follows the master.
 * @param {import('./hostkit.cjs').Init} init
 */
function redisOptions({ nodes, password, sentinel }) {
  /** @param {string} address */
  const place = (address) => ({ host: address.replace(/:\d+$/, ''), port: Number(address.split(':').at(-1)) });
  if (!sentinel) return nodes.map((address) => ({ ...place(address), password }));
  // A worker reaches each server only through a proxy of chaos.
  const natMap = Object.fromEntries(Object.entries(sentinel.addresses).map(([told, proxy]) => [told, place(proxy)]));
  return [{ name: sentinel.master, sentinels: sentinel.sentinels.map(place), natMap, password, sentinelPassword: password }];
}

module.exports = { serveBlock, redisUrl, redisOptions, postgresUrl };
