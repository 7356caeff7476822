/**
 * Replaces the system resolver when preloaded with `node --require`, so that tests can delay, fail or change name lookups. No query reaches
 * a name server.
 *
 * `SLOW_RESOLVER_FILE` names a JSON file, which is read at the start of every lookup. Replace it with a rename to change it at run time:
 *
 *     { "replica-1.grove.test": { "addresses": ["127.0.0.1"], "delayMs": 5000 }, "replica-2.grove.test": { "error": "EAI_AGAIN" } }
 *
 * A name without addresses fails with its `error`, by default ENOTFOUND. IP addresses and `localhost` resolve immediately.
 */
const dns = require('node:dns');
const { readFileSync } = require('node:fs');
const { isIP } = require('node:net');
require('./in-process-lookups.cjs');

/** @typedef {{ addresses?: string[], delayMs?: number, error?: string }} Entry */

/** @type {(name: string) => Entry} */
function entryOf(name) {
  if (isIP(name) !== 0) return { addresses: [name] };
  if (name === 'localhost') return { addresses: ['127.0.0.1'] };
  return JSON.parse(readFileSync(process.env.SLOW_RESOLVER_FILE ?? '', 'utf8'))[name] ?? {};
}

/** @type {(name: string, options?: dns.LookupOptions) => Promise<dns.LookupAddress | dns.LookupAddress[]>} */
async function lookup(name, options) {
  const { addresses = [], delayMs = 0, error: code = 'ENOTFOUND' } = entryOf(name);
  if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs));
  if (addresses.length === 0) throw Object.assign(new Error(`getaddrinfo ${code} ${name}`), { code, hostname: name });
  const found = addresses.map((address) => ({ address, family: isIP(address) }));
  return options?.all === true ? found : found[0];
}

dns.lookup = (name, options, callback = options) => {
  lookup(name, options).then(
    (found) => process.nextTick(callback, null, ...(Array.isArray(found) ? [found] : [found.address, found.family])),
    (error) => process.nextTick(callback, error),
  );
};
// The resolver of grpc-js uses the promise API, and also asks for a TXT record.
dns.promises.lookup = lookup;
dns.promises.resolveTxt = (name) => Promise.reject(Object.assign(new Error(`queryTxt ENODATA ${name}`), { code: 'ENODATA' }));
