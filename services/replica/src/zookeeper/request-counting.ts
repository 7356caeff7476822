import { operationSpecs, rpcNameOf } from '@grove/wire';
import { opCodeName, type OpCodeName } from '@grove/zookeeper-wire';
import { countsOf, UNKNOWN_OPERATION } from '../telemetry/request-counts';

/** The request types that are named differently from the operation that the engine counts them as. */
const operations: Readonly<Partial<Record<OpCodeName, string>>> = {
  create2: 'Create',
  createContainer: 'Create',
  createTtl: 'Create',
  getChildren2: 'GetChildren',
  setWatches2: 'SetWatches',
  check: 'Multi',
  auth: 'AddAuth',
  sasl: 'AddAuth',
  closeSession: 'Close',
  reconfig: 'ChangeMembers',
};

/** Counts a request that ends without reaching the session's queue, where the engine counts all others. `type` is its opcode, or 0. */
export function countLocalRequest(type: number, code: number): void {
  const name = opCodeName(type);
  const same = operationSpecs.find((spec) => spec.type === name);
  const operation = same === undefined ? name && operations[name] : rpcNameOf(same.type);
  countsOf('zookeeper', operation ?? UNKNOWN_OPERATION).add(code);
}
