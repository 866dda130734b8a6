// Two Socket.IO servers, whose adapters use different hosts.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createAdapter } from '@socket.io/redis-adapter';
import Redis from 'ioredis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';

const [password, ...ports] = process.argv.slice(2);

async function serve(port) {
  const publisher = new Redis({ host: '127.0.0.1', port: Number(port), password });
  const subscriber = publisher.duplicate();
  const http = createServer().listen(0, '127.0.0.1');
  await once(http, 'listening');
  const server = new Server(http, { adapter: createAdapter(publisher, subscriber, { requestsTimeout: 120_000 }) });
  server.on('connection', (socket) => socket.join('room'));
  await subscriber.ping();
  return { server, url: `http://127.0.0.1:${http.address().port}` };
}

const sender = await serve(ports[1]);
const receiver = await serve(ports[2]);
const browser = io(receiver.url);
await once(browser, 'connect');

async function broadcast(text) {
  const heard = once(browser, 'news');
  sender.server.to('room').emit('news', text);
  assert.deepEqual(await heard, [text]);
}

// The adapter waits for as many servers as PUBSUB NUMSUB counts.
async function findBrowser() {
  const sockets = await sender.server.in('room').fetchSockets();
  assert.deepEqual(sockets.map((socket) => socket.id), [browser.id]);
}

await broadcast('before');
await findBrowser();
console.log('ready');
await once(process.stdin, 'data');

await broadcast('after');
await findBrowser();
console.log('done');
process.exit();
