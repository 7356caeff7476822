import type {
  ResponseBytes,
  Caller,
  ClientSink,
  DiagnosisApi,
  EngineApi,
  EngineStatus,
  Inspection,
  MembershipCall,
  PartSink,
  PeerChannel,
  PeerIdentity,
  PeerStatus,
  SessionCredentials,
  SessionResult,
  SessionStream,
  StreamOptions,
  UnaryCall,
  WatchCall,
  WatchSink,
} from '@grove/engine';
import { ErrorCode, type ImportBatch, type ImportPhase, type Membership, type MembershipChange } from '@grove/wire';

export interface PeerMessage {
  readonly incarnation: string;
  readonly from: number;
  readonly channel: PeerChannel;
  readonly bytes: Uint8Array;
}

/** Records the frames of a stream that a front end opened. */
export class FakeStream implements SessionStream {
  readonly frames: Buffer[] = [];
  isDisconnected = false;
  awaitsConfirmation: NonNullable<SessionStream['awaitsConfirmation']> = () => false;

  constructor(
    readonly sink: ClientSink,
    readonly caller: Caller | undefined,
    readonly options: StreamOptions | undefined,
    private readonly changed: () => void,
  ) {}

  receive(frame: Uint8Array): void {
    // An empty frame only renews the session, and whether a front end sends one depends on timing.
    if (frame.length > 0) this.frames.push(Buffer.from(frame));
    this.changed();
  }

  disconnected(): void {
    this.isDisconnected = true;
    this.changed();
  }
}

/** A fake engine that records calls and returns results configured by the test. */
export class FakeEngine implements EngineApi {
  readonly incarnation = 'fake';
  readonly dataDirProgress = null;
  lineage: EngineApi['lineage'] = null;
  readonly clusterIdentity = undefined;
  peerStatusOf: (from: number, dialler: PeerIdentity) => PeerStatus = () => 'counts';
  readonly streams: FakeStream[] = [];
  readonly watches: { readonly call: WatchCall; readonly sink: WatchSink; cancelled: boolean }[] = [];
  readonly peerMessages: PeerMessage[] = [];
  readonly connected: { readonly peer: number; readonly channel: PeerChannel; readonly peerStatus: PeerStatus | undefined }[] = [];
  readonly resets: { readonly peer: number; readonly atMs: number }[] = [];
  readonly calls: UnaryCall[] = [];
  /** The caller of each `openSession` call. */
  readonly openers: (Caller | undefined)[] = [];
  stopped = false;
  answer: (call: UnaryCall) => ResponseBytes = () => new Uint8Array(0);
  session: SessionResult<{ sessionId: number; sessionSecret: Uint8Array; timeoutMs: number; zxid: number }> = {
    ok: false,
    code: -7,
    message: 'no leader',
  };
  startError: Error | null = null;
  state: EngineStatus = {
    replica: 1,
    role: 'leader',
    term: 3,
    leader: 1,
    commitIndex: 40,
    appliedIndex: 39,
    digest: '00ff00ff00ff00ff',
    digestZxid: 1024,
    historyFirstZxid: 5,
    historyBytes: 640,
    znodes: 12,
    quotasExceeded: 0,
    diskFreeBytes: 5_000,
    diskLow: false,
    memoryBytes: 7_000,
    memoryMaxBytes: 9_000,
    refusedForMemory: false,
    refusedForDisk: false,
    shortReplicas: [],
    limitation: null,
    diskWaitingMs: 0,
    watches: 2,
    sessions: 4,
    connections: 3,
    ready: true,
    diverged: false,
    featureLevel: 1,
    config: { members: [] },
  };
  private waiters: (() => void)[] = [];

  start(done: (error: Error | null) => void): void {
    setImmediate(() => done(this.startError));
  }

  get isReady(): boolean {
    return this.state.ready;
  }

  /** The operation types (as protobuf field numbers) that the fake engine throttles: `hasCapacityFor` returns false for them. */
  readonly throttledOperations = new Set<number>();

  hasCapacityFor(operationField: number): boolean {
    return !this.throttledOperations.has(operationField);
  }

  openStream(sink: ClientSink, caller?: Caller, options?: StreamOptions): SessionStream {
    const stream = new FakeStream(sink, caller, options, this.changed);
    this.streams.push(stream);
    this.changed();
    return stream;
  }

  call(call: UnaryCall, done: (response: ResponseBytes) => void): void {
    this.calls.push(call);
    done(this.answer(call));
  }

  onFrontEndStalled(): void {
    // Only the real engine holds writes.
  }

  openSession(timeoutMs: number, done: (result: FakeEngine['session']) => void, caller?: Caller): void {
    this.openers.push(caller);
    done(this.session.ok ? { ok: true, value: { ...this.session.value, timeoutMs } } : this.session);
  }

  keepAlive(
    credentials: SessionCredentials,
    done: (result: SessionResult<{ confirmedMsAgo: number; timeoutMs: number; zxid: number }>) => void,
  ): void {
    if (credentials.sessionId === 7) done({ ok: true, value: { confirmedMsAgo: 12, timeoutMs: 9_000, zxid: 30 } });
    else done({ ok: false, code: -112, message: 'no such session' });
  }

  closeSession(_credentials: SessionCredentials, done: (result: SessionResult<{ zxid: number }>) => void): void {
    done({ ok: true, value: { zxid: 31 } });
  }

  findSession(): number {
    return 0;
  }

