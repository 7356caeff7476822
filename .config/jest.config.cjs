// @ts-check
/** One jest project for each group of files in jest/projects.cjs. */
const { join } = require('node:path');
const { projectOf, testFiles } = require('./jest/projects.cjs');
const { tiers } = require('./jest/tiers.cjs');

const rootDir = join(__dirname, '..');
/** The libraries that are published only as ES modules. */
const esModules = `(${[
  'jose',
  'commander',
  'asn1js',
  'fast-string-truncated-width',
  'https-proxy-agent',
  'agent-base',
  'proxy-agent-negotiate',
  '@exodus/bytes',
  '@noble/hashes',
  '@peculiar/[^/]+',
].join('|')})`;
const shared = {
  rootDir,
  testEnvironmentOptions: { globalsCleanup: 'off' },
  // Print the duration of every file.
  slowTestThreshold: 0,
  modulePathIgnorePatterns: ['<rootDir>/dist/', '<rootDir>/.*/dist/', '<rootDir>/.grove/'],
  transformIgnorePatterns: [`/node_modules/(?!${esModules}/)`],
  transform: { [`\\.ts$|/node_modules/${esModules}/.+\\.js$`]: '<rootDir>/.config/compile.cjs' },
};

const withoutReplicas = ['unit', 'thorough', 'simulation', 'planted'];
const codeCache = ['--require', join(rootDir, 'test', 'cluster', 'code-cache.cjs')];
/** @type {(text: string) => string} */
const escape = (text) => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

/** @param {string} name */
function project(name) {
  const files = testFiles.filter((file) => projectOf(file) === name);
  return {
    ...shared,
    displayName: name,
    testEnvironment: `<rootDir>/${withoutReplicas.includes(name) ? '.config/jest' : 'test/cluster'}/environment.cjs`,
    testRegex: `^${escape(rootDir)}/(${files.map(escape).join('|')})$`,
    globals: { replicaNodeArgs: name === 'cluster' ? codeCache : [] },
  };
}

module.exports = {
  rootDir,
  maxConcurrency: 2,
  // This limit only ends a test that hangs. No test measures speed with it.
  testTimeout: 60_000,
  testSequencer: '<rootDir>/.config/jest/slowest-first-sequencer.cjs',
  projects: Object.values(tiers).flatMap(({ workers }) => Object.keys(workers).map(project)),
};
