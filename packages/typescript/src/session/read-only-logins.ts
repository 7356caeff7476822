import { encodeOperation } from '@grove/wire';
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
  /** The logins that the current connection has not accepted yet. */
  private readonly outstanding = new Set<PendingRequest>();

  onAccepted(credential: Credential, isReadOnly: boolean): void {
    // A token replaces the previous one, which may have expired.
    if (credential.scheme === 'bearer') for (const old of this.credentials) if (old.scheme === 'bearer') this.credentials.delete(old);
    if (isReadOnly) this.credentials.add(credential);
  }

  get areAccepted(): boolean {
    return this.outstanding.size === 0;
  }

  /** Returns true if a request must wait for the logins, so that it never runs without their identities. */
  holds(request: PendingRequest): boolean {
    return this.outstanding.size > 0 && !this.outstanding.has(request);
  }

  clear(): void {
    this.credentials.clear();
  }

  /**
   * Returns the first requests of a new connection. They have no sequence numbers, because they precede writes that already have theirs. A
   * repeated login changes nothing.
   */
  begin(isReadOnly: boolean, onResponse: RequestCallback): PendingRequest[] {
    this.outstanding.clear();
    for (const credential of this.credentials) {
      const callback: RequestCallback = (response) => {
        if (response.code === 0) this.outstanding.delete(request);
        if (response.code === 0 && !isReadOnly) this.credentials.delete(credential);
        onResponse(response);
      };
      const operation = encodeOperation({ type: 'addAuth', credential });
      const request = new CallbackRequest('addAuth', false, 0, 0, 'callback', operation, callback, true);
      this.outstanding.add(request);
    }
    return [...this.outstanding];
  }
}
