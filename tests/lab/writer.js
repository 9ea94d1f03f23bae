// writer.js SETTINGS: writes through ioredis until it is killed. writers.py describes the settings and the output.
const dns = require('dns');
const fs = require('fs');
const { setTimeout: sleep } = require('timers/promises');
const Redis = require('ioredis');

const settings = JSON.parse(process.argv[2]);
const tls = settings.tls && Object.fromEntries(['ca', 'cert', 'key'].map((name) => [name, fs.readFileSync(settings[name])]));
const login = { username: 'application', password: settings.password, tls: tls || undefined };
const seeds = settings.seeds.map(([host, port]) => ({ host, port }));

function report(event, detail) {
  fs.writeSync(1, `${(Date.now() / 1000).toFixed(3)} 0 ${event} ${String(detail).replace(/\s+/g, ' ')}\n`);
}

// Stands in for the DNS name or virtual IP that leads applications to a standalone master.
function masterLookup() {
  const nodes = seeds.map((seed) => new Redis({ ...seed, ...login }).on('error', () => {}));
  return async (name, options, found) => {
    for (let index = 0; ; index = (index + 1) % nodes.length) {
      const [role] = await nodes[index].role().catch(() => []);
      const address = seeds[index].host;
      if (role === 'master') return options.all ? found(null, [{ address, family: 4 }]) : found(null, address, 4);
      await sleep(10);
    }
  };
}

function connect() {
  if (settings.kind === 'cluster') return new Redis.Cluster(seeds, { redisOptions: login });
  if (settings.kind === 'standalone') {
    dns.lookup = masterLookup();
    return new Redis({ ...login, host: 'master', port: seeds[0].port });
  }
  return new Redis({
    ...login,
    name: settings.master_name,
    sentinels: seeds,
    sentinelUsername: login.username,
    sentinelPassword: login.password,
    sentinelTLS: login.tls,
    enableTLSForSentinelMode: settings.tls,
  });
}

async function write(client, first, step) {
  let waitingSince = null;
  for (let number = first; ; number += step) {
    waitingSince ??= Date.now();
    try {
      await client.sadd(settings.keys[number % settings.keys.length], number);
      report('ack', `${number} ${(Date.now() - waitingSince) / 1000}`);
      waitingSince = null;
    } catch (error) {
      report('error', error);
    }
    await sleep(settings.interval * 1000);
  }
}

// ioredis resends a command after a closed connection, so the application sees only the event.
const client = connect().on('error', (error) => report('error', error)).on('close', () => report('close', ''));
const concurrency = settings.concurrency ?? 1;
for (let first = 0; first < concurrency; first++) write(client, first, concurrency);
