// @ts-check
/** Assigns every test file to one jest project. tiers.cjs groups the projects into tiers. Paths are relative to the repository. */
const { readdirSync } = require('node:fs');
const { join } = require('node:path');
const durations = require('./durations.json');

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
];
/** Together, these use each feature once on real replicas. They need only Node.js. */
const smoke = ['smoke/smoke', 'smoke/simulator', 'integration/server/import-state', 'integration/server/tls-transition'];
/** These run linters, which a user may not have. */
const withLinters = ['repository/shell-scripts', 'repository/workflows'];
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
  'clients/grpc/failover',
];

/** Tests that build other programs, repeat a scenario to collect statistics, or are longer versions of other tests. */
const long = [
  'archive/archives',
  'archive/release',
  'browser/tree-100000',
  'clients/conformance/healing-soak',
  'clients/conformance/many-waiters',
  'clients/conformance/ordering-seeds',
  'clients/conformance/very-slow-links',
  'clients/conformance/zookeeper-locks',
  'clients/conformance/zookeeper-recipes',
  'clients/examples/nine-faults',
  'clients/grpc/grpc',
  'clients/java',
  'clients/java-gradle',
  'clients/python',
  'clients/python-servers',
  'integration/backup/repeated-recovery',
  'integration/storage/background-errors',
  'integration/server/certificate-renewal',
  'integration/server/container-memory',
  'integration/server/saturating-load',
  'integration/cli/diagnosis',
  'integration/storage/full-cluster',
  'integration/replication/leader-killed-20',
  'integration/recipes/recipes-kazoo',
  'integration/sessions/watcher-moved-20',
  'integration/server/peer-tls-rollout',
  'integration/zookeeper/zookeeper-counters',
  'migration/versions',
  'migration/switch',
  'migration/interruptions',
];

/** The files of test/ that are assigned by name. */
const namedFiles = {
  simulation: ['simulation/simulation'],
  planted: ['simulation/planted/planted-faults'],
  thorough: withLinters,
  smoke,
  load: underLoad,
  long,
};

/**
 * @param {string} file
 * @returns {string}
 */
function projectOf(file) {
  const named = Object.entries(namedFiles).find(([, names]) => names.some((name) => file === `test/${name}.test.ts`));
  if (named !== undefined) return named[0];
  if (file.startsWith('test/kubernetes/')) return 'kubernetes';
  if (file.startsWith('test/') && !withoutCluster.some((directory) => file.startsWith(`test/${directory}/`))) return 'cluster';
  // Only slow files have a recorded duration.
  return Object.hasOwn(durations, file) ? 'thorough' : 'unit';
}

/**
 * Returns the source files below a directory, without build output and dependencies.
 * @param {string} directory
 * @returns {string[]}
 */
function sourcesIn(directory) {
  return readdirSync(join(__dirname, '..', '..', directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return /^(dist|node_modules|[.].*)$/.test(entry.name) ? [] : sourcesIn(path);
    return /[.](tsx?|[cm]js)$/.test(path) ? [path] : [];
  });
}

exports.projectOf = projectOf;
exports.sourceFiles = ['packages', 'services', 'test'].flatMap(sourcesIn);
exports.testFiles = exports.sourceFiles.filter((file) => file.endsWith('.test.ts'));
