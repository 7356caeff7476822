import type { ClusterConfig, ReplicaId } from '@grove/raft';
import { ErrorCode, decodeMessage, encodeControl, encodeMembershipChange, type Membership, type MembershipChange } from '@grove/wire';
import type { Context } from '../context';
import type { MembershipReply } from './change-proposer';
import { clusterMembers, isInEffect, versionOf } from './configuration-rules';

type Done = (membership: Membership) => void;
type Fail = (code: number, message: string) => void;

interface Request {
  token: number;
  readonly change: MembershipChange;
  readonly bytes: Uint8Array;
  readonly deadlineMs: number;
  readonly done: Done;
  readonly fail: Fail;
  /** The last membership version known not to include this change. */
  versionBefore: number;
  /** The term in which the request was sent, or 0 if it is certain that no leader has proposed the change. */
  term: number;
  sentMs: number;
  /** The log position at which the leader proposed the change. */
  placed: { readonly index: number; readonly term: number } | null;
  /** True while this replica is determining whether a previous leader proposed the change. */
  isResolving: boolean;
}

interface Applied {
  readonly index: number;
  /** The membership version at this index. */
  readonly version: number;
  readonly term: number;
  readonly config: ClusterConfig;
}

/** Number of request tokens per epoch. Each process start has its own epoch, and therefore its own range of tokens. */
const TOKENS_PER_EPOCH = 2 ** 20;
const EPOCH_MODULUS = 2 ** 32;

/** Timeout of a membership change request. It equals the timeout of unary calls. */
const TIMEOUT_MS = 15_000;
const RESEND_INTERVAL_MS = 200;
/** Number of applied configurations kept for matching against proposed changes. */
const APPLIED_KEPT = 32;

/**
 * Forwards the membership changes that are requested on this replica to the leader, and tracks their outcome. The leader replies with the
 * index and term of the proposal. The change succeeded if and only if this replica applies an entry with that term at that index. After a
 * leader change, the outcome is therefore uncertain only for requests that got no reply.
 */
export class ChangeRequests {
  private readonly requests = new Set<Request>();
  /** All configurations applied after index `knownAfter`. */
  private applied: Applied[] = [];
  private knownAfter = this.context.startup.recovered.position.index;
  private lastToken = (this.context.startup.recovered.epoch % EPOCH_MODULUS) * TOKENS_PER_EPOCH;

  constructor(private readonly context: Context) {}

  /** Submits a membership change. The caller must have caught up with the leader at some point after the request arrived. */
  submit(change: MembershipChange, done: Done, fail: Fail): void {
    const nowMs = this.context.nowMs();
    const request: Request = {
      token: this.takeToken(),
      change,
      bytes: encodeMembershipChange(change, null),
      deadlineMs: nowMs + TIMEOUT_MS,
      done,
      fail,
      versionBefore: versionOf(this.context.tree),
      term: 0,
      sentMs: -Infinity,
      placed: null,
      isResolving: false,
    };
    this.requests.add(request);
    this.advance(request);
  }

  /** Called periodically to resend lost requests and time out old ones. */
  poll(): void {
    if (this.requests.size === 0) return;
    const nowMs = this.context.nowMs();
    for (const request of [...this.requests]) {
      if (request.deadlineMs > nowMs) this.advance(request);
      else if (request.term === 0)
        this.failed(request, ErrorCode.OPERATIONTIMEOUT, 'timed out waiting for a leader; the membership was not changed');
      else this.failed(request, ErrorCode.OUTCOMEUNKNOWN, 'timed out waiting for the outcome; the membership change may still be applied');
    }
  }

  onReply(from: ReplicaId, reply: MembershipReply): void {
    if (from !== this.context.leader.id || reply.term !== this.context.raft.term) return;
    for (const request of this.requests) {
      if (request.token === reply.token && request.term === reply.term && request.placed === null) this.take(request, reply);
    }
  }

  /** Records an applied configuration. A feature level change is also recorded here, with the configuration in effect at its index. */
  onConfigApplied(config: ClusterConfig, index: number, term: number, version = index): void {
    this.applied.push({ config, index, term, version });
    if (this.applied.length > APPLIED_KEPT) this.knownAfter = this.applied.shift()?.index ?? index;
  }

  /** Called after the applied index advances. */
  onProgress(): void {
    for (const request of [...this.requests]) if (request.placed !== null) this.settle(request);
  }

  /** Called after a snapshot is installed. The terms of the entries that it covers are unknown. */
  onSnapshot(): void {
    this.applied = [];
    this.knownAfter = this.context.apply.appliedIndex;
    this.onProgress();
  }

