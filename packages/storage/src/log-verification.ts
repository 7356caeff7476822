import type { Block, ClusterConfig, HardState, LogPosition } from '@grove/raft';
import { BOOTSTRAP_LINEAGE, type Lineage } from '@grove/wire';
import { endOf, LOG_ORIGIN, openBlock } from './block-codec';
import { BLOCKS_END, BLOCKS_START, firstIndexOf, LogKey, RECORDS_END, RECORDS_START, sameKey } from './log-keys';
import type { KeyValueRow, KeyValueStore, TailMarkerFile } from './ports';
import {
  decodeBootstrapDecision,
  decodeConfigRecord,
  decodeCounter,
  decodeHardState,
  decodeIdentity,
  decodeLineage,
  decodeLogBase,
  decodeText,
  type LogBase,
  type BootstrapDecision,
  type DataDirectoryIdentity,
} from './record-codec';
import { decodeTailMarker, newerHardState, type TailMarker } from './tail-marker-codec';

/** The result of verifying the log in a data directory. Verification writes nothing. */
export type VerifiedLog =
  | { readonly kind: 'empty' }
  /** The data directory was in use, but its identity or vote is lost. The replica must not continue as the same member. */
  | {
      readonly kind: 'termLost';
      readonly reason: string;
      /**
       * The contents of the tail marker file. Set if the entire key-value store is gone but that file still has the identity, the term and
       * the vote.
       */
      readonly survivor?: TailMarker;
    }
  /** The data directory is incompatible and must not be modified. */
  | { readonly kind: 'refused'; readonly reason: string }
  | {
      readonly kind: 'formed';
      readonly identity: DataDirectoryIdentity;
      readonly hardState: HardState;
      readonly base: LogBase;
      /** The longest prefix of the log that passed verification. */
      readonly blocks: readonly Block[];
      /** Keys to delete: leftovers of an interrupted compaction, and blocks after a corruption. */
      readonly strayKeys: readonly Uint8Array[];
      readonly bootCounter: number;
      /**
       * A description of the corruption, or null if there is none. The description persists across restarts until the log is marked as
       * repaired.
       */
      readonly damage: string | null;
      /** True if this verification, rather than an earlier one, found the corruption. If true, the log may have become shorter. */
      readonly damagedNow: boolean;
      readonly initialConfig: ClusterConfig | null;
      readonly startConfig: ClusterConfig | null;
      readonly lineage: Lineage;
      readonly bootstrapDecision: BootstrapDecision | null;
      /** Highest index known to be committed. 0 if it is unknown or the log is corrupted. */
      readonly committed: number;
      /** The zxid of the last completed purge, or 0 if it is unknown. */
      readonly purgedZxid: number;
    };

/** Number of blocks read per scan. Limits temporary memory use. */
const PAGE_ROWS = 64;

interface BlockWalk {
  readonly blocks: Block[];
  readonly strayKeys: Uint8Array[];
  /** The reason why verification stopped before the last stored block, or null if it did not stop early. */
  broken: string | null;
}

/**
 * Reads and verifies the entire log (see DESIGN.md). Checks that each block has a valid checksum, that each block links to the previous
 * block's checksum, and that the log reaches the end recorded in the tail marker file.
 *
 * `lost` describes any data loss that the store itself reported. `levelMax` is the highest supported feature level. `done` receives an
 * error only for I/O failures; corruption is reported in the result.
 */
export function verifyLog(
  kv: KeyValueStore,
  tailMarkerFile: TailMarkerFile,
  lost: string | null,
  levelMax: number,
  done: (error: Error | null, verified: VerifiedLog | null, tailMarker?: TailMarker | null) => void,
): void {
  tailMarkerFile.read((tailMarkerError, content) => {
    if (tailMarkerError !== null) return done(tailMarkerError, null);
    const tailMarker = content === null ? null : decodeTailMarker(content);
    if (tailMarker !== null && 'foreignVersion' in tailMarker) {
      return done(null, {
        kind: 'refused',
        reason: `the tail marker file has format version ${tailMarker.foreignVersion}, which this release does not support`,
      });
    }
    kv.scan({ gte: RECORDS_START, lt: RECORDS_END, limit: 100 }, (recordsError, records) => {
      if (recordsError !== null) return done(recordsError, null);
      const stored = find(records, LogKey.identity);
      const identity = stored === null ? null : decodeIdentity(stored, levelMax);
      if (identity !== null && 'foreignVersion' in identity) {
        return done(null, {
          kind: 'refused',
          reason: `the cluster was raised to feature level ${identity.foreignVersion}, which this version does not support; start a newer version`,
        });
      }
      if (identity === null) return verifyEmpty(kv, records, tailMarker, (error, verified) => done(error, verified, tailMarker));
      if (tailMarker !== null && tailMarker.incarnation !== identity.incarnation) {
        return done(null, {
          kind: 'termLost',
          reason: `the log (incarnation ${identity.incarnation}) and the tail marker file (incarnation ${tailMarker.incarnation}) come from different data directories`,
        });
      }
      const base = find(records, LogKey.base);
      const knownBase = base === null ? null : decodeLogBase(base);
      const walk: BlockWalk = { blocks: [], strayKeys: [], broken: null };
      // No block can be verified without the log's start position. The blocks are still scanned, to collect their keys for deletion.
      if (knownBase === null) walk.broken = "the log's start position is missing or corrupted";
      walkBlocks(kv, knownBase?.start ?? LOG_ORIGIN, walk, BLOCKS_START, (walkError) => {
        if (walkError !== null) return done(walkError, null);
        done(null, evaluateLog(identity, tailMarker, records, knownBase, walk, lost), tailMarker);
      });
    });
  });
}

