import {
  EventType,
  RequestedValues,
  Visibility,
  type ChangeRecord,
  type ReadCaller,
  type ReadOutcome,
  type ResolvedPrincipal,
  type Tree,
} from '@grove/tree';
import {
  ByteReader,
  ByteWriter,
  END_OF_ZXID,
  ErrorCode,
  OperationField,
  ResultView,
  SubtreeNodeView,
  decodeUtf8,
  encodeOperation,
  encodeUtf8,
  isWithin,
  parentOf,
  readAnswer,
  writeWatchEvent,
  type EncodedEventDetails,
} from '@grove/wire';
import { sha256 } from '@noble/hashes/sha2.js';
import type { WatchCall } from '../api';
import { eventOf } from './change-events';
import { isInMemory } from './disk-replay';
import type { SharedEvents } from './encoded-events';
import { isVisible, visibleValue } from './event-visibility';
import { LISTINGS_MAX, decodeMirrorCursor, encodeMirrorCursor, type Listing } from './mirror-cursor';
import { EVENTS_PER_RESPONSE, RESPONSE_BYTES_MAX } from './replay-limits';

/** The cost of a page, and of a znode that is sent or checked, in history records examined. */
const PAGE_WORK = 20;
const ZNODE_WORK = 2;
/** How many history records a slow stream examines at a time for superseded values. */
const LOOKAHEAD_RECORDS = 8 * 1024;
const NO_BYTES = new Uint8Array(0);

type RecordAt = (position: number) => SharedEvents;

/**
 * Chooses the responses of a Watch stream with `initialState`, which keep a client's map equal to the readable znodes of a subtree.
 *
 * Every change in the history is sent either exactly as it happened, or as the present state of the znodes that it affects. Pages of the
 * present state are sent between the changes, so a slow listing does not fall behind the history. The present state is ahead of the
 * stream, but the changes up to it follow. The map is therefore consistent at the end of a zxid if no listing is unfinished and the stream
 * has reached `newestZxid`. Only positions are stored, never znodes.
 */
export class SubtreeMirror {
  /** True if the caller cannot read the root. The stream must end, because an empty map would claim that the root does not exist. */
  isRefused: boolean;
  /** The number of events in the next response. */
  eventCount = 0;
  private events: ByteWriter | null = null;
  private clearPrefixes: string[] = [];
  /** The last listing is continued first. */
  private listings: Listing[] = [];
  private newestZxid = 0;
  /** The permissions that the map reflects, and `scopeOf` them. */
  private principal: ResolvedPrincipal;
  private scope: Uint8Array;
  private wasConsistent = false;
  /** True if changes were sent since the last page. */
  private isPageDue = false;
  /** Set if the client has not kept up with its responses. */
  isSlow = false;
  /** One bit for each history position from `from` until `to`, which is set if a later change in that range replaces the value. */
  private superseded = { from: 0, to: 0, bits: NO_BYTES };
  /** The level of the deepest watched znodes. */
  readonly levelMax: number;

  constructor(
    private readonly tree: Tree,
    private readonly call: WatchCall,
    private readonly reader: ReadCaller,
    /** The next history position to examine, and the last change examined. `skip` passes over unrelated changes. */
    private readonly at: { position: number; zxid: number; ordinal: number; largePosition: number; skip(): void },
  ) {
    this.levelMax = levelOf(call.path) + (call.recursive ? (call.maxDepth ?? 0) || Infinity : 0);
    this.principal = tree.callers.principalOf(reader);
    this.scope = this.scopeOf(this.principal);
    this.isRefused = !this.mayReadRoot();
  }

  /** Continues after the call's cursor if possible, and otherwise starts from the beginning. */
  start(): void {
    const { tree, call, at } = this;
    const cursor = decodeMirrorCursor(call.startCursor);
    if (
      cursor === null ||
      cursor.newestZxid > tree.appliedZxid ||
      !isInMemory(tree.history, cursor) ||
      cursor.scope.join() !== this.scope.join() ||
      !cursor.listings.every(({ path }) => tree.isValidPath(path) && this.covers(path))
    ) {
      this.startAgain();
      return;
    }
    at.zxid = cursor.zxid;
    at.ordinal = cursor.ordinal;
    at.position = tree.history.positionAfter(cursor.zxid, cursor.ordinal);
    this.listings = [...cursor.listings];
    this.newestZxid = Math.max(cursor.newestZxid, call.linearizable === true ? tree.appliedZxid : call.minZxid);
  }

  /** True if `advance` must be called even if the history has no new records. */
  get hasWork(): boolean {
    const { tree } = this;
    return !this.wasConsistent || this.principal !== tree.callers.principalOf(this.reader) || !isInMemory(tree.history, this.at);
  }

  get isListing(): boolean {
    return this.listings.length > 0;
  }

