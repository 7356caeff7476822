import { decodeUtf8 } from '@grove/wire';
import { encodePolicy, type RevokedCertificate } from '@grove/access-policy';
import { Feature } from '../feature-level';
import { Field, RowKind } from '../memory/znode-columns';
import { Policy } from '../policy/policy';
import type { PolicyZnode } from '../policy/policy-znode';
import type { TreeState } from '../state/tree-state';
import type { CommandExecutor } from './command-executor';
import type { SessionExecutor } from './session-executor';

/** Sequence numbers must fit in an int32. A recovery advances no counter beyond this value. */
const ADVANCED_MAX = 0x7fffffff - 9_000_000;
/** A counter above this value has too few numbers left for a recovery to skip. */
export const CREATIONS_MAX = ADVANCED_MAX - 1_000_000;

/**
 * Turns the state into the initial state of a new cluster. Closes all sessions, clears the change history so that old watch cursors get a
 * COMPACTED error, and skips sequence numbers that the old cluster may have issued. Must be called at a zxid that the old cluster cannot
 * have reached.
 */
export function beginNewCluster(
  state: TreeState,
  sessionEntries: SessionExecutor,
  skip: number,
  knownCounters: ReadonlyMap<string, number>,
): void {
  for (const session of [...state.sessions.values()]) sessionEntries.end(session, true);
  sessionEntries.takeChanges();
  const { history, store } = state;
  history.clear(state.appliedZxid + 1);
  const advanced = (counter: number): number => (counter > CREATIONS_MAX ? counter : Math.min(counter + skip, ADVANCED_MAX));
  if (state.featureLevel >= Feature.sequenceFloor) store.sequenceFloor = advanced(store.sequenceFloor);
  const { columns } = store;
  for (let row = 1; row < columns.rowLimit; row += 1) {
    if (columns.get(row, Field.kind) === RowKind.free) continue;
    const known = knownCounters.size === 0 ? undefined : knownCounters.get(decodeUtf8(store.pathOf(row)) ?? '');
    const creations = known ?? columns.get(row, Field.creations);
    if (creations <= 0) continue;
    store.beginChange(row);
    columns.set(row, Field.creations, advanced(creations));
    store.endChange(row);
  }
}

/** Adds revocations to the access policy. Does nothing without a policy, or below the feature level that stores them. */
export function addRevocations(policyZnode: PolicyZnode, commands: CommandExecutor, revoked: readonly RevokedCertificate[]): void {
  const document = policyZnode.policy?.document;
  if (document === undefined || revoked.length === 0) return;
  const data = encodePolicy({ ...document, revoked: [...(document.revoked ?? []), ...revoked] });
  const policy = Policy.of(data, commands.zxid, commands.featureLevel);
  if (typeof policy === 'string') return;
  policyZnode.set(policyZnode.row, policy);
  commands.replaceData(policyZnode.row, data, 0, data.length);
}

export function sequenceCounters({ store }: TreeState): Map<string, number> {
  const { columns } = store;
  const counters = new Map<string, number>();
  for (let row = 1; row < columns.rowLimit; row += 1) {
    if (columns.get(row, Field.kind) === RowKind.free) continue;
    const creations = columns.get(row, Field.creations);
    if (creations > store.sequenceFloor) counters.set(decodeUtf8(store.pathOf(row)) ?? '', creations);
  }
  return counters;
}
