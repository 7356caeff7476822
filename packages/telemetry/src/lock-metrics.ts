import { Counter, type Registry } from 'prom-client';

/** Declares the counter of ignored locks. Its series start at 0, so that an alert sees the first increase. */
export function ignoredLocksCounter(registers: Registry[]): Counter<'certainty'> {
  const counter = new Counter({
    name: 'grove_ignored_locks_total',
    help: "Number of times that a ZooKeeper client did not wait for another recipe's lock node, by `certainty` (confirmed or possible).",
    labelNames: ['certainty'] as const,
    registers,
  });
  for (const certainty of ['confirmed', 'possible']) counter.inc({ certainty }, 0);
  return counter;
}