function find(records: readonly KeyValueRow[], key: Uint8Array): Uint8Array | null {
  return records.find((row) => sameKey(row.key, key))?.value ?? null;
}

/** Determines why a store has no identity record: the store is new, its formatting was interrupted, or its contents were lost. */
function verifyEmpty(
  kv: KeyValueStore,
  records: readonly KeyValueRow[],
  tailMarker: TailMarker | null,
  done: (error: Error | null, verified: VerifiedLog | null) => void,
): void {
  if (records.length > 0) return done(null, { kind: 'termLost', reason: "the data directory's identity record is missing or corrupted" });
  if (tailMarker?.formed === true) {
    const reason = `the log is missing, but the tail marker file shows that this data directory (incarnation ${tailMarker.incarnation}) had a log`;
    // At term 0 the replica has neither voted nor acknowledged anything, and may never have been a member. Do not offer to resume it as the
    // same member.
    if (tailMarker.hardState.term === 0) return done(null, { kind: 'termLost', reason });
    return kv.scan({ gte: BLOCKS_START, lt: BLOCKS_END, limit: 1 }, (error, rows) => {
      if (error !== null) return done(error, null);
      done(null, rows.length > 0 ? { kind: 'termLost', reason } : { kind: 'termLost', reason, survivor: tailMarker });
    });
  }
  if (tailMarker?.replaced === true)
    return done(null, {
      kind: 'termLost',
      reason: 'the data directory lost its Raft term and vote, and an attempt to reformat it was interrupted',
    });
  kv.scan({ gte: BLOCKS_START, lt: BLOCKS_END, limit: 1 }, (error, rows) => {
    if (error !== null) return done(error, null);
    done(null, rows.length > 0 ? { kind: 'termLost', reason: 'the log has blocks but no identity record' } : { kind: 'empty' });
  });
}

/**
 * Returns the verification result for an empty log that is marked as corrupted and takes its identity from the tail marker file. The
 * replica must get the cluster configuration from a peer.
 */
export function emptyLogOf(tailMarker: TailMarker, clusterName: string): VerifiedLog {
  return {
    kind: 'formed',
    identity: { incarnation: tailMarker.incarnation, clusterName, replaced: tailMarker.replaced, level: 1 },
    hardState: tailMarker.hardState,
    base: { start: LOG_ORIGIN, cuts: tailMarker.cuts },
    blocks: [],
    strayKeys: [],
    bootCounter: tailMarker.bootCounter,
    damage: 'the log store was lost or quarantined',
    damagedNow: true,
    initialConfig: null,
    startConfig: null,
    lineage: BOOTSTRAP_LINEAGE,
    bootstrapDecision: null,
    committed: 0,
    purgedZxid: 0,
  };
}

function walkBlocks(kv: KeyValueStore, start: LogPosition, walk: BlockWalk, gte: Uint8Array, done: (error: Error | null) => void): void {
  kv.scan({ gte, lt: BLOCKS_END, limit: PAGE_ROWS }, (error, rows) => {
    if (error !== null) return done(error);
    for (const row of rows) visitBlock(start, walk, row);
    const last = rows[rows.length - 1];
    if (last === undefined || rows.length < PAGE_ROWS) return done(null);
    const next = new Uint8Array(last.key.length + 1);
    next.set(last.key);
    walkBlocks(kv, start, walk, next, done);
  });
}

function visitBlock(start: LogPosition, walk: BlockWalk, row: KeyValueRow): void {
  const firstIndex = firstIndexOf(row.key);
  // Compaction persists the log's new start before it deletes blocks, so any block before the start is left over from an interrupted
  // compaction.
  const stray = walk.broken !== null || (firstIndex !== null && firstIndex <= start.index);
  if (stray) {
    walk.strayKeys.push(row.key);
    return;
  }
  const previous = walk.blocks[walk.blocks.length - 1];
  const prev = previous === undefined ? start : endOf(previous);
  const opened = openBlock(row.value, prev);
  if (opened.ok && opened.block.firstIndex === firstIndex) {
    walk.blocks.push(opened.block);
    return;
  }
  walk.broken = `after index ${prev.index}: ${opened.ok ? `block ${opened.block.firstIndex} is stored under the key for index ${String(firstIndex)}` : opened.reason}`;
  walk.strayKeys.push(row.key);
}

