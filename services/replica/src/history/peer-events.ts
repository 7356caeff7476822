import { firstMissedZxid, type QueryView } from '@grove/engine';
import { HistoryError, type MissedEvents, type MissedEventsRequest } from '@grove/history';
import {
  END_OF_ZXID,
  ErrorCode,
  decodeCursor,
  decodeMessage,
  encodeCursor,
  encodeMessage,
  type Encodable,
  type ReadMissedEventsRequest,
  type ReadMissedEventsResponse,
  type RelayFailure,
} from '@grove/wire';

const PROBE_TIMEOUT_MS = 1_500;
/** A peer's response to a probe is reused for this long, so that many watches that resume at once share one probe. */
const PROBE_KEPT_MS = 1_000;
/** The limit for one call, including its wait for a slot at the peer. */
export const READ_TIMEOUT_MS = 20_000;
const PROBE = { watches: [], cursor: new Uint8Array(0), nowZxid: 0, identities: [], policy: null };

export interface Peer {
  readonly id: number;
  readonly incarnation: string;
  readonly peerAddress: string;
}

export interface PeerEventsDeps {
  /** Returns the other members. */
  peers(): readonly Peer[];
  call(address: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array | RelayFailure>;
}

/** Reads the events that a watch has missed from the histories of the other replicas, so that the watch can resume on any replica. */
export class PeerEvents {
  /** The oldest change that each peer retains, by the ID of its data directory. */
  private readonly probes = new Map<string, Promise<number>>();

  constructor(private readonly deps: PeerEventsDeps) {}

  /**
   * Yields the events up to `view.nowZxid`. If a peer fails, the next one continues from the same position.
   * @throws HistoryError COMPACTED if no reachable peer retains the position, or CONNECTIONLOSS if those that do have failed.
   */
  async *read({ watches, after }: MissedEventsRequest, view: QueryView, signal: AbortSignal): AsyncGenerator<MissedEvents> {
    const untried = new Set(this.deps.peers());
    let position = after;
    let error = new HistoryError(ErrorCode.COMPACTED, `no reachable replica retains the changes from zxid ${firstMissedZxid(after)} on`);
    for (let peer; (peer = await this.findRetaining(untried, firstMissedZxid(position))) !== null; untried.delete(peer)) {
      for (;;) {
        signal.throwIfAborted();
        const response = await this.queryPeer(
          peer,
          { ...view, watches, cursor: encodeCursor(position.zxid, position.ordinal) },
          READ_TIMEOUT_MS,
        );
        const reached = response.cursor.length === 0 ? null : decodeCursor(response.cursor);
        if (reached === null) {
          error = new HistoryError(ErrorCode.CONNECTIONLOSS, `replica ${peer.id} failed to read them: ${response.failure}`);
          break;
        }
        position = reached;
        yield { events: response.events, position };
        if (position.zxid === view.nowZxid && position.ordinal === END_OF_ZXID) return;
      }
    }
    throw error;
  }

  /** Returns the first peer to confirm that it retains a change, so that a hung peer delays only a refusal. */
  private findRetaining(peers: ReadonlySet<Peer>, zxid: number): Promise<Peer | null> {
    return new Promise((resolve) => {
      const probes = [...peers].map(async (peer) => {
        if ((await this.probe(peer)) <= zxid) resolve(peer);
      });
      void Promise.allSettled(probes).then(() => resolve(null));
    });
  }

  private probe(peer: Peer): Promise<number> {
    return this.probes.getOrInsertComputed(peer.incarnation, () =>
      this.queryPeer(peer, PROBE, PROBE_TIMEOUT_MS).then(({ retainedFrom }) => {
        setTimeout(() => this.probes.delete(peer.incarnation), PROBE_KEPT_MS).unref();
        return retainedFrom === 0 ? Infinity : retainedFrom;
      }),
    );
  }

  /** Never rejects. */
  private async queryPeer(peer: Peer, query: Encodable<ReadMissedEventsRequest>, timeoutMs: number): Promise<ReadMissedEventsResponse> {
    const failed = (failure: string): ReadMissedEventsResponse => ({ retainedFrom: 0, events: [], cursor: new Uint8Array(0), failure });
    const request = encodeMessage('peer.ReadMissedEventsRequest', { ...query, recipientIncarnation: peer.incarnation });
    const result = await this.deps.call(peer.peerAddress, request, timeoutMs).catch((error: unknown) => ({ reason: String(error) }));
    return 'reason' in result
      ? failed(result.reason)
      : (decodeMessage('peer.ReadMissedEventsResponse', result) ?? failed('its response is malformed'));
  }
}
