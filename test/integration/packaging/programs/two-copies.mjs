/** Uses the bundle of bundled.mjs beside both installed packages. */
import assert from 'node:assert';
import { createRequire } from 'node:module';
import * as full from 'grovekeeper';
import bundle from './bundle.mjs';

const light = createRequire(import.meta.url)('grovekeeper-client');
assert.equal(globalThis.require, undefined);

const replica = await full.startReplica();
const client = await bundle.connect({ endpoints: replica.endpoints });
assert.equal((await bundle.status(replica.endpoints[0])).replica, 1);
const failure = await client.multi([{ type: 'delete', path: '/none' }]).catch((error) => error);
await client.close();
await replica.stop();

class OwnError extends full.GroveError {}
const cluster = { clusterId: 'a', endpoint: 'b' };
for (const copy of [full, light]) {
  assert(failure instanceof copy.GroveError && failure instanceof copy.MultiError);
  assert(!(failure instanceof copy.RelayError || failure instanceof OwnError || new Error() instanceof copy.GroveError));
  for (const name of Object.keys(bundle).filter((key) => key.endsWith('Error') && /^[A-Z]/.test(key) && key !== 'MultiError')) {
    const error = name === 'ClusterMismatchError' ? new bundle[name](cluster, cluster) : new bundle[name]('/a', 'deleted');
    assert(error instanceof copy[name], name);
  }
}
assert(new OwnError(-1, '') instanceof OwnError);
console.log('ok');