function evaluateLog(
  identity: DataDirectoryIdentity,
  tailMarker: TailMarker | null,
  records: readonly KeyValueRow[],
  knownBase: LogBase | null,
  walk: BlockWalk,
  lost: string | null,
): VerifiedLog {
  const read = <T>(key: Uint8Array, decode: (bytes: Uint8Array) => T | null): T | null => {
    const bytes = find(records, key);
    return bytes === null ? null : decode(bytes);
  };
  const recorded = read(LogKey.hardState, decodeHardState);
  if (recorded === null && tailMarker === null)
    return { kind: 'termLost', reason: 'the term and vote are missing from both the log and the tail marker file' };
  const hardState =
    recorded === null ? tailMarker?.hardState : tailMarker === null ? recorded : newerHardState(recorded, tailMarker.hardState);
  const lastTerm = walk.blocks[walk.blocks.length - 1]?.term ?? 0;
  // A term is always persisted before any block of that term. If the log has a block from a later term than the stored one, the record of
  // that term, and possibly a vote, has been lost.
  if (hardState === undefined || lastTerm > hardState.term) {
    return {
      kind: 'termLost',
      reason: `the log has blocks of term ${lastTerm}, but the latest recorded term is ${String(hardState?.term)}`,
    };
  }

  const base = knownBase ?? { start: LOG_ORIGIN, cuts: tailMarker?.cuts ?? 0 };
  const found =
    walk.broken ??
    (tailMarker === null
      ? 'the tail marker file is missing or corrupted, so the end of the log cannot be verified'
      : missingTail(tailMarker, base, walk.blocks)) ??
    lost;
  const remembered =
    find(records, LogKey.damage) !== null || tailMarker?.damaged === true
      ? (read(LogKey.damage, decodeText) ?? 'corruption was detected at an earlier startup')
      : null;
  return {
    kind: 'formed',
    identity,
    hardState,
    // Use the higher of the log's and the tail marker's truncation counts, so that the count never decreases. Otherwise, a tail marker that
    // describes lost entries could later be treated as valid for the entries that replace them.
    base: { start: base.start, cuts: Math.max(base.cuts, tailMarker?.cuts ?? 0) },
    blocks: walk.blocks,
    strayKeys: walk.strayKeys,
    bootCounter: Math.max(read(LogKey.bootCounter, decodeCounter) ?? 0, tailMarker?.bootCounter ?? 0),
    damage: found ?? remembered,
    damagedNow: found !== null,
    initialConfig: read(LogKey.initialConfig, decodeConfigRecord),
    startConfig: read(LogKey.startConfig, decodeConfigRecord),
    // If the record of the cluster's IDs (the lineage) is lost, assume that the cluster was never recovered or restored. If that assumption
    // is wrong, the peers report the mismatch.
    lineage: read(LogKey.lineage, decodeLineage) ?? BOOTSTRAP_LINEAGE,
    bootstrapDecision: read(LogKey.bootstrap, decodeBootstrapDecision),
    purgedZxid: read(LogKey.purged, decodeCounter) ?? 0,
    committed: found === null && remembered === null ? committedIn(walk.blocks, read(LogKey.committed, decodeLogBase)) : 0,
  };
}

/** Returns the recorded commit index if the log has a block that ends at that index with the recorded checksum. Otherwise returns 0. */
function committedIn(blocks: readonly Block[], record: LogBase | null): number {
  if (record === null) return 0;
  const { index, chain } = record.start;
  return blocks.some((block) => block.lastIndex === index && block.chain === chain) ? index : 0;
}

/**
 * Checks that the log reaches the end position recorded in the tail marker file. Returns a description of the missing entries, or null if
 * none are missing. A tail marker with a lower truncation count than the log predates the last truncation and is ignored.
 */
function missingTail(tailMarker: TailMarker, base: LogBase, blocks: readonly Block[]): string | null {
  if (tailMarker.cuts > base.cuts)
    return `the log is missing recent writes: it records ${base.cuts} truncations, but the tail marker file records ${tailMarker.cuts}`;
  if (tailMarker.cuts < base.cuts) return null;
  const last = blocks[blocks.length - 1];
  const end = last === undefined ? base.start : endOf(last);
  if (end.index < tailMarker.lastIndex)
    return `the log ends at index ${end.index}, but the tail marker file shows that index ${tailMarker.lastIndex} was synced`;
  // The position recorded in the tail marker file is in the compacted part of the log, so nothing is missing.
  if (tailMarker.lastIndex < base.start.index) return null;
  const chain =
    tailMarker.lastIndex === base.start.index ? base.start.chain : blocks.find((block) => block.lastIndex === tailMarker.lastIndex)?.chain;
  return chain === tailMarker.lastChain
    ? null
    : `the log's checksum at index ${tailMarker.lastIndex} does not match the checksum recorded in the tail marker file`;
}
