import type { SeededRandom } from '@grove/test-kit';
import { EntryKind, type ExportStep, type ImportChange, encodeMessage } from '@grove/wire';
import type { LoggedEntry } from './entry-bytes';

const OWNER = 0x0123_4567_89ab_cdefn;

/** Returns the entries of a migration from ZooKeeper, for a tree that has no znodes of its own. */
export function randomImport(random: SeededRandom): LoggedEntry[] {
  const znode = (path: string, kind: 'persistent' | 'ephemeral' | 'container' | 'ttl'): ImportChange => ({
    znode: {
      path,
      kind,
      data: random.chance(0.2) ? null : random.bytes(random.below(20)),
      acl: [],
      owner: kind === 'ephemeral' ? OWNER : 0n,
      ttlMs: kind === 'ttl' ? 1 + random.below(5_000) : 0,
      ...{ czxid: 1, mzxid: 1, pzxid: 1, ctimeMs: 1_000, mtimeMs: 2_000 },
      ...{ version: random.below(5), aversion: random.below(5), creations: 10 + random.below(50) },
    },
  });
  const batches: readonly ImportChange[][] = [
    [{ session: { id: OWNER, timeoutMs: 6_000 } }, znode('/q', 'persistent'), znode('/e', 'persistent')],
    [znode('/e/x0', 'ephemeral'), znode('/q/container', 'container'), znode('/q/ttl', 'ttl')],
  ];
  return batches.map((changes, n) => ({
    kind: EntryKind.import,
    operation: encodeMessage('ImportStateRequest', {
      runId: 7,
      sequence: n + 1,
      sourceZxid: 1,
      lastSourceZxid: 1,
      changes,
      finish: n === batches.length - 1,
    }),
    caller: ['super:'],
  }));
}

/** Returns the entries of a return to ZooKeeper, which is either cancelled or completed. */
export function randomExport(random: SeededRandom): LoggedEntry[] {
  const steps: readonly ExportStep[] = ['claim', 'freeze', random.pick(['cancel', 'handOver'] as const)];
  return steps.map((exportStep, n) => ({
    kind: EntryKind.import,
    operation: encodeMessage('ImportStateRequest', {
      runId: 8,
      sequence: n + 1,
      sourceZxid: 1,
      lastSourceZxid: 2,
      changes: [],
      finish: false,
      exportStep,
    }),
    caller: ['super:'],
  }));
}