  /** True if a response must be sent before `advance` is called again. */
  get hasNews(): boolean {
    return this.eventCount > 0 || this.clearPrefixes.length > 0 || this.isConsistent !== this.wasConsistent;
  }

  private get isConsistent(): boolean {
    return this.listings.length === 0 && this.at.ordinal === END_OF_ZXID && this.at.zxid >= this.newestZxid;
  }

  /**
   * Collects the next response. Returns the work done, in history records, which exceeds `workMax` by at most one page or one lookahead.
   * Changes end at `bytesMax`, and before a larger value.
   */
  advance(recordAt: RecordAt, workMax: number, bytesMax: number): number {
    const { tree, at } = this;
    const principal = tree.callers.principalOf(this.reader);
    if (principal !== this.principal) this.onPrincipal(principal);
    else if (!isInMemory(tree.history, at)) this.startAgain();
    else if (this.isSlow && at.position >= this.superseded.to) return this.findSuperseded();
    else {
      // Pages alternate with changes, because a client that reads more slowly than the subtree is written never catches up.
      const isPage = this.listings.length > 1 || (this.isListing && (this.isPageDue || at.position === tree.history.nextPosition));
      const work = isPage ? this.sendPage() : this.sendChanges(recordAt, workMax, bytesMax);
      this.isPageDue = !isPage && this.eventCount > 0;
      return work;
    }
    return PAGE_WORK;
  }

  /**
   * Marks the values that are replaced within the next records. The range is fixed, so that the stream reaches a consistent state at its
   * end, however often the znodes are written meanwhile.
   */
  private findSuperseded(): number {
    const { history } = this.tree;
    const from = this.at.position;
    // A state that the stream is approaching must be reported before a later one is chosen.
    const end = this.isListing || this.wasConsistent ? history.nextPosition : history.positionAfter(this.newestZxid, END_OF_ZXID);
    const to = Math.max(from, Math.min(end, from + LOOKAHEAD_RECORDS));
    const bits = new Uint8Array(Math.ceil((to - from) / 8));
    const replacedZxids = new Map<string, number>();
    for (let offset = to - from - 1; offset >= 0; offset -= 1) {
      const { path, kind, zxid } = history.at(from + offset);
      if ((kind !== 'created' && kind !== 'dataChanged' && kind !== 'deleted') || !this.covers(path)) continue;
      const replacedZxid = replacedZxids.getOrInsert(path, zxid);
      if (replacedZxid === zxid || kind === 'deleted') continue;
      bits[offset >> 3] = (bits[offset >> 3] ?? 0) | (1 << (offset & 7));
      this.newestZxid = Math.max(this.newestZxid, replacedZxid);
    }
    [this.superseded, this.isSlow] = [{ from, to, bits }, false];
    return 1 + to - from;
  }

  private isSuperseded(position: number): boolean {
    const offset = position - this.superseded.from;
    return ((this.superseded.bits[offset >> 3] ?? 0) & (1 << (offset & 7))) !== 0;
  }

  /** Appends the collected fields of a WatchResponse, and its cursor. */
  writeResponse(writer: ByteWriter): void {
    const { zxid, ordinal } = this.at;
    if (this.events !== null) writer.append(this.events.view());
    const { scope, listings } = this;
    writer.bytesField(3, encodeMirrorCursor({ zxid, ordinal, newestZxid: Math.max(zxid, this.newestZxid), scope, listings }));
    for (const prefix of this.clearPrefixes) writer.stringField(4, prefix);
    this.wasConsistent = this.isConsistent;
    writer.booleanField(5, this.wasConsistent);
    this.events = null;
    this.eventCount = 0;
    this.clearPrefixes = [];
  }

  private startAgain(): void {
    const { tree, at } = this;
    at.zxid = tree.appliedZxid;
    at.ordinal = END_OF_ZXID;
    at.position = tree.history.nextPosition;
    this.clearPrefixes = ['/'];
    this.listings = [{ path: this.call.path, pageToken: NO_BYTES }];
  }

  /** Handles a change of the policy or of the session's identities. Both are evaluated as of now, not as of the stream's position. */
  private onPrincipal(principal: ResolvedPrincipal): void {
    const changes = this.tree.accessChanges.changedPaths(this.principal, principal, this.call.path).filter(({ path }) => this.covers(path));
    this.principal = principal;
    this.scope = this.scopeOf(principal);
    this.isRefused = !this.mayReadRoot();
    // One place stays free for the listing of a changed ACL.
    if (this.listings.length + changes.length >= LISTINGS_MAX || changes.some(({ path, isGain }) => path === this.call.path && !isGain)) {
      this.startAgain();
      return;
    }
    for (const { path, isGain } of changes) {
      if (!isGain) this.revoke(path, true);
      this.listings.push({ path, pageToken: NO_BYTES });
    }
  }

