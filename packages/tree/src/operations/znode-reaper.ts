import { ErrorCode, decodeMessage, isMigrating } from '@grove/wire';
import { readUtf8, utf8Bytes } from '../memory/utf8';
import { Field, NumberField } from '../memory/znode-columns';
import type { TreeState } from '../state/tree-state';
import type { EntryView, ReapableZnode } from '../types';
import type { CommandExecutor } from './command-executor';

/** Lists expired container and TTL znodes for the leader, and applies the entry that deletes them. */
export class ZnodeReaper {
  constructor(
    private readonly state: TreeState,
    private readonly commands: CommandExecutor,
  ) {}

  due(timeMs: number, max: number, withContainers: boolean): ReapableZnode[] {
    const { columns, arena, reapable } = this.state.store;
    const found: ReapableZnode[] = [];
    if (isMigrating(this.state.imports.phase)) return found;
    reapable.collect(timeMs, max, withContainers, (row) => {
      const pathRef = columns.get(row, Field.pathRef) >>> 0;
      const start = arena.offsetOf(pathRef);
      found.push({
        path: readUtf8(arena.bytesOf(pathRef), start, start + columns.get(row, Field.pathLength)),
        czxid: columns.getNumber(row, NumberField.czxid),
        mzxid: columns.getNumber(row, NumberField.mzxid),
      });
    });
    return found;
  }

  /**
   * Applies ZnodesReaped. A znode is deleted only if it is unchanged since the leader listed it and is expired at the entry's timestamp.
   * Znodes that were recreated, modified or given children are skipped.
   */
  apply(entry: EntryView): number {
    const reaped = decodeMessage('peer.ZnodesReaped', entry.buffer, entry.operationStart, entry.operationEnd);
    if (reaped === null) {
      return ErrorCode.MARSHALLINGERROR;
    }
    if (isMigrating(this.state.imports.phase)) {
      return ErrorCode.OK;
    }
    const { commands } = this;
    const { columns, index, reapable } = this.state.store;
    for (const { path, czxid, mzxid } of reaped.znodes) {
      const bytes = utf8Bytes(path);
      const row = commands.isValidPath(bytes, 0, bytes.length, false) ? index.find(bytes, 0, bytes.length, commands.scan.hash) : 0;
      if (
        row !== 0 &&
        columns.getNumber(row, NumberField.czxid) === czxid &&
        columns.getNumber(row, NumberField.mzxid) === mzxid &&
        reapable.isDue(row, commands.timeMs)
      ) {
        commands.remove(row);
      }
    }
    commands.endRemovals();
    return ErrorCode.OK;
  }
}
