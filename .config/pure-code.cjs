// @ts-check
/** The pure packages: deterministic code without I/O, which the simulator runs. ESLint and dependency-cruiser both read this list. */
exports.purePackages = ['raft', 'tree', 'engine', 'access-policy', 'recipes', 'storage', 'subtree', 'wire', 'zookeeper-wire'];

/** Libraries without I/O that pure packages may use. */
exports.pureLibraries = ['protobufjs', '@noble/hashes'];

/** The part of the client that does no I/O. The rest of the client package implements the interfaces that this part depends on. */
exports.pureClientFiles = 'packages/typescript/src/session/**/*.ts';

/** Globals that pure code must not use, with the lint message for each. */
exports.impureGlobals = {
  process: 'Pass settings as options.',
  Buffer: 'Use Uint8Array, because this code must not depend on Node.js.',
  setTimeout: 'Use the injected clock.',
  setInterval: 'Use the injected clock.',
  setImmediate: "Use the injected clock's defer().",
  queueMicrotask: "Use the injected clock's defer(), so that the simulator controls the order of events.",
  Date: "Use the injected clock's nowMs() or wallMs().",
  performance: "Use the injected clock's nowMs().",
  crypto: 'Use the injected random source.',
  fetch: 'Use the injected transport.',
  console: "Use the injected host's log().",
  require: 'Use import.',
  __dirname: 'Code that the simulator runs must not access files.',
};
