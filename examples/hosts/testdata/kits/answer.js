// The lock of answer.py.
const { serve } = require('../../hostkit.cjs');

serve(() => (name) => ({ release: () => JSON.parse(name), extend: () => JSON.parse(name) }));
