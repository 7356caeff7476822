/* A deliberate bug, preloaded into a replica with `node --require`: the lock service's Hold RPC returns HELD for a deleted lock node. */
'use strict';

const { join } = require('node:path');

require(join(__dirname, '..', '..', 'dist', 'locks', 'plant-renewal-fault.js')).plantRenewalFault();
