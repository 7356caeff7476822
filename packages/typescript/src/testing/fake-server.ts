import {
  Metadata,
  Server,
  ServerCredentials,
  type MethodDefinition,
  type ServerDuplexStream,
  type ServerWritableStream,
  type ServiceDefinition,
} from '@grpc/grpc-js';
import {
  ErrorCode,
  ErrorTrailer,
  SessionResponseBuilder,
  decodeMessage,
  decodeOperation,
  encodeAnswer,
  encodeMessage,
  encodeStatusDetails,
  errorName,
  grpcStatusOf,
  isTransient,
  membershipChangeIn,
  visitSessionRequest,
  type CallOptions,
  type ClusterMember,
  type DryRun,
  type Membership,
  type MembershipChange,
  type Operation,
  type SavedSnapshotHeader,
  type WatchEvent,
  type WatchRequest,
} from '@grove/wire';
import { asBuffer, identity, methods } from '../grpc-channel';
import { stubOf } from '../stubs';
import { FakeHistory } from './fake-history';
import { FakeTree, type FakeZnode } from './fake-tree';

function method(path: string, isRequestStream: boolean, isResponseStream: boolean): MethodDefinition<Buffer, Buffer> {
  return {
    path,
    requestStream: isRequestStream,
    responseStream: isResponseStream,
    requestSerialize: identity,
    requestDeserialize: identity,
    responseSerialize: identity,
    responseDeserialize: identity,
  };
}

const service = {
  session: method(methods.session, true, true),
  watch: method(methods.watch, false, true),
  serverInfo: method(methods.serverInfo, false, false),
  status: method(stubOf('Status').definition.path, false, false),
  listMembers: method(stubOf('ListMembers').definition.path, false, false),
  changeMembers: method(stubOf('ChangeMembers').definition.path, false, false),
  saveSnapshot: method(stubOf('SaveSnapshot').definition.path, false, true),
} satisfies ServiceDefinition;

function failure(code: number, message: string): { readonly code: number; readonly details: string; readonly metadata: Metadata } {
  const metadata = new Metadata();
  const details = encodeStatusDetails({ grpcCode: grpcStatusOf(code), message: `${errorName(code)}: ${message}`, reason: errorName(code) });
  metadata.set('grpc-status-details-bin', asBuffer(details));
  metadata.set(ErrorTrailer.name, errorName(code));
  if (isTransient(code)) metadata.set(ErrorTrailer.retryAfterMs, '0');
  return { code: grpcStatusOf(code), details: message, metadata };
}

function fakeMember(replica: number, voter: boolean): ClusterMember {
  return {
    replica,
    voter,
    peerAddress: `h${replica}:7420`,
    clientAddress: `h${replica}:7410`,
    incarnation: voter ? `volume-${replica}` : '',
  };
}

/** The snapshot that a FakeServer serves, with optional faults. */
export interface FakeSnapshot {
  readonly header: SavedSnapshotHeader;
  readonly chunks: readonly Uint8Array[];
  /** Fail the stream after this many chunks. */
  readonly breaksAfter?: number;
  /** Stall the stream after this many chunks. */
  readonly stopsAfter?: number;
}

/**
 * A single in-memory replica, served over real gRPC. Sessions and their sequence numbers survive `breakConnections`, so tests can observe
 * retries.
 */
