/* Preloaded into a replica with `node --require` to set its wall clock ahead by GROVE_TEST_CLOCK_AHEAD_MS. */
'use strict';

const aheadMs = Number(process.env.GROVE_TEST_CLOCK_AHEAD_MS);
const { now } = Date;

Date.now = () => now() + aheadMs;
