/**
 * The test tiers. Each is one npm script, and runs its jest projects (jest.config.cjs) in sequence, with the given number of test files at
 * a time. Tests that use sockets or disks often wait, so three files share two cores. Simulations start their own worker processes.
 * @type {Record<string, { script: string, runsOn: 'commit' | 'schedule', workers: Record<string, number> }>}
 */
exports.tiers = {
  basic: { script: 'test', runsOn: 'commit', workers: { unit: 3, simulation: 1, smoke: 2 } },
  extended: { script: 'test:extended', runsOn: 'commit', workers: { thorough: 2, planted: 1, cluster: 3, load: 1 } },
  long: { script: 'test:long', runsOn: 'schedule', workers: { long: 1 } },
  kubernetes: { script: 'test:kubernetes', runsOn: 'schedule', workers: { kubernetes: 1 } },
};

/** The npm scripts that CI runs for every commit, in order. */
exports.commitScripts = [
  'verify',
  ...Object.values(exports.tiers).flatMap(({ script, runsOn }) => (runsOn === 'commit' ? [script] : [])),
  'test:other-nodes',
];
