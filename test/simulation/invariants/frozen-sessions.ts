import { isDeepStrictEqual } from 'node:util';
import type { Tree } from '@grove/tree';
import type { ImportedSession } from '@grove/wire';
import type { Report } from '../violation';
import { CLOCK_RATE_MAX } from './imported-state';

/**
 * Checks one return to ZooKeeper. No imported session ends from the freeze until the cluster accepts writes again, and each then lasts at
 * least its timeout.
 */
export class FrozenSessions {
  private frozen: { readonly zxid: number; readonly sessions: readonly ImportedSession[] } | null = null;
  private resumedMs: number | null = null;

  constructor(private readonly report: Report) {}

  get count(): number {
    return this.frozen?.sessions.length ?? 0;
  }

  onState(replica: number, { imports, appliedZxid }: Tree, nowMs: number): void {
    const sessions = (): ImportedSession[] => imports.sessions().sort((one, other) => (one.id < other.id ? -1 : 1));
    if (imports.phase === 'exporting') this.frozen ??= { zxid: appliedZxid, sessions: sessions() };
    if (this.frozen === null || appliedZxid < this.frozen.zxid) return;
    if (imports.phase !== 'finished') {
      if (!isDeepStrictEqual(sessions(), this.frozen.sessions)) this.report('export', `on replica ${replica}, a frozen session has ended`);
      return;
    }
    const elapsedMs = nowMs - (this.resumedMs ??= nowMs);
    for (const { id, timeoutMs } of this.frozen.sessions) {
      if (imports.sessionOf(id) === undefined && elapsedMs * CLOCK_RATE_MAX < timeoutMs)
        this.report(
          'export',
          `on replica ${replica}, session ${id} (timeout ${timeoutMs} ms) ended ${elapsedMs} ms after the freeze ended`,
        );
    }
  }
}
