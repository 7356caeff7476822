/**
 * The test tiers. Each is one npm script, and runs its jest projects (projects.cjs) in sequence, with the given number of test files at
 * a time. Tests that use sockets or disks often wait, so three files share two cores, but a third cluster would starve the others.
 * Simulations start their own worker processes.
 * `isOnShippedNode` selects the Node.js of the archives and the image, instead of the one that runs npm.
 * @type {Record<string, { script: string, runsOn: 'commit' | 'schedule', isOnShippedNode?: boolean, workers: Record<string, number> }>}
 */
exports.tiers = {
  basic: { script: 'test', runsOn: 'commit', workers: { unit: 3, smoke: 2 } },
  extended: {
    script: 'test:extended',
    runsOn: 'commit',
    isOnShippedNode: true,
    workers: { thorough: 3, cluster: 2, simulation: 1, planted: 1, load: 1 },
  },
  long: { script: 'test:long', runsOn: 'schedule', isOnShippedNode: true, workers: { long: 1 } },
  kubernetes: { script: 'test:kubernetes', runsOn: 'schedule', workers: { kubernetes: 1 } },
};

/**
 * What CI runs for every commit, in order: an npm script, or one project of it. A background step only computes, and asserts on no time,
 * so it can use the CPU time that the following steps leave idle. `npm test` comes first, because it installs and builds.
 * @type {{ script: string, project?: string, isBackground?: boolean }[]}
 */
exports.commitSteps = [
  { script: exports.tiers.basic.script },
  { script: 'verify', isBackground: true },
  ...Object.keys(exports.tiers.extended.workers).map((project) => ({
    script: exports.tiers.extended.script,
    project,
    isBackground: project === 'simulation' || project === 'planted',
  })),
];