  authenticate(caller: Caller | undefined, _credentials: unknown, done: (result: SessionResult<readonly string[]>) => void): void {
    done({ ok: true, value: caller?.identities ?? [] });
  }

  authenticateInSession(
    _session: unknown,
    caller: Caller | undefined,
    credentials: unknown,
    done: (result: SessionResult<readonly string[]>) => void,
  ): void {
    this.authenticate(caller, credentials, done);
  }

  ephemeralsOf(): readonly string[] {
    return [];
  }

  terminateSession(_sessionId: number, _force: boolean, done: (result: SessionResult<{ waitMs: number }>) => void): void {
    done({ ok: true, value: { waitMs: 0 } });
  }

  chargeWait(): SessionResult<() => void> {
    return { ok: true, value: () => undefined };
  }

  openWatch(call: WatchCall, sink: WatchSink): { cancel(): void } {
    const watch = { call, sink, cancelled: false };
    this.watches.push(watch);
    this.changed();
    return {
      cancel: () => {
        watch.cancelled = true;
        this.changed();
      },
    };
  }

  saveSnapshot(_call: MembershipCall, sink: PartSink): { cancel(): void } {
    sink.end(-6, 'not here');
    return { cancel: () => undefined };
  }

  importPhase: ImportPhase = 'none';
  private readonly importListeners = new Set<() => void>();

  admitHistoryCall(_call: MembershipCall, done: (result: SessionResult<never>) => void): void {
    done({ ok: false, code: ErrorCode.UNIMPLEMENTED, message: 'the fake engine has no history' });
  }

  importState(_call: MembershipCall, batch: ImportBatch, done: (result: SessionResult<{ zxid: number }>) => void): void {
    done({ ok: true, value: { zxid: batch.sourceZxid + 1 } });
  }

  purgeHistory(_call: MembershipCall, done: (result: SessionResult<{ zxid: number }>) => void): void {
    done({ ok: true, value: { zxid: 1 } });
  }

  onImportPhaseChanged(listener: () => void): void {
    this.importListeners.add(listener);
  }

  readonly membershipCalls: { readonly call: MembershipCall; readonly change: MembershipChange | null }[] = [];
  membership: SessionResult<Membership> = { ok: true, value: { members: [], version: 0, featureLevel: 2 } };

  listMembers(call: MembershipCall, done: (result: SessionResult<Membership>) => void): void {
    this.membershipCalls.push({ call, change: null });
    done(this.membership);
  }

  changeMembers(call: MembershipCall, change: MembershipChange, done: (result: SessionResult<Membership>) => void): void {
    this.membershipCalls.push({ call, change });
    done(this.membership);
  }

  inspection: Inspection = { sessions: [], ephemerals: [], watches: [], watchCount: 0, configZxid: 0, inStep: [], connected: [] };
  inspect(_withPaths: boolean): Inspection {
    return this.inspection;
  }

  policyZxid = 0;
  appliedZxid = 0;
  clusterId = '';
  recipeZnodesZxid = 0;

  diagnosis: DiagnosisApi = {
    authorize: (_call, _operation, done) => done(null),
    sessions: () => ({ sessions: [], nextAfter: 0 }),
    traffic: () => ({
      periodMs: 0,
      clients: [],
      paths: [],
      total: { name: '', reads: 0, writes: 0, requestBytes: 0, error: 0, sessionIds: [] },
    }),
    caughtUpMembers: () => [],
    quotas: () => [],
    stat: () => null,
    childrenUpTo: () => [],
    ephemeralsOf: () => [],
    read: () => null,
    itemOrder: () => undefined,
    rules: () => [],
    clientCertificates: () => [],
    isRefusingData: () => false,
    reserveUsedShare: () => 0,
    dataPrefix: () => new Uint8Array(0),
    clusterTimeMs: () => 0,
    isNativeSession: () => false,
    largestWatchCount: () => 0,
    policy: () => null,
    superuserPasswordBytes: () => null,
  };

  zookeeperIds(): ReadonlyMap<number, bigint> {
    return new Map();
  }

  status(): EngineStatus {
    return this.state;
  }

  hasFoundCluster = false;
  missingInitialMembers = [];

  initialize(): string | null {
    return null;
  }

  transferLeadership(to: number | null, done: (result: SessionResult<number>) => void): void {
    done({ ok: true, value: to ?? 1 });
  }

  retire(done: () => void): void {
    setImmediate(done);
  }

  stop(done: () => void): void {
    this.stopped = true;
    setImmediate(done);
  }

  onPeerHello(from: number, dialler: PeerIdentity, onVerified: (peerStatus: PeerStatus) => void): void {
    onVerified(this.peerStatusOf(from, dialler));
  }

  onPeerMessage(from: number, channel: PeerChannel, bytes: Uint8Array, incarnation = ''): void {
    this.peerMessages.push({ from, channel, bytes: Uint8Array.from(bytes), incarnation });
    this.changed();
  }

  onPeerConnected(peer: number, channel: PeerChannel, peerStatus?: PeerStatus): void {
    this.connected.push({ peer, channel, peerStatus });
    this.changed();
  }

  onPeerReset(peer: number): void {
    this.resets.push({ peer, atMs: performance.now() });
    this.changed();
  }

  /** Resolves once `condition` returns true. The condition is checked whenever the fake engine records an event. */
  until(condition: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = (): void => {
        if (condition()) resolve();
        else this.waiters.push(check);
      };
      check();
    });
  }

  private readonly changed = (): void => {
    const { waiters } = this;
    this.waiters = [];
    for (const check of waiters) check();
  };
}
