// A small client for Redis, so that the examples need no package. Use a real one for your lock.
'use strict';
const net = require('net');

class Redis {
  /** @param {import('./hostkit.cjs').Init} init */
  constructor(init) {
    this.init = init;
  }

  /**
   * Runs a script that returns a number, over a new connection.
   * @param {string} script
   * @param {string} key
   * @param {...(string | number)} values
   * @returns {Promise<number>}
   */
  async eval(script, key, ...values) {
    const commands = [['EVAL', script, 1, key, ...values]];
    if (this.init.password) commands.unshift(['AUTH', this.init.password]);
    const [host, port] = this.init.nodes[0].split(':');
    const socket = net.connect({ host, port: Number(port), timeout: this.init.ttl_ms });
    try {
      socket.write(commands.map(encode).join(''));
      const reply = await readLine(socket, commands.length);
      if (!reply.startsWith(':')) throw new Error(reply);
      return Number(reply.slice(1));
    } finally {
      socket.destroy();
    }
  }
}

/** @param {(string | number)[]} command */
function encode(command) {
  const words = command.map(String).map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
  return `*${words.length}\r\n${words.join('')}`;
}

/**
 * @param {net.Socket} socket
 * @param {number} number of the line, from 1
 * @returns {Promise<string>}
 */
function readLine(socket, number) {
  return new Promise((resolve, reject) => {
    let received = '';
    socket.on('error', reject);
    socket.on('timeout', () => reject(new Error('the node did not answer')));
    socket.on('close', () => reject(new Error('the node closed the connection')));
    socket.on('data', (data) => {
      received += data;
      const lines = received.split('\r\n');
      if (lines.length > number) resolve(lines[number - 1]);
    });
  });
}

module.exports = { Redis };
