/**
 * Runs in a pod of Grove's image. Each client writes its own znode ten times a second until standard input ends. Prints "writing" once
 * the clients are connected, and finally one line of JSON. The argument is the JSON form of `LoadOptions` in load.ts.
 */
const { existsSync, readFileSync } = require('node:fs');
const { createRequire } = require('node:module');
const { setTimeout: pause } = require('node:timers/promises');

// The package that is installed in the image.
const { connect } = createRequire('/usr/local/lib/')('grovekeeper');

const { name = 'grove', tls = true, json = false } = JSON.parse(process.argv[2]);
const credential = existsSync('/app/auth') ? readFileSync('/app/auth', 'utf8').replace('password:', '') : null;
let isStopping = false;
process.stdin.on('end', () => (isStopping = true)).resume();

/** A session never reconnects as a new one, so an expired session shows as failed writes. */
async function sessionWriter(endpoints) {
  const auth = credential === null ? [] : [{ scheme: 'password', credential }];
  const client = await connect({ endpoints, auth, ...(tls ? { tls: { caFile: '/tls/ca.crt' } } : {}) });
  const path = `/my-app/load-${Math.random().toString(36).slice(2)}`;
  await client.put('/my-app', '');
  await client.create(path, '');
  return {
    path,
    write: () => client.setData(path, 'x'),
    applied: async () => {
      await client.sync(path);
      return (await client.getData(path)).stat.version;
    },
  };
}

/** Plain JSON calls without retries, which show any request that a graceful operation drops. */
async function jsonWriter() {
  const { path, applied } = await sessionWriter([`${name}:7410`]);
  const write = async () => {
    const headers = { 'content-type': 'application/json' };
    if (credential !== null) headers.authorization = `Basic ${Buffer.from(credential).toString('base64')}`;
    const request = { method: 'POST', headers, body: JSON.stringify({ path }) };
    const url = `${tls ? 'https' : 'http'}://${name}:7410/grove.v1.CoordinationService/SetData`;
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(10_000) });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
  };
  return { write, applied };
}

async function run([client, { write, applied }]) {
  const result = { client, acknowledged: 0, failures: [], slowestMs: 0 };
  while (!isStopping) {
    const startMs = Date.now();
    try {
      await write();
      result.acknowledged += 1;
    } catch (error) {
      result.failures.push(`${new Date().toISOString()} ${error.cause?.code ?? error.message}`);
    }
    result.slowestMs = Math.max(result.slowestMs, Date.now() - startMs);
    await pause(100);
  }
  return { ...result, applied: await applied().catch((error) => error.message) };
}

async function main() {
  const writers = {
    service: await sessionWriter([`${name}:7410`]),
    pods: await sessionWriter([0, 1, 2].map((ordinal) => `${name}-${ordinal}.${name}-peers:7410`)),
    ...(json ? { json: await jsonWriter() } : {}),
  };
  console.log('writing');
  const results = await Promise.all(Object.entries(writers).map(run));
  process.stdout.write(`${JSON.stringify(results)}\n`, () => process.exit(0));
}

void main();
