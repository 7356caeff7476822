import { EntryKind, ErrorCode, encodeMessage, type RequestView, decodeOperation } from '@grove/wire';
import { withRemedy } from '../remedies';
import { mergeIdentities } from '../authentication/authenticator';
import type { CallerResult } from '../authentication/caller';
import type { Context } from '../context';
import { fixedLimits } from '../defaults';
import type { SessionConnection } from './session-connection';
import type { SessionLogin } from './session-login';
import type { Credential } from '../api';

/** Verifies the credentials of one stream's addAuth requests, and adds the resulting identities to its session. */
export class AddAuthRequests {
  /** ID of the request whose credential was rejected. The response to that request ends the stream. */
  rejectedId: number | null = null;
  /** The reason why that credential was rejected, or an empty string. */
  failure = '';

  constructor(
    private readonly context: Context,
    private readonly connection: SessionConnection,
    private readonly login: SessionLogin,
  ) {}

  take(frame: Uint8Array, view: RequestView): void {
    // A credential was already rejected and the stream is about to end, so do not let the client try more credentials.
    if (this.rejectedId !== null) return;
    const request = { ...view };
    const onChecked = (checked: CallerResult): void => {
      const overLimit =
        checked.ok && this.connection.isLive
          ? this.context.sessionAdmission.loginRefusal(this.connection.sessionId, checked.identities)
          : null;
      const result: CallerResult = overLimit === null ? checked : { ok: false, code: ErrorCode.THROTTLEDOP, message: overLimit };
      if (!result.ok && result.code === ErrorCode.AUTHFAILED) {
        this.rejectedId = request.id;
        this.failure = result.message;
      }
      if (!this.connection.isLive) this.addLocalIdentities(request, result);
      // A step in the middle of a handshake adds no identity, so it needs no log entry.
      else if (result.ok && result.identities.length === 0) this.connection.reads.fail(request.id, ErrorCode.OK, '');
      else this.forwardIdentities(request, result);
    };
    const credential = decodeCredential(frame, request.operationStart, request.operationEnd);
    if (credential === null) onChecked({ ok: false, code: ErrorCode.MARSHALLINGERROR, message: '' });
    else this.login.check(credential, onChecked);
  }

  /**
   * Handles an addAuth request without a sequence number on a read-only connection. As in ZooKeeper, the identity applies only to this
   * connection, and clients resend the credential after reconnecting. An addAuth request with a sequence number is rejected like any write,
   * because a read-only replica cannot record that the number has been used.
   */
  private addLocalIdentities(request: RequestView, result: CallerResult): void {
    const identities = mergeIdentities(this.connection.reader.identities, result.ok ? result.identities : []);
    const fits = identities.length <= fixedLimits.maxIdentities;
    if (fits) this.connection.reader = { ...this.connection.reader, identities };
    this.connection.onIdentities();
    const code = !result.ok ? result.code : fits ? ErrorCode.OK : ErrorCode.BADARGUMENTS;
    this.connection.reads.fail(request.id, code, result.ok ? withRemedy(code, '', request.operationField) : result.message);
  }

  /**
   * Forwards an addAuth request to the leader. Only the authenticated identity is written to the log, never the credential. A rejected
   * request still consumes its sequence number.
   */
  private forwardIdentities(request: RequestView, result: CallerResult): void {
    const payload = encodeMessage('peer.SessionAuthenticated', { identities: result.ok ? result.identities : [] });
    const refusal = result.ok
      ? this.context.admission.refusal(request.operationField, payload, 0, 0, this.connection.outstanding, this.connection.waits)
      : result;
    this.connection.forward(EntryKind.sessionAuth, refusal, request, payload, 0, payload.length);
  }
}

/** Returns the credential of the addAuth operation in buffer[start, end), or null if the operation is malformed. */
function decodeCredential(buffer: Uint8Array, start: number, end: number): Credential | null {
  const operation = decodeOperation(buffer, start, end);
  return operation?.type === 'addAuth' ? operation.credential : null;
}
