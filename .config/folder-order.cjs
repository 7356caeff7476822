/**
 * The import order of the directories within a package. A directory may import the directories listed before it and the top-level files
 * listed as `shared`. Other top-level files may import anything.
 */
exports.layouts = [
  {
    source: 'packages/tree',
    order: ['memory', 'state', 'policy', 'operations', 'imports', 'snapshot', 'past'],
    shared: ['types', 'feature-level', 'tree-limits'],
  },
  {
    source: 'packages/engine',
    order: [
      'consensus',
      'log',
      'state',
      'history',
      'reads',
      'authentication',
      'fairness',
      'admission',
      'traffic',
      'watches',
      'clients',
      'delivery',
      'membership',
    ],
    shared: ['ports', 'api', 'options', 'defaults', 'round-robin-queue'],
  },
  {
    source: 'services/replica',
    order: [
      'configuration',
      'process',
      'connections',
      'access',
      'disk',
      'peers',
      'grpc',
      'workers',
      'shutdown',
      'json',
      'nodes-api',
      'recipes',
      'backup',
      'history',
      'kerberos',
      'zookeeper',
      'diagnostics',
      'kubernetes',
    ],
    // Except for `seam`, these modules locate files relative to their own path, so they must be at the same directory depth as their bundle.
    shared: ['seam', 'version', 'native-binding', 'proto-files', 'json-thread', 'kerberos-thread', 'backup-program-path'],
  },
  {
    source: 'packages/migration',
    order: [
      'files',
      'state',
      'ensemble',
      'writing',
      'zookeeper-client',
      'mirror',
      'migrate/config',
      'migrate/source',
      'migrate/check',
      'migrate/cluster',
      'migrate/client-port',
      'migrate/run',
      'migrate/back',
    ],
    shared: ['local-server-files', 'migration-error', 'operator-error', 'progress', 'server-files', 'zookeeper-state', 'zxid'],
  },
  {
    source: 'services/cli',
    order: ['launcher', 'errors', 'output', 'input', 'files', 'client', 'diagnostics', 'locks', 'zookeeper', 'commands'],
    shared: ['version'],
  },
];
