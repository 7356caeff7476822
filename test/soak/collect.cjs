/*
 * Preloaded into a replica with `node --expose-gc --require`. SIGUSR2 forces a garbage collection, so that the next measurement shows only
 * retained memory.
 */
'use strict';

process.on('SIGUSR2', () => globalThis.gc());
