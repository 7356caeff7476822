import type { ReplicaId } from '@grove/raft';
import type { AccessRule } from '@grove/access-policy';
import { ZOOKEEPER_MARKER, redactSessionNames, type ItemOrder, type PolicyView, type ReadOutcome } from '@grove/tree';
import {
  CauseMessage,
  ErrorCode,
  childrenTokenUpTo,
  decodeUnaryAnswer,
  encodeOperation,
  type ListSessionsRequest,
  type Operation,
  type QuotaUse,
  type ResultOf,
  type SessionsPage,
  type Stat,
  type Traffic,
  type TrafficShare,
  type UnaryKind,
} from '@grove/wire';
import { sha256 } from '@noble/hashes/sha2.js';
import type { ClientCertificate, DiagnosisApi, DiagnosisCaller } from '../api';
import { CallerIdentities, SUPER_IDENTITY } from '../authentication/caller';
import type { Context } from '../context';
import type { EngineOptions } from '../options';
import { identityName, withSessionIdentities } from '../fairness/identity-name';
import { caughtUpMembers } from './inspection';
import { listSessions } from './session-list';
import { isAuthenticated, ownsIdentity, ownsSession, seesPath, type Tenant } from './tenant';

const SUPERUSER = { sessionId: 0, identities: [SUPER_IDENTITY] };
const TENANT_OPERATIONS = ['listSessions', 'listTraffic', 'listRules', 'examineOwn', 'terminateSession'];
const NO_SUPERUSER = { code: ErrorCode.NOAUTH, message: CauseMessage.SUPERUSER_REQUIRED };

const NO_TRAFFIC: TrafficShare = { name: '', reads: 0, writes: 0, requestBytes: 0, error: 0, sessionIds: [] };

export class Diagnosis implements DiagnosisApi {
  private readonly callers: CallerIdentities;

  constructor(
    private readonly options: EngineOptions,
    /** Returns null before the replica has joined a cluster. */
    private readonly context: () => Context | null,
  ) {
    this.callers = new CallerIdentities(options);
  }

  authorize(
    call: DiagnosisCaller,
    operation: string,
    done: (refusal: { readonly code: number; readonly message: string } | null, tenant?: Tenant) => void,
    targetSessionId = 0,
  ): void {
    const context = this.context();
    const hasSuperuser = this.options.superuserDigest !== '' || this.options.superuserX509 !== '';
    if (!hasSuperuser && (context?.tree.callers.policy ?? null) === null) done(null);
    else if (context === null) {
      const authResult = this.callers.ofCall(call.caller, call.credentials);
      done(!authResult.ok ? authResult : authResult.identities.includes(SUPER_IDENTITY) ? null : NO_SUPERUSER);
    } else {
      const { authenticator } = context;
      authenticator.ofCall(call.caller, call.credentials, (authResult) => {
        if (!authResult.ok) {
          done(authResult);
          return;
        }
        const { tree } = context;
        const sessionId = tree.sessionSecretMatches(call.sessionId, sha256(call.sessionSecret)) ? call.sessionId : 0;
        const caller = { sessionId, identities: authResult.identities };
        const principal = tree.callers.principalOf(caller);
        const decide = (isAllowed: boolean, tenant?: Tenant, message: string = NO_SUPERUSER.message): void => {
          // Audit every denied operation. Audit a permitted operation only if it changes state.
          if (!isAllowed || ['transferLeadership', 'terminateSession', 'recordBackup'].includes(operation))
            authenticator.record(operation, caller, isAllowed ? ErrorCode.OK : ErrorCode.NOAUTH);
          done(isAllowed ? null : { code: ErrorCode.NOAUTH, message }, tenant);
        };
        const identities = withSessionIdentities(tree, caller);
        const isTenant = TENANT_OPERATIONS.includes(operation) && principal.isAdmitted && isAuthenticated(identityName(identities));
        if (authenticator.expiryReasonOf(principal) !== null) return decide(false);
        if (principal.isSuperuser || !isTenant) return decide(principal.isSuperuser);
        const overRate = context.fairness.rateRefusal(identities);
        if (overRate !== null) return done({ code: ErrorCode.THROTTLEDOP, message: overRate });
        if (operation !== 'terminateSession') return decide(true, caller);
        // This replica may not know the session's latest login yet.
        context.unary.catchUp(() => {
          const foreign = `session ${targetSessionId} belongs to another identity; ask its owner or a superuser to close it`;
          if (context.tree.session(targetSessionId) !== undefined)
            decide(ownsSession(context.tree, caller, targetSessionId), caller, foreign);
          else done({ code: ErrorCode.SESSIONEXPIRED, message: `session ${targetSessionId} does not exist` });
        });
      });
    }
  }

