// ioredis through Sentinel, with redlock.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import Redis from 'ioredis';
import Redlock from 'redlock';

const [password, ...ports] = process.argv.slice(2);
const sentinels = ports.map((port) => ({ host: '127.0.0.1', port: Number(port) }));
const client = new Redis({ name: 'checkpoint', sentinels, password, sentinelPassword: password });
client.on('error', (error) => console.error(error.message));
const redlock = new Redlock([client], { retryCount: 0 });
const lock = await redlock.lock('js:lock', 900_000);
console.log('ready');
await once(process.stdin, 'data');

assert.equal(await client.get('js:lock'), lock.value);
await assert.rejects(redlock.lock('js:lock', 900_000), { name: 'LockError' });
await (await lock.extend(900_000)).unlock();
assert.notEqual((await redlock.lock('js:lock', 900_000)).value, lock.value);
console.log('done');
process.exit();
