// cluster.js: writes to three shards with ioredis until it is killed. Prints lines as applications/clients.py does.
const { Cluster } = require('ioredis');

const nodes = process.env.NODES.split(' ').map((node) => node.split(':')).map(([host, port]) => ({ host, port: +port }));
const client = new Cluster(nodes, { redisOptions: { password: process.env.PASSWORD } });
const say = (what) => console.log(Date.now(), String(what).replace(/\s+/g, ' '));

client.on('error', say);
(async () => {
  for (let number = 0; ; number++) {
    say(await client.sadd(`{${'abc'[number % 3]}}ioredis`, number).then(() => number, (error) => error));
    await new Promise((resume) => { setTimeout(resume, 5); });
  }
})();