  sessions(query: ListSessionsRequest, tenant?: Tenant): SessionsPage {
    const context = this.context();
    return context === null
      ? { sessions: [], nextAfter: 0 }
      : { ...listSessions(context, query, tenant), ...(tenant && { partial: true }) };
  }

  traffic(limit: number, tenant?: Tenant): Traffic {
    const context = this.context();
    if (context === null) return { periodMs: 0, clients: [], paths: [], total: NO_TRAFFIC };
    const { tree } = context;
    const filter = tenant && {
      identity: (name: string) => ownsIdentity(tree, tenant, name),
      path: (path: string) => seesPath(tree, tenant, path),
    };
    return context.trafficSampler.report(limit, context.sessionCounts, filter);
  }

  caughtUpMembers(): readonly ReplicaId[] {
    const context = this.context();
    return context === null ? [] : caughtUpMembers(context.raft);
  }

  read<Read extends Operation & { readonly type: UnaryKind }>(request: Read, reader: Tenant = SUPERUSER): ResultOf<Read['type']> | null {
    const tree = this.context()?.tree;
    if (tree === undefined) return null;
    const operation = encodeOperation(request);
    const outcome: ReadOutcome = { code: 0, answer: operation, rows: 0, watch: null };
    tree.read(operation, 0, operation.length, outcome, reader);
    return decodeUnaryAnswer<Read['type']>(request.type, outcome.answer)?.result ?? null;
  }

  dataPrefix(path: string, bytes: number): Uint8Array {
    return this.context()?.tree.dataPrefix(path, bytes) ?? new Uint8Array(0);
  }

  itemOrder(path: string): ItemOrder | undefined {
    return this.context()?.tree.itemOrder(path);
  }

  isRefusingData(): boolean {
    return (this.context()?.pressure.refused ?? 0) !== 0;
  }

  reserveUsedShare(): number {
    return this.context()?.admission.reserve.usedShare ?? 0;
  }

  clusterTimeMs(): number {
    const context = this.context();
    return context === null ? 0 : (context.logClock.estimateMs() ?? context.tree.lastTimeMs) + context.tree.clockOffsetMs;
  }

  quotas(tenant?: Tenant): readonly QuotaUse[] {
    return this.read({ type: 'listQuotas', path: '' }, tenant)?.quotas ?? [];
  }

  rules(tenant?: Tenant): readonly AccessRule[] {
    const tree = this.context()?.tree;
    return (tree?.callers.policy?.document.rules ?? [])
      .filter(({ path }) => tenant === undefined || (tree !== undefined && seesPath(tree, tenant, path)))
      .map((rule) => ({ ...rule, who: redactSessionNames([rule.who])[0] ?? '' }));
  }

  clientCertificates(tenant?: Tenant): readonly ClientCertificate[] {
    const context = this.context();
    if (context === null) return [];
    const { authenticator, sessions, watchStreams, tree } = context;
    const connected = [...sessions.connections.values(), ...watchStreams.streams.values().map(({ call }) => call)].map(
      ({ caller }) => caller,
    );
    const inUse = authenticator.certificates.list(connected, context.nowMs());
    return inUse.filter(({ identity }) => tenant === undefined || ownsIdentity(tree, tenant, identity));
  }

  stat(path: string): Stat | null {
    return this.read({ type: 'exists', path, watch: false })?.stat ?? null;
  }

  childrenUpTo(path: string, zxid: number): readonly string[] {
    const pages: (readonly string[])[] = [];
    for (let pageToken = childrenTokenUpTo(zxid); pageToken.length > 0;) {
      const page = this.read({ type: 'getChildren', path, watch: false, pageToken });
      pages.push(page?.children ?? []);
      pageToken = page?.nextPageToken ?? new Uint8Array(0);
    }
    return pages.flat();
  }

  ephemeralsOf(sessionId: number): readonly string[] {
    return this.context()?.tree.ephemeralsOf(sessionId, '', Infinity).paths ?? [];
  }

  isNativeSession(sessionId: number): boolean {
    const session = this.context()?.tree.session(sessionId);
    return session?.zookeeperId === null && !session.identities.includes(ZOOKEEPER_MARKER);
  }

  policy(): PolicyView | null | undefined {
    return this.context()?.tree.callers.policy;
  }

  superuserPasswordBytes(): number | null {
    return this.context()?.callers.superuserPasswordBytes ?? null;
  }

  largestWatchCount(): number {
    const context = this.context();
    let peak = 0;
    if (context !== null) {
      const { sessions, watches } = context;
      for (const connection of sessions.connections.values()) peak = Math.max(peak, watches.countOf(connection));
    }
    return peak;
  }
}
