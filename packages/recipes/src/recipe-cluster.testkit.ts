import {
  decodeMessage,
  decodeUnaryAnswer,
  encodeMessage,
  encodeOperation,
  encodeUtf8,
  type Encodable,
  type Messages,
  type Operation,
  type RecipeMethod,
  type RecipeRequest,
  type RecipeResponse,
  type UnaryResponse,
  type UnaryKind,
} from '@grove/wire';
import type { Clock, EngineOptions, Verifier } from '@grove/engine';
import type { HoldRequest, HoldResponse } from './hold-messages';
import { TestCluster } from '@grove/engine/testing/test-cluster';
import { RecipeService, type Result, type CallerAuth } from './index';

export const ANONYMOUS_CALLER: CallerAuth = { credentials: [] };
const NO_BYTES = new Uint8Array(0);

/** A three-replica test cluster with a RecipeService on each replica. */
export class RecipeTestCluster {
  readonly cluster: TestCluster;
  /** The total number of getChildren calls that all replicas have made. */
  lists = 0;
  private readonly holdings = new Map<number, RecipeService>();

  constructor(options: Partial<EngineOptions> = {}, verifier?: Verifier) {
    this.cluster = new TestCluster(3, { sessionTimeoutMsMin: 1_000, reapIntervalMs: 1_000, ...options });
    if (verifier !== undefined) for (const replica of this.cluster.replicas) replica.access = { verifier };
    this.cluster.start();
    this.cluster.untilReady();
    for (const { id } of this.cluster.replicas) this.holdings.set(id, this.holdingOf(id));
  }

  holding(replica: number): RecipeService {
    const holding = this.holdings.get(replica);
    if (holding === undefined) throw new Error(`no replica ${replica}`);
    return holding;
  }

  hold(replica: number, request: Partial<HoldRequest>, auth = ANONYMOUS_CALLER): { answer: Result<HoldResponse> | null; cancel(): void } {
    const fullRequest: HoldRequest = {
      path: '/lock',
      id: idOf('a'),
      kind: 'exclusive',
      permits: 0,
      timeoutMs: 4_000,
      data: null,
      token: 0,
      waitMs: 0,
      release: false,
      credentials: [],
      ...request,
    };
    const call = { answer: null as Result<HoldResponse> | null, cancel: () => held.cancel() };
    const held = this.holding(replica).hold(fullRequest, auth, (response) => {
      if (call.answer !== null) throw new Error('expected one response to the call, but received two');
      call.answer = response;
    });
    return call;
  }

  /** Calls Hold and waits for a successful response. */
  held(replica: number, request: Partial<HoldRequest>, auth = ANONYMOUS_CALLER): HoldResponse {
    const response = this.responseOf(this.hold(replica, request, auth));
    if (!response.ok) throw new Error(`${response.code}: ${response.message}`);
    return response.value;
  }

  refused(request: Partial<HoldRequest>, auth = ANONYMOUS_CALLER): { readonly code: number; readonly message: string } {
    const response = this.responseOf(this.hold(1, request, auth));
    if (response.ok) throw new Error(`expected an error, got ${response.value.state}`);
    return response;
  }

  /** Starts a call of a queue or a barrier. The request passes through its codec, which supplies the defaults. */
  start<Method extends RecipeMethod>(replica: number, method: Method, fields: Encodable<RecipeRequest<Method>>, auth = ANONYMOUS_CALLER) {
    const name = `${method}Request` as const;
    const request = decodeMessage(name, encodeMessage(name, fields)) as RecipeRequest<Method>;
    const call = { answer: null as Result<Encodable<RecipeResponse<Method>>> | null, cancel: () => started.cancel() };
    const started = this.holding(replica).call(method, request, auth, (response) => {
      if (call.answer !== null) throw new Error('expected one response to the call, but received two');
      call.answer = response;
    });
    return call;
  }

  /** Returns the response of a call. Throws an error that has the `code` if the call fails. */
  call<Method extends RecipeMethod>(replica: number, method: Method, fields: Encodable<RecipeRequest<Method>>, auth = ANONYMOUS_CALLER) {
    const response = this.responseOf(this.start(replica, method, fields, auth));
    if (!response.ok) throw Object.assign(new Error(response.message), { code: response.code });
    return response.value;
  }

  /** Gives a replica that was restarted a new service. */
  renew(replica: number): void {
    this.holdings.set(replica, this.holdingOf(replica));
  }

  responseOf<T>(call: { readonly answer: Result<T> | null }): Result<T> {
    this.cluster.clock.until(() => call.answer !== null);
    if (call.answer === null) throw new Error('no response');
    return call.answer;
  }

  do<Kind extends UnaryKind>(
    operation: Operation & { readonly type: Kind },
    credential = '',
    session = { sessionId: 0, sessionSecret: NO_BYTES as Uint8Array },
  ): UnaryResponse<Kind> | null {
    let response: UnaryResponse<Kind> | null = null;
    const credentials = credential === '' ? [] : [{ scheme: 'digest', credential: encodeUtf8(credential) }];
    const call = {
      operation: encodeOperation(operation),
      sessionId: session.sessionId,
      sessionSecret: session.sessionSecret,
      linearizable: true,
      minZxid: 0,
      credentials,
    };
    this.cluster.replica(1).engine?.call(call, (encoded) => (response = decodeUnaryAnswer(operation.type, encoded)));
    this.cluster.clock.until(() => response !== null);
    return response;
  }

  children(path: string): readonly string[] {
    return this.do({ type: 'getChildren', path, watch: false })?.result?.children ?? [];
  }

  sessions(): number {
    return this.cluster.replica(1).engine?.status().sessions ?? NaN;
  }

  private holdingOf(id: number): RecipeService {
    const { clock } = this.cluster;
    const ports: Clock = {
      nowMs: () => clock.nowMs,
      wallMs: () => clock.nowMs,
      setTimer: (delayMs, fire) => clock.after(delayMs, fire),
      clearTimer: (timer) => clock.cancel(timer as ReturnType<typeof clock.after>),
      defer: (fire) => void clock.after(0, fire),
    };
    const engine = this.cluster.replica(id).running;
    return new RecipeService({
      clock: ports,
      engine: {
        call: (call, done) => {
          // Recognize a getChildren operation by its two-byte protobuf tag (field 34).
          if (call.operation[0] === 0x92 && call.operation[1] === 0x02) this.lists += 1;
          engine.call(call, done);
        },
        get appliedZxid() {
          return engine.appliedZxid;
        },
        get policyZxid() {
          return engine.policyZxid;
        },
        diagnosis: engine.diagnosis,
        authenticate: (...args) => engine.authenticate(...args),
        authenticateInSession: (...args) => engine.authenticateInSession(...args),
        ephemeralsOf: (...args) => engine.ephemeralsOf(...args),
        openSession: (...args) => engine.openSession(...args),
        keepAlive: (...args) => engine.keepAlive(...args),
        closeSession: (...args) => engine.closeSession(...args),
        findSession: (...args) => engine.findSession(...args),
        chargeWait: (...args) => engine.chargeWait(...args),
        openWatch: (...args) => engine.openWatch(...args),
      },
    });
  }
}

export function idOf(name: string): string {
  return `${name}-0123456789abcdef`;
}

export const tokenOf = (response: HoldResponse): number => (response.state === 'lost' ? 0 : response.token);

/** Returns a message as the server receives it. */
export function decoded<Name extends keyof Messages>(name: Name, fields: Encodable<Messages[Name]>): Messages[Name] {
  const message = decodeMessage(name, encodeMessage(name, fields));
  if (message === null) throw new Error(`cannot decode ${name}`);
  return message;
}
