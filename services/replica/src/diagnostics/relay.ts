import type { Caller } from '@grove/engine';
import {
  ErrorCode,
  decodeMessage,
  encodeMessage,
  rpcNameOf,
  type PeerRelayRequest,
  type PeerRelayResponse,
  type RelayFailure,
  type RelayedMethod,
} from '@grove/wire';
import type { UnaryHandler, UnaryReply, UnaryRoute } from '../grpc/unary-method';
import type { RelayHandler } from '../peers/peer-server';

/** Shorter than the 2 s that the CLI and the console wait, so that they can tell a hung member from a hung relay. */
const QUERY_TIMEOUT_MS = 1_500;
const TRANSFER_TIMEOUT_MS = 8_000;
/** The limit is per member, so that a hung member does not block requests to the others. */
export const CALLS_PER_MEMBER_MAX = 16;
/** Maximum size of a relayed request, which consists mostly of credentials. */
export const REQUEST_BYTES_MAX = 256 * 1024;
const CONNECTION_IDENTITY = /^(?:ip|x509|spiffe|key):/;
const EMPTY = new Uint8Array(0);

interface RelayedCall {
  readonly replica: number;
  /** The member of the oneof in RelayRequest and RelayResponse. */
  readonly field: string;
  readonly method: RelayedMethod;
  readonly request: Uint8Array;
}

/** Returns null if the RelayRequest is malformed or contains no known request. */
function relayedCallOf(bytes: Uint8Array): RelayedCall | null {
  const { replica = 0, ...requests } = decodeMessage('RelayRequest', bytes) ?? {};
  const [field, request] = Object.entries<Uint8Array>(requests)[0] ?? [];
  return field === undefined || request === undefined ? null : { replica, field, method: rpcNameOf(field) as RelayedMethod, request };
}

export interface RelayDeps {
  readonly replica: number;
  readonly cluster: string;
  readonly hasClientTls: boolean;
  readonly hasPeerTls: boolean;
  /** The route table of direct calls. Its handlers also authorize the caller. Only a `RelayedMethod` is ever looked up. */
  readonly routes: ReadonlyMap<string, UnaryRoute>;
  incarnation(): string;
  /** Returns the current members, or an empty list if this replica has not joined a cluster. */
  members(): readonly { readonly id: number; readonly incarnation: string; readonly peerAddress: string }[];
  /** If `requiresTls` is true, the call must not fall back to plaintext. */
  callPeer(
    address: string,
    request: Uint8Array,
    timeoutMs: number,
    done: (result: Uint8Array | RelayFailure) => void,
    requiresTls: boolean,
  ): void;
}

/**
 * Both ends of a relayed request. The caller names a member, never an address. The relaying replica grants nothing: it passes on the
 * caller's credentials, and the member authorizes them with the handler of the direct call.
 */
export class Relay {
  /** The number of calls in progress, by member. */
  private readonly calls = new Map<number, number>();

  constructor(private readonly deps: RelayDeps) {}

  /** Handles DiagnosticsService.Relay. */
  readonly fromClient: UnaryHandler = (bytes, reply, caller) => {
    const request = relayedCallOf(bytes);
    if (request === null) reply.malformed();
    else if (request.replica === this.deps.replica) this.answer(request, caller, (outcome) => respond(reply, outcome));
    else this.forward(request, bytes, caller, (outcome) => respond(reply, outcome));
  };

  /** Handles PeerService.Relay. */
  readonly fromPeer: RelayHandler = (bytes, send, reject, isTls) => {
    const relayed = bytes.length > 2 * REQUEST_BYTES_MAX ? null : decodeMessage('peer.RelayRequest', bytes);
    const request = relayed === null ? null : relayedCallOf(relayed.request);
    if (relayed === null || request === null) reject('malformed Relay request');
    else if (request.replica !== this.deps.replica || !this.isFromOwnCluster(relayed)) reject('the request is for a different replica');
    else if (this.requiresTls(request.method) && !isTls) send(encodeMessage('peer.RelayResponse', NEEDS_PEER_TLS));
    else this.answer(request, this.callerOf(relayed, isTls), (outcome) => send(encodeMessage('peer.RelayResponse', outcome)));
  };

