// usage: client.cjs URL CA KEY. Writes a key again and again with the defaults of ioredis, and prints a line each time.
const { Redis } = require('ioredis');

const [url, ca, key] = process.argv.slice(2);
const client = new Redis(url, ca ? { tls: { ca: require('fs').readFileSync(ca) } } : {}).on('error', () => {});
const write = () => client.set(key, 1).then(() => console.log(), () => {}).then(() => setTimeout(write, 50));
write();
