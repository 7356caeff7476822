import { Feature } from '@grove/tree';
import { ReferenceTree, type ReferenceResponse, type ReferenceChange, type ReferenceListing } from '@grove/tree/testing/reference-tree';
import {
  EntryKind,
  ErrorCode,
  decodeOperation,
  visitBlockBody,
  type BlockBodyVisitor,
  type GetChildrenRequest,
  type Operation,
  decodeMessage,
} from '@grove/wire';
import { bodyOfBlock, levelOfBlock, type DurableBlock } from './environment/durable-log';
import { textOf, type RequestRecord } from './history';

type Entry = Parameters<BlockBodyVisitor['onEntry']>[1];
type Origin = Parameters<BlockBodyVisitor['onEntry']>[0];

export interface SessionEnd {
  readonly zxid: number;
  readonly expired: boolean;
}

/** One execution of a write that has a request ID. */
export interface Execution {
  readonly zxid: number;
  /** The replica that forwarded the write. */
  readonly origin: number;
  /** The zxid at which the request ID was forgotten, or Infinity if it is still retained. */
  forgottenZxid: number;
}

/** The expected results, computed by replaying the committed log against the reference tree. */
export interface ReplayResult {
  readonly tree: ReferenceTree;
  /** Expected response to each session write with a sequence number, keyed by `writeKey`. */
  readonly numbered: ReadonlyMap<string, ReferenceResponse>;
  /**
   * Expected responses to writes that have a request ID, keyed by request ID and then by zxid. An ID has several responses only if the ID
   * expired between attempts.
   */
  readonly identified: ReadonlyMap<string, ReadonlyMap<number, ReferenceResponse>>;
  /** The executions of each request ID, in order. */
  readonly executions: ReadonlyMap<string, readonly Execution[]>;
  /** The refusals of late writes. Their request IDs are stored and evicted like those of executions. */
  readonly storedRefusals: readonly Execution[];
  /** Expected response to each write with neither a sequence number nor a request ID, keyed by zxid. */
  readonly plain: ReadonlyMap<number, { readonly answer: ReferenceResponse; readonly sessionId: number; readonly operation: string }>;
  readonly changes: readonly ReferenceChange[];
  readonly sessionEnds: ReadonlyMap<number, SessionEnd>;
  /** The last known identities of each session. */
  readonly identities: ReadonlyMap<number, readonly string[]>;
  /** Expected response to each read, evaluated at the zxid of the actual response. */
  readonly reads: ReadonlyMap<RequestRecord, ReferenceResponse>;
  /** The complete list of children at the response's zxid, for requests with pagination, data or Stat. */
  readonly listings: ReadonlyMap<RequestRecord, ReferenceListing>;
  readonly lastZxid: number;
}

/** The server's default limit on the size of a znode's data. The workload's data is far smaller. */
const DATA_BYTES_MAX = 1024 * 1024 - 1;

export function writeKey(sessionId: number, sequence: number): string {
  return `${sessionId}/${sequence}`;
}

