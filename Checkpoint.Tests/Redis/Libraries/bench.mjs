// BullMQ, a consumer group, redlock or rate-limiter-flexible with 20 clients. It reads a number, does so many operations, and prints "done".
import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';
import { Queue, Worker } from 'bullmq';
import Redis from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import Redlock from 'redlock';

const CLIENTS = 20;
const connect = () => new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });

// Returns a function that shares a number of operations among the clients.
function clients(operationOf) {
  const operations = Array.from({ length: CLIENTS }, (_, number) => operationOf(number));
  return (count) => Promise.all(operations.map(async (operation) => {
    for (let done = 0; done < count / CLIENTS; done++) await operation();
  }));
}

function bullmq() {
  const queue = new Queue('bench', { connection: connect() });
  const add = clients((number) => () => queue.add('report', { number }, { removeOnComplete: true }));
  const progress = new EventEmitter();
  let left = 0;
  new Worker('bench', async () => 1, { connection: connect(), concurrency: CLIENTS }).on('completed', () => {
    left--;
    if (left === 0) progress.emit('finished');
  });
  return (count) => {
    left = count;
    return Promise.all([add(count), once(progress, 'finished')]);
  };
}

async function group() {
  const producer = connect();
  await producer.xgroup('CREATE', 'jobs', 'workers', '$', 'MKSTREAM');
  const add = clients((number) => () => producer.xadd('jobs', 'MAXLEN', '~', 200_000, '*', 'report', number));
  const progress = new EventEmitter();
  let left = 0;
  async function work(name) {
    const worker = connect();
    for (;;) {
      const [[, [[id]]]] = await worker.xreadgroup('GROUP', 'workers', name, 'COUNT', 1, 'BLOCK', 0, 'STREAMS', 'jobs', '>');
      await worker.xack('jobs', 'workers', id);
      left--;
      if (left === 0) progress.emit('finished');
    }
  }
  for (let number = 0; number < CLIENTS; number++) work(`worker${number}`);
  return (count) => {
    left = count;
    return Promise.all([add(count), once(progress, 'finished')]);
  };
}

const lock = () => clients((number) => {
  const redlock = new Redlock([connect()], { retryCount: 0 });
  return async () => (await redlock.lock(`lock:${number}`, 60_000)).unlock();
});

const limiter = () => clients(() => {
  const shared = new RateLimiterRedis({ storeClient: connect(), points: 1e9, duration: 60 });
  return () => shared.consume('api');
});

const run = await { bullmq, group, lock, limiter }[process.argv[2]]();
for await (const line of createInterface({ input: process.stdin })) {
  await run(Number(line));
  console.log('done');
}
process.exit();
