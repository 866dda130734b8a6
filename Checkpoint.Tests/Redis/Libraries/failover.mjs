// Writes and subscribes through the client that the file in the first argument exports, as the manual prints it.
import { setTimeout } from 'node:timers/promises';

const file = process.argv[2];
const { client } = await import(file);
console.log('host', /run_id:(\w+)/.exec(await client.info('server'))[1]);

// The query makes a second client, which only listens.
const { client: subscriber } = await import(`${file}?subscriber`);
const heard = (began) => console.log('heard', began);
if (file.endsWith('ioredis.mjs')) {
  await subscriber.on('message', (_, began) => heard(began)).subscribe(file);
} else {
  await subscriber.subscribe(file, heard);
}

for (;;) {
  const began = Date.now();
  try {
    await client.incr(file);
    console.log('wrote', began);
    await client.publish(file, `${began}`);
  } catch (error) {
    console.log('error', error.message);
  }
  await setTimeout(100);
}
