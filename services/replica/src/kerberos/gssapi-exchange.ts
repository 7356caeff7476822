import type { KerberosExchange, KerberosStep } from '@grove/engine';
import { decodeUtf8 } from '@grove/wire';
import type { KerberosOutcome } from '../kerberos-thread';
import type { KerberosService } from './kerberos-service';
import { LIBRARY_FAILURES, type LoginFailure } from './login-failures';
import { mapPrincipal } from './principal-mapping';

/** The largest token that Active Directory issues. Tickets grow with the user's groups. */
export const TOKEN_BYTES_MAX = 65_535;
export const LOGIN_MS_MAX = 10_000;
const NO_SECURITY_LAYER = 1;
/** The security layers that the server supports, and a 24-bit buffer size, which is 0 without a layer. ZooKeeper has no layer either. */
const OFFER = Uint8Array.of(NO_SECURITY_LAYER, 0, 0, 0);

const OUT_OF_ORDER: LoginFailure = { cause: 'the client sent an unexpected token', remedy: 'use a client that implements RFC 4752' };
const TOO_LARGE: LoginFailure = {
  cause: `the token is larger than ${TOKEN_BYTES_MAX} bytes`,
  remedy: "reduce the number of groups in the client's ticket",
};
const TOO_SLOW: LoginFailure = {
  cause: `the login took longer than ${LOGIN_MS_MAX / 1000} seconds`,
  remedy: "check the client's load, and the storage of the keytab and the data directory",
};

type State =
  | { readonly expects: 'ticket' | 'nothing' }
  /** The client has yet to acknowledge the token that authenticates the server. */
  | { readonly expects: 'acknowledgement'; readonly name: string; readonly context: Uint8Array; readonly offer: Uint8Array }
  | { readonly expects: 'choice'; readonly name: string; readonly context: Uint8Array };

type Done = (step: KerberosStep) => void;

/**
 * The server side of one connection's SASL GSSAPI exchange (RFC 4752). The engine passes it one token at a time. It holds no native
 * objects, so nothing has to be freed if the connection closes.
 */
export class GssapiExchange implements KerberosExchange {
  private state: State = { expects: 'ticket' };
  /** Empty until the ticket has been verified. */
  private principal = '';
  /** Replies that have not been sent yet. A reply can wait behind the session's earlier requests. */
  private readonly replies: Uint8Array[] = [];
  private done: Done | null = null;
  private timer: NodeJS.Timeout | undefined;
  private isOverdue = false;

  constructor(
    private readonly service: KerberosService,
    private readonly address: string,
  ) {}

  /** Returns the token for the oldest step that has not been answered. After the last step it is null, which Java clients wait for. */
  takeReply(): Uint8Array | null {
    return this.replies.shift() ?? null;
  }

  step(token: Uint8Array, done: Done): void {
    const { state, service } = this;
    this.done = done;
    this.state = { expects: 'nothing' };
    if (this.isOverdue) this.fail('unavailable', TOO_SLOW);
    else if (token.length > TOKEN_BYTES_MAX) this.fail('refused', TOO_LARGE);
    else if (state.expects === 'ticket') this.acceptTicket(token);
    else if (state.expects === 'acknowledgement' && token.length === 0) this.proceed(state.offer, { ...state, expects: 'choice' });
    else if (state.expects === 'choice')
      this.after(service.calls.run('unwrap', token, state.context), (choice) => this.acceptChoice(choice, state.name));
    else this.fail('refused', OUT_OF_ORDER);
  }

  private acceptTicket(token: Uint8Array): void {
    const { calls, credential, localRealm, settings } = this.service;
    this.timer = setTimeout(() => this.expire(), LOGIN_MS_MAX).unref();
    this.after(calls.run('accept', token, { credential, message: OFFER }), ({ principal, isAnonymous, reply, wrapped, context }) => {
      this.principal = decodeUtf8(principal) ?? '';
      const mapped = isAnonymous
        ? { cause: 'the ticket is anonymous', remedy: 'run kinit with a principal' }
        : mapPrincipal(this.principal, localRealm, settings);
      if (!('name' in mapped)) this.fail('refused', mapped);
      else if (reply.length === 0) this.proceed(wrapped, { expects: 'choice', name: mapped.name, context });
      else this.proceed(reply, { expects: 'acknowledgement', name: mapped.name, context, offer: wrapped });
    });
  }

  /**
   * `choice` has the layout of the offer, followed by the authorization ID. As in ZooKeeper, that ID is ignored and the name comes from the
   * ticket. The Java client sends the name that it logged in with, which may be an alias of the ticket's principal.
   */
  private acceptChoice(choice: Uint8Array, name: string): void {
    if (choice.length < OFFER.length || choice[0] !== NO_SECURITY_LAYER) {
      this.fail('refused', {
        cause: 'the client requires a SASL security layer',
        remedy: 'set its quality of protection to auth, and use TLS for encryption',
      });
    } else this.settle({ type: 'authenticated', name, isSuperuser: this.service.settings.superusers.has(name) });
  }

  private after<Value>(call: Promise<KerberosOutcome<Value>>, callback: (value: Value) => void): void {
    void call.then((outcome) => {
      if (this.isOverdue) return;
      if (outcome.ok) callback(outcome.value);
      else if (outcome.failure !== null) this.fail('refused', { ...LIBRARY_FAILURES[outcome.failure], detail: outcome.message });
      else {
        const remedy = "if this persists, check the replica's load, and the storage of the keytab and the data directory";
        this.fail('unavailable', { cause: 'the replica cannot verify tickets now', remedy, detail: outcome.message });
      }
    });
  }

  private expire(): void {
    this.isOverdue = true;
    this.state = { expects: 'nothing' };
    if (this.done !== null) this.fail('unavailable', TOO_SLOW);
  }

  private proceed(reply: Uint8Array, state: State): void {
    this.replies.push(reply);
    this.state = state;
    this.settle({ type: 'continue' });
  }

  private fail(type: 'refused' | 'unavailable', failure: LoginFailure): void {
    this.service.reportFailure(failure, this.address, this.principal);
    this.settle({ type, reason: failure.cause });
  }

  private settle(step: KerberosStep): void {
    const { done } = this;
    this.done = null;
    if (step.type !== 'continue') clearTimeout(this.timer);
    done?.(step);
  }
}
