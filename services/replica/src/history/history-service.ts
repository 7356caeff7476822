import { setTimeout as pause } from 'node:timers/promises';
import type { Caller, EngineApi, MembershipCall, MissedEventsPort, PastStatesPort } from '@grove/engine';
import { HistoryError } from '@grove/history';
import {
  ErrorCode,
  type CallOptions,
  type DiffRequest,
  type GetHistoryInfoRequest,
  type ListChangesRequest,
  type ReadAtRequest,
  type RestoreRequest,
} from '@grove/wire';
import type { Configuration } from '../configuration/configuration';
import { processMemoryBytes } from '../configuration/process-memory';
import { listDataCopies } from '../disk/data-copies';
import { refuse, routes, type Reply, type UnaryReply } from '../grpc/unary-method';
import { dialedMembers } from '../peers/dial-peer';
import { missedEventsPath } from '../peers/peer-protocol';
import { callRelay } from '../peers/relay-call';
import { inActiveScope } from '../connections/fault-scope';
import type { Core, Servers } from '../feature-hooks';
import { mayHideUnder } from './hidden-paths';
import { liftedDenials } from './lifted-denials';
import { missedEventsPort } from './missed-events';
import { pastStatesPort } from './past-states';
import { PeerEvents } from './peer-events';
import { peerEventsHandler } from './peer-events-handler';
import { QueryCall, type CallPlan } from './query-call';
import type { QueryDeps } from './query-deps';
import { queryMemoryBytes } from './query-memory';
import { QueryProcess } from './query-process';
import { QuerySlots } from './query-slots';
import type { HistoryRecording } from './recording';
import { restoreResponses } from './restore-call';

const DISABLED = 'the history is disabled on this replica: set --history-retention-ms';
/** How long a shutdown waits for cancelled restores to finish their writes in flight. */
const CLEANUP_MS = 1_000;
const AWAITS_MIGRATION =
  'ZooKeeper is authoritative until the import has finished; if no migration is planned, remove --zookeeper-await-migration';

type Responses<Request> = (request: Request, call: MembershipCall) => CallPlan['responses'];

/** Serves grove.v1.HistoryService, and the events that watches have missed, from this replica's history on disk. */
export class HistoryService {
  /** For the engine, which is constructed after this service. */
  readonly missedEvents: MissedEventsPort;
  readonly pastStates: PastStatesPort;
  private readonly configuration: Configuration;
  private readonly deps: QueryDeps;
  private readonly process: QueryProcess;
  private readonly calls = new Set<QueryCall>();
  private engine: EngineApi | null = null;

  constructor({ configuration, logger, clock }: Core, history: HistoryRecording) {
    this.configuration = configuration;
    const memoryMaxBytes = queryMemoryBytes(configuration.history.queryMemoryBytes, processMemoryBytes());
    this.process = new QueryProcess({ dataDir: configuration.dataDir, directory: history.directory, memoryMaxBytes }, logger);
    this.deps = { history, slots: new QuerySlots(configuration.history.queriesMax), runner: this.process };
    const peers = new PeerEvents({
      peers: () =>
        dialedMembers(configuration.peer, this.engine?.status().config.members ?? []).filter(
          ({ id, incarnation }) => id !== configuration.engine.replica && incarnation !== '',
        ),
      call: (address, request, timeoutMs) =>
        new Promise((done) => callRelay(address, request, timeoutMs, configuration.peer, clock, done, missedEventsPath)),
    });
    this.missedEvents = missedEventsPort(this.deps, peers);
    this.pastStates = pastStatesPort(this.deps);
  }

