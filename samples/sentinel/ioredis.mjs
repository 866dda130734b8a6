// A client of ioredis that finds a working host through Sentinel. It needs REDIS_PASSWORD, and the file authority.pem.
import { readFileSync } from 'node:fs';
import Redis from 'ioredis';

const hosts = ['ckpt-a.example', 'ckpt-b.example', 'ckpt-c.example'].map((host) => ({ host, port: 6379 }));
const tls = { ca: readFileSync('authority.pem') };
export const client = new Redis({
  name: 'checkpoint', sentinels: hosts, username: 'shop', password: process.env.REDIS_PASSWORD, tls, enableTLSForSentinelMode: true,
  sentinelUsername: 'shop', sentinelPassword: process.env.REDIS_PASSWORD, sentinelTLS: tls,
  failoverDetector: true, connectTimeout: 2000, sentinelCommandTimeout: 2000, socketTimeout: 5000,
});
client.on('error', console.error);
