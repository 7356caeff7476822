import { ErrorCode, decodeMessage, encodeMessage, type Encodable, type RecipeMethod, type RequestOf, type ResponseOf } from '@grove/wire';
import { unlessAborted } from './abort-listeners';
import type { MultiPartInput } from './data';
import { UNAVAILABLE, finalErrors } from './failover';
import { failedParts } from './grpc-channel';
import { MultiError } from './multi-error';
import { multiOperation } from './operations';
import { GroveError, type CallCallback, type SessionCore } from './session';
import type { SessionAuth } from './session-auth';

/** The time limit of a first attempt, beyond its wait. It doubles with each failure, in case a large item needs longer. */
const ATTEMPT_MS = 3_000;
/** How many calls start between two round trips. Thousands at once would delay the replica's pongs until the session reconnects. */
const BURST_CALLS = 100;

/** @internal */
export type ServiceMethod = RecipeMethod | 'Hold' | 'GetServerInfo';

/** @internal */
export type ServiceFields<Method extends ServiceMethod> = Encodable<RequestOf<Method>> & {
  readonly path: string;
  readonly waitMs?: number;
  readonly parts?: readonly Uint8Array[];
};

/** @internal */
export type ServiceResponse<Method extends ServiceMethod> = ResponseOf<Method>;

/**
 * Makes the recipes' unary calls as the client's session, on the session's connection.
 * @internal
 */
export class RecipeCalls {
  private openCount = 0;
  /** Resolves when the latest burst may start. */
  private turn: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly core: SessionCore,
    private readonly auth: SessionAuth,
    private readonly roundTrip: () => Promise<unknown>,
  ) {}

  /** Validates and encodes the caller's own operations for CompleteItem. */
  encodeParts(parts: readonly MultiPartInput[]): Uint8Array[] {
    const multi = multiOperation(parts);
    return (this.core.chroot?.operationToServer(multi) ?? multi).parts.map((part) => encodeMessage('MultiPart', part));
  }

  /** Returns null if the attempt should be repeated. */
  async attempt<Method extends ServiceMethod>(
    method: Method,
    fields: ServiceFields<Method>,
    failures: number,
    signal: AbortSignal,
  ): Promise<ServiceResponse<Method> | null> {
    if (++this.openCount % BURST_CALLS === 0) this.turn = this.turn.then(this.roundTrip).catch(() => undefined);
    try {
      await unlessAborted(signal, () => this.turn);
      return await this.send(method, fields, failures, signal);
    } finally {
      this.openCount -= 1;
    }
  }

  private async send<Method extends ServiceMethod>(
    method: Method,
    fields: ServiceFields<Method>,
    failures: number,
    signal: AbortSignal,
  ): Promise<ServiceResponse<Method> | null> {
    const { core } = this;
    const { chroot, credentials, lastZxidSeen } = core;
    const { path, waitMs = 0, parts = [] } = fields;
    if (credentials.sessionId === 0) throw new GroveError(ErrorCode.NOTREADONLY, path);
    const { forHold } = this.auth;
    // A retry of Hold finds its node by the ID, so the zxid need only keep this attempt from arriving after the ID is forgotten.
    const call = {
      ...credentials,
      minZxid: lastZxidSeen,
      ...(method === 'Hold' && { credentials: forHold, zxidBeforeFirstAttempt: lastZxidSeen }),
    };
    const request = encodeMessage(`${method}Request`, { ...fields, path: chroot?.toServer(path) ?? path, call });
    const timeoutMs = waitMs + ATTEMPT_MS * 2 ** Math.min(failures, 5);
    let abandon: (() => void) | undefined;
    const outcome = await unlessAborted(
      signal,
      () => new Promise<Parameters<CallCallback>[0]>((resolve) => (abandon = core.call(method, request, timeoutMs, resolve))),
      () => abandon?.(),
    );
    if (outcome === null) return null;
    if (outcome instanceof GroveError) {
      const { code, detail, zxid, retryAfterMs, causeName } = outcome;
      if (UNAVAILABLE.includes(code) && code !== ErrorCode.NOTREADONLY && !finalErrors.has(outcome)) return null;
      // The token may have expired during the wait, after the session has renewed it.
      if (code === ErrorCode.AUTHFAILED && forHold !== this.auth.forHold) return null;
      const reportedPath = chroot === null ? outcome.path : (chroot.toClient(outcome.path) ?? '');
      const error = new GroveError(code, reportedPath || path, detail, zxid, retryAfterMs, causeName);
      const failed = failedParts.get(outcome);
      if (failed === undefined) throw error;
      const codeAt = (part: number): number => (part < failed ? ErrorCode.OK : part === failed ? code : ErrorCode.RUNTIMEINCONSISTENCY);
      const results = parts.map((_, part) => ({ code: codeAt(part), result: null }));
      throw new MultiError(error, results);
    }
    const response = decodeMessage(`${method}Response`, outcome);
    if (response === null) throw new GroveError(ErrorCode.MARSHALLINGERROR, path, `${core.endpoint} sent a malformed response`);
    return chroot !== null && 'znode' in response ? { ...response, znode: chroot.toClient(response.znode) ?? '' } : response;
  }
}
