// writer.js: sets the keys ioredis:0, ioredis:1... in a cluster until it is killed. Prints lines as clients.py does.
const { Cluster } = require('ioredis');

const nodes = process.env.DATA_PORTS.split(' ').map((port) => ({ host: '127.0.0.1', port: +port }));
const say = (what) => console.log(Date.now(), String(what).replace(/\s+/g, ' '));
const pause = (ms) => new Promise((resume) => { setTimeout(resume, ms); });
const cluster = new Cluster(nodes, { redisOptions: { password: process.env.PASSWORD } }).on('error', say);

(async () => {
  for (let number = 0; ; number++) {
    await cluster.set(`ioredis:${number}`, number).then(() => say(number), say);
    await pause(4);
  }
})();
