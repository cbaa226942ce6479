// The connection of the examples to PostgreSQL.
'use strict';
const { Pool } = require('pg');
const { postgresUrl } = require('./hostkit.cjs');

/** One session in autocommit. It connects again after an error. */
class Database {
  /** @param {import('./hostkit.cjs').Init} init */
  constructor(init) {
    this.pool = new Pool({ connectionString: postgresUrl(init), max: 1, connectionTimeoutMillis: init.ttl_ms, query_timeout: init.ttl_ms });
    // Without a listener, the error of an idle connection ends the process.
    this.pool.on('error', (error) => console.warn(`lost an idle connection: ${error}`));
  }

  /**
   * @param {string} statement
   * @param {...(string | number)} values
   * @returns {Promise<boolean>}
   */
  async changesRow(statement, ...values) {
    const { rowCount } = await this.pool.query(statement, values);
    return rowCount === 1;
  }

  /**
   * @param {string} statement
   * @param {...(string | number)} values
   * @returns {Promise<number>} the first column of the first row, or 0 if there is no row
   */
  async number(statement, ...values) {
    const { rows } = await this.pool.query({ text: statement, values, rowMode: 'array' });
    return rows.length > 0 ? Number(rows[0][0]) : 0;
  }
}

module.exports = { Database };
