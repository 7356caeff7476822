/**
 * The tests in four projects: `unit` (with the tests of this repository itself) may share the machine, `simulation` takes all of it for processes
 * of its own, `cluster` starts real replicas, three files at a time since most of it is waiting for processes, and `load` judges replicas under
 * load by time, and wants the machine for itself. `long` is what `npm run test:long` runs. Sources are compiled on the fly, packages resolve to their sources.
 */
const { join } = require('node:path');

const rootDir = join(__dirname, '..');
const shared = {
  rootDir,
  testEnvironment: 'node',
  // Every access to a global of jest's sandbox goes through an interceptor. As module variables, these are several times faster.
  sandboxInjectedGlobals: [
    'Math',
    'Number',
    'String',
    'Array',
    'Object',
    'Map',
    'Set',
    'JSON',
    'Uint8Array',
    'Int32Array',
    'Uint32Array',
    'Float64Array',
    'DataView',
    'BigInt',
  ],
  modulePathIgnorePatterns: ['<rootDir>/dist/', '<rootDir>/.*/dist/', '<rootDir>/.grove/'],
  moduleNameMapper: {
    '^@grove/(replica|cli)/dist/(.*)$': '<rootDir>/services/$1/src/$2',
    '^@grove/([^/]+)/dist/(.*)$': '<rootDir>/packages/$1/src/$2',
    '^@grove/(replica|cli)$': '<rootDir>/services/$1/src',
    '^@grove/([^/]+)$': '<rootDir>/packages/$1/src',
  },
  // jose comes as ES modules alone.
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

/** Folders of test/ that need no replica process. */
const withoutCluster = ['simulation', 'repository', 'conformance', 'chaos/checker', 'bench', 'fuzz', 'compat/state-machine'].map(
  (folder) => `<rootDir>/test/${folder}`,
);
const seeds = '<rootDir>/test/simulation/simulation.test.ts';
/** Failover and longest turns in milliseconds, and loads that take every core. */
const underLoad = ['integration/leader-failure', 'integration/ephemerals-100000', 'chaos/chaos'].map(
  (file) => `<rootDir>/test/${file}.test.ts`,
);

/** What fetches and builds other programs, repeats one event for its statistics, or acts out at length what a shorter test covers: test/README.md. */
const long = [
  'clients/grpc/grpc',
  'clients/python',
  'clients/recipes/configuration',
  'clients/recipes/recipes',
  'deploy/pods/disruptions',
  'deploy/pods/ipv6',
  'integration/background-errors',
  'integration/certificate-renewal',
  'integration/diagnosis',
  'integration/full-cluster',
  'integration/leader-killed-20',
  'integration/recipes-faults',
  'integration/recipes-kazoo',
  'integration/watcher-moved-20',
  'integration/zookeeper-counters',
].map((file) => `<rootDir>/test/${file}.test.ts`);

/** These run in `cluster` too, without their `longTest`s. */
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
        ...withoutCluster.map((folder) => `${folder}/**/*.test.ts`),
      ],
      testPathIgnorePatterns: ['/node_modules/', seeds],
    },
    { ...shared, displayName: 'simulation', testMatch: [seeds] },
    {
      ...shared,
      displayName: 'cluster',
      // V8's optimizing compiler would take two fifths of these replicas' short lives. Those of `load`, `long` and chaos have it.
      globals: { replicaNodeArgs: ['--no-opt'] },
      testMatch: ['<rootDir>/test/**/*.test.ts'],
      testPathIgnorePatterns: ['/node_modules/', ...withoutCluster, ...underLoad, ...long],
    },
    { ...shared, displayName: 'load', testMatch: underLoad },
    { ...shared, displayName: 'long', globals: { isLongRun: true }, testMatch: [...long, ...partlyLong] },
  ],
};
