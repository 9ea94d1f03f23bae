// ioredis.js write|send|work: uses ioredis or BullMQ behind Sentinels, until it is killed. Prints lines as clients.py does.
const [, , work] = process.argv;
const sentinels = process.env.SENTINELS.split(' ').map((port) => ({ host: '127.0.0.1', port: +port }));
const options = { sentinels, name: 'mymaster', password: process.env.PASSWORD };
const say = (what) => console.log(Date.now(), String(what).replace(/\s+/g, ' '));
const pause = (ms) => new Promise((resume) => { setTimeout(resume, ms); });

async function againAndAgain(task) {
  for (let number = 0; ; number++) {
    try {
      await task(number);
      say(number);
    } catch (error) {
      say(error);
      await pause(20);
    }
    await pause(4 * (process.env.SLOWER || 1));
  }
}

if (work === 'write') {
  const master = new (require('ioredis'))(options);
  master.on('error', say);
  againAndAgain((number) => master.sadd('ioredis', number));
} else if (work === 'send') {
  const queue = new (require('bullmq').Queue)('queue', { connection: options });
  queue.on('error', say);
  againAndAgain((number) => queue.add('task', { number }, { removeOnComplete: true }));
} else {
  const { Worker } = require('bullmq');
  const connection = { ...options, maxRetriesPerRequest: null };
  new Worker('queue', async (job) => say(job.data.number), { connection }).on('error', say);
}
