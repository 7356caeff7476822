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
    shared: ['ports', 'api', 'options', 'defaults'],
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
      'json',
      'nodes-api',
      'workers',
      'recipes',
      'backup',
      'history',
      'diagnostics',
      'kerberos',
      'zookeeper',
      'kubernetes',
      'shutdown',
    ],
    // These modules locate files relative to their own path, so they must be at the same directory depth as the bundle that contains them.
    shared: ['version', 'native-binding', 'reflection-thread', 'json-thread', 'kerberos-thread'],
  },
];
