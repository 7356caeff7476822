import { ErrorCode, isMigrating } from '@grove/wire';
import { readUtf8 } from '../memory/utf8';
import { Field, NumberField } from '../memory/znode-columns';
import type { TreeState } from '../state/tree-state';
import type { EntryView, ReapableZnode } from '../types';
import type { CommandExecutor } from './command-executor';
import type { OperationDecoder } from './operation-decoder';

interface ReapCandidate {
  readonly pathStart: number;
  readonly pathEnd: number;
  readonly czxid: number;
  readonly mzxid: number;
}

/** Lists expired container and TTL znodes for the leader, and applies the entry that deletes them. */
export class ZnodeReaper {
  constructor(
    private readonly state: TreeState,
    private readonly decoder: OperationDecoder,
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
    const candidates = this.decode(entry);
    if (candidates === null) {
      return ErrorCode.MARSHALLINGERROR;
    }
    if (isMigrating(this.state.imports.phase)) {
      return ErrorCode.OK;
    }
    const { commands } = this;
    const { columns, index, reapable } = this.state.store;
    for (const { pathStart, pathEnd, czxid, mzxid } of candidates) {
      const row = commands.isValidPath(entry.buffer, pathStart, pathEnd, false)
        ? index.find(entry.buffer, pathStart, pathEnd, commands.scan.hash)
        : 0;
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

  /** Decodes the log entry. Returns null if the entry is malformed, in which case no part of it is applied. */
  private decode(entry: EntryView): ReapCandidate[] | null {
    const { decoder } = this;
    const messages: Uint8Array[] = [];
    decoder.open(entry.buffer, entry.operationStart, entry.operationEnd);
    for (let field = decoder.next(); field !== 0; field = decoder.next()) {
      if (field === 1) {
        messages.push(decoder.takeBytes());
      } else {
        decoder.skip();
      }
    }
    if (decoder.malformed) {
      return null;
    }
    const candidates: ReapCandidate[] = [];
    for (const message of messages) {
      let path = message.subarray(0, 0);
      let czxid = 0;
      let mzxid = 0;
      const start = message.byteOffset - entry.buffer.byteOffset;
      decoder.open(entry.buffer, start, start + message.length);
      for (let field = decoder.next(); field !== 0; field = decoder.next()) {
        if (field === 1) {
          path = decoder.takeBytes();
        } else if (field === 2) {
          czxid = decoder.takeNumber();
        } else if (field === 3) {
          mzxid = decoder.takeNumber();
        } else {
          decoder.skip();
        }
      }
      if (decoder.malformed) {
        return null;
      }
      const pathStart = path.byteOffset - entry.buffer.byteOffset;
      candidates.push({ pathStart, pathEnd: pathStart + path.length, czxid, mzxid });
    }
    return candidates;
  }
}
