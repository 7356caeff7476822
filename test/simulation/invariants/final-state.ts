import type { EngineApi } from '@grove/engine';
import { encodeOperation, type Operation, type OperationResult } from '@grove/wire';
import { decodeAnswer } from '../clients/unary-response';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';
import { sameValue, show } from './same-value';

/** The state read from a replica at the end of a run. */
export interface FinalState {
  readonly znodes: ReadonlyMap<string, OperationResult | null>;
  /** The zxid of all reads, or null if they differ or a read was not answered at once. */
  readonly zxid: number | null;
  readonly sessions: number;
}

/** The simulated cluster's superuser, which bypasses all ACL checks. */
export const SUPERUSER = 'x509:CN=simulation';

/** Reads a replica's entire tree as the superuser. */
export function readFinalState(engine: EngineApi, wait: (ms: number) => void): FinalState {
  const znodes = new Map<string, OperationResult | null>();
  const zxids = new Set<number | null>();
  const execute = (operation: Operation): OperationResult | null => {
    let result: OperationResult | null = null;
    let zxid: number | null = null;
    engine.call(
      {
        operation: encodeOperation(operation),
        sessionId: 0,
        sessionSecret: new Uint8Array(0),
        linearizable: false,
        minZxid: 0,
        caller: { identities: [SUPERUSER] },
      },
      (bytes) => {
        const response = decodeAnswer(bytes);
        zxid = response.zxid;
        result = response.result;
      },
    );
    // A read beyond the caller's window is answered at the end of the tick.
    wait(0);
    zxids.add(zxid);
    return result;
  };
  wait(0);
  const visit = (path: string): void => {
    znodes.set(path, execute({ type: 'getData', path, watch: false }));
    const list = execute({ type: 'getChildren', path, watch: false });
    if (list?.type !== 'getChildren') return;
    for (const name of list.children) visit(path === '/' ? `/${name}` : `${path}/${name}`);
  };
  // Visit only the workload's subtrees. The cluster configuration znode is not written by clients.
  for (const root of ['/w', '/q', '/e', '/k', '/a']) visit(root);
  const [zxid = null] = zxids.size === 1 ? zxids : [];
  return { znodes, zxid, sessions: engine.status().sessions };
}

/**
 * Checks that the replicas' tree and sessions match the reference tree. Checking one replica is enough, because all replicas have the same
 * state digest (checksum).
 */
export function checkFinalState(found: FinalState, replayed: ReplayResult, report: Report): void {
  const { tree } = replayed;
  if (found.zxid !== replayed.lastZxid) {
    report('final state', `the state was read at zxid ${found.zxid}, but the log ends at zxid ${replayed.lastZxid}`);
    return;
  }
  if (found.sessions !== tree.sessions.size) {
    report('final state', `there are ${found.sessions} sessions; the reference tree has ${tree.sessions.size}`);
    return;
  }
  const identities = ['super:'];
  for (const [path, result] of found.znodes) {
    const expected = tree.read({ type: 'getData', path, watch: false }, 0, identities);
    if (sameValue(expected.result, result)) continue;
    report('final state', `${path} is ${show(result)}; expected ${show(expected.result)}`);
    return;
  }
  for (const path of tree.znodes.keys()) {
    if (path === '/' || path.startsWith('/zookeeper') || found.znodes.has(path)) continue;
    report('final state', `${path} is missing`);
    return;
  }
}
