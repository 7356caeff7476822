/*
 * Preloaded into every replica with `node --require` to retain request IDs for only GROVE_TEST_REQUEST_ID_KEPT_MS, so that a partition can
 * outlast them. The limit is part of the replicated state machine, so it has no flag.
 */
'use strict';

const { join } = require('node:path');

const requestIds = require(join(__dirname, '..', '..', 'packages', 'tree', 'dist', 'state', 'request-ids.js'));

if (!('REQUEST_ID_KEPT_MS' in requestIds)) throw new Error('request-ids.js does not export REQUEST_ID_KEPT_MS');
requestIds.REQUEST_ID_KEPT_MS = Number(process.env.GROVE_TEST_REQUEST_ID_KEPT_MS);
