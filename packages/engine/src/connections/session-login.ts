import type { PolicyView } from '@grove/tree';
import { CauseMessage, ErrorCode, type RequestView } from '@grove/wire';
import type { Credential, StreamOptions } from '../api';
import type { CallerResult } from '../authentication/caller';
import type { Context } from '../context';
import type { SessionConnection } from './session-connection';

/**
 * How long a session may stay anonymous. A grace period is needed because clients authenticate after the session starts. The session has no
 * permissions during this period.
 */
const ANONYMOUS_MS_MAX = 10_000;

/**
 * Authenticates one stream. Requests that follow a credential wait until the credential is verified (P2). The stream ends when a login
 * expires.
 */
export class SessionLogin {
  isChecking = false;
  private waiting: { readonly frame: Uint8Array; readonly request: RequestView }[] = [];
  private waitingBytes = 0;
  /**
   * The access policy under which the caller was last authorized. It is cached only if the caller's logins never expire. Undefined if the
   * caller must be authorized again.
   */
  private admittedBy: PolicyView | null | undefined = undefined;
  private anonymousSinceMs: number | null = null;

  constructor(
    private readonly context: Context,
    private readonly connection: SessionConnection,
    private readonly options: StreamOptions,
  ) {}

  /** Authenticates the connection and its authorization header. Ends the stream on failure. */
  begin(callback: (identities: readonly string[]) => void): void {
    const { connection } = this;
    const onResult = (result: CallerResult): void => {
      if (!result.ok) connection.end(result.code, result.message);
      else if (connection.isStarting) callback(result.identities);
    };
    this.context.authenticator.ofCall(connection.caller, undefined, onResult, () => connection.isStarting);
  }

  /** Verifies a credential. If this replica cannot verify it now, ends the stream so that the client retries on another replica. */
  check(credential: Credential, callback: (result: CallerResult) => void): void {
    const { connection } = this;
    this.isChecking = true;
    const onResult = (result: CallerResult): void => {
      const { waiting } = this;
      this.isChecking = false;
      this.waiting = [];
      this.waitingBytes = 0;
      if (!result.ok && result.code === ErrorCode.CONNECTIONLOSS) connection.end(result.code, result.message);
      if (!connection.isServed) return;
      // Restart the grace period for anonymous sessions, because the log entry for this login has not been applied yet.
      if (result.ok && credential.scheme !== 'digest') this.anonymousSinceMs = null;
      callback(result);
      for (const { frame, request } of waiting) connection.takeRequest(frame, request);
    };
    this.context.authenticator.ofCredential(credential, connection.caller, this.options, onResult, () => connection.isServed);
  }

  /** Queues a request that arrived while a credential is being verified. */
  hold(frame: Uint8Array, request: RequestView): void {
    const { maxOutstandingRequests, maxClientBacklogBytes } = this.context.options;
    if (this.waiting.at(-1)?.frame !== frame) this.waitingBytes += frame.length;
    this.waiting.push({ frame, request: { ...request } });
    if (this.waiting.length > 2 * maxOutstandingRequests || this.waitingBytes > maxClientBacklogBytes) {
      this.waiting = [];
      this.connection.end(ErrorCode.THROTTLEDOP, 'too many requests are waiting for a credential to be verified');
    }
  }

  /** Must be called when the session's identities may have changed. */
  onIdentities(): void {
    this.admittedBy = undefined;
  }

  /** Checks again whether the caller is allowed, but only if the result may have changed since the last check. */
  evaluateIfChanged(): void {
    if (this.admittedBy !== this.context.tree.callers.policy) this.evaluate();
  }

  /** Ends the stream if the caller is no longer allowed. The session remains until its timeout and can be attached with a new token. */
  evaluate(): void {
    const { context, connection } = this;
    const principal = context.tree.callers.principalOf(connection.reader);
    this.admittedBy = principal.isAdmitted && principal.expiresAtMs === Infinity ? context.tree.callers.policy : undefined;
    this.anonymousSinceMs = principal.isAdmitted ? null : (this.anonymousSinceMs ?? context.nowMs());
    const isOverdue = this.anonymousSinceMs !== null && !this.isChecking && context.nowMs() - this.anonymousSinceMs > ANONYMOUS_MS_MAX;
    const refusal =
      context.authenticator.expiryReasonOf(principal) ??
      (isOverdue ? (connection.caller?.certificateRejection ?? CauseMessage.ANONYMOUS_DENIED) : null);
    if (refusal === null) return;
    if (isOverdue) context.authenticator.markOverdue(connection.reader.sessionId);
    context.authenticator.record('login', connection.reader, ErrorCode.AUTHFAILED);
    connection.end(ErrorCode.AUTHFAILED, refusal);
  }
}