export class FakeServer {
  readonly tree = new FakeTree();
  readonly history = new FakeHistory();
  readonly watchRequests: (WatchRequest & CallOptions)[] = [];
  readonly watchStreams = new Set<ServerWritableStream<Buffer, Buffer>>();
  membership: Membership = { version: 7, featureLevel: 8, members: [1, 2, 3].map((replica) => fakeMember(replica, true)) };
  /**
   * The membership changes that the server has received. `changeCodes` holds the error codes to respond with, in order; code 0 applies the
   * change.
   */
  readonly changes: (MembershipChange & { readonly users: readonly string[] })[] = [];
  readonly changeCodes: number[] = [];
  /** The response to a dry run. */
  dryRun: DryRun | null = { code: 0, message: '', members: [] };
  /** The response code for ListMembers. With 0 the call succeeds, and with null the server never responds. */
  listCode: number | null = 0;
  /** The snapshot that SaveSnapshot returns, or null to simulate a server version that does not support SaveSnapshot. */
  snapshot: FakeSnapshot | null = null;
  /** The credentials of each SaveSnapshot call. */
  readonly snapshotUsers: string[] = [];
  /** If false, GetServerInfo never responds, as on a frozen replica. */
  answersServerInfo = true;
  /** If set, GetServerInfo reports this level, as on a replica that has not applied its log yet. */
  startingLevel: number | null = null;
  role: 'leader' | 'follower' = 'leader';
  maxDataBytes = 1024 * 1024 - 1;
  /** Drops the connection after this many writes have been applied, before their responses are sent. */
  breakAfterWrites = Infinity;
  breaks = 0;
  private readonly server = new Server();
  private readonly sessions = new Map<number, { lastSequence: number; readonly answers: Map<number, Uint8Array> }>();
  private readonly streams = new Set<ServerDuplexStream<Buffer, Buffer>>();
  private readonly stalledHistoryCalls: ServerWritableStream<Buffer, Buffer>[] = [];
  private writes = 0;

  constructor(private readonly credentials: ServerCredentials = ServerCredentials.createInsecure()) {}

  get znodes(): Map<string, FakeZnode> {
    return this.tree.znodes;
  }

  async listen(): Promise<string> {
    this.server.addService(service, {
      session: (stream: ServerDuplexStream<Buffer, Buffer>) => this.onSession(stream),
      watch: (stream: ServerWritableStream<Buffer, Buffer>) => this.onWatch(stream),
      serverInfo: (_call: unknown, done: (error: null, response: Buffer) => void) => {
        if (this.answersServerInfo) done(null, asBuffer(this.info()));
      },
      status: (_call: unknown, done: (error: null, response: Buffer) => void) => done(null, asBuffer(this.status())),
      listMembers: (_call: unknown, done: (error: object | null, response?: Buffer) => void) => {
        if (this.listCode === 0) done(null, asBuffer(encodeMessage('ChangeMembersResponse', this.membership)));
        else if (this.listCode !== null) done(failure(this.listCode, 'refused'));
      },
      saveSnapshot: (stream: ServerWritableStream<Buffer, Buffer>) => this.onSaveSnapshot(stream),
      changeMembers: (call: { readonly request: Buffer }, done: (error: object | null, response?: Buffer) => void) => {
        const code = this.change(call.request);
        const { dryRun } = this;
        const isDryRun = this.changes[this.changes.length - 1]?.dryRun === true && dryRun !== null;
        if (code === 0)
          done(null, asBuffer(encodeMessage('ChangeMembersResponse', { ...this.membership, ...(isDryRun ? { dryRun } : {}) })));
        else done(failure(code, 'refused'));
      },
    });
    this.addHistoryService();
    const port = await new Promise<number>((resolve, reject) => {
      this.server.bindAsync('127.0.0.1:0', this.credentials, (error, bound) => (error === null ? resolve(bound) : reject(error)));
    });
    return `127.0.0.1:${port}`;
  }

  stop(): void {
    this.server.forceShutdown();
  }

  breakConnections(): void {
    this.breaks++;
    for (const stream of [...this.streams])
      stream.emit('error', { code: grpcStatusOf(ErrorCode.CONNECTIONLOSS), details: 'broken on purpose' });
    this.streams.clear();
  }

  sendWatchResponse(events: readonly WatchEvent[], zxid: number, cursor: Uint8Array): void {
    for (const stream of this.watchStreams) stream.write(asBuffer(encodeMessage('WatchResponse', { events, zxid, cursor })));
  }