/** Replays the log on `tree`, up to the entry at `lastZxid`. Each of `reads` is evaluated at the zxid of its response. */
export function replay(
  blocks: readonly DurableBlock[],
  reads: readonly RequestRecord[],
  tree = new ReferenceTree(DATA_BYTES_MAX),
  lastZxid = Infinity,
): ReplayResult {
  const secretHashes = new Map<number, string>();
  const origins = new Map<number, { epoch: number; number: number }>();
  const numbered = new Map<string, ReferenceResponse>();
  const identified = new Map<string, Map<number, ReferenceResponse>>();
  const executions = new Map<string, Execution[]>();
  const storedRefusals: Execution[] = [];
  /** The latest execution or refusal of each retained request ID, oldest first. */
  const retained = new Map<string, Execution>();
  const { requestIds } = tree as unknown as { readonly requestIds: ReadonlyMap<string, { readonly answer: ReferenceResponse }> };
  const plain = new Map<number, { answer: ReferenceResponse; sessionId: number; operation: string }>();
  const sessionEnds = new Map<number, SessionEnd>();
  const identities = new Map<number, readonly string[]>();
  const readResults = new Map<RequestRecord, ReferenceResponse>();
  const listings = new Map<RequestRecord, ReferenceListing>();
  const waiting = reads.filter((read) => read.answer !== null).sort((a, b) => (a.answer?.zxid ?? 0) - (b.answer?.zxid ?? 0));
  let nextRead = 0;
  let stampMs = 0;
  let zxid = 0;

  const readUpTo = (limit: number): void => {
    for (; nextRead < waiting.length; nextRead++) {
      const read = waiting[nextRead];
      if (read === undefined || (read.answer?.zxid ?? 0) > limit) return;
      const { operation, sessionId, identities: call } = read;
      if (isListing(operation)) listings.set(read, tree.listing(operation.path, sessionId, call));
      else readResults.set(read, tree.read(operation, sessionId, call));
    }
  };

  const noteIdentities = (id: number): void => {
    const session = tree.sessions.get(id);
    if (session !== undefined) identities.set(id, [...session.connectionIdentities, ...session.addedIdentities]);
  };

  const noteEnd = (id: number, expired: boolean): void => {
    if (!tree.sessions.has(id) && secretHashes.delete(id)) sessionEnds.set(id, { zxid, expired });
  };

  const noteStored = (requestId: string, origin: number, isRefusal: boolean): void => {
    const execution = { zxid, origin, forgottenZxid: Infinity };
    if (isRefusal) storedRefusals.push(execution);
    else executions.set(requestId, [...(executions.get(requestId) ?? []), execution]);
    // One entry can forget an ID and store it again, with a refusal.
    const previous = retained.get(requestId);
    if (previous !== undefined) previous.forgottenZxid = zxid;
    retained.delete(requestId);
    retained.set(requestId, execution);
  };

  const noteForgotten = (): void => {
    for (const [requestId, execution] of retained) {
      if (requestIds.get(requestId)?.answer.zxid === execution.zxid) return;
      execution.forgottenZxid = zxid;
      retained.delete(requestId);
    }
  };

  const write = (entry: Entry, origin: number): void => {
    const bytes = entry.buffer.subarray(entry.operationStart, entry.operationEnd);
    const authenticated =
      entry.kind === EntryKind.sessionAuth
        ? (decodeMessage('peer.SessionAuthenticated', entry.buffer, entry.operationStart, entry.operationEnd)?.identities ?? [])
        : undefined;
    const requestId = entry.kind === EntryKind.command ? textOf(entry.requestId) : '';
    const operation = entry.kind === EntryKind.command ? decodeOperation(bytes) : null;
    const before = tree.sessions.get(entry.sessionId)?.lastSequence ?? 0;
    const request = {
      sessionId: entry.sessionId,
      generation: entry.generation,
      sequence: entry.sequence,
      acknowledgedSequence: entry.acknowledgedSequence,
      operation,
      refusalCode: entry.kind === EntryKind.noop ? entry.refusalCode : 0,
      ...(authenticated !== undefined && { authenticated }),
      requestId,
      firstUncheckedZxid: entry.firstUncheckedZxid ?? 0,
      caller: entry.caller,
    };
    const response = tree.write(zxid, stampMs, request);
    if (authenticated !== undefined) noteIdentities(entry.sessionId);
    noteEnd(entry.sessionId, false);
    if (response === null) return;
    if (requestId !== '') {
      if (response.zxid === zxid) noteStored(requestId, origin, response.code === ErrorCode.OUTCOMEUNKNOWN);
      const known = identified.get(requestId);
      if (known === undefined) identified.set(requestId, new Map([[response.zxid, response]]));
      else known.set(response.zxid, response);
    } else if (entry.sequence === 0) {
      plain.set(zxid, { answer: response, sessionId: entry.sessionId, operation: textOf(bytes) });
    } else if (entry.sequence === before + 1 && response.zxid === zxid && secretOrEnd(entry.sessionId)) {
      const key = writeKey(entry.sessionId, entry.sequence);
      if (!numbered.has(key) && consumesSequence(response.code)) numbered.set(key, response);
    }
  };

  const secretOrEnd = (id: number): boolean => secretHashes.has(id) || sessionEnds.get(id)?.zxid === zxid;

  const apply = (entry: Entry, origin: number): void => {
    const { buffer, operationStart: start, operationEnd: end } = entry;
    switch (entry.kind) {
      case EntryKind.sessionOpen: {
        const opened = decodeMessage('peer.SessionOpened', buffer, start, end);
        if (opened === null) return;
        tree.open(zxid, stampMs, opened.identities);
        secretHashes.set(zxid, textOf(opened.secretHash));
        noteIdentities(zxid);
        return;
      }
      case EntryKind.sessionAttach: {
        const attached = decodeMessage('peer.SessionAttached', buffer, start, end);
        tree.expire(zxid, stampMs, [], []);
        if (attached === null || secretHashes.get(attached.sessionId) !== textOf(attached.secretHash)) return;
        const known = tree.sessions.get(attached.sessionId)?.generation;
        if (tree.featureLevel >= Feature.attachInOrder && attached.generation !== undefined && attached.generation !== known) return;
        tree.attach(attached.sessionId, attached.identities);
        noteIdentities(attached.sessionId);
        return;
      }
      case EntryKind.sessionExpire: {
        const { sessionIds, generations } = decodeMessage('peer.SessionsExpired', buffer, start, end) ?? {
          sessionIds: [],
          generations: [],
        };
        tree.expire(zxid, stampMs, sessionIds, generations);
        for (const id of sessionIds) noteEnd(id, true);
        return;
      }
      case EntryKind.reap:
        tree.reap(zxid, stampMs, decodeMessage('peer.ZnodesReaped', buffer, start, end)?.znodes ?? []);
        return;
      case EntryKind.feature:
        tree.raiseFeatureLevel(zxid, stampMs, decodeMessage('peer.FeatureLevelRaised', buffer, start, end)?.level ?? 0);
        return;
      case EntryKind.noop:
      case EntryKind.command:
      case EntryKind.sessionAuth:
        write(entry, origin);
        return;
      default:
        tree.expire(zxid, stampMs, [], []);
    }
  };

  const visitor: BlockBodyVisitor = {
    onClockOffset: (offsetMs) => {
      if (tree.featureLevel >= Feature.clockOffset) tree.clockOffsetMs = offsetMs;
    },
    onTime: (blockStampMs) => {
      stampMs = blockStampMs;
    },
    onEntry: (origin, entry) => {
      zxid++;
      if (zxid > lastZxid) return;
      // Skip duplicate and out-of-order entries entirely. A skipped entry does not even advance the tree's time to the timestamp of its log
      // block.
      if (isNext(origins, origin)) apply(entry, origin.replica);
      noteForgotten();
      readUpTo(zxid);
    },
  };

  readUpTo(0);
  for (const block of blocks) {
    zxid = block.firstIndex - 1;
    stampMs = 0;
    if (block.type === 'level') tree.raiseFeatureLevel(block.firstIndex, 0, levelOfBlock(block));
    if (block.type === 'entries') visitBlockBody(bodyOfBlock(block), block.lastIndex - block.firstIndex + 1, visitor);
    zxid = block.lastIndex;
    readUpTo(zxid);
  }
  return {
    tree,
    numbered,
    identified,
    executions,
    storedRefusals,
    plain,
    changes: tree.changes,
    sessionEnds,
    identities,
    reads: readResults,
    listings,
    lastZxid: zxid,
  };
}

/** Whether the operation is a getChildren with pagination, data or Stat. */
export function isListing(operation: Operation): operation is GetChildrenRequest {
  if (operation.type !== 'getChildren') return false;
  const { pageSize, pageToken, withData, withStat } = operation;
  return pageSize !== undefined || pageToken !== undefined || withData === true || withStat === true;
}

/** Whether a session write that returned this code consumed its sequence number. */
function consumesSequence(code: number): boolean {
  return code !== -112 && code !== -118 && code !== -1003;
}

/**
 * Whether this is the next expected entry from the replica that submitted it (its origin). Each origin's entries are applied once and in
 * order, and their numbering restarts when the origin's process restarts.
 */
function isNext(origins: Map<number, { epoch: number; number: number }>, origin: Origin): boolean {
  if (origin.number === 0) return false;
  let last = origins.get(origin.replica);
  if (last === undefined || origin.epoch > last.epoch) {
    last = { epoch: origin.epoch, number: 0 };
    origins.set(origin.replica, last);
  }
  if (origin.epoch < last.epoch || origin.number !== last.number + 1) return false;
  last.number = origin.number;
  return true;
}
