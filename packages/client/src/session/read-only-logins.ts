import { ErrorCode, encodeOperation } from '@grove/wire';
import { CallbackRequest, type PendingRequest, type RequestCallback } from './pending-requests';

interface Credential {
  readonly scheme: string;
  readonly credential: Uint8Array;
}

/**
 * The credentials that only a replica without a leader has accepted. They apply to that connection alone, so each later connection begins
 * with them, until the cluster has added them to the session.
 */
export class ReadOnlyLogins {
  private readonly credentials = new Set<Credential>();
  /** True if the replica was too busy for one of the last `requests`, which must then be repeated. */
  wasThrottled = false;

  onAccepted(credential: Credential, isReadOnly: boolean): void {
    // A token replaces the previous one, which may have expired.
    if (credential.scheme === 'bearer') for (const old of this.credentials) if (old.scheme === 'bearer') this.credentials.delete(old);
    if (isReadOnly) this.credentials.add(credential);
  }

  /** The requests have no sequence numbers, because they precede writes that already have theirs. A repeated login changes nothing. */
  requests(isReadOnly: boolean): PendingRequest[] {
    this.wasThrottled = false;
    return [...this.credentials].map((credential) => {
      const callback: RequestCallback = ({ code }) => {
        if (code === 0 && !isReadOnly) this.credentials.delete(credential);
        if (code === ErrorCode.THROTTLEDOP) this.wasThrottled = true;
      };
      return new CallbackRequest('addAuth', false, 0, 0, 'callback', encodeOperation({ type: 'addAuth', credential }), callback, true);
    });
  }
}