  endWatches(code: number): void {
    for (const stream of this.watchStreams) stream.emit('error', failure(code, 'ended'));
    this.watchStreams.clear();
  }

  endHistoryCalls(code: number): void {
    for (const stream of this.stalledHistoryCalls.splice(0)) stream.emit('error', failure(code, 'ended'));
  }

  private addHistoryService(): void {
    for (const [name, serve] of Object.entries(this.history.methods)) {
      const handler = (stream: ServerWritableStream<Buffer, Buffer>): void => {
        const { reply, ...received } = serve(stream.request);
        this.history.calls.push({ method: name, ...received });
        for (const item of reply) if (typeof item === 'object') stream.write(asBuffer(item));
        const last = reply.at(-1);
        if (last === 'stall') this.stalledHistoryCalls.push(stream);
        else if (typeof last === 'number') stream.emit('error', failure(last, 'refused'));
        else stream.end();
      };
      this.server.addService({ [name]: method(`/grove.v1.HistoryService/${name}`, false, true) }, { [name]: handler });
    }
  }

  private change(request: Buffer): number {
    const message = decodeMessage('ChangeMembersRequest', request);
    const change = membershipChangeIn(message);
    if (message === null || change === null) throw new Error('the client sent a malformed ChangeMembersRequest');
    const { call } = message;
    const users = call.credentials.map(({ credential }) => Buffer.from(credential).toString());
    this.changes.push({ ...change, users });
    const code = this.changeCodes.shift() ?? 0;
    if (code !== 0 || change.dryRun === true) return code;
    const { version, members } = this.membership;
    if (change.featureLevel !== undefined) {
      this.membership = { version, members, featureLevel: change.featureLevel };
      return 0;
    }
    const remaining = members.filter(
      ({ replica }) => !change.leaving.includes(replica) && change.joining.every((other) => other.replica !== replica),
    );
    const joined = change.joining.map((member) => ({ ...fakeMember(member.replica, false), ...member }));
    this.membership = {
      ...this.membership,
      version: version + 1,
      members: [...remaining, ...joined].sort((a, b) => a.replica - b.replica),
    };
    return 0;
  }

  private onWatch(stream: ServerWritableStream<Buffer, Buffer>): void {
    const request = decodeMessage('WatchRequest', stream.request);
    if (request === null) throw new Error('the client sent a malformed WatchRequest');
    this.watchRequests.push({ ...request, ...request.call });
    this.watchStreams.add(stream);
    stream.on('cancelled', () => this.watchStreams.delete(stream));
    stream.write(asBuffer(encodeMessage('WatchResponse', { events: [], zxid: this.tree.zxid, cursor: Uint8Array.of(1) })));
  }

  private onSaveSnapshot(stream: ServerWritableStream<Buffer, Buffer>): void {
    const call = decodeMessage('SaveSnapshotRequest', stream.request)?.call;
    if (call === undefined) throw new Error('the client sent a malformed SaveSnapshotRequest');
    this.snapshotUsers.push(call.credentials.map(({ credential }) => Buffer.from(credential).toString()).join());
    const { snapshot } = this;
    if (snapshot === null) {
      stream.emit('error', failure(ErrorCode.UNIMPLEMENTED, 'no snapshots'));
      return;
    }
    const { header, chunks, breaksAfter = Infinity, stopsAfter = Infinity } = snapshot;
    stream.write(asBuffer(encodeMessage('SaveSnapshotResponse', { header })));
    for (const chunk of chunks.slice(0, Math.min(breaksAfter, stopsAfter)))
      stream.write(asBuffer(encodeMessage('SaveSnapshotResponse', { chunk })));
    if (stopsAfter < chunks.length) return;
    if (breaksAfter < chunks.length) {
      stream.emit('error', failure(ErrorCode.CONNECTIONLOSS, 'broken on purpose'));
      return;
    }
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    stream.write(asBuffer(encodeMessage('SaveSnapshotResponse', { end: { chunks: chunks.length, bytes } })));
    stream.end();
  }

