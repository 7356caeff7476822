import { emptyResponse } from '@grove/engine/internal/responses/empty-response';
import { Divergence } from '@grove/engine/internal/integrity/divergence';
import { DigestGuard } from '@grove/engine/internal/integrity/digest-guard';
import { WritePath } from '@grove/engine/internal/replica/write-path';
import { ChangeRequests } from '@grove/engine/internal/membership/change-requests';
import { replacement } from '@grove/engine/internal/membership/configuration-rules';
import { PeerProcesses } from '@grove/engine/internal/consensus/peer-processes';
import { IncarnationAdmission } from '@grove/engine/internal/membership/incarnation-admission';
import { SessionConnection } from '@grove/engine/internal/connections/session-connection';
import { WatchTable } from '@grove/tree';
import { PagedChildren } from '@grove/tree/internal/operations/paged-children';
import { SessionExecutor } from '@grove/tree/internal/operations/session-executor';
import { Field } from '@grove/tree/internal/memory/znode-columns';
import { isWrite, operationTypeOf, type RequestView, type SessionResponseBuilder } from '@grove/wire';
import type { Context } from '@grove/engine/internal/context';

/**
 * This file patches deliberate bugs into the loaded modules, to verify that the simulation detects them. The bugs affect session features
 * other than plain reads and writes.
 */

interface PagesInternals {
  readonly store: { readonly columns: { get(row: number, field: number): number } };
  firstAfter(token: unknown, parent: number): number;
}

/** Deliberate bug: a paginated listing skips one child at the start of a page. */
export function skipChildren(): void {
  const prototype = PagedChildren.prototype as unknown as PagesInternals;
  const { firstAfter } = prototype;
  prototype.firstAfter = function (token, parent): number {
    const child = firstAfter.call(this, token, parent);
    return child === 0 ? 0 : this.store.columns.get(child, Field.nextSibling);
  };
}

/** Deliberate bug: watches report every event type, ignoring their filters. */
export function ignoreFilters(): void {
  const { add } = WatchTable.prototype;
  WatchTable.prototype.add = function (kind, path, watcher, options): void {
    add.call(this, kind, path, watcher, options === undefined ? undefined : { ...options, types: 0 });
  };
}

/** Deliberate bug: removeWatches succeeds without removing anything. Watches are still removed when the client disconnects. */
export function keepRemovedWatches(): void {
  const { remove } = WatchTable.prototype;
  WatchTable.prototype.remove = function (path, watcher, kinds): boolean {
    return kinds === undefined ? remove.call(this, path, watcher) : kinds.some((kind) => this.has(kind, path, watcher));
  };
}

interface ConnectionInternals extends Pick<SessionConnection, 'dirty' | 'endOfTick'> {
  readonly context: Context;
  readonly builder: SessionResponseBuilder;
  takeReadOnly(frame: Uint8Array, request: RequestView): void;
}

/** Deliberate bug: a replica without a leader acknowledges writes. */
export function acceptWritesWithoutLeader(): void {
  const prototype = SessionConnection.prototype as unknown as ConnectionInternals;
  const { takeReadOnly } = prototype;
  prototype.takeReadOnly = function (frame, request): void {
    const type = operationTypeOf(request.operationField);
    if (type === undefined || !isWrite(type)) {
      takeReadOnly.call(this, frame, request);
      return;
    }
    this.builder.answer(request.id, emptyResponse(this.context.tree.appliedZxid, request.operationField));
    this.context.frames.markDirty(this);
  };
}

/** Deliberate bug: a session's ephemeral znodes remain after the session is closed. */
export function leaveEphemerals(): void {
  const { end } = SessionExecutor.prototype;
  SessionExecutor.prototype.end = function (session, expired): void {
    if (!expired) session.firstEphemeral = 0;
    end.call(this, session, expired);
  };
}

/** Deliberate bug: a replica ignores the state digests (checksums) that its peers report. */
export function ignoreDigests(): void {
  DigestGuard.prototype.noteMismatch = (): void => {};
  Divergence.prototype.onOutvoted = (): void => {};
}

interface ReplicaInternals {
  readonly context: { readonly tree: { readonly state: { readonly origins: { readonly positions: Map<number, unknown> } } } };
}

/** Deliberate bug: when a member is removed, the replicas discard the state that deduplicates the writes forwarded by that member. */
export function forgetRemovedOrigins(): void {
  const { onConfigApplied } = WritePath.prototype;
  WritePath.prototype.onConfigApplied = function (config, index, term): void {
    onConfigApplied.call(this, config, index, term);
    const { positions } = (this as unknown as ReplicaInternals).context.tree.state.origins;
    for (const replica of positions.keys()) if (!config.members.some(({ id }) => id === replica)) positions.delete(replica);
  };
}

interface RequestsInternals {
  readonly context: Context;
  settle(request: { readonly placed: { readonly index: number } | null }): void;
  succeeded(request: unknown, config: unknown, version: number): void;
}

/** Deliberate bug: a membership change is acknowledged as soon as the leader has appended it, before it is committed. */
export function ackMembershipEarly(): void {
  const prototype = ChangeRequests.prototype as unknown as RequestsInternals;
  prototype.settle = function (request): void {
    if (request.placed !== null) this.succeeded(request, this.context.raft.config, request.placed.index);
  };
}

/** Deliberate bug: the newest process that connects with a member's ID is accepted without verification. */
export function acceptClones(): void {
  PeerProcesses.prototype.verify = (_peer, _dialler, onVerified): void => onVerified('counts');
  PeerProcesses.prototype.isAccepted = (): boolean => true;
}

/**
 * Deliberate bug: a process with a new data directory is admitted under an unresponsive member's ID, regardless of the process's address.
 */
export function admitStrays(): void {
  IncarnationAdmission.prototype.take = function (probe): void {
    const { consensus, leader, raft } = (this as unknown as { readonly context: Context }).context;
    const config = leader.isReadyLeader ? replacement(raft.config, probe) : null;
    const member = raft.config.members.find(({ id }) => id === probe.replica);
    if (config === null || (member?.incarnation !== '' && raft.isPeerActive(probe.replica))) return;
    consensus.step({ type: 'proposeConfig', config });
  };
}
