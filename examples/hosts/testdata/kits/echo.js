// The lock of echo.py.
const { serve } = require('../../hostkit.cjs');

const entries = [];
serve(() => (name, { wait_ms, mode, ttl_ms }) => {
  if (entries.length === 2) return null;
  entries.push(mode);
  const release = () => entries.splice(entries.indexOf(mode), 1), extend = () => mode === 'read' && !entries.includes(undefined);
  return { release, extend, owner: `${wait_ms} ${mode} ${ttl_ms}`, since: performance.now() + 100e3 };
}, RangeError, { wait: true, permits: 2 });