  private onSession(stream: ServerDuplexStream<Buffer, Buffer>): void {
    this.streams.add(stream);
    stream.on('error', () => this.streams.delete(stream));
    let sessionId = 0;
    stream.on('data', (frame: Buffer) => {
      const builder = new SessionResponseBuilder();
      let isBroken = false;
      const started = (id: number, secret: Uint8Array): void => {
        sessionId = id;
        const lastSequence = this.sessions.get(id)?.lastSequence ?? 0;
        builder.started({
          sessionId: id,
          sessionSecret: secret,
          timeoutMs: 6_000,
          generation: 1,
          lastSequence,
          zxid: this.tree.zxid,
          replica: 1,
        });
      };
      visitSessionRequest(frame, {
        onOpen: () => {
          this.sessions.set(++this.tree.zxid, { lastSequence: 0, answers: new Map() });
          started(this.tree.zxid, Uint8Array.of(7));
        },
        onAttach: (id) => {
          if (this.sessions.has(id)) started(id, new Uint8Array(0));
          else builder.ended(ErrorCode.SESSIONEXPIRED, 'no such session');
        },
        onAcknowledged: () => {},
        onRequest: (bytes, request) => {
          const operation = decodeOperation(bytes, request.operationStart, request.operationEnd);
          if (operation === null || isBroken) return;
          builder.answer(request.id, this.respondOnce(sessionId, request.sequence, operation));
          if (request.sequence > 0 && ++this.writes === this.breakAfterWrites) isBroken = true;
          if (operation.type === 'close') builder.ended(0, '');
          // Like the real server, close the stream after a rejected credential.
          if (this.tree.isRefused) builder.ended(ErrorCode.AUTHFAILED, '');
        },
        onPing: (id) => builder.pong(id, this.tree.zxid, 0),
      });
      if (isBroken) this.breakConnections();
      else if (builder.byteLength > 0) stream.write(asBuffer(builder.take()));
    });
  }

  private respondOnce(sessionId: number, sequence: number, operation: Operation): Uint8Array {
    const session = this.sessions.get(sessionId);
    const stored = sequence > 0 ? session?.answers.get(sequence) : undefined;
    if (stored !== undefined) return stored;
    if (sequence > 0) this.tree.zxid++;
    const outcome = this.tree.perform(operation, sessionId);
    const response = encodeAnswer({ zxid: this.tree.zxid, ...outcome });
    if (sequence > 0 && session !== undefined) {
      if (sequence !== session.lastSequence + 1) return encodeAnswer({ zxid: this.tree.zxid, code: ErrorCode.GAP });
      session.lastSequence = sequence;
      session.answers.set(sequence, response);
    }
    return response;
  }

  info(): Uint8Array {
    return encodeMessage('GetServerInfoResponse', {
      version: 'fake',
      featureLevel: this.startingLevel ?? this.membership.featureLevel,
      replica: 1,
      maxDataBytes: this.maxDataBytes,
      maxFrameBytes: 4 * 1024 * 1024,
      maxMultiParts: 100,
      maxSubtreeDeletions: this.tree.maxSubtreeDeletions,
      minSessionTimeoutMs: 4_000,
      maxSessionTimeoutMs: 40_000,
      defaultSessionTimeoutMs: 10_000,
      maxOutstandingRequests: 10_000,
    });
  }

  private status(): Uint8Array {
    return encodeMessage('StatusResponse', {
      replica: 1,
      role: this.role,
      term: 3,
      leader: 1,
      commitIndex: this.tree.zxid,
      appliedIndex: this.tree.zxid,
      digest: '00000000000000ab',
      digestZxid: this.tree.zxid,
      historyFirstZxid: 1,
      znodes: this.znodes.size,
      watches: 0,
      sessions: this.sessions.size,
      connections: this.streams.size,
      version: 'fake',
      pid: 1,
      featureLevel: 2,
    });
  }
}
