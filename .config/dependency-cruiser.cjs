// @ts-check
/**
 * Import rules. Services import packages, and packages import lower-level packages. Pure code (deterministic code without I/O, which the
 * simulator runs) imports no Node module.
 */
const { join } = require('node:path');
const { purePackages, allowedImports, pureLibraries } = require('./pure-code.cjs');
const { layouts } = require('./folder-order.cjs');

/** Most rules do not apply to test files. */
const notTests = '[.]test[.]ts$';
/** @type {(names: string[]) => string} */
const sourceOf = (names) => `^packages/(${names.join('|')})/src/`;
/** @type {(text: string) => string} */
const escape = (text) => text.replace(/[/.]/g, '[$&]');
const everyPackage = [
  'raft',
  'wire',
  'tree',
  'storage',
  'subtree',
  'engine',
  'gssapi',
  'lock-rules',
  'recipe-service',
  'diagnosis',
  'client',
  'telemetry',
  'recipes',
  'http2',
  'zookeeper-wire',
  'console',
  'local-cluster',
  'backup',
  'continuous-backup',
  'history',
  'migration',
];

/** The replica's files that are not part of its core. A new file or directory belongs to the core unless it is listed here. */
const replicaFeatures = [
  '^services/replica/src/(json|nodes-api|recipes|backup|recovery|history|kerberos|zookeeper|diagnostics|kubernetes)/',
  '^services/replica/src/(features|json-thread|json-worker|kerberos-thread|kerberos-worker|backup-program-path)[.]ts$',
  '^services/replica/src/(backup|query|recovery)-program[.]ts$',
];
/** The entry points that join the core and the features. */
const replicaEntryPoints = '^services/replica/src/(main|server-program|worker-program)[.]ts$';
const replicaCore = { path: '^services/replica/src/', pathNot: [...replicaFeatures, replicaEntryPoints, notTests, '[.]testkit[.]ts$'] };
const featurePackages = ['zookeeper-wire', 'gssapi', 'recipe-service', 'history', 'subtree', 'backup', 'continuous-backup'];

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
      from: { pathNot: ['^test/integration/packaging/programs/', '^packages/recipes/examples/'] },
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
      from: { path: [sourceOf(purePackages), '^packages/client/src/session/'], pathNot: [notTests, checksum] },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'pure-imports-only-computation',
      comment: 'Code that the simulator runs may import only the libraries listed in pure-code.cjs.',
      severity: 'error',
      from: { path: sourceOf(purePackages), pathNot: [notTests, checksum] },
      to: { path: 'node_modules/', pathNot: `node_modules/(${pureLibraries.map(escape).join('|')})/` },
    },
    {
      name: 'client-session-is-pure',
      comment: "The client's session logic must not do I/O, because it runs in the simulator.",
      severity: 'error',
      from: { path: '^packages/client/src/session/', pathNot: notTests },
      to: { path: 'node_modules/', pathNot: `node_modules/(${pureLibraries.map(escape).join('|')})/` },
    },
    ...purePackages.map((name) => ({
      name: `imports-of-${name}`,
      comment: `packages/${name} may import: ${allowedImports[name]?.join(', ') || 'nothing'}.`,
      severity: 'error',
      from: { path: sourceOf([name]), pathNot: notTests },
      to: { path: sourceOf(everyPackage.filter((other) => other !== name && !allowedImports[name]?.includes(other))) },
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
        path: `^packages/(${featurePackages.join('|')})/`,
        pathNot: '^packages/continuous-backup/src/(storage/location|format/recipients)[.]',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'client-imports',
      comment: "Clients may import the protocol, but not a replica's internals.",
      severity: 'error',
      from: { path: '^(packages/(client|migration)|services/cli)/src/', pathNot: notTests },
      to: { path: `${sourceOf(['raft', 'storage', 'engine'])}|^services/replica/` },
    },
    {
      name: 'tree-in-the-command',
      comment: 'The client and the CLI may use the state machine only through packages/migration and packages/backup.',
      severity: 'error',
      from: { path: '^(packages/client|services/cli)/src/', pathNot: notTests },
      to: { path: sourceOf(['tree']) },
    },
    {
      name: 'zookeeper-in-the-command',
      comment: "The client and the CLI may use ZooKeeper's protocol only through packages/migration.",
      severity: 'error',
      from: { path: '^(packages/client|services/cli)/src/', pathNot: notTests },
      to: { path: sourceOf(['zookeeper-wire']) },
    },
    {
      name: 'telemetry-imports',
      comment: 'The telemetry package must not depend on other packages.',
      severity: 'error',
      from: { path: sourceOf(['telemetry']), pathNot: notTests },
      to: { path: sourceOf(everyPackage.filter((name) => name !== 'telemetry')) },
    },
    {
      name: 'http2-imports',
      comment: 'The HTTP/2 package must not depend on other packages or on libraries.',
      severity: 'error',
      from: { path: sourceOf(['http2']), pathNot: notTests },
      to: { path: [sourceOf(everyPackage.filter((name) => name !== 'http2')), 'node_modules/'] },
    },
    {
      name: 'local-imports',
      comment: 'The local cluster runs replicas as child processes. It may import only the console, and no library.',
      severity: 'error',
      from: { path: sourceOf(['local-cluster']), pathNot: notTests },
      to: { path: [sourceOf(everyPackage.filter((name) => !['local-cluster', 'console'].includes(name))), 'node_modules/'] },
    },
    {
      name: 'console-imports',
      comment: "The console's server is a proxy. It may import only the client, the wire package and the libraries that build its stubs.",
      severity: 'error',
      from: { path: sourceOf(['console']), pathNot: notTests },
      to: {
        path: [
          sourceOf(everyPackage.filter((name) => !['console', 'client', 'wire'].includes(name))),
          'node_modules/',
          '^packages/console/page/',
        ],
        pathNot: 'node_modules/(@grpc|protobufjs)/',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'page-imports',
      comment: "The console's page may import only its own files, the I/O-free packages that it shares with the CLI, and its libraries.",
      severity: 'error',
      from: { path: '^packages/console/page/', pathNot: notTests },
      to: {
        path: ['^packages/', '^services/', 'node_modules/'],
        pathNot: [
          '^packages/console/page/',
          sourceOf(['lock-rules', 'diagnosis', 'subtree']),
          '^packages/wire/src/(client/(rights|path-characters|znode-path)|encoding/(certificate-subject|text-file))\\.',
          'node_modules/(preact|@codemirror|@lezer|diff|fflate|yaml)/',
        ],
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'diagnosis-imports',
      comment: 'The diagnosis package also runs in the browser, so it may import only types and the path functions.',
      severity: 'error',
      from: { path: sourceOf(['diagnosis']), pathNot: notTests },
      to: { pathNot: [sourceOf(['diagnosis']), '^packages/wire/src/client/znode-path\\.'], dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'test-kit-only-in-tests',
      comment: 'Product code must not import the test kit.',
      severity: 'error',
      from: { path: '^(packages|services)/', pathNot: [notTests, '[.]testkit[.]ts$', '/testing/', sourceOf(['test-kit'])] },
      to: { path: sourceOf(['test-kit']) },
    },
    {
      name: 'recipes-imports',
      comment: "Recipes may use only the client's public API and the lock rules.",
      severity: 'error',
      from: { path: sourceOf(['recipes']), pathNot: notTests },
      to: { path: [sourceOf(everyPackage.filter((name) => !['recipes', 'client', 'lock-rules'].includes(name))), 'node_modules/'] },
    },
    {
      name: 'backup-imports',
      comment: 'Backups are read and written without a cluster, so this package may import only tree and wire.',
      severity: 'error',
      from: { path: sourceOf(['backup']), pathNot: notTests },
      to: { path: [sourceOf(everyPackage.filter((name) => !['backup', 'tree', 'wire'].includes(name))), 'node_modules/'] },
    },
    {
      name: 'packages-import-no-service',
      comment: 'Packages must not import services or tests.',
      severity: 'error',
      from: { path: '^packages/' },
      to: { path: '^(services|test)/' },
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
