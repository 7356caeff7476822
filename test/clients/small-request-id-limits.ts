/**
 * Preloaded into a replica with `node --require`. GROVE_TEST_REQUEST_ID_LIMITS is a JSON object that replaces constants of the request ID
 * table. The limits are part of the replicated state machine, so they have no flags.
 */
import { createRequire } from 'node:module';

const table = createRequire(__filename)('@grove/tree/dist/state/request-ids') as object;
const limits = JSON.parse(process.env['GROVE_TEST_REQUEST_ID_LIMITS'] ?? '{}') as object;
for (const name of Object.keys(limits)) if (!(name in table)) throw new Error(`request-ids.js does not export ${name}`);
Object.assign(table, limits);
