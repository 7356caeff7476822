/**
 * Jest projects. `unit` needs no replica process. `simulation` runs seeds in worker processes on all cores. `cluster` starts real replicas.
 * `load` asserts on timing, so it runs alone. `long` is run by `npm run test:long`, and `kubernetes` by
 * `npm run test:kubernetes`, which starts its cluster. Imports of packages resolve to their sources.
 */
const { join } = require('node:path');

const rootDir = join(__dirname, '..');
const shared = {
  rootDir,
  testEnvironment: 'node',
  // Every access to a global in jest's sandbox goes through a slow interceptor. To avoid that cost, the globals listed here are injected as
  // module variables. Typed arrays must stay global, because test/bench/guard.test.ts replaces them to count allocations.
  sandboxInjectedGlobals: ['Math', 'Number', 'String', 'Array', 'Object', 'Map', 'Set', 'JSON', 'BigInt'],
  modulePathIgnorePatterns: ['<rootDir>/dist/', '<rootDir>/.*/dist/', '<rootDir>/.grove/'],
  moduleNameMapper: {
    '^@grove/(replica|cli)/dist/(.*)$': '<rootDir>/services/$1/src/$2',
    '^@grove/([^/]+)/dist/(.*)$': '<rootDir>/packages/$1/src/$2',
    '^@grove/(replica|cli)$': '<rootDir>/services/$1/src',
    '^@grove/([^/]+)$': '<rootDir>/packages/$1/src',
    // The CLI loads some commands with import(), which must name the compiled file.
    '^(\\.\\./[a-z-]+/[a-z-]+-commands?)\\.js$': '$1',
  },
  // jose is published only as ES modules.
  transformIgnorePatterns: ['/node_modules/(?!jose/)'],
  transform: {
    '\\.ts$|/node_modules/jose/.+\\.js$': [
      '@swc/jest',
      {
        jsc: { target: 'es2022', parser: { syntax: 'typescript' }, transform: { useDefineForClassFields: false } },
        module: { type: 'commonjs' },
        sourceMaps: 'inline',
      },
    ],
  },
};

/** Directories of test/ that need no replica process. */
const withoutCluster = [
  'simulation',
  'exploration',
  'repository',
  'conformance',
  'chaos/checker',
  'bench',
  'fuzz',
  'compat/state-machine',
].map((directory) => `<rootDir>/test/${directory}`);
const seeds = '<rootDir>/test/simulation/simulation.test.ts';
const kubernetes = '<rootDir>/test/kubernetes/';
/** Tests that assert on latency or use every core. */
const underLoad = [
  'integration/replication/leader-failure',
  'integration/replication/large-znodes-failover',
  'integration/sessions/ephemerals-100000',
  'integration/recipes/client-calls',
  'chaos/chaos',
  'clients/conformance/faults',
].map((file) => `<rootDir>/test/${file}.test.ts`);

/**
 * Long-running tests. They build other programs, repeat a scenario to collect statistics, or are longer versions of other tests. See
 * docs/contributing.md.
 */
const long = [
  'archive/archives',
  'clients/conformance/zookeeper-locks',
  'clients/grpc/grpc',
  'clients/java',
  'clients/python',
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
].map((file) => `<rootDir>/test/${file}.test.ts`);

/** Files that contain both long and ordinary tests. They also run in the `cluster` project, where their `longTest` cases are skipped. */
const partlyLong = ['<rootDir>/test/browser/tree.test.ts'];

module.exports = {
  rootDir,
  projects: [
    {
      ...shared,
      displayName: 'unit',
      testMatch: [
        '<rootDir>/packages/*/src/**/*.test.ts',
        '<rootDir>/packages/console/page/**/*.test.ts',
        '<rootDir>/services/*/src/**/*.test.ts',
        ...withoutCluster.map((directory) => `${directory}/**/*.test.ts`),
      ],
      testPathIgnorePatterns: ['/node_modules/', seeds],
    },
    { ...shared, displayName: 'simulation', testMatch: [seeds] },
    {
      ...shared,
      displayName: 'cluster',
      // Disable V8's optimizing compiler: the replicas in these tests run for only seconds, too briefly for it to pay off. The `load` and
      // `long` projects and chaos runs leave it enabled.
      globals: { replicaNodeArgs: ['--no-opt'] },
      testMatch: ['<rootDir>/test/**/*.test.ts'],
      testPathIgnorePatterns: ['/node_modules/', ...withoutCluster, ...underLoad, ...long, kubernetes],
    },
    { ...shared, displayName: 'load', testMatch: underLoad },
    { ...shared, displayName: 'long', globals: { isLongRun: true }, testMatch: [...long, ...partlyLong] },
    { ...shared, displayName: 'kubernetes', testMatch: [`${kubernetes}**/*.test.ts`] },
  ],
};
