// node-redis through Sentinel, with connect-redis.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { RedisStore } from 'connect-redis';
import { createClient, createSentinel } from 'redis';

const [password, ...ports] = process.argv.slice(2);
const client = createSentinel({
  name: 'checkpoint',
  sentinelRootNodes: ports.map((port) => ({ host: '127.0.0.1', port: Number(port) })),
  sentinelClientOptions: { password },
  nodeClientOptions: { password },
});
client.on('error', (error) => console.error(error.message));
await client.connect();
const store = new RedisStore({ client });
const session = { cookie: {}, cart: [1] };
await store.set('first', session);
console.log('ready');
await once(process.stdin, 'data');

assert.deepEqual(await store.get('first'), session);
await store.touch('first', session);
await store.set('second', session);
await store.destroy('first');
const direct = new RedisStore({ client: await createClient({ url: `redis://:${password}@127.0.0.1:${ports[2]}` }).connect() });
assert.deepEqual(await direct.all(), [{ ...session, id: 'second' }]);
console.log('done');
process.exit();
