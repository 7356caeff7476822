/** The pure packages: deterministic code without I/O, which the simulator runs. ESLint and dependency-cruiser both read this list. */
exports.purePackages = ['raft', 'tree', 'engine', 'lock-rules', 'recipe-service', 'storage', 'wire', 'zookeeper-wire'];

/** The packages that each pure package may import. */
exports.allowedImports = {
  raft: [],
  wire: [],
  'zookeeper-wire': ['wire'],
  tree: ['wire'],
  storage: ['wire', 'raft'],
  engine: ['wire', 'raft', 'tree', 'storage'],
  'lock-rules': [],
  'recipe-service': ['wire', 'engine', 'lock-rules'],
};

/** Libraries without I/O that pure packages may use. */
exports.pureLibraries = ['protobufjs', 'long', '@noble/hashes', 'crc-32'];

/** The part of the client that does no I/O. The rest of the client package implements the interfaces that this part depends on. */
exports.pureClientFiles = 'packages/client/src/session/**/*.ts';

/** Globals that pure code must not use, with the lint message for each. */
exports.impureGlobals = {
  process: 'Pass settings as options.',
  Buffer: 'Use Uint8Array: pure code runs without Node.',
  setTimeout: 'Use the clock port.',
  setInterval: 'Use the clock port.',
  setImmediate: 'Use the clock port (defer).',
  queueMicrotask: 'Use the clock port (defer): the simulator decides the order.',
  Date: 'Use the clock port (nowMs, wallMs).',
  performance: 'Use the clock port (nowMs).',
  crypto: 'Use the random port.',
  fetch: 'Use the transport port.',
  console: 'Use the host port (log).',
  require: 'Use import.',
  __dirname: 'Pure code must not access files.',
};
