import { ErrorCode, type Credential } from '@grove/wire';
import { unlessAborted } from './abort-listeners';
import { credentialBytes, type AbortOptions, type Auth, type AuthOptions, type PasswordSource, type TokenSource } from './client-options';
import type { GrpcTransport } from './grpc-transport';
import { noOptions, type RequestSender } from './request-sender';
import { GroveError, type SessionCore } from './session';
import { renewToken } from './token-renewal';

/** Authenticates a session, and renews its bearer token. */
export class SessionAuth {
  /**
   * The credentials that the server has accepted. They are kept for watch streams, which have no session and must authenticate separately.
   */
  readonly accepted: Auth[] = [];
  /** The credentials that Hold repeats, because 0.6.0 takes only passwords from its session. The array is replaced on a change. */
  forHold: readonly Credential[] = [];
  private stopRenewal: (() => void) | null = null;

  constructor(
    private readonly core: SessionCore,
    private readonly sender: RequestSender,
    private readonly transport: Pick<GrpcTransport, 'token'>,
  ) {}

  add(scheme: string, credential: Auth['credential'], options: AbortOptions): Promise<void> {
    if (typeof credential !== 'function') return this.send({ scheme, credential }, options, () => this.remember({ scheme, credential }));
    if (scheme === 'bearer') return this.startTokenRenewal({ scheme, credential }, options);
    if (scheme === 'password' || scheme === 'digest') return this.sendPassword({ scheme, credential }, options);
    const message = 'a credential function is supported only for the schemes bearer, password and digest';
    return Promise.reject(new GroveError(ErrorCode.BADARGUMENTS, '', message));
  }

  private async sendPassword(source: PasswordSource, options: AbortOptions): Promise<void> {
    const credential = await unlessAborted(options.signal, () => this.sender.whileOpen(source.credential()));
    await this.send({ scheme: source.scheme, credential }, options, () => this.remember(source));
  }

  private send({ scheme, credential }: AuthOptions, options = noOptions, onAuthenticated: () => void = () => undefined): Promise<void> {
    return this.sender.call(() => ({ type: 'addAuth', credential: { scheme, credential: credentialBytes(credential) } }), '', options, {
      of: () => {
        const accepted = { scheme, credential: credentialBytes(credential) };
        this.core.readOnlyLogins.onAccepted(accepted, this.core.state === 'CONNECTED_READ_ONLY');
        const isReplaced = (old: Credential): boolean =>
          old.scheme === scheme && (scheme === 'bearer' || old.credential.join() === accepted.credential.join());
        if (scheme !== 'password') this.forHold = [...this.forHold.filter((old) => !isReplaced(old)), accepted];
        onAuthenticated();
      },
    });
  }

  private async startTokenRenewal(source: TokenSource, options: AbortOptions): Promise<void> {
    const { scheme } = source;
    const first = await unlessAborted(options.signal, () => this.sender.whileOpen(source.credential()));
    await this.send({ scheme, credential: first }, options, () => {
      this.remember(source);
      this.stopRenewal = renewToken(source, first, (credential) => {
        this.transport.token = credential;
        return this.replaceToken(credential).finally(() => (this.transport.token = null));
      });
      this.core.onState((state) => {
        if (state === 'CLOSED' || state === 'EXPIRED' || state === 'AUTH_FAILED') this.stopRenewal?.();
      });
    });
  }

  /**
   * Replaces the session's bearer token. Notifies the access-change listeners if the new token carries different identities, such as other
   * groups.
   */
  private async replaceToken(credential: string): Promise<void> {
    const renewal = { scheme: 'bearer', credential };
    if (this.core.accessListeners.size === 0) return this.send(renewal);
    const identities = (): Promise<string> =>
      this.sender.call({ type: 'whoAmI' }, '', noOptions, { of: (result) => JSON.stringify(result.identities) }).catch(String);
    const [before, , after] = await Promise.all([identities(), this.send(renewal), identities()]);
    if (before !== after) this.core.reportAccessChange();
  }

  private remember(auth: Auth): void {
    const replaced = auth.scheme === 'bearer' ? this.accepted.findIndex(({ scheme }) => scheme === 'bearer') : -1;
    if (replaced >= 0) this.stopRenewal?.();
    this.accepted[replaced < 0 ? this.accepted.length : replaced] = auth;
    this.core.reportAccessChange();
  }
}
