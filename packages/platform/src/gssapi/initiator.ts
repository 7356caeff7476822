import * as calls from './gss-calls';
import { library, type Handle, type Out } from './library';

/** Mutual authentication, sequence checking and integrity, as RFC 4752 asks of a client. */
const FLAGS = 2 | 8 | 32;

export interface InitiatorStep {
  /** The token to send to the server. It may be empty. */
  readonly token: Uint8Array;
  readonly isComplete: boolean;
}

/** The client side of a Kerberos handshake, using the default ticket cache. Methods throw GssError or LibraryError. */
export class Initiator {
  private readonly service: Out<Handle>;
  private readonly context: Out<Handle> = [null];
  private isStepping = false;
  private isClosed = false;

  /** @param servicePrincipal The server's principal. Without a realm, it is in the default realm. */
  constructor(servicePrincipal: string) {
    this.service = [calls.importPrincipal(servicePrincipal)];
  }

  /** Processes the server's token, which is null in the first step. It may contact the KDC, so it runs on the thread pool. */
  async step(token: Uint8Array | null): Promise<InitiatorStep> {
    this.assertIdle();
    const minor: Out<number> = [0];
    const output = calls.outputBuffer();
    const input = token === null ? null : calls.inputBuffer(token);
    const values = [minor, null, this.context, this.service[0], calls.KERBEROS, FLAGS, 0, null, input, null, output, null, null];
    this.isStepping = true;
    try {
      const major = await new Promise<number>((resolve, reject) =>
        library().initContext.async(...values, (error: Error | null, status: number) => (error ? reject(error) : resolve(status))),
      );
      const next = calls.takeBuffer(output);
      if (major !== calls.COMPLETE && major !== calls.CONTINUE_NEEDED) throw calls.errorOf(major, minor[0]);
      return { token: next, isComplete: major === calls.COMPLETE };
    } finally {
      this.isStepping = false;
      if (this.isClosed) this.close();
    }
  }

  wrap(message: Uint8Array): Uint8Array {
    this.assertIdle();
    return calls.wrap(this.context[0], message);
  }

  unwrap(token: Uint8Array): Uint8Array {
    this.assertIdle();
    return calls.unwrap(this.context[0], token);
  }

  /** Frees the native objects, after the running step if there is one. Idempotent. */
  close(): void {
    this.isClosed = true;
    if (this.isStepping) return;
    calls.deleteContext(this.context);
    library().releaseName([0], this.service);
  }

  private assertIdle(): void {
    if (this.isStepping || this.isClosed) throw new Error('the Kerberos handshake is closed, or a step is still running');
  }
}
