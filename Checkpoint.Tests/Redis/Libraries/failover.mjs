// Writes without end through the client that the file in the first argument exports, as the manual prints it.
import { setTimeout } from 'node:timers/promises';

const file = process.argv[2];
const { client } = await import(file);
console.log('host', /run_id:(\w+)/.exec(await client.info('server'))[1]);
for (;;) {
  const began = Date.now();
  try {
    await client.incr(file);
    console.log('wrote', began);
  } catch (error) {
    console.log('error', error.message);
  }
  await setTimeout(100);
}
