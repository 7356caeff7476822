import { FileHistoryStore, type ChangeSource } from '@grove/history';
import { FileQueue } from '@grove/history/internal/files/file-queue';
import { HistoryFiles } from '@grove/history/internal/files/history-files';
import { Moments } from '@grove/history/internal/query/moments';
import { Tree } from '@grove/tree';

const store = FileHistoryStore.prototype;

/** Deliberate bugs that the history simulation must find. */
const PATCHES: Readonly<Record<string, () => void>> = {
  /** A snapshot completes, and the log is compacted, before the history is durable. */
  'history-not-synced': () => {
    store.sync = (done): void => done();
  },
  'names-not-synced': () => {
    FileQueue.prototype.sync = (): void => undefined;
  },
  'acls-not-recorded': () => {
    const { append } = store;
    store.append = function (changes): void {
      changes.columns.aclRefs.fill(0);
      append.call(this, changes);
    };
  },
  'purge-keeps-files': () => {
    HistoryFiles.prototype.removeAll = function (): void {
      this.runs.length = 0;
      this.endRun();
    };
  },
  'nothing-expires': () => {
    Object.assign(store, { applyLimits: () => undefined });
  },
  'expires-early': () => {
    const { poll } = store;
    store.poll = function (nowMs, wallMs): void {
      poll.call(this, 4 * nowMs, wallMs);
    };
  },
  /** A time after the end of an interrupted recording selects the last recorded state. */
  'time-in-last-gap': () => {
    const { zxidOf } = Moments.prototype;
    Moments.prototype.zxidOf = async function (moment): Promise<number | null> {
      const { changes } = this as unknown as { changes: ChangeSource };
      return (await zxidOf.call(this, moment)) ?? ('timeMs' in moment ? changes.zxidAt(moment.timeMs) : null);
    };
  },
  /** A recovered state keeps the time of its last write. */
  'recovery-keeps-time': () => {
    const { applyConfig } = Tree.prototype;
    Tree.prototype.applyConfig = function (zxid, _timeMs, text): void {
      applyConfig.call(this, zxid, 0, text);
    };
  },
  'recovery-keeps-history': () => {
    Object.assign(store, { checkIncarnation: () => undefined });
  },
};

export const PLANTED_HISTORY_FAULTS = Object.keys(PATCHES);

export function plantHistoryFault(name: string): void {
  PATCHES[name]?.();
}
