import { CLOSING_MARKER, openerMarkers, parseOpenerMarker } from '@grove/tree';
import { EntryKind, ErrorCode, closeOperation, decodeUtf8, isMigrating, encodeMessage } from '@grove/wire';
import type { Caller, Credential, SessionCredentials, SessionResult } from '../api';
import { passwordLogin } from '../authentication/authenticator';
import type { Context } from '../context';
import { identityName } from '../fairness/identity-name';
import { messageOf } from '../responses/empty-response';
import { SESSION_CLOSING, isClosing } from '../sessions/closing-sessions';
import { hashSessionSecret, newSessionSecret } from '../sessions/session-secret';
import { failureOf, type Fail } from './pending-calls';
import { SESSION_NOT_FOUND } from './unary-calls';

/** Number of zxids that `findSession` examines. The search is bounded because unauthenticated callers can cause it. */
const SESSION_SEARCH_ZXIDS = 10_000;

const NO_BYTES = new Uint8Array(0);

type Opened = (result: SessionResult<{ sessionId: number; sessionSecret: Uint8Array; timeoutMs: number; zxid: number }>) => void;

/** Opens, renews and closes sessions for clients that have no session stream. */
export class UnarySessions {
  constructor(private readonly context: Context) {}

  authenticate(
    caller: Caller | undefined,
    credentials: readonly Credential[],
    done: (result: SessionResult<readonly string[]>) => void,
  ): void {
    this.context.unary.resolveCaller(
      { sessionId: 0, sessionSecret: NO_BYTES, credentials, ...(caller !== undefined && { caller }) },
      (code, message) => done({ ok: false, code, message }),
      ({ identities }) => done({ ok: true, value: identities }),
    );
  }

  authenticateInSession(
    session: SessionCredentials,
    caller: Caller | undefined,
    credentials: readonly Credential[],
    done: (result: SessionResult<readonly string[]>) => void,
  ): void {
    const { authenticator, unary } = this.context;
    const fail: Fail = (code, message) => done({ ok: false, code, message });
    const onVerified = (isKnown: boolean): void => {
      if (!isKnown) return fail(ErrorCode.SESSIONEXPIRED, SESSION_NOT_FOUND);
      const refusal = authenticator.renewalRefusalOf(session.sessionId);
      if (refusal !== null) {
        // A stream can resume the session with a new token. After SESSIONEXPIRED, the caller would leave its znodes in that session.
        const { revoked } = this.context.tree.callers.principalOf({ sessionId: session.sessionId, identities: [] });
        return fail(revoked === null ? ErrorCode.CONNECTIONLOSS : ErrorCode.SESSIONEXPIRED, refusal);
      }
      if (isClosing(this.context.tree, session.sessionId)) return fail(ErrorCode.SESSIONEXPIRED, SESSION_CLOSING);
      const stored = this.context.tree.session(session.sessionId)?.identities ?? [];
      // A session on a stream stores its logins instead of markers.
      const openers = [...stored, ...openerMarkers(stored)].flatMap((each) => parseOpenerMarker(each)?.user ?? []);
      const isNeeded = ({ scheme, credential }: Credential): boolean =>
        scheme !== 'password' || !openers.some(({ name }) => decodeUtf8(credential)?.startsWith(`${name}:`) === true);
      const { authorization, ...connection } = caller ?? { identities: [] };
      const sender = authorization === undefined || isNeeded(authorization) ? caller : connection;
      authenticator.ofCall(sender, credentials.filter(isNeeded), (result) => {
        if (!result.ok) fail(result.code, result.message);
        else done({ ok: true, value: [...result.identities, ...openers.map(({ name, id }) => passwordLogin(name, id))] });
      });
    };
    unary.verifySecret(session, onVerified, fail);
  }

  /**
   * Opens a session. The session stores only the connection's identities. Passwords and tokens authorize only this call, so later calls
   * other than Hold must send their own credentials.
   */
  openSession(
    requestedTimeoutMs: number,
    done: Opened,
    caller?: Caller,
    secret = newSessionSecret(this.context.ports.random),
    credentials: readonly Credential[] = [],
  ): void {
    const opened: Opened = (result) => {
      if (result.ok) this.context.reports.setClientName(result.value.sessionId, caller?.name);
      done(result);
    };
    this.authenticate(caller, credentials, (result) => {
      if (!result.ok) done(result);
      else
        this.open(requestedTimeoutMs, opened, [...this.context.authenticator.ofConnection(caller), ...openerMarkers(result.value)], secret);
    });
  }

  private open(requestedTimeoutMs: number, done: Opened, identities: readonly string[], secret: Uint8Array): void {
    const { admission } = this.context;
    const message = this.context.sessionAdmission.openRefusal(identities);
    if (message !== null) {
      done({ ok: false, code: ErrorCode.THROTTLEDOP, message, retryAfterMs: admission.retryAfterMs() });
      return;
    }
    const timeoutMs = this.context.sessionAdmission.negotiateTimeoutMs(requestedTimeoutMs);
    const operation = encodeMessage('peer.SessionOpened', { timeoutMs, secretHash: hashSessionSecret(secret), identities });
    const endOpening = this.context.sessionCounts.beginOpening(identityName(identities));
    this.context.unary.pending.submit(
      { kind: EntryKind.sessionOpen, sessionId: 0, operation },
      (zxid, outcome) => {
        endOpening();
        if (outcome.code === 0) done({ ok: true, value: { sessionId: zxid, sessionSecret: secret, timeoutMs, zxid } });
        else done({ ok: false, code: outcome.code, message: 'failed to create the session' });
      },
      (code, message) => {
        endOpening();
        done({ ok: false, code, message });
      },
    );
  }

