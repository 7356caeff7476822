/** Path patterns of slow unit tests, which `npm run test:quick` omits. */
module.exports = [
  'packages/(raft/src/chaos|tree/src/differential|wire/src/codec)[.]',
  'packages/storage/src/(log|snapshot)-store-crash[.]',
  'packages/tree/src/operations/access[.]',
  'packages/engine/src/(clients/overload|log/log-repair|state/divergence)[.]',
  'services/replica/src/(disk/(large-log-damage|stores)|grpc/client-server|process/(background-threads|trace-export))[.]',
  'test/(compat/state-machine|conformance|exploration|fuzz|simulation|bench/guard)',
];
