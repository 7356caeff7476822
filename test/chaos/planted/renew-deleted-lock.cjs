/* A deliberate bug, preloaded into a replica with `node --require`: the lock service's Hold RPC returns HELD for a deleted lock node. */
'use strict';

require('../../locks/plant-renewal-fault').plantRenewalFault();