  private forward({ replica, method }: RelayedCall, request: Uint8Array, caller: Caller, done: (outcome: PeerRelayResponse) => void): void {
    const { deps, calls } = this;
    const member = deps.members().find(({ id }) => id === replica);
    const inProgress = calls.get(replica) ?? 0;
    if (member === undefined) done(errorOutcome(ErrorCode.BADARGUMENTS, `replica ${replica} is not a member of the cluster`));
    else if (this.requiresTls(method) && !deps.hasPeerTls) done(NEEDS_PEER_TLS);
    else if (inProgress >= CALLS_PER_MEMBER_MAX)
      done(errorOutcome(ErrorCode.THROTTLEDOP, `too many relayed requests to replica ${replica} are in progress; retry later`));
    else {
      // Status needs no credentials, and may cross a peer port that is less protected than the client port.
      const { identities, address = '', authorization = null } = method === 'Status' ? ANONYMOUS : caller;
      const relayed = encodeMessage('peer.RelayRequest', {
        cluster: deps.cluster,
        senderIncarnation: deps.incarnation(),
        recipientIncarnation: member.incarnation,
        request,
        identities,
        address,
        authorizationScheme: authorization?.scheme,
        authorization: authorization?.credential,
      });
      // Count the call only once it has started, because dialing can throw. The callback never runs synchronously.
      deps.callPeer(
        member.peerAddress,
        relayed,
        method === 'TransferLeadership' ? TRANSFER_TIMEOUT_MS : QUERY_TIMEOUT_MS,
        (result) => {
          calls.set(replica, (calls.get(replica) ?? 1) - 1);
          if ('kind' in result) done(failureOutcome(result));
          else
            done(
              decodeMessage('peer.RelayResponse', result) ??
                errorOutcome(ErrorCode.MARSHALLINGERROR, `replica ${replica} sent a malformed response`),
            );
        },
        this.requiresTls(method),
      );
      calls.set(replica, inProgress + 1);
    }
  }

  private answer({ field, method, request }: RelayedCall, caller: Caller, done: (outcome: PeerRelayResponse) => void): void {
    const reply: UnaryReply = {
      ok: (response) => done({ code: ErrorCode.OK, message: '', response: encodeMessage('RelayResponse', { [field]: response }) }),
      failed: ({ code, message }) => done(errorOutcome(code, message)),
      malformed: () => done(errorOutcome(ErrorCode.MARSHALLINGERROR, `malformed ${method} request`)),
      parts: () => done(errorOutcome(ErrorCode.UNIMPLEMENTED, 'a stream cannot be relayed')),
    };
    const route = this.deps.routes.get(method);
    if (route === undefined) done(errorOutcome(ErrorCode.UNIMPLEMENTED, `the server does not implement the method ${method}`));
    else route.handle(Buffer.from(request), reply, caller);
  }

  /**
   * Cluster names are rarely unique, but data directory IDs are random, so one ID that both sides know identifies the cluster. A replica
   * that has not joined a cluster has no state to reveal or change, and its response shows the operator that it is waiting to join.
   */
  private isFromOwnCluster({ cluster, senderIncarnation, recipientIncarnation }: PeerRelayRequest): boolean {
    const members = this.deps.members();
    const knowsSender = senderIncarnation !== '' && members.some(({ incarnation }) => incarnation === senderIncarnation);
    return cluster === this.deps.cluster && (members.length === 0 || knowsSender || recipientIncarnation === this.deps.incarnation());
  }

  /** Credentials and diagnostics that TLS protects on the client port must not travel in plaintext between replicas. */
  private requiresTls(method: RelayedMethod): boolean {
    return method !== 'Status' && this.deps.hasClientTls;
  }

  /** The identities of the client's connection cannot be verified here, so they are accepted only from a peer with a valid certificate. */
  private callerOf(
    { identities, address, authorizationScheme: scheme, authorization: credential }: PeerRelayRequest,
    isTls: boolean,
  ): Caller {
    return {
      identities: isTls ? identities.filter((identity) => CONNECTION_IDENTITY.test(identity)) : [],
      ...(address !== '' && { address }),
      ...(scheme !== '' && { authorization: { scheme, credential } }),
    };
  }
}

const ANONYMOUS: Caller = { identities: [] };
const NEEDS_PEER_TLS = failureOutcome({
  kind: 'unsupported',
  reason: 'the request is not relayed, because the client port uses TLS and the peer port does not (see the --peer-tls-* settings)',
});

function failureOutcome(failure: RelayFailure): PeerRelayResponse {
  return { code: ErrorCode.OK, message: '', response: encodeMessage('RelayResponse', { failure }) };
}

function errorOutcome(code: number, message: string): PeerRelayResponse {
  return { code, message, response: EMPTY };
}

function respond(reply: UnaryReply, { code, message, response }: PeerRelayResponse): void {
  if (code === ErrorCode.OK) reply.ok(response);
  else reply.failed({ code, message });
}
