/*
 * Prints the CPU time, in milliseconds, of a fixed amount of hashing, allocation and scattered memory access. It measures the machine, so
 * it must not use Grove's code. It runs as a separate process, because code in jest's sandbox is slower than in a replica.
 */
'use strict';

const { readFileSync } = require('node:fs');

const KEYS = 100_000;
const ROUNDS = 3;

const threadCpuMs = () => Number(readFileSync('/proc/thread-self/schedstat', 'latin1').split(' ')[0]) / 1e6;

const startMs = threadCpuMs();
for (let round = 0; round < ROUNDS; round += 1) {
  const entries = new Map();
  for (let n = 0; n < KEYS; n += 1) entries.set(`/e/n${n}`, n);
  for (let n = 0; n < KEYS; n += 1) entries.delete(`/e/n${n}`);
}
process.stdout.write(String(threadCpuMs() - startMs));
