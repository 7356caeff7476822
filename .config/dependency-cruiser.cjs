// @ts-check
/**
 * Import rules. Services import packages, and packages import lower-level packages. Pure code (deterministic code without I/O, which the
 * simulator runs) imports no Node module.
 */
const { join } = require('node:path');
const { purePackages, pureLibraries } = require('./pure-code.cjs');
const { layouts } = require('./folder-order.cjs');

/** Most rules do not apply to test files. */
const notTests = '[.]test[.]ts$';
/** @type {(names: string[]) => string} */
const sourceOf = (names) => `^packages/(${names.join('|')})/src/`;
/** @type {(text: string) => string} */
const escape = (text) => text.replace(/[/.]/g, '[$&]');

/**
 * The other packages whose code a directory may import, in addition to its own. `a/b` stands for `packages/a/src/b`. An import of
 * types alone is always allowed, because it loads nothing.
 * @type {Record<string, string[]>}
 */
const allowedImports = {
  'packages/raft/': [],
  'packages/wire/': [],
  'packages/http2/': [],
  'packages/platform/': [],
  'packages/access-policy/': ['wire'],
  'packages/zookeeper-wire/': ['wire'],
  'packages/subtree/': ['wire'],
  'packages/storage/': ['wire', 'raft'],
  'packages/tree/': ['wire', 'access-policy', 'recipes/lock-rules'],
  'packages/engine/': ['wire', 'access-policy', 'raft', 'tree', 'storage'],
  'packages/recipes/': ['wire', 'engine'],
  'packages/recipes/src/lock-rules/': [],
  'packages/history/': ['wire', 'access-policy', 'raft', 'tree', 'storage', 'engine'],
  'packages/backup/': ['wire', 'platform', 'raft', 'tree', 'storage', 'engine'],
  'packages/typescript/': ['wire', 'access-policy', 'http2', 'platform', 'recipes/lock-rules'],
  'packages/local-cluster/': ['console'],
  'packages/console/src/': ['wire', 'typescript', 'diagnosis'],
  'packages/migration/': ['wire', 'access-policy', 'platform', 'typescript', 'diagnosis', 'subtree', 'tree', 'zookeeper-wire'],
  'services/cli/': [
    ...['wire', 'access-policy', 'platform', 'typescript', 'diagnosis', 'subtree', 'recipes/lock-rules'],
    ...['backup', 'console', 'local-cluster', 'migration'],
  ],
  // These two run in the browser.
  'packages/diagnosis/': ['wire/client/znode-path'],
  'packages/console/page/': [
    ...['diagnosis', 'subtree', 'recipes/lock-rules', 'access-policy/certificate-subject', 'platform/text-file'],
    ...['wire/client/rights', 'wire/client/path-characters', 'wire/client/znode-path'],
  ],
};
/** @type {(name: string) => string} */
const pathOf = (name) => name.replace(/^[^/]+\/?/, (directory) => `^packages/${directory.replace('/', '')}/src/`);
const testSupport = [notTests, '[.]testkit[.]ts$', '/testing/'];

/** The replica's files that are not part of its core. A new file or directory belongs to the core unless it is listed here. */
const replicaFeatures = [
  '^services/replica/src/(json|nodes-api|recipes|backup|recovery|history|kerberos|zookeeper|diagnostics|kubernetes)/',
  '^services/replica/src/(features|json-thread|json-worker|kerberos-thread|kerberos-worker|backup-program-path)[.]ts$',
  '^services/replica/src/(backup|query|recovery)-program[.]ts$',
];
/** The entry points that join the core and the features. */
const replicaEntryPoints = '^services/replica/src/(main|server-program|worker-program)[.]ts$';
const replicaCore = { path: '^services/replica/src/', pathNot: [...replicaFeatures, replicaEntryPoints, notTests, '[.]testkit[.]ts$'] };
const featurePackages = ['zookeeper-wire', 'platform/gssapi', 'recipes', 'history', 'subtree', 'backup'];

const pureSources = [sourceOf(purePackages), '^packages/typescript/src/session/'];
/** Pure code gets its checksum from node:zlib, which does no I/O for it. */
const checksum = '^packages/storage/src/crc32c[.]ts$';

