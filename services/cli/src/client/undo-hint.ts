import { historyInfo, type GroveClient, type HistoryInfo } from '@grove/typescript';
import { UNDO_HINT_ZNODES_MIN } from '../output/help-constants';
import type { Context } from './context';
import { suggestedCommand } from './suggested-command';

const INFO_TIMEOUT_MS = 2_000;

/** Finds the command that undoes a recursive delete. */
export class UndoHint {
  /** The state before the first deletion. Until a deletion is acknowledged, it is the last state that the client has seen. */
  private zxid: number;
  private isExact = false;
  private znodes = 0;
  private includedZnodes = 0;
  private isRetained: Promise<boolean> | undefined;

  constructor(
    private readonly context: Context,
    client: GroveClient,
    readonly path: string,
  ) {
    this.zxid = client.lastZxid;
  }

  /** Also undoes an earlier delete of descendants by the same command, so that the hint does not name a half-deleted state. */
  include(earlier: UndoHint): void {
    if (!earlier.isExact) return;
    this.zxid = Math.min(this.zxid, earlier.zxid);
    this.isExact = true;
    this.includedZnodes += earlier.znodes;
    this.isRetained ??= earlier.isRetained;
  }

  /** Records a write of the delete. A session's writes are acknowledged in order. */
  deleted(zxid: number): void {
    if (!this.isExact) this.zxid = zxid - 1;
    this.isExact = true;
  }

  /** Records the size of the subtree. The replicas are asked now, because they may be unreachable after a delete that fails midway. */
  reached(znodes: number): void {
    this.znodes = Math.max(this.znodes, this.includedZnodes + znodes);
    if (this.znodes < UNDO_HINT_ZNODES_MIN || this.isRetained !== undefined) return;
    const { endpoints, auth, connection, timeoutMs } = this.context;
    const retains = ({ inactiveReason, ranges }: HistoryInfo): boolean =>
      inactiveReason === '' && (ranges.at(-1)?.first.zxid ?? Infinity) <= this.zxid;
    const confirmations = endpoints.map(async (endpoint) => {
      const info = await historyInfo(endpoint, { auth, ...connection, timeoutMs: Math.min(INFO_TIMEOUT_MS, timeoutMs) });
      if (!retains(info)) throw new Error(`${endpoint} does not retain the state`);
    });
    this.isRetained = Promise.any(confirmations).then(
      () => true,
      () => false,
    );
  }

  /** Returns null if the delete was small, or if no replica records history. */
  async command(): Promise<string | null> {
    return (await this.isRetained) === true ? suggestedCommand(this.context, ['restore', this.path, '--at', String(this.zxid)]) : null;
  }
}
