import { nameTag } from './lock-rules';
import { ErrorCode, causeOf } from '@grove/wire';
import type { HoldRequest } from './hold-messages';
import type { Confirmation } from './confirmation';
import type { LockNodeRef } from './lock-node-cache';
import { childOf } from './path-queue';
import type { LockNodeKeys } from './lock-node-keys';
import { createLockPath } from './lock-path';
import { UNKNOWN_OUTCOME_CODES, createOwnedNode } from './owned-node';
import type { RecipeServicePorts, Result, CallerAuth } from './ports';
import { fail, runTask, type Task } from './task';
import type { TreeCalls } from './tree-calls';

/**
 * Reports that the caller's ID has already been used to create a lock node. If that node still exists, any read at or after `takenZxid`
 * will find it.
 */
export interface IdAlreadyUsed {
  readonly takenZxid: number;
}

export interface CreatedLockNode {
  readonly lockNode: LockNodeRef;
  /** Null if the node belongs to the caller's own session. */
  readonly confirmation: Confirmation | null;
}

/** A request to create a lock node. */
export interface LockNodeRequest {
  readonly request: HoldRequest;
  readonly keys: LockNodeKeys;
  readonly auth: CallerAuth;
  /** Whether the lock path exists. */
  readonly exists: boolean;
  readonly isNeeded: () => boolean;
  readonly done: (result: Result<CreatedLockNode | IdAlreadyUsed>) => void;
}

/** If creating the lock node fails with one of these errors, the caller's ID cannot be used again. A retry with a new ID may succeed. */
const ID_CONSUMING_CODES: readonly number[] = [ErrorCode.SESSIONEXPIRED, ErrorCode.NONODE];
const NO_BYTES = new Uint8Array(0);

/** Creates lock nodes. A creation outlasts a cancelled call, so that it can close a session that nobody needs. */
export class LockNodeCreator {
  /**
   * The lock nodes that are being created, by name prefix. A retry that arrives while its node is being created waits for the same result.
   */
  private readonly inProgress = new Map<string, LockNodeRequest[]>();

  constructor(
    private readonly ports: RecipeServicePorts,
    private readonly calls: TreeCalls,
  ) {}

  make(creation: LockNodeRequest): void {
    const { prefix } = creation.keys;
    const others = this.inProgress.get(prefix);
    if (others !== undefined) {
      others.push(creation);
      return;
    }
    const creations = [creation];
    this.inProgress.set(prefix, creations);
    const isNeeded = (): boolean => creations.some((each) => each.isNeeded());
    runTask(this.create(creation, isNeeded), (result) => {
      this.inProgress.delete(prefix);
      for (const each of creations) if (each.isNeeded()) each.done(result);
    });
  }

  /**
   * Marks the caller's ID as used. If the caller's first call is still delayed in the network, that call can then no longer create a lock
   * node. The result is null if the ID had not been used before.
   */
  *consumeId({ path, session }: HoldRequest, { requestId }: LockNodeKeys, auth: CallerAuth): Task<IdAlreadyUsed | null> {
    // The result of this `check` operation is irrelevant. The write is sent only so that the cluster records its request ID as used.
    const details = { requestId, ...(session !== undefined && { session, isOwn: true }) };
    const response = yield* this.calls.run({ type: 'multi', parts: [{ type: 'check', path, version: null }] }, auth, 'any', details);
    if ([...UNKNOWN_OUTCOME_CODES, ErrorCode.THROTTLEDOP].includes(response.code)) fail(response);
    return response.code === ErrorCode.BADARGUMENTS ? { takenZxid: response.zxid } : null;
  }

  private *create({ request, keys, auth, exists }: LockNodeRequest, isNeeded: () => boolean): Task<CreatedLockNode | IdAlreadyUsed> {
    const { path, session: own, timeoutMs, zxidBeforeFirstAttempt = 0, acl = [] } = request;
    if (!exists)
      yield* createLockPath(this.calls, path, auth, isNeeded, { acl, ...(request.kazooNaming === true && { kind: 'persistent' }) });
    const tag = nameTag(request.kind ?? 'exclusive', request.permits, request);
    const node = { path: childOf(path, `${keys.prefix}${tag}`), data: request.data ?? NO_BYTES, sequential: true, acl };
    const owner = { keys, auth, own, timeoutMs, isNeeded };
    const { answer, sessionId, confirmation } = yield* createOwnedNode(this.ports, this.calls, owner, node, { zxidBeforeFirstAttempt });
    const { code, message, zxid, result } = answer;
    if (result !== null) return { lockNode: { znode: result.path, token: result.stat.czxid, sessionId }, confirmation };
    // A failed create also uses up the caller's ID, for example if the empty lock path was deleted automatically after it was read.
    return ID_CONSUMING_CODES.includes(code) || causeOf(message) === 'REQUEST_ID_REUSED' ? { takenZxid: zxid } : fail(answer);
  }
}
