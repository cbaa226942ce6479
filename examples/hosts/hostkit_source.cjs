// Tells chaos which line has sent each command, and which exception nobody has caught.
//
// The kit loads this file only for one extra run of a confirmed bug. A mark with the place goes into the connection
// before the command, and chaos removes it.
//
// Many clients queue a command, and write it when its caller has left the stack. So each promise that a client makes
// for a caller counts as an open call. A write gets a place only if all calls that can have caused it agree.
'use strict';
const { findSourceMap } = require('module');
const net = require('net');
const path = require('path');
const { fileURLToPath } = require('url');
const { inspect } = require('util');
const { promiseHooks } = require('v8');

// Packages that pass on the commands of their callers.
const CLIENTS = `@?redis @node-redis @?ioredis @?iovalkey standard-as-callback redis-parser pg pg-pool pg-protocol pg-promise postgres
  knex tarn kysely sequelize typeorm drizzle-orm slonik @prisma @opentelemetry`.split(/\s+/);
const CLIENT = new RegExp(`/(node_modules|nodejs)/(${CLIENTS.join('|')})/|/hostkit_(redis|postgres)\\.cjs$`);
const KIT = /\/(host|election)kit\w*\.c?js$/;

/** @typedef {{file: string, line: number, name: string}} Frame */

/** @returns {Frame[]} the running frames outside the runtime, the innermost first */
function stack() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.prepareStackTrace = (_, sites) => sites;
  Error.stackTraceLimit = 50;
  const sites = new Error().stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return sites.filter((site) => !site.isAsync()).map(frameOf).filter(isOutsideRuntime);
}

/** @param {NodeJS.CallSite} site */
function frameOf(site) {
  const file = site.getFileName() ?? '';
  const frame = { file: pathOf(file), line: site.getLineNumber(), name: site.getFunctionName() ?? '' };
  if (!isOutsideRuntime(frame) || CLIENT.test(file)) return frame;
  const origin = findSourceMap(file)?.findEntry(frame.line - 1, site.getColumnNumber() - 1);
  if (origin?.originalSource) return { ...frame, file: pathOf(origin.originalSource), line: origin.originalLine + 1 };
  const mayBeCompiled = /\.[cm]?tsx?$/.test(file) && require.extensions['.ts'];
  return mayBeCompiled ? { ...frame, line: 0 } : frame;
}

/** @returns {Frame[]} */
function stackOf(error) {
  const lines = String(error?.stack).matchAll(/^ +at (?:async )?(?:(\S+).*? \()?(.+):(\d+):\d+\)?$/gm);
  return [...lines].map(([, name = '', file, line]) => ({ file: pathOf(file), line: Number(line), name })).filter(isOutsideRuntime);
}

/** @param {string} file */
function pathOf(file) {
  return file.startsWith('file:') ? fileURLToPath(file) : file;
}

/** @param {Frame} frame */
function isOutsideRuntime(frame) {
  return path.isAbsolute(frame.file) && frame.file !== __filename;
}

/**
 * Never names a folder above the project.
 * @param {string} file
 */
function relative(file) {
  const paths = [process.cwd(), path.dirname(process.argv[1] ?? '.')].map((root) => path.relative(root, file));
  return paths.find((name) => !name.startsWith('..')) ?? path.basename(file);
}

/**
 * @param {Frame[]} frames
 * @returns {string | undefined} the innermost place outside the client: '' if it is unknown, and undefined if there is none
 */
function placeIn(frames) {
  const frame = frames.find(({ file }) => !CLIENT.test(file));
  if (!frame) return undefined;
  if (KIT.test(frame.file) || !frame.line) return '';
  return `${relative(frame.file)}:${frame.line}` + (/^[\w$#.]+$/.test(frame.name) ? `, in ${frame.name}` : '');
}

/** @param {Frame[]} frames */
function isInClient(frames) {
  return frames.length > 0 && CLIENT.test(frames[0].file);
}

/** The calls of a client that may still send a command. */
class Calls {
  /** @type {Map<Promise<unknown>, {place: string, awaited?: boolean, settled?: boolean, socket?: net.Socket, read?: number}>} */
  open = new Map();
  /** The last write, until the running code ends. One command can take several. */
  burst = null;

  begin(promise, parent) {
    if (this.open.has(parent)) this.open.get(parent).awaited = true;
    const frames = stack();
    const place = placeIn(frames);
    if (!isInClient(frames) || place === undefined) return;
    this.open.set(promise, this.burst?.place === place ? { ...this.burst } : { place });
  }

  settle(promise) {
    const call = this.open.get(promise);
    if (!call) return;
    call.settled = true;
    if (!call.awaited || !call.socket) return;
    for (const other of this.open.values()) {
      other.settled ||= other.place === call.place && !other.awaited; // a client may drop a promise that never settles
    }
  }

  /** A client may still send the command of a failed call, until a later one has gone through its queue. */
  forgetEnded() {
    let overtaken = false;
    for (const [promise, call] of [...this.open].reverse()) {
      if (!call.settled) continue;
      const failed = inspect(promise, { depth: 0 }).includes('<rejected>');
      overtaken ||= !failed && Boolean(call.socket);
      if (!failed || overtaken) this.open.delete(promise);
    }
  }

  /** @param {net.Socket} socket */
  senderOn(socket) {
    const frames = stack();
    if (!isInClient(frames)) return '';
    this.forgetEnded();
    const caller = placeIn(frames);
    const suspects = [...this.open.values()].filter((call) => (caller === undefined ? !awaitsReply(call) : !call.socket && !call.settled));
    const places = new Set(suspects.map((call) => call.place));
    if (caller !== undefined) places.add(caller);
    else if (this.burst?.socket === socket) places.add(this.burst.place);
    const [place] = places.size === 1 ? places : [''];
    this.burst = { place, socket, read: socket.bytesRead };
    queueMicrotask(() => {
      this.burst = null;
    });
    if (place) suspects.forEach((call) => Object.assign(call, this.burst));
    return place;
  }
}

function awaitsReply({ socket, read }) {
  return socket && !socket.destroyed && socket.bytesRead === read;
}

/**
 * @param {string[]} nodes
 * @param {Calls} calls
 */
function markWrites(nodes, calls) {
  const { connect, write } = net.Socket.prototype;
  const dialed = new WeakMap(); // a client may write before its socket knows the peer
  net.Socket.prototype.connect = function notedConnect(...given) {
    const [options] = given.flat();
    dialed.set(this, `${options?.host}:${options?.port}`);
    return connect.apply(this, given);
  };
  net.Socket.prototype.write = function markedWrite(data, ...more) {
    const peer = this.connecting ? dialed.get(this) : `${this.remoteAddress}:${this.remotePort}`;
    if (!nodes.includes(peer)) return write.call(this, data, ...more);
    const mark = Buffer.from(`source ${calls.senderOn(this)}\n`);
    const bytes = typeof more[0] === 'string' ? Buffer.from(data, more[0]) : Buffer.from(data);
    return write.call(this, Buffer.concat([Buffer.of(0xff), mark, bytes]), ...more);
  };
}

/**
 * @param {import('./hostkit.cjs').Init} init
 * @param {(message: object) => void} say
 */
function install(init, say) {
  const calls = new Calls();
  promiseHooks.onInit((promise, parent) => calls.begin(promise, parent));
  promiseHooks.onSettled((promise) => calls.settle(promise));
  markWrites(init.nodes, calls);
  process.on('uncaughtExceptionMonitor', (error) => {
    say({ event: 'raised', text: error?.constructor?.name ?? 'Error', source: placeIn(stackOf(error)) });
  });
}

module.exports = { install };