  /** Examines history records until the response is full. */
  private sendChanges(recordAt: RecordAt, workMax: number, bytesMax: number): number {
    const { tree, at } = this;
    const end = tree.history.nextPosition;
    const endsZxid = (): boolean => at.position === end || recordAt(at.position).change.zxid !== at.zxid;
    let work = 1;
    while (at.position < end && work <= workMax && this.listings.length <= 1 && !this.isFull(bytesMax)) {
      const record = recordAt(at.position);
      const { change } = record;
      if (change.kind !== 'sequenceAdvanced' && this.covers(change.path)) {
        // The client clears prefixes before it applies the events of the same response.
        if (change.kind === 'aclChanged' && this.eventCount > 0) break;
        if (bytesMax < Infinity && this.valueBytesOf(record) > bytesMax) {
          at.largePosition = at.position;
          break;
        }
        if (!this.isSuperseded(at.position)) this.sendChange(record);
        work += ZNODE_WORK * (1 + levelOf(change.path) - levelOf(this.call.path));
      }
      work += 1;
      at.position += 1;
      at.zxid = change.zxid;
      at.ordinal = change.ordinal;
      at.skip();
      // The end of a multi that spans responses is reported at once, so that a stream that is always behind still has consistent points.
      if (!this.wasConsistent && this.listings.length === 0 && at.zxid >= this.newestZxid && endsZxid()) break;
    }
    if (endsZxid()) at.ordinal = END_OF_ZXID;
    if (at.position === end) at.zxid = tree.appliedZxid;
    return work;
  }

  private isFull(bytesMax: number): boolean {
    return this.eventCount >= EVENTS_PER_RESPONSE || (this.events?.byteLength ?? 0) >= Math.min(RESPONSE_BYTES_MAX, bytesMax);
  }

  /** Returns an upper bound for the value that `sendChange` sends. */
  private valueBytesOf({ change }: SharedEvents): number {
    return Math.max(this.tree.valuesAt(this.at.position)?.data?.length ?? 0, this.tree.dataLength(change.path));
  }

  private sendChange(record: SharedEvents): void {
    const { tree, reader } = this;
    const { change } = record;
    const { path, kind, zxid } = change;
    const isReadable = tree.mayRead(change.acl, reader);
    if (path === this.call.path) {
      this.isRefused ||= !this.mayReadRoot();
      // No state with an unreadable root is reported as consistent, not even a past one.
      if (!isReadable) this.newestZxid = tree.appliedZxid;
    }
    if (!isVisible(tree, reader, path, kind !== 'aclChanged')) return;
    const wasListed = this.wasListed(change);
    if (wasListed === false) return;
    if (kind === 'aclChanged') {
      const wasReadable = tree.accessChanges.couldRead(zxid, this.principal);
      if (wasReadable === isReadable) return;
      const now = tree.lookup(path);
      // A prefix makes the client scan its map, so none is sent for a znode that had no children.
      if (wasReadable !== false) this.revoke(path, now === null || now.childCount > 0 || now.pzxid > zxid, zxid);
      if (isReadable) this.listings.push({ path, pageToken: NO_BYTES });
    } else if (isReadable && kind === 'deleted') this.send(EventType.deleted, path, zxid);
    else if (isReadable) {
      const event = wasListed === true ? record.eventFor(reader, eventOf(change), path, RequestedValues.data) : null;
      if (event?.hasData === true) this.nextEvent().presentBytesField(1, event.encoded(false));
      else {
        this.newestZxid = tree.appliedZxid;
        // If the znode was written again, that change follows.
        if (tree.lookup(path)?.mzxid === zxid) this.sendPresent(path, eventOf(change), zxid);
      }
    }
  }

  /** Returns true if the caller could list all ancestors within the subtree at the time of a change, or undefined if that is unknown. */
  private wasListed({ path, zxid, parentAcl }: ChangeRecord): boolean | undefined {
    const { tree, reader } = this;
    if (path === this.call.path) return true;
    if (!tree.mayRead(parentAcl, reader)) return false;
    let isKnown = true;
    for (const ancestor of this.ancestorsOf(parentOf(path))) {
      const now = tree.lookup(ancestor);
      if (now === null || now.czxid > zxid || (tree.history.aclChangesOf(ancestor).at(-1) ?? -1) > this.at.position) isKnown = false;
      // A multi may have replaced the ancestor after this change.
      else if (!tree.mayRead(now.acl, reader)) return now.czxid === zxid ? undefined : false;
    }
    return isKnown || undefined;
  }