module.exports = {
  forbidden: [
    {
      name: 'no-cycles',
      comment: 'Import cycles are not allowed.',
      severity: 'error',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
    },
    {
      name: 'no-cycles-in-console',
      comment: 'The console has no import cycles, not even of types.',
      severity: 'error',
      from: { path: '^packages/console/' },
      to: { circular: true },
    },
    {
      name: 'no-unresolved',
      comment: 'The import cannot be resolved.',
      severity: 'error',
      // These programs run in a directory where the packed packages are installed.
      from: { pathNot: ['^test/integration/packaging/programs/', '^packages/typescript/examples/'] },
      to: { couldNotResolve: true },
    },
    {
      name: 'no-undeclared-library',
      comment: "A library must be declared in the package's own package.json.",
      severity: 'error',
      from: { path: '^(packages|services)/', pathNot: notTests },
      to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown'], pathNot: 'node_modules/@types/node/' },
    },
    {
      name: 'no-test-in-product',
      comment: 'Product code must not import a test file.',
      severity: 'error',
      from: { path: '^(packages|services)/', pathNot: notTests },
      to: { path: notTests },
    },
    {
      name: 'pure-imports-no-node',
      comment: 'Code that the simulator runs must get time, randomness, disk and network access through injected interfaces.',
      severity: 'error',
      from: { path: pureSources, pathNot: [notTests, checksum] },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'pure-imports-only-computation',
      comment: 'Code that the simulator runs may import only the libraries listed in pure-code.cjs.',
      severity: 'error',
      from: { path: pureSources, pathNot: [notTests, checksum] },
      to: { path: 'node_modules/', pathNot: `node_modules/(${pureLibraries.map(escape).join('|')})/` },
    },
    ...Object.entries(allowedImports).map(([directory, allowed]) => ({
      name: `imports-of-${directory}`,
      comment: `${directory} may import: ${allowed.join(', ') || 'no other package'}.`,
      severity: 'error',
      from: { path: `^${directory}`, pathNot: testSupport },
      to: { path: '^(packages|services)/', pathNot: [`^${directory}`, ...allowed.map(pathOf)], dependencyTypesNot: ['type-only'] },
    })),
    ...layouts.flatMap(({ source, order, shared }) =>
      order.map((directory, position) => ({
        name: `order-of-${source}/${directory}`,
        comment: `Directories import in one direction (folder-order.cjs). ${directory} may import: ${[...order.slice(0, position), ...shared].join(', ')}.`,
        severity: 'error',
        from: { path: `^${source}/src/${directory}/`, pathNot: [notTests, '[.]testkit[.]ts$'] },
        to: {
          path: [`^${source}/src/(${[...order.slice(position + 1), 'testing'].join('|')})/`, `^${source}/src/[^/]+$`],
          pathNot: `^${source}/src/(${shared.join('|')})[.]ts$`,
        },
      })),
    ),
    {
      name: 'core-imports-no-feature',
      comment: "The replica's core reaches a feature only through the hooks in feature-hooks.ts. See services/replica/DESIGN.md.",
      severity: 'error',
      from: replicaCore,
      to: { path: [...replicaFeatures, replicaEntryPoints] },
    },
    {
      name: 'core-imports-no-feature-package',
      comment: "From the packages of the features, the replica's core may import only types and the parsers of two backup settings.",
      severity: 'error',
      from: replicaCore,
      to: {
        path: featurePackages.map(pathOf),
        pathNot: '^packages/backup/src/continuous/(storage/location|format/recipients)[.]|/lock-rules/',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'no-library',
      comment: 'An application that installs the client gets these packages, so they use no library but grpc-js.',
      severity: 'error',
      from: { path: sourceOf(['typescript', 'http2', 'local-cluster']), pathNot: testSupport },
      to: { path: 'node_modules/', pathNot: 'node_modules/@grpc/grpc-js/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'test-kit-only-in-tests',
      comment: 'Product code must not import the test kit.',
      severity: 'error',
      from: { path: '^(packages|services)/', pathNot: [...testSupport, sourceOf(['test-kit'])] },
      to: { path: sourceOf(['test-kit']) },
    },
    {
      name: 'packages-import-no-service',
      comment: "Packages must not import services or tests. The client's tests use the replica's test server.",
      severity: 'error',
      from: { path: '^packages/' },
      to: { path: '^(services|test)/', pathNot: '^services/replica/src/testing/' },
    },
    {
      name: 'services-import-no-test',
      severity: 'error',
      from: { path: '^services/' },
      to: { path: '^test/' },
    },
    {
      name: 'generated-code-stays-in-wire',
      comment: 'Only packages/wire may import generated protobuf code, so that the generator can be replaced.',
      severity: 'error',
      from: { pathNot: '^packages/wire/' },
      to: { path: '^packages/wire/src/generated/' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '(^|/)dist/' },
    tsConfig: { fileName: join(__dirname, '..', 'tsconfig.json') },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['require', 'import', 'node', 'default', 'types'] },
    cache: false,
  },
};
