// BullMQ. The producer also follows the stream of events, and ends when that has reported each of its jobs as completed.
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Queue, QueueEvents, Worker } from 'bullmq';
import Redis from 'ioredis';

const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });

async function produce() {
  const queue = new Queue('reports', { connection });
  const events = new QueueEvents('reports', { connection, lastEventId: '0' });
  const unfinished = new Set();
  events.on('completed', ({ returnvalue }) => unfinished.delete(returnvalue));
  for await (const line of createInterface({ input: process.stdin })) {
    const number = Number(line);
    unfinished.add(number);
    await queue.add('report', { number });
    console.log(`enqueued ${number}`);
  }
  while (unfinished.size > 0) await once(events, 'completed');
  process.exit();
}

async function report(job) {
  console.log(`done ${job.data.number}`);
  return job.data.number;
}

if (process.argv[2] === 'work') {
  new Worker('reports', report, { connection, concurrency: 4, lockDuration: 300_000 }).on('error', console.error);
} else {
  await produce();
}