  /** Sends the next page of the last listing, and returns the work done. */
  private sendPage(): number {
    const { tree, reader } = this;
    const { path, pageToken } = this.listings.pop() ?? { path: this.call.path, pageToken: NO_BYTES };
    const levels = this.levelMax - levelOf(path);
    this.newestZxid = tree.appliedZxid;
    if (levels === 0) this.sendPresent(path, EventType.created, tree.appliedZxid);
    if (levels === 0 || !this.isListed(path) || !isVisible(tree, reader, path, false)) return PAGE_WORK;
    const maxDepth = levels === Infinity ? 0 : levels;
    const request = encodeOperation({ type: 'getSubtree', path, pageSize: EVENTS_PER_RESPONSE, pageToken, maxDepth });
    const outcome: ReadOutcome = { code: 0, answer: NO_BYTES, rows: 0, watch: null };
    tree.read(request, 0, request.length, outcome, reader);
    // Only a damaged page token fails.
    if (outcome.code !== ErrorCode.OK) {
      if (pageToken.length > 0) this.startAgain();
      else this.isRefused = true;
      return PAGE_WORK;
    }
    const { answer } = outcome;
    const { resultStart, resultEnd } = readAnswer(answer) ?? {};
    const nodes = new ByteReader(answer, resultStart, resultEnd);
    const {
      nodesKey,
      nextPageTokenStart: tokenStart,
      nextPageTokenEnd: tokenEnd,
    } = new ResultView().read(nodes, OperationField.getSubtree);
    for (nodes.reset(answer, resultStart, resultEnd); nodes.seek(nodesKey);) nodes.message((node) => this.sendListed(node));
    if (tokenEnd > tokenStart) this.listings.push({ path, pageToken: new Uint8Array(answer.subarray(tokenStart, tokenEnd)) });
    return PAGE_WORK + ZNODE_WORK * outcome.rows;
  }

  /** Sends a SubtreeNode, unless it is unreadable. */
  private sendListed(reader: ByteReader): void {
    const { buffer } = reader;
    const { pathStart, pathEnd, dataStart, dataEnd, statStart, statEnd, noData } = new SubtreeNodeView().read(reader);
    const value = { data: buffer.subarray(dataStart, dataEnd), stat: buffer.subarray(statStart, statEnd), noData };
    if (statEnd !== 0) this.send(EventType.created, decodeUtf8(buffer, pathStart, pathEnd) ?? '', this.tree.appliedZxid, value);
  }

  /** Sends the present value of a znode, if it belongs in the map. */
  private sendPresent(path: string, type: number, zxid: number): void {
    const value = this.isListed(path) ? visibleValue(this.tree, this.reader, path) : null;
    if (value !== null) this.send(type, path, zxid, value);
  }

  /** Returns true if the znode exists, and the ACLs from the root down to the znode grant READ. */
  private isListed(path: string): boolean {
    const { tree } = this;
    return [path, ...this.ancestorsOf(path)].every((each) => {
      const now = tree.lookup(each);
      return now !== null && tree.mayRead(now.acl, this.reader);
    });
  }

  /** Removes a znode that has become unreadable. */
  private revoke(path: string, withDescendants: boolean, zxid = this.tree.appliedZxid): void {
    if (withDescendants) this.clearPrefixes.push(path === '/' ? path : `${path}/`);
    this.send(EventType.deleted, path, zxid, { dataAbsent: true });
  }

  private send(type: number, path: string, zxid: number, value?: EncodedEventDetails): void {
    const writer = this.nextEvent();
    const begin = writer.beginMessage(1);
    writeWatchEvent(writer, type, path, zxid, value);
    writer.endMessage(begin);
  }

  private nextEvent(): ByteWriter {
    this.eventCount += 1;
    return (this.events ??= new ByteWriter(256));
  }

  covers(path: string): boolean {
    return isWithin(path, this.call.path) && (this.levelMax === Infinity || levelOf(path) <= this.levelMax);
  }

  /** Returns the ancestors of a watched path, up to the root of the subtree. */
  private *ancestorsOf(path: string): Generator<string> {
    for (let each = path; each !== this.call.path;) yield (each = parentOf(each));
  }

  private mayReadRoot(): boolean {
    const { tree, reader, call } = this;
    return isVisible(tree, reader, call.path, !call.recursive) && tree.mayRead(tree.lookup(call.path)?.acl ?? 0, reader);
  }

  /** Hashes everything besides the history that determines the map. A cursor with another hash cannot be resumed. */
  private scopeOf(principal: ResolvedPrincipal): Uint8Array {
    const { tree, call } = this;
    const readsRoot = tree.callers.visibilityOf(call.path, this.reader) > Visibility.name;
    const access = [principal.identities.toSorted(), readsRoot, tree.accessChanges.boundaries(principal, call.path)];
    return sha256(encodeUtf8(JSON.stringify([tree.clusterId, call.path, this.levelMax, access]))).slice(0, 12);
  }
}

export function levelOf(path: string): number {
  return path === '/' ? 0 : path.split('/').length - 1;
}