  /** Serves the gRPC methods, and begins to exchange missed events with the other members. */
  serve({ scopedEngine: engine, clients, peers }: Servers): void {
    this.engine = engine;
    peers.serveRelay(peerEventsHandler(this.deps, engine), missedEventsPath);
    clients.addRoutes(
      'grove.v1.HistoryService',
      routes({
        GetHistoryInfo: ({ call, ...paths }, reply, caller) => this.getInfo(engine, { ...call, caller }, paths, reply),
        ListChanges: this.streaming<ListChangesRequest>(engine, 'listChanges', (request) => (run) => run({ type: 'listChanges', request })),
        ReadAt: this.streaming<ReadAtRequest>(engine, 'readAt', (request) => (run) => run({ type: 'readAt', request })),
        Diff: this.streaming<DiffRequest>(engine, 'diff', (request) => (run) => run({ type: 'diff', request })),
        Restore: this.streaming<RestoreRequest>(
          engine,
          'restore',
          (request, call) => (run, access) => restoreResponses(engine, this.configuration.engine, request, call, run, access),
        ),
        PurgeHistory: ({ call }, reply, caller) =>
          engine.purgeHistory({ ...call, caller }, (result) =>
            result.ok ? this.confirmPurge(result.value.zxid, reply) : refuse(reply, result),
          ),
      }),
    );
  }

  /** Ends the remaining calls and the query process. Call this before the engine stops. */
  async stop(): Promise<void> {
    const reason = new HistoryError(ErrorCode.CONNECTIONLOSS, 'this replica is shutting down');
    for (const call of this.calls) call.cancel(reason);
    this.process.stop();
    await Promise.race([Promise.all([...this.calls].map(({ finished }) => finished)), pause(CLEANUP_MS, undefined, { ref: false })]);
  }

  private confirmPurge(zxid: number, reply: Reply<'PurgeHistory'>): void {
    const { dataDir, engine } = this.configuration;
    const copies = listDataCopies(dataDir).join(', ');
    const message = `the history was purged, but replica ${engine.replica} still has deleted data in ${copies}; delete that from its data directory`;
    if (copies === '') reply.send({ zxid });
    else reply.failed({ code: ErrorCode.NOTEMPTY, message, zxid });
  }

  private getInfo(
    engine: EngineApi,
    call: MembershipCall,
    { path, destination }: GetHistoryInfoRequest,
    reply: Reply<'GetHistoryInfo'>,
  ): void {
    const { history } = this.deps;
    let hidden = {};
    const respond = inActiveScope(() =>
      reply.send({ ...history.info(), dataCopies: listDataCopies(this.configuration.dataDir), ...hidden }),
    );
    engine.admitHistoryCall(call, (result) => {
      if (result.ok && path !== '') hidden = { mayHideZnodes: mayHideUnder(path, result.value.view) };
      if (result.ok && path !== '' && destination !== '')
        hidden = { ...hidden, liftedDenials: liftedDenials(path, destination, result.value.view) };
      if (result.ok) void history.flush(result.value.view.nowZxid).then(respond);
      else refuse(reply, result);
    });
  }

  private streaming<Request extends { readonly path: string }>(
    engine: EngineApi,
    operation: string,
    responses: Responses<Request>,
  ): (message: Request & { readonly call: CallOptions }, reply: UnaryReply, caller: Caller) => void {
    return ({ call: options, ...fields }, reply, caller) => {
      // Copy the cursor, because a view of a larger buffer must not be sent to the query process.
      const request = {
        ...fields,
        ...('beforeCursor' in fields && { beforeCursor: new Uint8Array(fields.beforeCursor as Uint8Array) }),
      } as unknown as Request;
      const call = { ...options, caller };
      const admit: CallPlan['admit'] = (done) =>
        engine.admitHistoryCall(call, (result) => {
          const origin = { isRecovered: (engine.lineage?.id ?? '') !== '', importPhase: engine.importPhase };
          if (!result.ok) done(result);
          else if (this.configuration.history.retentionMs === 0) done({ ok: false, code: ErrorCode.UNIMPLEMENTED, message: DISABLED });
          else if (engine.importPhase === 'none' && this.configuration.zooKeeper.awaitsMigration)
            done({ ok: false, code: ErrorCode.COMPACTED, message: AWAITS_MIGRATION });
          else done({ ok: true, value: { ...result.value, view: { ...result.value.view, ...origin } } });
        });
      reply.parts((sink) => {
        const query = new QueryCall(this.deps, { operation, path: request.path, admit, responses: responses(request, call) }, sink);
        this.calls.add(query);
        void query.finished.then(() => this.calls.delete(query));
        return query;
      }, request.path);
    };
  }
}