  /**
   * Resolves pending requests after this replica learns that the committed `config` excludes it. This is needed because a removed replica
   * never applies that configuration itself. A request that specifies an expected membership version is reported as successful only if the
   * leader's reply was received.
   */
  onRemoved(config: ClusterConfig, version: number): void {
    for (const request of [...this.requests]) {
      // Skip requests whose outcome cannot be inferred from `config`: a removed replica cannot observe a feature level change, and a dry
      // run has no observable effect.
      if (request.change.featureLevel !== undefined || request.change.dryRun === true) continue;
      const isPlaced = request.placed !== null && request.placed.index <= version;
      if ((isPlaced || (request.term !== 0 && request.change.version === null)) && isInEffect(config, request.change)) {
        this.succeeded(request, config, version);
      }
    }
  }

  get hasPending(): boolean {
    return this.requests.size > 0;
  }

  /** Fails the requests that no leader has received. Such requests have had no effect. */
  failUnsent(message: string): void {
    for (const request of [...this.requests]) if (request.term === 0) this.failed(request, ErrorCode.CONNECTIONLOSS, message);
  }

  failAll(code: number, message: string): void {
    for (const request of [...this.requests]) this.failed(request, code, message);
  }

  private takeToken(): number {
    this.lastToken += 1;
    return this.lastToken;
  }

  private advance(request: Request): void {
    const { context } = this;
    if (request.placed !== null || request.isResolving) return;
    const { term } = context.raft;
    if (request.term !== 0 && request.term !== term) {
      this.resolveOutcome(request);
      return;
    }
    const leader = context.leader.id;
    const nowMs = context.nowMs();
    if (leader === null || nowMs - request.sentMs < RESEND_INTERVAL_MS) return;
    request.term = term;
    request.sentMs = nowMs;
    const { token, bytes, change } = request;
    if (leader === context.replica) {
      // Defer the call, because this code may be running inside a Raft step.
      context.defer(() => {
        const reply = context.changeProposer.take(leader, term, token, change, true);
        if (reply !== null) this.onReply(leader, reply);
      });
      return;
    }
    context.transport.send(leader, 'control', encodeControl({ type: 'membershipChange', term, token, change: bytes }));
  }

  private take(request: Request, reply: MembershipReply): void {
    if (reply.code !== 0) {
      this.failed(request, reply.code, reply.message);
      return;
    }
    if (request.change.dryRun === true) {
      const found = reply.dryRun.length === 0 ? null : decodeMessage('ChangeMembersResponse', reply.dryRun);
      if (found !== null && this.requests.delete(request)) request.done(found);
      return;
    }
    request.placed = { index: reply.index, term: reply.entryTerm };
    this.settle(request);
  }

  /**
   * Determines the outcome of a request that was sent to a previous leader. Once this replica has caught up with the new leader, it has
   * applied any proposal that survived the leader change. If the membership is unchanged by then, the request will never take effect.
   */
  private resolveOutcome(request: Request): void {
    request.isResolving = true;
    this.context.barrier.linearizable({
      onBarrier: () => {
        request.isResolving = false;
        if (!this.requests.has(request)) return;
        const config = this.context.committedConfig;
        const version = versionOf(this.context.tree);
        // The configuration is still joint. The current leader will complete the change, and the outcome is checked again after that.
        if (config.joint !== undefined) return;
        if (version === request.versionBefore || request.change.dryRun === true) this.retry(request);
        else if (request.change.version === null && isInEffect(config, request.change)) this.succeeded(request, config, version);
        else {
          this.failed(
            request,
            ErrorCode.OUTCOMEUNKNOWN,
            'the outcome is unknown because both the leader and the membership changed while the request was pending; check with grove member list',
          );
        }
      },
      isGone: () => !this.requests.has(request),
    });
  }

  /** Resubmits a request that is known to have had no effect. */
  private retry(request: Request): void {
    request.versionBefore = versionOf(this.context.tree);
    request.placed = null;
    request.term = 0;
    request.token = this.takeToken();
    request.sentMs = -Infinity;
    this.advance(request);
  }

  private settle(request: Request): void {
    const { placed } = request;
    if (placed === null || this.context.apply.appliedIndex < placed.index) return;
    if (placed.term === 0) {
      // No change was needed. Return the current membership.
      this.succeeded(request, this.context.committedConfig, versionOf(this.context.tree));
      return;
    }
    const found = this.applied.find(({ index }) => index === placed.index);
    if (found?.term === placed.term) {
      // A committed joint configuration is always completed, so look for the final configuration that follows it.
      const end = this.applied.find(({ index, config }) => index >= found.index && config.joint === undefined);
      if (end !== undefined) this.succeeded(request, end.config, end.version);
    } else if (placed.index > this.knownAfter || versionOf(this.context.tree) < placed.index) this.retry(request);
    else
      this.failed(
        request,
        ErrorCode.OUTCOMEUNKNOWN,
        'the outcome is unknown because the replica installed a snapshot while the request was pending; check with grove member list',
      );
  }

  private succeeded(request: Request, config: ClusterConfig, version: number): void {
    const { featureLevel } = this.context.tree;
    if (this.requests.delete(request)) request.done({ members: clusterMembers(config), version, featureLevel });
  }

  private failed(request: Request, code: number, message: string): void {
    if (this.requests.delete(request)) request.fail(code, message);
  }
}
