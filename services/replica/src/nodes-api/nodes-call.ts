import { errorCode, type CallEvents, type HeaderField, type MessageFault } from '@grove/http2';
import { asBuffer } from '../connections/as-buffer';
import type { NonGrpcRequest } from '../grpc/grpc-server';
import { FaultScope } from '../connections/fault-scope';
import { countsOf, UNKNOWN_OPERATION } from '../telemetry/request-counts';
import { claimsToBeBrowser } from './browser-reads';
import { badRequest, dataTooLarge, HttpError, refusal } from './http-error';
import { MethodCaller } from './method-caller';
import { errorReply, type Reply } from './reply';

export interface NodesRequest extends NonGrpcRequest {
  /** The value of --data-max-bytes. */
  readonly dataBytesMax: number;
}

/** Produces the reply to a request whose body has arrived. Throws an HttpError to fail the request. */
export type Handler = (methods: MethodCaller, body: Buffer) => Reply | Promise<Reply>;

/** A streamed response is aborted if the client takes longer than this to read one part. */
const UNREAD_MS_MAX = 30_000;
/**
 * Time for an HTTP/2 client to stop sending a rejected body. Ending the response earlier resets the stream, and curl then reports the reset
 * instead of the response.
 */
const LINGER_MS_MAX = 1_000;

/** Keeps browsers from running, rendering, embedding or caching a response. Errors have these headers too, so a page cannot probe paths. */
const inertHeaders = {
  'cache-control': 'no-store',
  'content-security-policy': "sandbox; default-src 'none'; frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
};

const NO_BODY = Buffer.alloc(0);

const COUNTED_METHODS: readonly string[] = ['GET', 'HEAD', 'PUT', 'DELETE', 'OPTIONS'];

/** One request: receives the body, runs the handler and writes the reply. */
export class NodesCall implements CallEvents {
  private readonly methods: MethodCaller;
  private readonly scope = new FaultScope(() => this.abort('INTERNAL'));
  private hasBegun = false;
  private isLost = false;
  private isCounted = false;
  private hasRequestEnded = false;
  /** Ends the wait for the end of the request. */
  private stopLingering: (() => void) | null = null;
  /** Ends the wait for the client to read a part of a streamed response. */
  private resume: (() => void) | null = null;

  constructor(
    private readonly request: NodesRequest,
    private readonly corsFields: readonly HeaderField[],
    private readonly handler: Handler,
  ) {
    this.methods = new MethodCaller(request);
    request.call.takeBody();
    const declaredBytes = Number(request.headers.get('content-length') ?? 0);
    if (declaredBytes > request.messageBytesMax) this.onFault('too long', declaredBytes);
  }

  onMessage(body: Buffer): void {
    const declared = this.request.headers.get('content-length');
    this.begin(() => {
      if (declared !== undefined && Number(declared) !== body.length)
        throw badRequest(`the body has ${body.length} bytes, which differs from its content-length; send the request again`);
      return this.handler(this.methods, body);
    });
  }

  onFault(fault: MessageFault, bytes: number): void {
    this.begin(() => {
      if (fault !== 'too long') throw refusal(429, 'THROTTLEDOP', 'this replica has no buffer space for the body; retry later');
      throw dataTooLarge(bytes, this.request.dataBytesMax);
    });
  }

  onEnd(): void {
    this.hasRequestEnded = true;
    this.stopLingering?.();
  }

  onInputClosed(): void {
    this.methods.onInputClosed();
  }

  onLost(): void {
    this.count('CANCELLED');
    this.isLost = true;
    this.methods.close();
    this.resume?.();
  }

  private begin(produce: () => Reply | Promise<Reply>): void {
    if (this.hasBegun) return;
    this.hasBegun = true;
    this.respond(produce).catch((error: unknown) => this.scope.fail(error));
  }

  private async respond(produce: () => Reply | Promise<Reply>): Promise<void> {
    let reply: Reply;
    try {
      // Defer the handler, because the transport registers the call only after the constructor has returned.
      reply = await Promise.resolve().then(produce);
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      reply = errorReply(error);
    }
    if (!this.isLost) await this.send(reply);
  }

  private async send(reply: Reply): Promise<void> {
    const { call, headers, isHttp1 } = this.request;
    const { status, body = NO_BODY } = reply;
    const isHead = headers.get(':method') === 'HEAD';
    if (!(Symbol.asyncIterator in body)) {
      this.count(reply.headers['grove-error'] ?? 'OK');
      const length = status === 204 || status === 304 ? [] : [{ name: 'content-length', value: String(body.length) }];
      call.sendHeaders([...this.fieldsOf(reply), ...length]);
      if (!isHead && body.length > 0) call.sendBytes(asBuffer(body));
      if (!isHttp1 && !this.hasRequestEnded) await this.linger();
      call.end();
    } else if (headers.get(':version') === '1.0') {
      const message =
        'the listing must be streamed, and HTTP/1.0 cannot report a truncated stream; use HTTP/1.1 or HTTP/2 (in nginx, set proxy_http_version 1.1)';
      await this.send(errorReply(refusal(505, 'LISTTOOLONG', message)));
    } else {
      call.sendHeaders(this.fieldsOf(reply));
      await this.stream(isHead ? [] : body);
    }
  }

  private linger(): Promise<void> {
    return new Promise((resolve) => {
      this.stopLingering = resolve;
      setTimeout(resolve, LINGER_MS_MAX).unref();
    });
  }

  /** Sends one part at a time. After a failure, the response is aborted instead of ended, so that the client sees it as incomplete. */
  private async stream(parts: AsyncIterable<Uint8Array> | readonly Uint8Array[]): Promise<void> {
    try {
      for await (const part of parts) {
        if (this.isLost) return;
        await this.write(part);
      }
      this.count('OK');
      if (!this.isLost) this.request.call.end();
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      this.abort(error.reason);
    }
  }

  private async write(part: Uint8Array): Promise<void> {
    const timer = setTimeout(() => this.abort('CANCELLED'), UNREAD_MS_MAX).unref();
    await new Promise<void>((resolve) => {
      this.resume = resolve;
      this.request.call.sendBytes(asBuffer(part), resolve);
    });
    clearTimeout(timer);
  }

  private fieldsOf({ status, headers }: Reply): readonly HeaderField[] {
    const all: Record<string, string> = { ':status': String(status), date: new Date().toUTCString(), ...headers, ...inertHeaders };
    // A Basic challenge makes a browser ask for a password, and then attach the password to requests that other sites cause.
    if (status === 401)
      all['www-authenticate'] = `${claimsToBeBrowser(this.request.headers) ? '' : 'Basic realm="grove", '}Bearer realm="grove"`;
    return [...Object.entries(all).map(([name, value]) => ({ name, value })), ...this.corsFields];
  }

  private count(result: string): void {
    if (this.isCounted) return;
    this.isCounted = true;
    const method = this.request.headers.get(':method') ?? '';
    countsOf('http', COUNTED_METHODS.includes(method) ? method : UNKNOWN_OPERATION).add(result);
  }

  private abort(result: string): void {
    this.count(result);
    if (!this.isLost) this.request.call.cancel(errorCode.internalError);
    this.onLost();
  }
}
