import type { DiagnosisApi } from '@grove/engine';
import { ErrorCode, SessionRequestBuilder, encodeOperation } from '@grove/wire';
import type { JuteWriter } from '@grove/zookeeper-wire';
import { inActiveScope } from '../connections/fault-scope';
import type { ZooKeeperConnection } from './connection';
import { findIgnoredLock, isForeignLockNode, type IgnoredLock } from './ignored-lock';
import { ReplySource } from './pending-replies';

/** The type of the pending request that undoes a create. No opcode has this value. */
export const UNDO = -1_000;
/** The shortest time between a connection's refusals. Curator's LeaderSelector with `autoRequeue` retries without any pause. */
const REFUSAL_INTERVAL_MS = 100;
/** Offsets in a reply to a create: its error code, and the end of its header, which the path follows. */
const ERROR_AT = 16;
const HEADER_END = 20;

interface Unchecked {
  readonly znode: string;
  /** The position of the create's reply in the output. Absent if an earlier connection has created the znode. */
  readonly reply?: readonly [start: number, end: number];
}

/**
 * Refuses the lock nodes of one connection that would ignore a native client's lock (P12). The client receives nothing between the create
 * and its undo, because the libraries adopt a node that they find under their own prefix. For the same reason, a resumed session's nodes
 * are checked before its connect response. An undo names its connection's generation, so it cannot delete a node that a later connection
 * has accepted.
 */
export class LockGuard {
  private unchecked: Unchecked[] = [];
  private undosInFlight = 0;
  private isPausing = false;
  private refusedAtMs = -Infinity;

  constructor(
    private readonly connection: ZooKeeperConnection,
    private readonly tree: DiagnosisApi,
    private readonly output: JuteWriter,
  ) {}

  get holdsOutput(): boolean {
    return this.unchecked.length > 0 || this.undosInFlight > 0 || this.isPausing;
  }

  onResumed(sessionId: number): void {
    for (const znode of this.tree.ephemeralsOf(sessionId)) this.add({ znode });
  }

  /** Called after the reply to a successful create has been written to the output, from `start` on. */
  onCreated(start: number): void {
    const { output } = this;
    this.add({ znode: output.stringAt(start + HEADER_END), reply: [start, output.position] });
  }

  /** Returns false if the znode may still exist, in which case the connection must end without its output. */
  onUndone(code: number): boolean {
    if (code !== ErrorCode.OK && code !== ErrorCode.NONODE) return false;
    this.undosInFlight -= 1;
    return true;
  }

  /** Called after the client has closed its session, and so no longer relies on any node. */
  onSessionClosed(): void {
    this.unchecked = [];
    this.undosInFlight = 0;
    this.isPausing = false;
  }

  private add(node: Unchecked): void {
    // The engine is on the call stack, so the tree is read in a microtask.
    if (isForeignLockNode(node.znode) && this.unchecked.push(node) === 1) queueMicrotask(inActiveScope(() => this.check()));
  }

  private check(): void {
    const refused: IgnoredLock[] = [];
    // Shortening a reply moves the later ones, so the last is handled first.
    for (const { znode, reply } of this.unchecked.reverse()) {
      const ignored = findIgnoredLock(this.tree, znode);
      if (ignored === null) continue;
      refused.push(ignored);
      if (reply !== undefined) this.replaceWithError(...reply);
    }
    this.unchecked = [];
    this.undosInFlight += refused.length;
    if (refused.length > 0) this.pause();
    for (const ignored of refused) this.undo(ignored);
    this.connection.output.release();
  }

  /** Deletes the znode as a write of the session. The result is passed to `onUndone`. */
  private undo(ignored: IgnoredLock): void {
    const { pending, stream, host, caller, reader } = this.connection;
    if (stream === null) return;
    host.reportIgnoredLock?.(ignored, caller.address ?? '');
    // No request may be queued behind a membership change. The client's next connection undoes the create.
    if (reader.admission.change !== null) return this.connection.disconnect();
    const request = new SessionRequestBuilder();
    request.request(pending.nextId, 0, 0, 0, encodeOperation({ type: 'delete', path: ignored.znode, version: null }));
    pending.push(0, UNDO, ReplySource.engine, 0, 0, host.nowMs(), null);
    stream.receive(request.take());
  }

  private replaceWithError(start: number, end: number): void {
    this.output.putInt32(start, HEADER_END - 4);
    this.output.putInt32(start + ERROR_AT, ErrorCode.BADARGUMENTS);
    this.output.remove(start + HEADER_END, end);
  }

  private pause(): void {
    if (this.isPausing) return;
    const waitMs = Math.max(0, this.refusedAtMs + REFUSAL_INTERVAL_MS - performance.now());
    this.refusedAtMs = performance.now() + waitMs;
    this.isPausing = true;
    const resume = (): void => {
      this.isPausing = false;
      this.connection.output.release();
    };
    setTimeout(inActiveScope(resume), waitMs).unref();
  }
}
