/**
 * Preloaded into a replica with `node --require`. GROVE_TEST_REQUEST_ID_LIMITS is a JSON object that replaces constants of the request ID
 * table. The limits are part of the replicated state machine, so they have no flags.
 */
const table = require('@grove/tree/internal/state/request-id-limits');

const limits = JSON.parse(process.env.GROVE_TEST_REQUEST_ID_LIMITS ?? '{}');
for (const name of Object.keys(limits)) if (!(name in table)) throw new Error(`request-id-limits.ts does not export ${name}`);
Object.assign(table, limits);
