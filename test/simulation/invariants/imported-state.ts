import { isDeepStrictEqual } from 'node:util';
import type { Tree } from '@grove/tree';
import type { ImportedZnode } from '@grove/wire';
import type { ImportSource } from '../scenarios/import-source';
import type { Report } from '../violation';

/** A replica's clock may run this much faster than simulated time. */
export const CLOCK_RATE_MAX = 1.005;

/**
 * Checks the state after an import has finished. Its znodes equal the source's, and its zxid is above the source's. An imported session
 * lasts at least its timeout from the finish, and takes its ephemeral znodes with it.
 */
export class ImportedState {
  private finishedMs: number | null = null;
  /** The zxid of the first finish. Another one may follow a return to ZooKeeper. */
  private finishedZxid = Infinity;

  constructor(
    private readonly report: Report,
    private readonly source: ImportSource,
  ) {}

  onState(replica: number, { imports }: Tree, nowMs: number): void {
    if (imports.phase !== 'finished') return;
    const { source } = this;
    this.finishedZxid = Math.min(this.finishedZxid, imports.finishedZxid);
    const elapsedMs = nowMs - (this.finishedMs ??= nowMs);
    if (imports.finishedZxid <= source.zxid)
      this.report('import', `the import finished at zxid ${imports.finishedZxid}, in ZooKeeper's range`);
    for (const { id, timeoutMs } of source.sessions.values()) {
      if (imports.sessionOf(id) === undefined && elapsedMs * CLOCK_RATE_MAX < timeoutMs)
        this.report('import', `on replica ${replica}, session ${id} (timeout ${timeoutMs} ms) ended ${elapsedMs} ms after the finish`);
    }
    for (const session of imports.sessions()) {
      if (!isDeepStrictEqual(session, source.sessions.get(session.id)))
        this.report('import', `on replica ${replica}, session ${session.id} differs from the source's`);
    }
    const all = [...source.znodes.values()];
    const isDeleted = ({ owner }: ImportedZnode): boolean => owner !== 0n && imports.sessionOf(owner) === undefined;
    const changedParents = new Set(all.filter(isDeleted).map(({ path }) => path.slice(0, path.lastIndexOf('/'))));
    const expected = all
      .filter((znode) => !isDeleted(znode))
      .map((znode) => (changedParents.has(znode.path) ? withNewPzxid(znode) : znode));
    const found = [...imports.znodes()]
      .filter(({ path }) => path.startsWith('/n'))
      .map((znode) => (znode.pzxid > this.finishedZxid ? withNewPzxid(znode) : znode));
    if (!isDeepStrictEqual(byPath(found), byPath(expected)))
      this.report('import', `the ${found.length} znodes of replica ${replica} differ from the source's ${expected.length}`);
  }
}

/** Marks a znode that lost a child after the finish, at a zxid that the source cannot predict. */
function withNewPzxid(znode: ImportedZnode): ImportedZnode {
  return { ...znode, pzxid: Infinity };
}

function byPath(znodes: readonly ImportedZnode[]): Map<string, unknown> {
  return new Map(znodes.map((znode) => [znode.path, { ...znode, data: znode.data === null ? null : Buffer.from(znode.data) }]));
}
