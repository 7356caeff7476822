/** Assigns every test file to one jest project. jest/tiers.cjs groups the projects into tiers. Packages resolve to their sources. */
const { join } = require('node:path');

const rootDir = join(__dirname, '..');
const shared = {
  rootDir,
  testEnvironment: '<rootDir>/.config/jest/environment.cjs',
  testEnvironmentOptions: { globalsCleanup: 'off' },
  // Print the duration of every file.
  slowTestThreshold: 0,
  modulePathIgnorePatterns: ['<rootDir>/dist/', '<rootDir>/.*/dist/', '<rootDir>/.grove/'],
  moduleNameMapper: {
    '^@grove/(replica|cli)/dist/(.*)$': '<rootDir>/services/$1/src/$2',
    '^@grove/([^/]+)/dist/(.*)$': '<rootDir>/packages/$1/src/$2',
    '^@grove/(replica|cli)$': '<rootDir>/services/$1/src',
    '^@grove/([^/]+)$': '<rootDir>/packages/$1/src',
    // The CLI loads its commands with import(), which must name the compiled file.
    '^(\\.\\.?/[a-z./-]+)\\.js$': '$1',
  },
  // jose is published only as ES modules.
  transformIgnorePatterns: ['/node_modules/(?!jose/)'],
  transform: { '\\.ts$|/node_modules/jose/.+\\.js$': '<rootDir>/.config/jest/transformer.cjs' },
};

/** Directories of test/ that need no replica process. */
const withoutCluster = [
  'simulation',
  'exploration',
  'repository',
  'conformance',
  'chaos/checker',
  'clients/conformance/checker',
  'bench',
  'fuzz',
  'compat/state-machine',
].map((directory) => `<rootDir>/test/${directory}`);
const seeds = '<rootDir>/test/simulation/simulation.test.ts';
const planted = '<rootDir>/test/simulation/planted/planted-faults.test.ts';
const testFile = (name) => `<rootDir>/test/${name}.test.ts`;
/** Together, these use each feature once on real replicas. They need only Node.js. */
const smoke = [
  'smoke/smoke',
  'smoke/simulator',
  'integration/packaging/npm-start',
  'integration/server/import-state',
  'integration/server/tls-transition',
].map(testFile);
/** Long randomized searches, and checks that run linters or other tools. They need no replica process. */
const thorough = [
  ...['simulation/scenarios/', 'exploration/', 'fuzz/', 'compat/state-machine/'].map((directory) => `<rootDir>/test/${directory}`),
  ...['repository/import-rules', 'repository/shell-scripts', 'repository/tiers', 'repository/workflows'].map(testFile),
];
/** The unit tests that compute for the longest. They are in `thorough`, to keep `npm test` short. */
const heavyUnits = [
  'packages/engine/src/**/{large-znodes,new-cluster,session-mass-reconnect,state-integrity,timeliness,wrong-clock}',
  'packages/history/src/query/{recorded,seeded}-queries',
  'packages/tree/src/differential',
  'services/replica/src/disk/{large-log-damage,retained-segment}',
].map((glob) => `**/${glob}.test.ts`);
const kubernetes = '<rootDir>/test/kubernetes/';
/** Tests that assert on latency or use every core. */
const underLoad = [
  'integration/replication/leader-failure',
  'integration/replication/large-znodes-failover',
  'integration/replication/timeliness',
  'integration/sessions/ephemerals-100000',
  'integration/recipes/client-calls',
  'integration/server/open-file-limit',
  'integration/server/write-cost',
  'chaos/chaos',
  'clients/conformance/faults',
  'clients/conformance/timeliness',
].map(testFile);

/**
 * Long-running tests. They build other programs, repeat a scenario to collect statistics, or are longer versions of other tests. See
 * docs/contributing.md.
 */
const long = [
  'archive/archives',
  'archive/release',
  'browser/tree-100000',
  'clients/conformance/many-waiters',
  'clients/conformance/ordering-seeds',
  'clients/conformance/very-slow-links',
  'clients/conformance/zookeeper-locks',
  'clients/conformance/zookeeper-recipes',
  'clients/grpc/grpc',
  'clients/java',
  'clients/python',
  'clients/python-servers',
  'compat/upgrade/earlier-releases',
  'integration/backup/repeated-recovery',
  'integration/storage/background-errors',
  'integration/server/certificate-renewal',
  'integration/cli/diagnosis',
  'integration/storage/full-cluster',
  'integration/replication/leader-killed-20',
  'integration/recipes/recipes-faults',
  'integration/recipes/recipes-kazoo',
  'integration/sessions/watcher-moved-20',
  'integration/server/peer-tls-rollout',
  'integration/zookeeper/zookeeper-counters',
  'migration/versions',
  'migration/switch',
  'migration/interruptions',
].map(testFile);

/** Disables V8's optimizing compiler for replicas that run for only seconds, too briefly for it to pay off. */
const shortLived = ['--no-opt'];
const codeCache = ['--require', join(rootDir, 'test', 'cluster', 'code-cache.cjs')];

module.exports = {
  rootDir,
  maxConcurrency: 2,
  // This limit only ends a test that hangs. No test measures speed with it.
  testTimeout: 60_000,
  testSequencer: '<rootDir>/.config/jest/slowest-first-sequencer.cjs',
  projects: [
    {
      ...shared,
      displayName: 'unit',
      testMatch: [
        '<rootDir>/packages/*/src/**/*.test.ts',
        '<rootDir>/packages/console/page/**/*.test.ts',
        '<rootDir>/services/*/src/**/*.test.ts',
        ...withoutCluster.map((directory) => `${directory}/**/*.test.ts`),
        ...heavyUnits.map((glob) => `!${glob}`),
      ],
      testPathIgnorePatterns: ['/node_modules/', seeds, planted, ...thorough],
    },
    { ...shared, displayName: 'simulation', testMatch: [seeds] },
    { ...shared, displayName: 'smoke', globals: { replicaNodeArgs: shortLived }, testMatch: smoke },
    {
      ...shared,
      displayName: 'thorough',
      testMatch: [...thorough.map((path) => (path.endsWith('/') ? `${path}**/*.test.ts` : path)), ...heavyUnits],
    },
    { ...shared, displayName: 'planted', testMatch: [planted] },
    {
      ...shared,
      displayName: 'cluster',
      globals: { replicaNodeArgs: [...shortLived, ...codeCache] },
      testMatch: ['<rootDir>/test/**/*.test.ts'],
      testPathIgnorePatterns: ['/node_modules/', ...withoutCluster, ...smoke, ...underLoad, ...long, kubernetes],
    },
    { ...shared, displayName: 'load', testMatch: underLoad },
    { ...shared, displayName: 'long', testMatch: long },
    { ...shared, displayName: 'kubernetes', testMatch: [`${kubernetes}**/*.test.ts`] },
  ],
};
