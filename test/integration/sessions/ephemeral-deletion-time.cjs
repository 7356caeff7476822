/*
 * Prints the CPU time, in milliseconds, that the tree alone needs to delete the given number of ephemeral znodes in one log entry.
 * It runs as a separate process, because code in jest's sandbox is slower than in a replica.
 */
'use strict';

const { readFileSync } = require('node:fs');
const { Tree } = require('@grove/tree');
const { TEST_LIMITS, TreeDriver } = require('@grove/tree/dist/testing/tree-driver');

const threadCpuMs = () => Number(readFileSync('/proc/thread-self/schedstat', 'latin1').split(' ')[0]) / 1e6;

const driver = new TreeDriver(new Tree({ ...TEST_LIMITS, historyMaxBytes: 64 << 20 }));
const sessionId = driver.open();
driver.create('/e');
for (let n = 0; n < Number(process.argv[2]); n += 1) driver.create(`/e/n${n}`, { kind: 'ephemeral' }, { sessionId });
const startMs = threadCpuMs();
driver.expire(sessionId);
process.stdout.write(String(threadCpuMs() - startMs));
