// A client of node-redis that finds a working host through Sentinel. It needs REDIS_PASSWORD, and the file authority.pem.
import { readFileSync } from 'node:fs';
import { createSentinel } from 'redis';

const hosts = ['ckpt-a.example', 'ckpt-b.example', 'ckpt-c.example'].map((host) => ({ host, port: 6379 }));
const options = (socketTimeout) => ({
  username: 'shop', password: process.env.REDIS_PASSWORD, pingInterval: 1000,
  socket: { tls: true, ca: readFileSync('authority.pem'), connectTimeout: 2000, socketTimeout },
});
export const client = createSentinel({
  name: 'checkpoint', sentinelRootNodes: hosts, sentinelClientOptions: options(3000), nodeClientOptions: options(5000),
});
client.on('error', console.error);
await client.connect();
