import type { Difference, PastZnode, RestoreAction, RestoreRequest, Stat } from '@grove/wire';

export type ReadableZnode = PastZnode & { readonly stat: Stat };

/** What a restore does with one znode. `reason` is reported to the caller. */
export type PlannedStep = { readonly path: string; readonly reason: string } & (
  | { readonly type: 'report'; readonly action: RestoreAction }
  | { readonly type: 'create'; readonly before: ReadableZnode }
  | { readonly type: 'delete'; readonly mzxid: number }
  | {
      readonly type: 'update';
      readonly action: 'create' | 'overwrite' | 'keepChanged';
      readonly before: ReadableZnode;
      readonly after: ReadableZnode;
      readonly setsData: boolean;
      readonly setsAcl: boolean;
    }
);

/** Returns the number that the znode's next sequential child gets. A counter that has wrapped around counts as the highest. */
export function counterOf({ cversion, numChildren }: Stat): number {
  return Math.min(((cversion + numChildren) >>> 0) / 2, 0x7fffffff);
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

/** Returns true for /zookeeper and its descendants, which hold the cluster's own settings. */
export function isReserved(path: string): boolean {
  return path === '/zookeeper' || path.startsWith('/zookeeper/');
}

function isReadable(znode: PastZnode): znode is ReadableZnode {
  return znode.stat !== null;
}

/** Decides what to do with a difference between the state to restore and the current state. Returns null if there is nothing to do. */
export function planStep(difference: Difference, request: RestoreRequest, isChangedSincePreview: boolean): PlannedStep | null {
  const { path, before, after } = difference;
  const report = (action: RestoreAction, reason = ''): PlannedStep => ({ type: 'report', path, action, reason });
  if (isReserved(path)) return null;
  if (before?.stat?.kind === 'ephemeral' || (before === null && after?.stat?.kind === 'ephemeral')) return report('skipEphemeral');
  if (before === null && !request.deleteNewer) return report('keepNewer');
  if ((before !== null && !isReadable(before)) || (after !== null && !isReadable(after))) {
    return report('failed', 'the caller has no READ permission for it; its descendants may be affected too');
  }
  if (isChangedSincePreview) return report('conflict', 'it was changed after the preview');
  if (before === null) return after === null ? null : { type: 'delete', path, reason: '', mzxid: after.stat.mzxid };
  if (after === null) return { type: 'create', path, reason: '', before };
  if (after.stat.kind !== 'persistent' && after.stat.kind !== before.stat.kind) {
    return report('conflict', `it was ${before.stat.kind} and is now ${after.stat.kind}; delete it, then repeat the restore`);
  }
  const { dataDiffers, aclDiffers } = difference;
  const update = { type: 'update', path, before, after, setsData: false, setsAcl: false } as const;
  if (!dataDiffers && !aclDiffers) {
    const isBehind = counterOf(after.stat) < counterOf(before.stat);
    return isBehind ? { ...update, action: 'create', reason: 'it exists again; only its sequence counter is restored' } : null;
  }
  const reason = dataDiffers && aclDiffers ? 'data and ACL differ' : dataDiffers ? 'data differs' : 'ACL differs';
  return request.overwrite
    ? { ...update, action: 'overwrite', reason, setsData: dataDiffers, setsAcl: aclDiffers }
    : { ...update, action: 'keepChanged', reason };
}