  keepAlive(
    credentials: SessionCredentials,
    done: (result: SessionResult<{ confirmedMsAgo: number; timeoutMs: number; zxid: number }>) => void,
    caller?: Caller,
    recentShare = Infinity,
  ): void {
    const expired = (): void => {
      done({ ok: false, code: ErrorCode.SESSIONEXPIRED, message: SESSION_NOT_FOUND });
    };
    const respond = (): void => {
      const session = this.context.tree.session(credentials.sessionId);
      const at = this.context.reports.confirmedAt(credentials.sessionId);
      if (session === undefined || at === undefined) {
        expired();
        return;
      }
      const confirmedMsAgo = Math.max(0, Math.ceil(this.context.nowMs() - at));
      done({ ok: true, value: { confirmedMsAgo, timeoutMs: session.timeoutMs, zxid: this.context.tree.appliedZxid } });
    };
    const failed: Fail = (code, message) => {
      done({ ok: false, code, message });
    };
    const confirm = (known: boolean): void => {
      if (!known) {
        expired();
        return;
      }
      const refusal = this.context.authenticator.renewalRefusalOf(credentials.sessionId, this.context.callers.ofConnection(caller));
      if (refusal !== null) {
        failed(ErrorCode.AUTHFAILED, refusal);
        return;
      }
      if (isClosing(this.context.tree, credentials.sessionId)) {
        failed(ErrorCode.CONNECTIONLOSS, SESSION_CLOSING);
        return;
      }
      this.context.reports.recordActivity(credentials.sessionId, caller?.name);
      const at = this.context.reports.confirmedAt(credentials.sessionId);
      const timeoutMs = this.context.tree.session(credentials.sessionId)?.timeoutMs ?? 1;
      if (at !== undefined && Math.ceil(this.context.nowMs() - at) <= timeoutMs * recentShare) return respond();
      // The session was not confirmed through this replica recently enough, or never. Wait for the leader to confirm it.
      const id = this.context.unary.pending.add(
        () => undefined,
        () => {
          failed(ErrorCode.CONNECTIONLOSS, 'the leader did not confirm the session in time');
        },
      );
      this.context.reports.whenConfirmed(credentials.sessionId, () => {
        if (this.context.unary.pending.settle(id) !== null) respond();
      });
    };
    this.context.unary.verifySecret(credentials, confirm, failed);
  }

  closeSession(credentials: SessionCredentials, done: (result: SessionResult<{ zxid: number }>) => void): void {
    this.context.unary.verifySecret(
      credentials,
      (known) => {
        if (known) this.close(credentials.sessionId, done);
        else done({ ok: false, code: ErrorCode.SESSIONEXPIRED, message: SESSION_NOT_FOUND });
      },
      (code, message) => done({ ok: false, code, message }),
    );
  }

  findSession(secret: Uint8Array, beforeZxid: number): number {
    const { tree } = this.context;
    const hash = hashSessionSecret(secret);
    const newest = Math.min(beforeZxid - 1, tree.appliedZxid);
    // A session's ID is the zxid at which it was opened.
    for (let id = newest; id > 0 && id > newest - SESSION_SEARCH_ZXIDS; id -= 1) if (tree.sessionSecretMatches(id, hash)) return id;
    return 0;
  }

  /**
   * Marks a session as closing, so that it expires by the ordinary rule, which outlasts the validity of its locks (P12). A session without
   * ephemeral znodes holds no lock, and ends at once.
   */
  terminateSession(sessionId: number, force: boolean, done: (result: SessionResult<{ waitMs: number }>) => void): void {
    const { tree, unary } = this.context;
    const fail = failureOf(done);
    const close = (): void => this.close(sessionId, (result) => done(result.ok ? { ok: true, value: { waitMs: 0 } } : result));
    const onMarked = (): void => {
      const session = this.context.tree.session(sessionId);
      if (session === undefined || session.ephemeralCount === 0) close();
      else done({ ok: true, value: { waitMs: session.timeoutMs } });
    };
    if (force) close();
    else if (isClosing(tree, sessionId)) onMarked();
    else if (isMigrating(tree.imports.phase) && (tree.session(sessionId)?.zookeeperId ?? null) !== null)
      fail(ErrorCode.BADARGUMENTS, `session ${sessionId} belongs to ZooKeeper until the migration has finished`);
    else {
      const operation = encodeMessage('peer.SessionAuthenticated', { identities: [CLOSING_MARKER] });
      unary.pending.submit(
        { kind: EntryKind.sessionAuth, sessionId, operation },
        (_zxid, { code }) => {
          if (code === ErrorCode.OK) onMarked();
          else if (code === ErrorCode.SESSIONEXPIRED) fail(code, `session ${sessionId} does not exist`);
          else fail(code, `session ${sessionId} has the maximum number of identities, so it can be closed only by force`);
        },
        fail,
      );
    }
  }

  private close(sessionId: number, done: (result: SessionResult<{ zxid: number }>) => void): void {
    this.context.unary.pending.submit(
      { kind: EntryKind.command, sessionId, operation: closeOperation },
      (zxid, { code, answer }) => {
        if (code === ErrorCode.OK) done({ ok: true, value: { zxid } });
        else
          done({ ok: false, code, message: code === ErrorCode.SESSIONEXPIRED ? `session ${sessionId} does not exist` : messageOf(answer) });
      },
      (code, message) => done({ ok: false, code, message }),
    );
  }
}
