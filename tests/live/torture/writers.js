// writers.js sentinel|cluster PORT...: the ioredis writers of writers.py, with the library's own retries and time-outs.
const dns = require('dns');
const fs = require('fs');

// Fails as a resolver does for a redirection to "?", without asking one. Addresses do not come here.
const { lookup } = dns;
dns.lookup = (host, ...rest) => (host === '127.0.0.1' ? lookup(host, ...rest)
  : process.nextTick(rest.pop(), new Error(`cannot resolve '${host}'`)));
const Redis = require('ioredis');

const [, , kind, ...ports] = process.argv;
const seeds = ports.map((port) => ({ host: '127.0.0.1', port: +port }));
const { FELT, PASSWORD: password, SENTINEL_PASSWORD: sentinelPassword } = process.env;
const tags = kind === 'cluster' ? ['b', 'c', 'a'] : ['b'];
const client = kind === 'cluster' ? new Redis.Cluster(seeds, { redisOptions: { password } })
  : new Redis({ sentinels: seeds, name: 'mymaster', password, sentinelPassword });
const say = (tag, what) => fs.appendFileSync(`${FELT}/${kind}.ioredis.${tag}`,
  `${Date.now()} ${String(what).replace(/\s+/g, ' ').slice(0, 200)}\n`);

async function keepWriting(tag) {
  for (;;) {
    const begun = Date.now();
    say(tag, await client.zadd(`{${tag}}:ioredis`, begun, begun).then(() => begun, (error) => error));
    await new Promise((resume) => { setTimeout(resume, kind === 'cluster' ? 250 : 100); });
  }
}

client.on('error', () => {}); // a write that suffers from it says so itself
tags.forEach(keepWriting);
