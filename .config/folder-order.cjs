/**
 * The folders within a package, in the order of their imports: each may import those before it, and of the files beside
 * the folders only the shared ones. The other files there put the folders together and may import all.
 */
exports.layouts = [
  {
    source: 'packages/tree',
    order: ['memory', 'state', 'policy', 'operations', 'snapshot'],
    shared: ['types', 'feature-level', 'tree-limits'],
  },
  {
    source: 'packages/engine',
    order: ['consensus', 'log', 'state', 'reads', 'admission', 'watches', 'clients', 'delivery', 'membership'],
    shared: ['ports', 'defaults'],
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
      'workers',
      'recipes',
      'diagnostics',
      'zookeeper',
      'kubernetes',
    ],
    // What finds files by its own place lies beside the folders, as the bundle does in dist.
    shared: ['version', 'native-binding', 'reflection-thread', 'json-thread'],
  },
];
